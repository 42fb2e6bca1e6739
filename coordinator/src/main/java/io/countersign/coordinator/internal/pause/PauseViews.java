package io.countersign.coordinator.internal.pause;

import io.countersign.assessment.internal.PauseView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.PauseReceipt;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.Resumers;
import io.countersign.protocol.internal.pause.SignedPause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the API's {@link PauseView}s. It combines each stored pause with the devices' receipts, to
 * show whether signing has really stopped or resumed.
 */
record PauseViews(PauseRelay relay) {
  private static final int RESUMED_SHOWN = 16;

  /**
   * Every resumed pause is shown this long, because the command waits for all of their receipts.
   */
  private static final int JUST_RESUMED_SECONDS = 600;

  /**
   * The most waiting requests in one listing, so that many pauses cannot make it too large to
   * fetch.
   */
  private static final int WAITING_SHOWN = 5 * Resume.MAX_REQUESTS;

  /**
   * Returns the pauses that are in force anywhere, and the latest resumed ones.
   *
   * @param caller sees the waiting requests of the pauses that they may resume, and otherwise only
   *     their own
   */
  List<PauseView> all(Optional<String> caller) {
    List<PauseBook.Entry> entries = new ArrayList<>(relay.entries().values());
    entries.removeIf(
        one -> one.status() == PauseBook.Status.REPORTED && relay.holders(one.id()).isEmpty());
    List<PauseBook.Entry> over =
        entries.stream()
            .filter(one -> one.isResumed() && relay.holders(one.id()).isEmpty())
            .toList();
    entries.removeAll(
        over.stream()
            .limit(Math.max(0, over.size() - RESUMED_SHOWN))
            .filter(one -> !isJustResumed(one))
            .collect(Collectors.toSet()));
    int most =
        Math.min(Resume.MAX_REQUESTS, WAITING_SHOWN / Math.max(1, relay.book().inForce().size()));
    return entries.stream()
        .map(entry -> view(entry, caller, most))
        .sorted(Comparator.comparingLong(PauseView::issued))
        .toList();
  }

  private boolean isJustResumed(PauseBook.Entry entry) {
    long now = relay.now().getEpochSecond();
    return entry.resumes().stream()
        .anyMatch(text -> Math.abs(now - Resume.read(text).issued()) <= JUST_RESUMED_SECONDS);
  }

  PauseView of(String pause) {
    return view(relay.book().entry(SignedPause.read(pause)), Optional.empty(), 0);
  }

  private PauseView view(PauseBook.Entry entry, Optional<String> caller, int most) {
    Ring ring = relay.ring();
    Pause pause = entry.pause();
    Resumers resumers = Resumers.of(ring, pause, relay.now());
    List<String> people = resumers.people();
    boolean ended = isEnded(entry, resumers);
    Map<String, String> receipts = relay.receipts(entry.id(), ended);
    String state = state(entry, ended, receipts.keySet());
    List<String> resumedBy =
        state.equals(PauseView.RESUMED)
            ? entry.resumes().stream()
                .map(text -> Resume.read(text).person())
                .distinct()
                .sorted()
                .toList()
            : List.copyOf(resumers.counting(entry.id(), entry.resumes()).keySet());
    List<PauseView.Waiting> waiting =
        caller
            .filter(name -> !entry.isResumed())
            .map(name ->
                relay
                    .open()
                    .heldBy(pause)
                    .filter(one -> people.contains(name) || one.requester().equals(name))
                    .limit(most)
                    .toList())
            .orElse(List.of());
    return new PauseView(
        entry.id(),
        entry.signed().text(),
        pause.person(),
        pause.scope(),
        pause.name(),
        pause.reason(),
        pause.issued(),
        state,
        List.copyOf(receipts.values()),
        ring.inForce(Role.DEVICE).stream()
            .map(Ring.Party::name)
            .filter(name -> !receipts.containsKey(name))
            .toList(),
        resumers.key(),
        people,
        resumedBy,
        waiting);
  }

  /**
   * Returns true if a pause is resumed, unless a device still has it and would reject its end
   * because a resumer has since left. People must then resume again.
   */
  private boolean isEnded(PauseBook.Entry entry, Resumers resumers) {
    return entry.isResumed()
        && (relay.holders(entry.id()).isEmpty()
            || resumers.suffice(resumers.counting(entry.id(), entry.resumes()).keySet()));
  }

  private String state(PauseBook.Entry entry, boolean ended, Set<String> confirmed) {
    if (ended) {
      return relay.holders(entry.id()).isEmpty() ? PauseView.RESUMED : PauseView.RESUMING;
    }
    return PauseReceipt.unstopped(relay.ring(), entry.pause(), confirmed).isEmpty()
        ? PauseView.STOPPED
        : PauseView.PAUSING;
  }
}
