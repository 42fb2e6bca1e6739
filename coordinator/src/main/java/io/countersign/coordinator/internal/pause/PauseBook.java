package io.countersign.coordinator.internal.pause;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Repair;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The coordinator's state of all pauses (signed orders to stop signing), which {@link PauseStore}
 * builds from the journal's events. It tells whether a request must wait, or was ended when people
 * resumed. Immutable.
 */
public final class PauseBook {
  public static final PauseBook EMPTY = new PauseBook(Map.of(), true);

  /** The state until the journal is read. It holds back every request but a {@link Repair}. */
  static final PauseBook UNREAD = new PauseBook(Map.of(), false);

  private final Map<String, Entry> entries;
  private final boolean read;

  enum Status {
    /**
     * A device lists the pause, but the coordinator has not adopted it, as when it does not verify.
     * People can end it, but it is neither enforced nor forwarded.
     */
    REPORTED,
    IN_FORCE,
    RESUMED
  }

  /**
   * One pause.
   *
   * @param resumes the signed statements, oldest first
   * @param requests the ids of the requests that were ended when it was resumed
   */
  record Entry(SignedPause signed, Status status, List<String> resumes, Set<String> requests) {
    static Entry reported(SignedPause signed) {
      return new Entry(signed, Status.REPORTED, List.of(), Set.of());
    }

    Entry with(String resume) {
      return new Entry(
          signed, status, Stream.concat(resumes.stream(), Stream.of(resume)).toList(), requests);
    }

    Entry as(Status next, List<String> ended) {
      return new Entry(signed, next, resumes, Set.copyOf(ended));
    }

    boolean isResumed() {
      return status == Status.RESUMED;
    }

    String id() {
      return signed.id();
    }

    Pause pause() {
      return signed.pause();
    }
  }

  private PauseBook(Map<String, Entry> entries, boolean read) {
    this.entries = entries;
    this.read = read;
  }

  public boolean isRead() {
    return read;
  }

  /** Returns the entries, the latest change last. */
  Collection<Entry> entries() {
    return entries.values();
  }

  Entry entry(SignedPause pause) {
    return entries.getOrDefault(pause.id(), Entry.reported(pause));
  }

  List<SignedPause> inForce() {
    return entries().stream()
        .filter(one -> one.status() == Status.IN_FORCE)
        .map(Entry::signed)
        .toList();
  }

  /** Stops enforcing the pauses that no card signed, which release 0.6.0 adopted from devices. */
  PauseBook withoutForged(Ring ring) {
    Map<String, Entry> next = new LinkedHashMap<>(entries);
    next.replaceAll((id, one) ->
        one.status() == Status.IN_FORCE && !one.signed().isAuthentic(ring)
            ? one.as(Status.REPORTED, List.of())
            : one);
    return new PauseBook(next, read);
  }

  PauseBook apply(PauseEvent event) {
    if (event instanceof PauseEvent.Paused paused) {
      // The text replaces that of a forged pause with the same id.
      SignedPause signed = SignedPause.read(paused.pause());
      return with(
          List.of(paused.pause()),
          one -> new Entry(signed, Status.IN_FORCE, one.resumes(), Set.of()));
    }
    if (event instanceof PauseEvent.Consented consented) {
      return with(consented.pauses(), one -> one.with(consented.resume()));
    }
    if (event instanceof PauseEvent.Resumed resumed) {
      return with(List.of(resumed.pause()), one -> one.as(Status.RESUMED, resumed.requests()));
    }
    throw new IllegalStateException("no handler for " + event.getClass());
  }

  private PauseBook with(List<String> pauses, UnaryOperator<Entry> change) {
    Map<String, Entry> next = new LinkedHashMap<>(entries);
    for (String text : pauses) {
      SignedPause pause = SignedPause.read(text);
      next.remove(pause.id());
      next.put(pause.id(), change.apply(entry(pause)));
    }
    return new PauseBook(next, true);
  }

  /** Returns a pause that stops an admitted request, if one does. */
  public Optional<Pause> stopping(Ring ring, SigningRequest request, Optional<Octets> content) {
    List<Pause> covering =
        inForce().stream().map(SignedPause::pause).filter(pause -> pause.covers(request)).toList();
    if (covering.isEmpty()) {
      return Optional.empty();
    }
    Repair repair = Repair.of(ring, request, content.orElse(null));
    return covering.stream().filter(pause -> pause.stops(request, repair)).findFirst();
  }

  /** Returns the reason why an open request must wait, if it must. */
  public Optional<String> whyHeld(Ring ring, SigningRequest request, Optional<Octets> content) {
    if (!read
        && Feature.PAUSES.in(ring.formatVersion())
        && Repair.of(ring, request, content.orElse(null)) == Repair.NONE) {
      return Optional.of("the coordinator is still reading its journal");
    }
    return stopping(ring, request, content).map(pause -> Pause.CHECK + ": " + pause.describe());
  }

  /** Returns the reason for ending a request, if those who resumed did not keep it. */
  public Optional<String> whyEnded(Octets request) {
    return entries().stream()
        .filter(one -> one.requests().contains(request.hex()))
        .findFirst()
        .map(one -> one.pause().describe() + "; those who resumed did not keep this request");
  }
}
