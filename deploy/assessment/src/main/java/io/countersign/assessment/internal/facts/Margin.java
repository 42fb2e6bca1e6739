package io.countersign.assessment.internal.facts;

import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Plural;
import java.util.ArrayList;
import java.util.List;

/**
 * How much a key can still lose before it cannot sign. It signs with a threshold t of its devices.
 *
 * @param spare devices beyond t that are up with a usable share and enough valid approvers;
 *     negative if the key cannot sign
 * @param needed approvers without any one of whom it could not sign, although devices are to spare
 * @param obstacle the rule or pause that stops the key, as a clause; empty if there is none
 */
public record Margin(String key, int epoch, int spare, List<String> needed, String obstacle) {
  /** Like {@link #ofNodes}, as if every lock were for today's cards. */
  public static List<Margin> of(StatusView status, Ring ring) {
    return ofNodes(status, new LocksView(List.of()), ring);
  }

  /**
   * Returns the margins of the keys that are not deleted, without any obstacle. People need running
   * nodes to remove an obstacle, so it must not keep nodes from starting or from getting traffic.
   */
  public static List<Margin> ofNodes(StatusView status, LocksView locks, Ring ring) {
    return new Shares(ring, status, locks).margins();
  }

  /** Returns the keys that can sign without the devices that are paused at their sites. */
  public static List<String> signingUnpaused(StatusView status, Ring ring) {
    Shares shares = new Shares(ring, status, new LocksView(List.of()));
    return shares.keys().stream()
        .filter(key -> shares.unpausedMargin(key).spare() >= 0)
        .map(Ring.KeySet::name)
        .toList();
  }

  public Margin because(String why) {
    return new Margin(key, epoch, spare, needed, why);
  }

  /**
   * The approvers that a device can lose and still sign with a key.
   *
   * @param spare valid approvers beyond the quorum; negative if the device has no quorum
   */
  public record Approvers(String key, String device, int spare) {}

  /** Returns an entry for each unrevoked device of each key that is not deleted. */
  public static List<Approvers> ofApprovers(StatusView status, LocksView locks, Ring ring) {
    Shares shares = new Shares(ring, status, locks);
    List<Approvers> all = new ArrayList<>();
    for (Ring.KeySet key : shares.keys()) {
      for (String device : shares.holders(key)) {
        all.add(new Approvers(key.name(), device, shares.spareApprovers(key, device)));
      }
    }
    return all;
  }

  /** Returns true if the key can bear any single loss. */
  public boolean bearsLoss() {
    return spare > 0 && needed.isEmpty();
  }

  /** Returns the margin in words. */
  public String text() {
    if (!obstacle.isEmpty()) {
      return "key %s cannot sign: %s".formatted(key, obstacle);
    }
    if (spare < 0) {
      return "key %s cannot sign: it lacks %s with a usable share and enough approvers"
          .formatted(key, devices(-spare));
    }
    if (spare == 0) {
      return "one more loss and key " + key + " cannot sign";
    }
    return "key %s can lose %s".formatted(key, devices(spare))
        + (needed.isEmpty()
            ? ""
            : ", but cannot sign without each of " + String.join(", ", needed));
  }

  private static String devices(int count) {
    return Plural.count(count, "device");
  }
}
