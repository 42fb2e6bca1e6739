package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.assessment.internal.facts.StolenCard;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Remarks;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.internal.pause.Pause;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes the pauses in force, for {@code status} and other commands. A pause stops signing: a
 * person orders one for a key, a requester or the ring, and a site's operator for their own device.
 */
public final class PauseFindings {
  private PauseFindings() {}

  /** Returns a finding for each pause that no quorum has ended. */
  public static List<Finding> of(Ring ring, List<PauseView> pauses) {
    Map<String, Optional<Step>> revocations = new HashMap<>();
    List<Finding> findings = new ArrayList<>();
    for (PauseView view : inForce(pauses)) {
      findings.add(
          finding(
              view,
              revocations.computeIfAbsent(
                  view.person(), person -> new StolenCard(ring).revocation(person))));
    }
    return findings;
  }

  /** Returns the pauses that no quorum has ended. */
  public static List<PauseView> inForce(List<PauseView> pauses) {
    return pauses.stream().filter(PauseFindings::isInForce).toList();
  }

  public static boolean isInForce(PauseView view) {
    return !List.of(PauseView.RESUMING, PauseView.RESUMED).contains(view.state());
  }

  /** Returns the target in words, such as {@code key main}. */
  public static String subject(PauseView view) {
    return view.scope().equals(Pause.RING) ? "the ring" : view.scope() + " " + view.name();
  }

  /** Returns the target, person, time, reason and progress in one line. */
  public static String line(PauseView view) {
    return Finding.printable(subject(view) + ": " + text(view));
  }

  /** Returns the people who end a pause, in words. */
  public static String resumers(PauseView view) {
    return "a quorum of " + Wording.list(view.resumers());
  }

  private static String text(PauseView view) {
    return "paused by %s at %s".formatted(view.person(), Instant.ofEpochSecond(view.issued()))
        + (view.reason().isEmpty() ? "" : ": " + Remarks.quoted(view.reason()))
        + (view.state().equals(PauseView.PAUSING) ? "; NOT stopped" : "")
        + (view.missing().isEmpty() ? "" : "; not acknowledged by " + Wording.list(view.missing()))
        + (view.resumedBy().isEmpty()
            ? ""
            : "; " + Wording.list(view.resumedBy()) + " agreed to resume")
        + (view.state().equals(PauseView.STOPPED) ? "; stopped on the coordinator's word" : "");
  }

  private static Finding finding(PauseView view, Optional<Step> revocation) {
    Step resume =
        view.scope().equals(Pause.RING)
            ? Step.run("resume", "--all")
            : Step.run("resume", "--" + view.scope(), view.name());
    List<Step> cure = new ArrayList<>();
    revocation.ifPresent(cure::add);
    cure.add(resume.approvedBy(resumers(view)).onlyIf("the danger is over"));
    boolean holdsUp = !view.missing().isEmpty() && view.state().equals(PauseView.PAUSING);
    String text =
        text(view)
            + (holdsUp
                ? "; no new device gets a share until it has this pause, or the pause is resumed"
                : "");
    return new Finding(FindingCause.PAUSED, subject(view), State.NEEDS_STEP, text, cure);
  }

  /** Returns a finding for each device that reports its operator's pause. */
  public static List<Finding> ofDevices(Shares shares) {
    return shares.ring().inForce(Role.DEVICE).stream()
        .map(Ring.Party::name)
        .filter(name -> shares.reports(name, DeviceCondition.PAUSED))
        .map(name ->
            ofDevice(
                name,
                "'countersign doctor' there says by whom and why",
                RingHosts.hasSites(shares.ring())))
        .toList();
  }

  /** Returns the finding for a device that its operator has paused. */
  public static Finding ofDevice(String device, String detail, boolean asRoot) {
    Step resume = Step.run("resume", "--device", device).at(device).onlyIf("the danger is over");
    return Finding.of(
        FindingCause.DEVICE_PAUSED,
        "device " + device,
        State.NEEDS_STEP,
        "is paused at its site: " + detail,
        asRoot ? resume.asRoot() : resume);
  }
}
