package io.countersign.device.internal.ledger;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

/**
 * A device's commitment to one configuration record among all candidates with the same number (I3).
 * A vote commits it until the request expires, a partial signature permanently.
 *
 * <p>Safety: two signed records with one number would split the ring. If the admin key's threshold
 * exceeds half of the devices, the signers of one record block any other, provided that no faulty
 * device signs both.
 *
 * <p>Liveness: a device hands out a partial signature only while all voters are committed to the
 * same record. So enough devices always remain for the record that was committed to last.
 *
 * @param sequence the record's number, which never decreases; 0 before the first commitment
 * @param digest the record's digest
 * @param requests the requests for this record that the device voted for
 * @param until expiry of the commitment by vote, in epoch seconds
 * @param given true once a partial signature was handed out
 */
public record ConfigCommitment(
    long sequence, Octets digest, Set<Octets> requests, long until, boolean given) {
  public static final ConfigCommitment NONE =
      new ConfigCommitment(0, Octets.EMPTY, Set.of(), 0, false);

  public ConfigCommitment {
    requests = Set.copyOf(requests);
  }

  /**
   * Checks that signing this record would not break the commitment.
   *
   * @param record the record's number; 0 for any other document
   * @throws RefusalException {@code record:other} if the device is committed to a different record
   */
  public void require(long record, Octets dochash, Instant now) {
    if (record == 0 || record > sequence) {
      return;
    }
    if (record < sequence) {
      throw other("has committed to record number " + sequence + " of the ring already");
    }
    if (!digest.equals(dochash) && (given || now.getEpochSecond() <= until)) {
      throw other(
          given
              ? "gave a partial signature of another record number "
                  + record
                  + ": finish that one with 'countersign ring take --promised'"
              : "voted for another record number "
                  + record
                  + ", which may be signed until "
                  + Instant.ofEpochSecond(until));
    }
  }

  /** Returns true if the device's last vote for a configuration record was for exactly this one. */
  public boolean isFor(long record, Octets dochash) {
    return record == sequence && digest.equals(dochash);
  }

  /** Returns the commitment after a vote. */
  public ConfigCommitment voted(long record, Octets dochash, Octets of, long notAfter) {
    if (record == 0 || record < sequence) {
      return this;
    }
    boolean same = isFor(record, dochash);
    Set<Octets> all = new HashSet<>(same ? requests : Set.of());
    all.add(of);
    return new ConfigCommitment(
        record, dochash, all, same ? Math.max(until, notAfter) : notAfter, same && given);
  }

  /** Returns the commitment after a partial signature. */
  public ConfigCommitment given(long record, Octets dochash, Octets of) {
    return record == 0 || record < sequence
        ? this
        : new ConfigCommitment(record, dochash, Set.of(of), until, true);
  }

  /**
   * Returns the commitment after a partial signature for a request of which only the id is known.
   */
  public ConfigCommitment given(Octets of) {
    return requests.contains(of)
        ? new ConfigCommitment(sequence, digest, requests, until, true)
        : this;
  }

  private static RefusalException other(String what) {
    return new RefusalException(Code.EXPIRED, "record:other", "this device " + what);
  }
}
