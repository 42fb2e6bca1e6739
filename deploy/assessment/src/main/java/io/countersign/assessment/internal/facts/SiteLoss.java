package io.countersign.assessment.internal.facts;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.Wording;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Predicts whether the ring could still sign after losing one site, which is one operator's device
 * with the other nodes on its hosts.
 *
 * @param outcome one of the constants here
 * @param reason why the ring would not survive, or why that is unknown; else empty
 */
public record SiteLoss(String site, String outcome, String reason) {
  public static final String SURVIVES = "survives";
  public static final String STOPS = "stops";
  public static final String UNKNOWN = "unknown";

  /** Returns an entry for each site; none if the ring has no sites. */
  public static List<SiteLoss> ofAll(Shares shares, CoordinatorMargin coordinators) {
    return RingSites.names(shares.ring()).stream()
        .map(site -> of(site, shares, coordinators))
        .toList();
  }

  private static SiteLoss of(String site, Shares shares, CoordinatorMargin coordinators) {
    Ring ring = shares.ring();
    Set<String> lost = new HashSet<>(RingSites.nodes(ring, site));
    lost.addAll(RingHosts.neighbours(ring, site));
    List<String> reasons = new ArrayList<>();
    boolean hasSeveralCoordinators = coordinators.all().size() > 1;
    if (!coordinators.servesWithout(lost)) {
      reasons.add(
          hasSeveralCoordinators
              ? "too few coordinators would be left"
              : "it has the only coordinator");
    }
    List<Ring.KeySet> stopped =
        shares.living().stream()
            .filter(key -> !signsWithout(lost, key, shares, coordinators.parties()))
            .toList();
    if (!stopped.isEmpty()) {
      reasons.add(Wording.keys(stopped) + " could not sign");
    }
    if (!reasons.isEmpty()) {
      return new SiteLoss(site, STOPS, String.join(", and ", reasons));
    }
    return hasSeveralCoordinators && !coordinators.report().isGroup()
        ? new SiteLoss(site, UNKNOWN, "the database's own failover cannot be seen from here")
        : new SiteLoss(site, SURVIVES, "");
  }

  private static boolean signsWithout(
      Set<String> lost, Ring.KeySet key, Shares shares, List<PartyState> parties) {
    List<String> devices =
        shares.holders(key, Share.USABLE::equals).stream()
            .filter(device -> !lost.contains(device))
            .filter(device -> staysArmed(shares.ring(), device, lost, parties))
            .toList();
    return shares.quorums(key).signsAt(devices, lost);
  }

  /**
   * Returns true if a device would still hear enough heartbeat sources, without which it refuses to
   * sign.
   */
  private static boolean staysArmed(
      Ring ring, String device, Set<String> lost, List<PartyState> parties) {
    List<String> remaining =
        parties.stream()
            .filter(party -> !party.is(SignOfLife.DOWN) && !lost.contains(party.name()))
            .map(PartyState::name)
            .toList();
    return ring.guard(device)
        .map(guard -> guard.sources().stream().filter(remaining::contains).count() >= guard.need())
        .orElse(true);
  }

  public boolean is(String wanted) {
    return outcome.equals(wanted);
  }

  /** Returns the verdict on all sites, as one or more sentences without a full stop. */
  public static List<String> lines(List<SiteLoss> all) {
    List<String> lines =
        all.stream()
            .filter(one -> one.is(STOPS))
            .map(one ->
                "the ring would not survive the loss of %s: %s".formatted(one.site, one.reason))
            .toList();
    if (!lines.isEmpty() || all.isEmpty()) {
      return lines;
    }
    return List.of(
        all.get(0).is(UNKNOWN)
            ? "it is not known whether the ring would survive the loss of a site: "
                + all.get(0).reason
            : "the ring would survive the loss of any one site");
  }
}
