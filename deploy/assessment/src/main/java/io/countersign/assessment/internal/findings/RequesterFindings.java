package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.ApproverCure;
import io.countersign.assessment.internal.facts.KeyQuorums;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.assessment.internal.facts.SampleRequest;
import io.countersign.assessment.internal.facts.Share;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Repair;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reports for {@code status} the keys that cannot sign although their nodes may work: no requester
 * has the right to them, or too few approvers count for any requester. Also computes each key's
 * margin, the number of devices that it can still lose.
 */
public final class RequesterFindings {
  private static final String NO_REQUESTER = "no requester has the right to it";

  private final Shares shares;
  private final Ring ring;
  private final List<Pause> pauses;

  public RequesterFindings(Shares shares, List<PauseView> views) {
    this.shares = shares;
    this.ring = shares.ring();
    this.pauses = PauseFindings.inForce(views).stream().map(this::terms).toList();
  }

  private Pause terms(PauseView view) {
    return new Pause(
        Pause.VERSION,
        ring.genesis().hex(),
        view.person(),
        false,
        view.scope(),
        view.name(),
        "",
        1,
        "00".repeat(16));
  }

  /** Returns each key's margin for its best placed requester, under the pauses in force. */
  public List<Margin> margins() {
    return shares.keys().stream().map(this::margin).toList();
  }

  private Margin margin(Ring.KeySet key) {
    KeyQuorums quorums = shares.quorums(key);
    List<String> usable = shares.holders(key, Share.USABLE::equals);
    // A key that still signs revocations, and nothing else, counts as stopped.
    Repair repair = Shares.isAdmin(key) ? Repair.ADMINISTRATION : Repair.NONE;
    List<String> running = shares.unpaused(key);
    if (!quorums.isBlocked() && pauses.isEmpty() && running.equals(usable)) {
      return shares.margin(key);
    }
    List<SampleRequest> admitted =
        SampleRequest.of(
            ring.configuration(),
            ring.formatVersion(),
            key.record(),
            request -> pauses.stream().noneMatch(pause -> pause.stops(request, repair)));
    Margin margin = quorums.margin(admitted, running);
    if (quorums.isBlocked()) {
      return margin.because(obstacle(key));
    }
    return margin.spare() < 0 && (admitted.isEmpty() || shares.margin(key).spare() >= 0)
        ? margin.because("a pause stops it")
        : margin;
  }

  /** Returns why the rules block a key; empty if they do not, or if it simply lacks approvers. */
  private String obstacle(Ring.KeySet key) {
    KeyQuorums quorums = shares.quorums(key);
    if (!quorums.isBlocked() || !quorums.isStaffed(SampleRequest.IDEAL)) {
      return "";
    }
    return quorums.samples().stream()
        .findFirst()
        .map(one ->
            "no requester has a quorum, and the requests of %s cannot be approved by %s"
                .formatted(one.requester(), Wording.list(new TreeSet<>(one.barred()))))
        .orElse(NO_REQUESTER);
  }

  /** Returns the findings to add to all others. */
  public List<Finding> find(List<Finding> others) {
    Map<String, List<Ring.KeySet>> byObstacle =
        shares.living().stream()
            .collect(Collectors.groupingBy(this::obstacle, TreeMap::new, Collectors.toList()));
    byObstacle.remove("");
    List<Finding> found = new ArrayList<>();
    byObstacle.forEach(
        (why, keys) -> found.add(why.equals(NO_REQUESTER) ? unused(keys) : blocked(why, keys)));
    unexplained(others).ifPresent(found::add);
    return found;
  }

  /** Returns only advice, because owners may keep a key, such as a root CA's, out of all reach. */
  private static Finding unused(List<Ring.KeySet> keys) {
    return Finding.of(
        FindingCause.NO_REQUESTER,
        Wording.keys(keys),
        State.ADVICE,
        "cannot sign: " + NO_REQUESTER,
        Step.run(
                "member",
                "rights",
                "REQUESTER",
                "--key",
                keys.stream()
                    .map(Ring.KeySet::name)
                    .collect(Collectors.joining(",", "PRESENT_KEYS,", "")))
            .administered()
            .onlyIf("it is to sign"));
  }

  private Finding blocked(String why, List<Ring.KeySet> keys) {
    List<Step> cure =
        ApproverCure.of(
            shares,
            keys,
            (key, device) -> {
              KeyQuorums quorums = shares.quorums(key);
              return quorums.spareOnRecord(quorums.samples().get(0), device) < 0;
            });
    return new Finding(
        FindingCause.NO_QUORUM, Wording.keys(keys), State.NEEDS_STEP, "cannot sign: " + why, cure);
  }

  /** Finds the keys that are stopped by several causes, each of which alone is only advice. */
  private Optional<Finding> unexplained(List<Finding> others) {
    List<Ring.KeySet> stopped =
        shares.living().stream().filter(key -> shares.margin(key).spare() < 0).toList();
    if (stopped.isEmpty() || others.stream().anyMatch(one -> one.state().isFault())) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            FindingCause.NO_QUORUM,
            Wording.keys(stopped),
            State.NEEDS_STEP,
            "cannot sign: too few of the cards that count for a requester are valid and fit the locks",
            others.stream()
                .filter(one -> one.has(FindingCause.EXPIRY))
                .flatMap(one -> one.cure().stream())
                .toList()));
  }
}
