package io.countersign.protocol.internal.backup;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import java.time.Instant;
import java.util.Optional;

/**
 * A party's signed statement that it has read the whole file of a backup, or that no such file
 * exists.
 *
 * @param ring SHA-256 of the ring's record 0, in hex
 * @param signer the copy's party, or a requester that may propose records
 * @param record the number of the signer's last record
 * @param time epoch seconds
 * @param file the file's fingerprint, or for a renewing backup a {@link RenewalReport}; empty to
 *     withdraw the earlier receipts of the copy
 */
public record CopyReceipt(
    int v, String ring, String copy, String signer, long record, long time, String file) {
  public static final String TYPE = "countersign-backup-receipt+jws";
  private static final String CHECK = "backup";
  private static final int VERSION = 1;
  private static final int MAX_CHARS = 1024;

  /** Returns a receipt as a compact JWS. */
  public static String sign(
      Ring ring, String copy, String file, String signer, IdentitySigner identity, Instant now) {
    CopyReceipt receipt =
        new CopyReceipt(
            VERSION,
            ring.genesis().hex(),
            copy,
            signer,
            ring.sequence(),
            now.getEpochSecond(),
            file);
    return Jws.sign(
            "ES256", TYPE, identity.publicKey().serial(), Json.write(receipt), identity::sign)
        .text();
  }

  /**
   * Verifies a receipt with its signer's present key.
   *
   * @throws EvidenceException if it does not count in this ring
   */
  public static CopyReceipt verified(String text, Ring ring) {
    return read(text, ring, /* stored= */ false);
  }

  /**
   * Verifies a stored receipt. Unlike {@link #verified}, accepts a withdrawal under a requester's
   * former key, so that replacing the key does not undo the withdrawal.
   */
  static CopyReceipt stored(String text, Ring ring) {
    return read(text, ring, /* stored= */ true);
  }

  private static CopyReceipt read(String text, Ring ring, boolean stored) {
    Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
    byte[] json = jws.payload().toByteArray();
    Json.version(CHECK, json, VERSION);
    CopyReceipt receipt = Json.read(CHECK, json, CopyReceipt.class);
    Ring.Party signer =
        ring.party(receipt.signer)
            .filter(party -> party.serial().equals(jws.keyId()) && receipt.mayBeFrom(party, ring))
            .or(() -> stored ? receipt.withdrawer(ring, jws.keyId()) : Optional.empty())
            .orElseThrow(() ->
                new EvidenceException(
                    CHECK,
                    "only the party of a listed copy, or a requester that may propose records, can confirm it"));
    jws.verify("ES256", signer.serial(), signer::verify, CHECK);
    if (!receipt.ring.equals(ring.genesis().hex()) || receipt.record > ring.sequence()) {
      throw new EvidenceException(CHECK, "the receipt is of another ring, or of a later record");
    }
    return receipt;
  }

  boolean namesFile() {
    return !RenewalReport.parse(file).stored().isEmpty();
  }

  private Optional<Ring.Party> withdrawer(Ring now, String serial) {
    return now.history(signer).stream()
        .filter(
            was -> file.isEmpty() && was.role() == Role.REQUESTER && was.serial().equals(serial))
        .findFirst();
  }

  private boolean mayBeFrom(Ring.Party party, Ring now) {
    return !party.revoked()
        && (now.policy().custody().copy(copy).filter(one -> one.party().equals(signer)).isPresent()
            || (party.role() == Role.REQUESTER
                && RequesterRights.hasKey(now.policy(), signer, RingRecord.SWA)));
  }
}
