package io.countersign.coordinator.internal.status;

import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.Roster;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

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
    Available available = new Available(status, ring);
    return ring.keys().stream()
        .filter(key -> !key.deleted())
        .map(key -> of(status, available, key))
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
    Available available = new Available(status, ring);
    List<Approvers> all = new ArrayList<>();
    for (Ring.Party party : ring.inForce(Role.DEVICE)) {
      String device = party.name();
      for (Ring.KeySet key : ring.keysOf(device)) {
        all.add(new Approvers(key.name(), device, available.spare(key, device, "")));
      }
    }
    return all;
  }

  private static Margin of(StatusView status, Available available, Ring.KeySet key) {
    String share =
        key.sharing(SigningMode.PARALLEL)
            .or(() -> key.sharing(SigningMode.SERIAL))
            .map(sharing -> key.name() + "/" + sharing.family().label())
            .orElseThrow();
    List<String> able =
        status.devices().stream()
            .filter(device -> device.state().equals("up") && device.keys().contains(share))
            .map(StatusView.DeviceView::name)
            .filter(
                device -> key.indexOf(device).isPresent() && available.spare(key, device, "") >= 0)
            .toList();
    int spare = able.size() - key.record().threshold();
    // One loss costs a device at most one approval, so it stops only those without a spare one.
    List<String> tight =
        able.stream().filter(device -> available.spare(key, device, "") == 0).toList();
    List<String> needed =
        spare <= 0 || tight.size() <= spare
            ? List.of()
            : status.agents().stream()
                .map(StatusView.AgentView::name)
                .distinct()
                .filter(
                    agent ->
                        tight.stream()
                                .filter(device -> available.spare(key, device, agent) < 0)
                                .count()
                            > spare)
                .toList();
    return new Margin(key.name(), KeyEpochs.epoch(key), spare, needed);
  }

  /** The approvers who are up, by key and device. */
  private static final class Available {
    private final Ring ring;
    private final Roster roster;
    private final Map<List<String>, List<String>> names = new HashMap<>();

    Available(StatusView status, Ring ring) {
      this.ring = ring;
      this.roster = Roster.of(ring.configuration());
      for (StatusView.AgentView agent : status.agents()) {
        if (agent.state().equals("up")) {
          for (String key : agent.keys()) {
            names
                .computeIfAbsent(List.of(key, agent.device()), unused -> new ArrayList<>())
                .add(agent.name());
          }
        }
      }
    }

    /** Returns how many beyond its quorum a device has for a key, without one of them. */
    int spare(Ring.KeySet key, String device, String without) {
      List<String> others =
          names.getOrDefault(List.of(key.name(), device), List.of()).stream()
              .filter(name -> !name.equals(without))
              .toList();
      return roster.distinct(others, holder -> !holder.name().equals(without))
          - ring.quorum(key, device);
    }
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
