package io.countersign.assessment.internal.protections;

import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.assessment.internal.facts.SiteLoss;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.assessment.internal.protections.Protection.Kind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a ring could still sign after the loss of any one site, which is one operator's
 * device with its companion nodes. If it could not, advises further coordinators or sites.
 */
record SiteProtection(Facts facts) {
  private static final String DATABASE_NOTE =
      "Countersign cannot see Patroni and etcd, which must keep their majority too: check them with 'patronictl list' and 'etcdctl endpoint health --cluster', above all after a site was replaced";

  Protection find() {
    List<String> sites = RingSites.names(facts.ring());
    if (sites.isEmpty()) {
      return Kind.SURVIVES_SITE_LOSS.notApplicable("the ring's record has no sites");
    }
    List<SiteLoss> losses = Assessment.of(facts).sites();
    if (losses.isEmpty()) {
      return Kind.SURVIVES_SITE_LOSS.of(
          List.of(), sites, "the states of the devices are unknown", List.of());
    }
    List<String> indispensable = sitesWith(SiteLoss.STOPS, losses);
    List<String> notes = new ArrayList<>();
    if (!indispensable.isEmpty()) {
      notes.addAll(SiteLoss.lines(losses));
    }
    if (facts.coordinators().store().equals(CoordinatorReport.DATABASE)) {
      notes.add(DATABASE_NOTE);
    }
    return Kind.SURVIVES_SITE_LOSS.of(
        indispensable,
        sitesWith(SiteLoss.UNKNOWN, losses),
        String.join("; ", notes),
        indispensable.isEmpty() ? List.of() : steps(sites));
  }

  private static List<String> sitesWith(String outcome, List<SiteLoss> losses) {
    return losses.stream().filter(one -> one.is(outcome)).map(SiteLoss::site).toList();
  }

  /**
   * Returns the steps that add the missing coordinators, or general advice if that would not help.
   */
  private List<Step> steps(List<String> sites) {
    Ring ring = facts.ring();
    int missing = RecommendedRing.COORDINATORS - ring.inForce(Role.COORDINATOR).size();
    List<String> withoutCoordinator = sites.stream().filter(site -> !hasCoordinator(site)).toList();
    if (missing > 0 && withoutCoordinator.size() >= missing) {
      return addingCoordinators(withoutCoordinator.subList(0, missing));
    }
    return List.of(
        Step.byHand(
            "cure what 'countersign status' finds. If it finds nothing, add a site, or spread the coordinators and each key's devices over more sites"));
  }

  private boolean hasCoordinator(String site) {
    Ring ring = facts.ring();
    return RingSites.coordinator(ring, site).isPresent()
        || ring.inForce(Role.COORDINATOR).stream()
            .anyMatch(one -> RingHosts.neighbours(ring, site).contains(one.name()));
  }

  private List<Step> addingCoordinators(List<String> sites) {
    Ring ring = facts.ring();
    List<Step> steps = new ArrayList<>();
    for (String site : sites) {
      String host = RingHosts.host(ring.party(site).orElseThrow());
      String name = site + RingSites.COORDINATOR_SUFFIX;

      steps.add(
          Cures.at(
              ring,
              site,
              Cures.run(
                  "node new %s --role coordinator --address %s:7103 --api %s:7443"
                      .formatted(name, host, host),
                  List.of())));
    }
    List<String> requests =
        sites.stream().map(site -> site + RingSites.COORDINATOR_SUFFIX + ".join").toList();
    steps.add(Cures.run("node add", requests).administered());
    if (facts.coordinators().store().equals(CoordinatorReport.DATABASE)) {
      steps.add(Cures.DATABASE_OPTIONS);
    }
    for (String site : sites) {
      String welcome = site + RingSites.COORDINATOR_SUFFIX + ".welcome";
      steps.add(
          Cures.at(
              ring,
              site,
              Step.run("node", "install", welcome, "--fingerprint", ring.genesis().hex())));
    }
    steps.add(Step.run("member", "connection", "--force").at("administrator"));
    steps.add(Step.byHand("give that file to each approver, and commit it for CI"));
    return steps;
  }
}
