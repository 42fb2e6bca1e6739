package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.Rebuilding;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds the finding and the cure for a site (one operator's device with its companion nodes) that
 * was stolen. The other operators shut it out with {@code member shut-out}, so that their nodes
 * refuse its keys until a record replaces them. This cure takes the place of the usual ones for
 * nodes that are down, which would restore the keys that the thief has.
 */
public record StolenSite(Ring ring, String site) {
  private static final String ADMINISTRATOR = "administrator";
  private static final Step WRITE_CONNECTION_FILE =
      Step.run("member", "connection", "--force").at(ADMINISTRATOR);

  /** Returns the sites of which this machine has shut out a node. */
  public static List<StolenSite> all(Ring ring) {
    return RingSites.names(ring).stream()
        .map(site -> new StolenSite(ring, site))
        .filter(stolenSite -> stolenSite.nodes().stream().anyMatch(ring::isShutOut))
        .toList();
  }

  /** Returns the findings with one for each such site, in place of those about its nodes. */
  public static List<Finding> explain(TokensAndBackups tokensAndBackups, List<Finding> findings) {
    return explain(
        tokensAndBackups.ring(),
        findings,
        stolenSite -> stolenSite.replaceAndResume(tokensAndBackups));
  }

  /**
   * Like {@link #explain}, for {@code doctor} on a site's host. That host does not know which
   * tokens the replacement must keep, so the cure leaves the replacement to {@code status}.
   */
  public static List<Finding> explainAtSite(Ring ring, List<Finding> findings) {
    return explain(ring, findings, stolenSite -> List.of(Cures.REVIEW));
  }

  private static List<Finding> explain(
      Ring ring, List<Finding> findings, Function<StolenSite, List<Step>> afterContainment) {
    List<Finding> found = new ArrayList<>(findings);
    List<StolenSite> stolen = all(ring);
    for (StolenSite stolenSite : stolen) {
      List<String> names = stolenSite.nodes().stream().map(Ring.Party::name).toList();
      found.removeIf(
          other -> names.stream().anyMatch(name -> other.subject().endsWith(" " + name)));
      found.replaceAll(other -> wouldMislead(other, names) ? other.withCure(List.of()) : other);
    }
    stolen.forEach(
        stolenSite -> found.add(0, stolenSite.finding(afterContainment.apply(stolenSite))));
    return found;
  }

  /** Returns true if a cure needs the stolen nodes, or would keep what the thief wrote. */
  private static boolean wouldMislead(Finding finding, List<String> stolen) {
    return finding.has(FindingCause.NO_COORDINATOR_SERVES)
        || finding.cure().stream()
            .flatMap(step -> Stream.concat(Stream.of(step.node()), step.command().stream()))
            .anyMatch(stolen::contains);
  }

  /** Returns the site's unrevoked nodes, and any other on one of their hosts. */
  public List<Ring.Party> nodes() {
    return RingSites.nodes(ring, site).stream()
        .flatMap(node -> RingHosts.neighbours(ring, node).stream())
        .distinct()
        .map(node -> ring.party(node).orElseThrow())
        .toList();
  }

  private List<Step> replaceAndResume(TokensAndBackups tokensAndBackups) {
    return Stream.concat(
            replacement(tokensAndBackups).stream(), resumption(ring, List.of(site)).stream())
        .toList();
  }

  private Finding finding(List<Step> afterContainment) {
    List<Step> cure = new ArrayList<>();
    containment().forEach(step -> cure.add(step.given("that was not done since the theft")));
    cure.addAll(afterContainment);
    cure.replaceAll(step -> step.in(Stage.REGROUP, ""));
    cure.add(
        Step.byHand("repeat 'countersign member shut-out %s' with --undo".formatted(site))
            .onlyIf("the site was not stolen")
            .in(Stage.FALLBACK));
    return new Finding(
        FindingCause.SITE_SHUT_OUT,
        "site " + site,
        State.NEEDS_STEP,
        "is shut out as stolen, until a record replaces its nodes; do not restore its backups",
        cure);
  }

  /** Returns the steps that stop signing, cut the thief off, and drop all that the thief wrote. */
  public List<Step> containment() {
    List<StolenSite> stolen = Stream.concat(Stream.of(this), all(ring).stream()).toList();
    List<String> others = new ArrayList<>(RingSites.names(ring));
    stolen.forEach(stolenSite -> others.remove(stolenSite.site()));
    List<Step> steps = new ArrayList<>();
    for (String other : others) {
      steps.add(
          Cures.at(
              ring, other, Step.run("pause", "--device", other, "--reason", site + " was stolen")));
    }
    Step shutOut = Step.run("member", "shut-out", site);
    others.forEach(other -> steps.add(Cures.at(ring, other, shutOut)));
    steps.add(shutOut.at(ADMINISTRATOR));
    List<Ring.Party> coordinators = new ArrayList<>(ring.inForce(Role.COORDINATOR));
    if (nodes().stream().noneMatch(coordinators::contains)) {
      return steps;
    }
    stolen.forEach(stolenSite -> coordinators.removeAll(stolenSite.nodes()));
    List<String> trusted = coordinators.stream().map(Ring.Party::name).toList();
    for (String name : trusted) {
      steps.add(
          Cures.at(
                  ring,
                  name,
                  Step.run("node", "regroup", name, "--from", trusted.get(0), "--fresh"))
              .irreversibleBecause("all requests, grants and access tokens end"));
    }
    return steps;
  }

  /** Returns the steps by which a record revokes the stolen keys, and a new host takes over. */
  private List<Step> replacement(TokensAndBackups tokensAndBackups) {
    List<Step> steps =
        new ArrayList<>(
            List.of(
                WRITE_CONNECTION_FILE,
                Step.byHand("give that file, which lacks %s, to those who approve".formatted(site)),
                Step.byHand(
                    "remove the SSH key of %s from the backup store, and prepare a new host under its DNS name"
                        .formatted(site))));
    // Status advises the backups once the new nodes run.
    List<Step> rebuilding =
        Rebuilding.steps(tokensAndBackups, site).stream()
            .filter(step -> !step.command().contains("backup"))
            .filter(step -> !step.line().equals(Cures.REVIEW.line()))
            .filter(step -> !step.line().equals(Cures.DATABASE_OPTIONS.line()))
            .toList();
    steps.addAll(rebuilding);
    if (rebuilding.isEmpty()) {
      steps.add(
          Step.byHand("replace the site with --revoke-now, as docs/administer/devices.md says"));
    }
    return steps;
  }

  /** Returns true if this machine has shut out the keys that a node had before its replacement. */
  public static boolean wasShutOut(Ring ring, String node) {
    List<Ring.Party> history = ring.history(node);
    return history.size() > 1 && ring.isShutOut(history.get(history.size() - 2));
  }

  /**
   * Returns the last steps, once the new host runs.
   *
   * @param unpaused the sites whose operators have no pause to end
   */
  public static List<Step> resumption(Ring ring, Collection<String> unpaused) {
    List<Step> steps = new ArrayList<>();
    steps.add(WRITE_CONNECTION_FILE);
    steps.add(
        Step.byHand(
            "give that file to all people, and commit it for CI jobs, because the former one trusts the thief's keys"));
    steps.add(
        Step.run("key", "public", "KEY", "--as", "openpgp")
            .at(ADMINISTRATOR)
            .onlyIf("KEY has an OpenPGP certificate, which the coordinators must store again"));
    for (String site : RingSites.names(ring)) {
      if (!unpaused.contains(site)) {
        steps.add(Cures.at(ring, site, Step.run("resume", "--device", site)));
      }
    }
    steps.add(Cures.REVIEW);
    return steps;
  }
}
