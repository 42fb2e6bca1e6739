package io.countersign.coordinator.internal.status;

import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.Roster;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.ArrayList;
import java.util.List;

/**
 * The losses that a key can still bear.
 *
 * @param spare devices beyond t that are up with a usable share and enough valid approvers;
 *     negative if the key cannot sign
 * @param needed approvers without any one of whom it could not sign, although devices are to spare
 */
public record Margin(String key, int epoch, int spare, List<String> needed) {
  /** Returns the margins of the keys that are not deleted. */
  public static List<Margin> of(StatusView status, Ring ring) {
    return ring.keys().stream()
        .filter(key -> !key.deleted())
        .map(key -> of(status, ring, key))
        .toList();
  }

  /**
   * The approvers that a device can lose and still sign with a key.
   *
   * @param spare valid approvers beyond the quorum; negative if the device has no quorum
   */
  public record Approvers(String key, String device, int spare) {}

  /** Returns an entry for each unrevoked device of each key that is not deleted. */
  public static List<Approvers> ofApprovers(StatusView status, Ring ring) {
    List<Approvers> all = new ArrayList<>();
    for (Ring.Party party : ring.inForce(Role.DEVICE)) {
      String device = party.name();
      for (Ring.KeySet key : ring.keysOf(device)) {
        int spare = approvers(status, ring, key, device, "") - ring.quorum(key, device);
        all.add(new Approvers(key.name(), device, spare));
      }
    }
    return all;
  }

  private static Margin of(StatusView status, Ring ring, Ring.KeySet key) {
    int spare = spare(status, ring, key, "");
    List<String> needed =
        status.agents().stream()
            .map(StatusView.AgentView::name)
            .distinct()
            .filter(agent -> spare > 0 && spare(status, ring, key, agent) < 0)
            .toList();
    return new Margin(key.name(), KeyEpochs.epoch(key), spare, needed);
  }

  private static int spare(StatusView status, Ring ring, Ring.KeySet key, String without) {
    String share =
        key.sharing(SigningMode.PARALLEL)
            .or(() -> key.sharing(SigningMode.SERIAL))
            .map(sharing -> key.name() + "/" + sharing.family().label())
            .orElseThrow();
    long able =
        status.devices().stream()
            .filter(device -> device.state().equals("up") && device.keys().contains(share))
            .map(StatusView.DeviceView::name)
            .filter(device -> key.indexOf(device).isPresent())
            .filter(
                device -> approvers(status, ring, key, device, without) >= ring.quorum(key, device))
            .count();
    return (int) able - key.record().threshold();
  }

  private static int approvers(
      StatusView status, Ring ring, Ring.KeySet key, String device, String without) {
    List<String> names =
        status.agents().stream()
            .filter(agent -> agent.device().equals(device) && agent.state().equals("up"))
            .filter(agent -> agent.keys().contains(key.name()) && !agent.name().equals(without))
            .map(StatusView.AgentView::name)
            .toList();
    return Roster.of(ring.configuration())
        .distinct(names, holder -> !holder.name().equals(without));
  }

  /** Returns true if the key can bear any single loss. */
  public boolean bearsLoss() {
    return spare > 0 && needed.isEmpty();
  }

  /** Returns the margin in words. */
  public String text() {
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
    return count + (count == 1 ? " device" : " devices");
  }
}
