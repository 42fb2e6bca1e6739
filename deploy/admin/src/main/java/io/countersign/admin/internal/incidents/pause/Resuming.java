package io.countersign.admin.internal.incidents.pause;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.incidents.devicelog.Trust;
import io.countersign.admin.internal.incidents.pause.PauseResult.State;
import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.facts.StolenCard;
import io.countersign.assessment.internal.findings.PauseFindings;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.Resumers;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.sheets.internal.SafeText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs {@code countersign resume}: signs and submits one person's consent to end the pauses of a
 * key, a requester or the ring. The coordinator keeps the consent until a quorum has agreed. The
 * last person's run waits for the devices to acknowledge the end.
 *
 * @param scope as in {@link Pause}, or {@link #EVERYTHING}
 * @param keep prefixes of the ids of the open requests that go on; an empty list for all of them
 * @param patience the longest wait for the devices
 */
public record Resuming(
    String scope, String name, Optional<List<String>> keep, Duration patience, Listener listener) {
  /** The scope that stands for all pauses, whatever their targets. */
  public static final String EVERYTHING = "everything";

  public PauseResult run(Approver person) throws InterruptedException {
    return run(CardHolder.of(person));
  }

  PauseResult run(CardHolder person) throws InterruptedException {
    List<PauseView> all = person.calls().list();
    List<PauseView> own = PauseFindings.inForce(ofTarget(all));
    if (!own.isEmpty()) {
      all = consent(person, own);
    }
    for (PauseView other : PauseFindings.inForce(all)) {
      if (!isOfTarget(other)) {
        listener.progress(SafeText.line("another pause stays: " + PauseFindings.line(other)));
      }
    }
    List<PauseView> left = PauseFindings.inForce(ofTarget(all));
    if (!left.isEmpty()) {
      return stillPaused(left.get(left.size() - 1));
    }
    List<SignedPause> ending =
        ofTarget(all).stream()
            .filter(one ->
                one.state().equals(PauseView.RESUMING)
                    || own.stream().anyMatch(ended -> ended.pause().equals(one.pause())))
            .map(one -> SignedPause.read(one.pause()))
            .toList();
    return ending.isEmpty() ? notPaused(person.ring(), all) : awaitDevices(person, ending);
  }

  private String target() {
    return switch (scope) {
      case EVERYTHING -> scope;
      case Pause.RING -> "the ring";
      default -> scope + " " + name;
    };
  }

  private List<PauseView> ofTarget(List<PauseView> all) {
    return all.stream().filter(this::isOfTarget).toList();
  }

  /**
   * Returns true if a pause has this command's target. It reads the signed text, whose hash the
   * card signs, and not the coordinator's description.
   */
  private boolean isOfTarget(PauseView view) {
    return scope.equals(EVERYTHING)
        || SignedPause.read(view.pause()).pause().target().equals(target());
  }

  private List<PauseView> consent(CardHolder person, List<PauseView> views)
      throws InterruptedException {
    Instant now = person.clock().instant();
    List<SignedPause> pauses =
        views.stream()
            .map(view -> SignedPause.read(view.pause()))
            .filter(one ->
                Resumers.of(person.ring(), one.pause(), now).people().contains(person.name()))
            .toList();
    if (pauses.isEmpty()) {
      throw new AdminException(
          Reason.REFUSED,
          SafeText.line(
              "%s may not resume %s: ask %s"
                  .formatted(person.name(), target(), PauseFindings.resumers(views.get(0)))));
    }
    HeldList held =
        HeldList.fetch(
            person, scope.equals(EVERYTHING) ? Optional.empty() : Optional.of(pauses.get(0).id()));
    List<String> kept = keep.map(held::kept).orElse(List.of());
    List<String> lines = new ArrayList<>();
    pauses.forEach(one -> lines.add(origin(one, person.ring(), now)));
    lines.addAll(held.lines(kept));
    StolenCard stolen = new StolenCard(person.ring());
    pauses.stream()
        .map(one -> one.pause().person())
        .distinct()
        .flatMap(pauser -> stolen.advice(pauser).stream())
        .forEach(listener::progress);
    if (!listener.confirm(lines)) {
      throw new AdminException(Reason.LOCAL, "not confirmed, so the pause stays");
    }
    List<String> end = held.ended(kept);
    List<PauseView> after = views;
    for (int from = 0; from < pauses.size(); from += Resume.MAX_PAUSES) {
      List<String> ids =
          pauses.stream().skip(from).limit(Resume.MAX_PAUSES).map(SignedPause::id).toList();
      after =
          person
              .calls()
              .resume(
                  Resume.of(person.ring(), person.name(), ids, end, kept, now)
                      .sign(person.serial(), person.card()));
    }
    return after;
  }

  private static String origin(SignedPause pause, Ring ring, Instant now) {
    try {
      return SignedPause.verified(pause.text(), ring, now).pause().describe();
    } catch (EvidenceException e) {
      return "not verified under the current record, and possibly forged: "
          + pause.pause().describe();
    }
  }

  private PauseResult stillPaused(PauseView view) {
    String agreed = view.resumedBy().isEmpty() ? "nobody" : String.join(", ", view.resumedBy());
    return new PauseResult(
        State.PAUSED,
        target(),
        SafeText.line(
            "still paused: %s; agreed by %s, and %s must run this command"
                .formatted(
                    SignedPause.read(view.pause()).pause().target(),
                    agreed,
                    PauseFindings.resumers(view))));
  }

  /** Fails if the target is probably mistyped, so that nobody takes signing to have resumed. */
  private PauseResult notPaused(Ring ring, List<PauseView> all) {
    if (!scope.equals(Pause.RING)
        && !scope.equals(EVERYTHING)
        && (scope.equals(Pause.KEY) ? ring.key(name) : ring.party(name)).isEmpty()) {
      throw new AdminException(
          Reason.LOCAL, "the ring has no " + target() + ": see 'countersign inbox' for its pauses");
    }
    if (!PauseFindings.inForce(all).isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          target() + " has no pause of its own: name what was paused, or give --everything");
    }
    return new PauseResult(State.RESUMED, target(), "not paused: " + target());
  }

  private PauseResult awaitDevices(CardHolder person, List<SignedPause> ending)
      throws InterruptedException {
    Acknowledgements devices = new Acknowledgements(person, ending, /* ended= */ true);
    devices.await(person.calls()::list, patience, listener);
    boolean done = devices.lacking().isEmpty();
    String text =
        "%s: %s (%s)".formatted(done ? "resumed" : "resuming", target(), devices.count())
            + (devices.missing().isEmpty() ? "" : "; the coordinator keeps trying the others");
    boolean binding = devices.trusts().stream().allMatch(Trust::hasEnough);
    if (done && !binding) {
      listener.progress(
          "the coordinator is trusted to keep the ended requests from "
              + String.join(", ", devices.missing()));
    }
    return new PauseResult(
        done ? State.RESUMED : State.RESUMING,
        target(),
        devices.acknowledged(),
        devices.missing(),
        text,
        done && binding ? devices.trusts() : List.of());
  }
}
