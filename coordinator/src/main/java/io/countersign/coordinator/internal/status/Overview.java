package io.countersign.coordinator.internal.status;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.LiveGrant;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.SiteLoss;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.coordinator.CountsView;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.List;
import java.util.Optional;

/**
 * The ring at a glance; the JSON of {@code GET /v1/overview}.
 *
 * @param status as for {@code GET /v1/status}
 * @param subjects true if a request may have a subject. Only a coordinator of 0.8.0 says false
 */
public record Overview(
    Object status,
    List<Node> nodes,
    List<KeyMargin> margins,
    List<Finding> findings,
    List<Step> plan,
    List<PartyState> parties,
    List<SiteLoss> sites,
    List<LiveGrant> grants,
    boolean subjects) {

  /**
   * An unrevoked party other than a requester. The ages are those of {@link CountsView.NodeAges}.
   *
   * @param site the host of its address, since a record names no sites; empty if it has no address
   */
  public record Node(
      String name, String role, String site, long answerMillis, long heartbeatMillis) {}

  /** A {@link Margin}, with the key's devices. */
  public record KeyMargin(
      String key,
      List<String> devices,
      int threshold,
      int spare,
      List<String> needed,
      String text) {}

  public static Overview of(Facts facts, List<CountsView.NodeAges> ages) {
    Ring ring = facts.ring();
    Assessment assessment = Assessment.of(facts);
    return new Overview(
        PolicyDetails.json(facts.reports().orElseThrow().status(), ring),
        ring.parties().stream()
            .filter(party -> !party.revoked() && party.role() != Role.REQUESTER)
            .map(party -> node(party, ages))
            .toList(),
        assessment.margins().stream().map(margin -> margin(margin, ring)).toList(),
        assessment.findings(),
        assessment.plan(),
        assessment.parties(),
        assessment.sites(),
        facts.reports().orElseThrow().oversight().grants(),
        /* subjects= */ true);
  }

  private static Node node(Ring.Party party, List<CountsView.NodeAges> ages) {
    Optional<CountsView.NodeAges> own =
        ages.stream().filter(one -> one.node().equals(party.name())).findFirst();
    return new Node(
        party.name(),
        party.role().label(),
        party.address().replaceFirst(":[0-9]+$", ""),
        own.map(CountsView.NodeAges::answer).orElse(-1L),
        own.map(CountsView.NodeAges::beats).orElse(-1L));
  }

  private static KeyMargin margin(Margin margin, Ring ring) {
    KeyRecord key = ring.key(margin.key()).orElseThrow().record();
    return new KeyMargin(
        margin.key(),
        key.devices().stream().map(KeyRecord.Device::name).toList(),
        key.threshold(),
        margin.spare(),
        margin.needed(),
        margin.text());
  }
}
