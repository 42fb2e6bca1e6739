package io.countersign.coordinator.internal.pause;

import io.countersign.assessment.internal.PauseView;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.Resumers;
import io.countersign.protocol.internal.pause.SignedPause;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Verifies a person's signed order to pause signing, or consent to resume, and returns the events
 * that {@link PauseStore} must journal. A failed check throws {@link EvidenceException}, and a
 * repeated statement yields no event.
 */
record PauseDecisions(PauseRelay relay) {
  /**
   * The most statements of one person for one pause, so that a stolen card cannot fill the journal.
   */
  private static final int STATEMENTS_MAX = 8;

  List<PauseEvent> pause(String caller, String text) {
    SignedPause pause = SignedPause.verified(text, relay.ring(), relay.now());
    requireOwn(caller, pause.pause().person());
    if (relay.book().entry(pause).isResumed()) {
      throw new EvidenceException("pause:ended", "this pause was resumed: sign a new one");
    }
    return adopt(pause);
  }

  /** Returns the event that puts a pause in force, unless the journal has that pause already. */
  List<PauseEvent> adopt(SignedPause pause) {
    if (relay.book().entry(pause).status() != PauseBook.Status.REPORTED) {
      return List.of();
    }
    pause.requireRoom(relay.book().inForce());
    return List.of(new PauseEvent.Paused(pause.text()));
  }

  List<PauseEvent> resume(String caller, String text) {
    Resume resume = Resume.verified(text, relay.ring());
    requireOwn(caller, resume.person());
    Map<String, PauseBook.Entry> known = relay.entries();
    List<String> consented = new ArrayList<>();
    List<PauseEvent> events = new ArrayList<>();
    Set<String> ended = new HashSet<>();
    for (String id : resume.pauses()) {
      PauseBook.Entry entry = known.get(id);
      if (entry == null) {
        if (resume.pauses().stream().anyMatch(known::containsKey)) {
          continue; // A stolen device could list a pause and withdraw it, to fail each resumption.
        }
        throw new EvidenceException(
            "pause:unknown", "there is no pause " + id + ": list the pauses again");
      }
      if (entry.isResumed() && relay.holders(id).isEmpty()) {
        continue;
      }
      Resumers resumers = Resumers.of(relay.ring(), entry.pause(), relay.now());
      if (!resumers.people().contains(caller)) {
        throw new EvidenceException(
            "pause:right",
            "%s may not resume %s: ask %s"
                .formatted(caller, entry.pause().target(), String.join(", ", resumers.people())));
      }
      Map<String, String> counting = resumers.counting(id, entry.resumes());
      String earlier = counting.put(caller, text);
      if (!entry.isResumed() && resumers.suffice(counting.keySet())) {
        events.add(
            new PauseEvent.Resumed(
                entry.signed().text(),
                unkept(entry, counting.values()).filter(ended::add).toList()));
      } else if (text.equals(earlier)) {
        continue;
      } else if (earlier != null) {
        requireRoom(entry, caller);
      }
      consented.add(entry.signed().text());
    }
    if (!consented.isEmpty()) {
      events.add(0, new PauseEvent.Consented(text, consented));
    }
    return events;
  }

  /** Returns the ids of the held requests that at least one resumer did not choose to keep. */
  private Stream<String> unkept(PauseBook.Entry entry, Collection<String> statements) {
    List<Resume> quorum = statements.stream().map(Resume::read).toList();
    return relay
        .open()
        .heldBy(entry.pause())
        .map(PauseView.Waiting::id)
        .filter(id -> !quorum.stream().allMatch(one -> one.keep().contains(id)));
  }

  private static void requireRoom(PauseBook.Entry entry, String person) {
    if (entry.resumes().stream().filter(text -> Resume.read(text).person().equals(person)).count()
        >= STATEMENTS_MAX) {
      throw new EvidenceException(
          "quota:pauses",
          "%s has resumed %s %d times, and the last one counts: wait for the others"
              .formatted(person, entry.pause().target(), STATEMENTS_MAX));
    }
  }

  private static void requireOwn(String caller, String signer) {
    if (!caller.equals(signer)) {
      throw new EvidenceException(
          "pause:right", "it is signed by " + signer + ", but the caller is " + caller);
    }
  }
}
