package io.countersign.protocol.internal.record;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.form.AttachedConsents;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The trust anchor for evidence: the hash of record 0, and perhaps a later state of that ring.
 * Short evidence has {@code after:N:HASH} in place of the records 0 to N, and needs such a state.
 */
public record TrustAnchor(Octets genesis, Optional<Ring> state) {
  private static final Pattern AFTER = Pattern.compile("after:(0|[1-9][0-9]{0,8}):([0-9a-f]{64})");

  public static TrustAnchor of(Octets genesis) {
    return new TrustAnchor(genesis, Optional.empty());
  }

  public static TrustAnchor of(Ring state) {
    return new TrustAnchor(state.genesis(), Optional.of(state.snapshot()));
  }

  /**
   * Returns the records of short evidence, or all of them if they end before the state.
   *
   * @param records verified, from record 0
   * @throws EvidenceException {@code ring-record:pin} if the state is of another history
   */
  public static List<String> shorten(List<String> records, Ring state) {
    int shared = (int) Math.min(state.sequence(), records.size() - 1);
    requireIn(state, shared, hash(records.get(shared)));
    return shared < state.sequence()
        ? records
        : Stream.concat(
                Stream.of("after:" + shared + ":" + state.hash().hex()),
                records.stream().skip(shared + 1L))
            .toList();
  }

  /**
   * Returns the unverified hash of record 0.
   *
   * @throws EvidenceException {@code evidence:missing}, {@code jws}
   */
  public static Octets claimed(List<String> records) {
    if (records.isEmpty()) {
      throw new EvidenceException("evidence:missing", "the ring's record number 0 is missing");
    }
    Matcher after = AFTER.matcher(records.get(0));
    if (after.matches()) {
      throw needsState(after);
    }
    return hash(records.get(0));
  }

  /**
   * Verifies the records of an evidence file, and returns the ring at the last one.
   *
   * @throws EvidenceException {@code evidence:missing}, {@code ring-record:pin}, or as {@link
   *     Ring#next}
   */
  public Ring verify(List<String> records) {
    Matcher after = AFTER.matcher(records.isEmpty() ? "" : records.get(0));
    if (after.matches()) {
      return fromState(after, records);
    }
    Octets claimed = claimed(records);
    if (!claimed.equals(genesis)) {
      throw new EvidenceException(
          "ring-record:pin", "the evidence is of ring " + claimed + ", wanted is " + genesis);
    }
    Ring ring = continued(Ring.pinned(records.get(0), genesis), records);
    if (state.isPresent()) {
      long shared = Math.min(state.get().sequence(), ring.sequence());
      requireIn(state.get(), shared, ring.hash(shared).orElseThrow());
    }
    return ring;
  }

  private Ring fromState(Matcher after, List<String> records) {
    long start = Long.parseLong(after.group(1));
    Ring trusted =
        state.filter(ring -> ring.sequence() == start).orElseThrow(() -> needsState(after));
    requireIn(trusted, start, Octets.ofHex(after.group(2)));
    return continued(trusted.snapshot(), records);
  }

  private static Ring continued(Ring ring, List<String> records) {
    records.stream().skip(1).forEach(record -> ring.take(ring.next(record)));
    return ring;
  }

  private static void requireIn(Ring state, long sequence, Octets hash) {
    if (!state.hash(sequence).equals(Optional.of(hash))) {
      throw new EvidenceException(
          "ring-record:pin",
          "the evidence and the state differ in record "
              + sequence
              + ": check that they are of one ring");
    }
  }

  private static EvidenceException needsState(Matcher after) {
    return new EvidenceException(
        "evidence:missing",
        "the evidence starts from the state at record "
            + after.group(1)
            + ": give that state's file to 'verify --ring', or ask for the full evidence");
  }

  private static Octets hash(String record) {
    return Jws.parse(AttachedConsents.strip(record), RingRecord.TYPE, Jws.MAX_CHARS)
        .payloadSha256();
  }
}
