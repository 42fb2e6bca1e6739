package io.countersign.sheets.internal.changes;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.coordinator.internal.history.ChangeTitles;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.sheets.internal.Change;
import io.countersign.sheets.internal.Headline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Gives each change of the ring's configuration a one-line title for the request history, from one
 * pass over the coordinator's configuration records. Not thread-safe.
 */
public final class RecordTitles implements ChangeTitles {
  /**
   * The number of recent ring states to keep. A proposal can be read only against the state that it
   * was made for.
   */
  private static final int STATES_KEPT = 16;

  private static final int MOST_PROPOSALS = 4096;
  private static final Pattern NUMBER = Pattern.compile("[a-z]+-([0-9]{1,9})-");

  private final Ring ring;
  private final RecordTaker.Keeper records;
  private final Deque<Ring> states = new ArrayDeque<>();

  /**
   * The titles of applied records, by the request's digest. Its name would not do, because the
   * requester chooses that.
   */
  private final Map<String, String> made = new HashMap<>();

  /** The titles of proposed records, by the request's id. */
  private final Map<String, Optional<String>> proposed = new HashMap<>();

  private boolean warned;

  /**
   * @param ring the node's, which advances
   */
  public RecordTitles(Ring ring, RecordTaker.Keeper records) {
    this.ring = ring;
    this.records = records;
    Ring now = ring.snapshot();
    if (now.sequence() == 0) {
      states.add(now);
    }
  }

  @Override
  public boolean catchUp(BooleanSupplier hasTime) {
    try {
      if (states.isEmpty()) {
        states.add(Ring.pinned(text(0), ring.genesis()));
      }
      while (states.getLast().sequence() < ring.sequence()) {
        if (!hasTime.getAsBoolean()) {
          return false;
        }
        readAfter(states.getLast());
      }
    } catch (IOException | RuntimeException e) {
      if (!warned) {
        LoggerFactory.getLogger(RecordTitles.class)
            .warn("the list of requests shows changes of the ring only by name: {}", Causes.of(e));
      }
      warned = true;
    }
    return true;
  }

  private String text(long sequence) throws IOException {
    return records
        .text(sequence)
        .orElseThrow(() -> new IOException("record " + sequence + " is missing"));
  }

  private void readAfter(Ring before) throws IOException {
    String text = text(before.sequence() + 1);
    Ring after = before.snapshot();
    after.take(after.next(text));
    states.add(after);
    if (states.size() > STATES_KEPT) {
      states.removeFirst();
    }
    byte[] signed = text.substring(0, text.lastIndexOf('.')).getBytes(StandardCharsets.US_ASCII);
    String hash =
        switch (KeyType.of(before.swa())) {
          case RSA -> AdminDocument.ALGORITHM.hashAlgorithm();
          case ED25519 -> SignatureAlgorithm.ED25519.hashAlgorithm();
        };
    made.put(
        DocumentDigests.hash(hash, signed).hex(),
        title(before, after.configuration(), after.formatVersion()));
  }

  @Override
  public Optional<String> of(HistoryEntry entry, Supplier<Optional<Octets>> content) {
    Optional<String> known = Optional.ofNullable(made.get(entry.digest()));
    Matcher number = NUMBER.matcher(entry.name());
    if (known.isPresent() || !number.lookingAt()) {
      return known;
    }
    for (Ring state : states) {
      if (state.sequence() + 1 == Long.parseLong(number.group(1))) {
        if (proposed.size() > MOST_PROPOSALS) {
          proposed.clear();
        }
        return proposed.computeIfAbsent(
            entry.id(), id -> content.get().flatMap(bytes -> proposal(state, bytes.toByteArray())));
      }
    }
    return proposed.getOrDefault(entry.id(), known);
  }

  private static Optional<String> proposal(Ring before, byte[] bytes) {
    try {
      return Optional.of(
          title(
              before,
              AdminDocument.proposedConfiguration(bytes, before),
              AdminDocument.proposedVersion(bytes, before)));
    } catch (EvidenceException forAnotherState) {
      return Optional.empty();
    }
  }

  /** Returns the title of the record that follows a state of the ring, in this record version. */
  public static String title(Ring state, Configuration after, int version) {
    Configuration before = state.configuration();
    List<Change> changes =
        ConfigurationDiff.between(before, after)
            .withVersion(state.formatVersion(), version)
            .changes();
    return changes.isEmpty() && after.hasSameContent(before)
        ? "store a part of a longer change"
        : new Headline(Headline.RING_CHANGE, ChangeSentence.of(before, after, changes, List.of()))
            .sentence();
  }
}
