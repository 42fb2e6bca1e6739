package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The next version of a key's metadata, with different purposes and everything else unchanged.
 *
 * <p>The key itself signs it, in a request of purpose {@code admin} that the key's own agents
 * approve. It takes effect with the configuration record that contains it ({@link
 * RingChange#reviseKey}). So neither the admin key's owner nor the key's owner can change the
 * purposes alone.
 */
public final class KeyRevision {
  private final Ring.KeySet key;
  private final KeyRecord record;

  private KeyRevision(Ring.KeySet key, KeyRecord record) {
    this.key = key;
    this.record = record;
  }

  /**
   * @param digestOnly as in {@link KeyRecord}; ignored without the purpose {@code document}
   * @throws EvidenceException {@code ring-record:change} for the admin key, a deleted key, or the
   *     purpose {@code admin}, and to or from the purposes {@code unwrap} and {@code licence}
   */
  public static KeyRevision of(Ring.KeySet key, Purposes purposes, boolean digestOnly) {
    require(!key.name().equals(RingRecord.SWA), "the purpose of the admin key swa never changes");
    require(!key.deleted(), "key " + key.name() + " was deleted");
    require(!purposes.contains(Purposes.ADMIN), "only the key swa can have the purpose admin");
    KeyRecord last = key.record();
    require(
        !last.unwraps() && !purposes.contains(Purposes.UNWRAP),
        "no key gains or loses the purpose unwrap: make a new key with 'countersign key add'");
    require(
        !last.purposes().contains(Purposes.LICENCE) && !purposes.contains(Purposes.LICENCE),
        "no key gains or loses the purpose licence: make a new key with 'countersign key add'");
    return new KeyRevision(
        key,
        new KeyRecord(
            KeyType.of(key).recordVersion(purposes),
            last.name(),
            last.version() + 1,
            purposes.field(),
            last.threshold(),
            last.families(),
            last.algorithms(),
            last.devices(),
            last.quorums(),
            digestOnly && purposes.contains(Purposes.DOCUMENT),
            last.imported(),
            last.minisignId()));
  }

  /**
   * Checks that a request asks a key to sign its own next record, under the name that tells the
   * approvers what changes.
   *
   * @throws EvidenceException {@code jws}, {@code jws:type}, {@code key-record}, {@code
   *     ring-record:change}
   */
  public static void requireRequest(Ring.KeySet key, SigningRequest request, byte[] content) {
    // Add the dummy signature that the parser requires.
    KeyRevision revision = read(key, parse(new String(content, StandardCharsets.US_ASCII) + ".AA"));
    require(
        Arrays.equals(content, revision.unsigned().octets())
            && request.algorithm() == revision.algorithm(),
        "the record must be signed by key " + key.name() + " with " + revision.algorithm().label());
    require(
        request.name().equals(revision.title()),
        "the request must be named '" + revision.title() + "'");
  }

  /**
   * Verifies a revision and returns the key with its new metadata.
   *
   * @param text compact JWS, signed by the key
   * @throws EvidenceException as {@link #requireRequest}, and {@code key-record:signature}
   */
  static Ring.KeySet apply(Ring.KeySet key, String text) {
    Jws jws = parse(text);
    KeyRevision revision = read(key, jws);
    KeySignature.verify(key, jws, "key-record:signature");
    return new Ring.KeySet(revision.record, jws.payloadSha256(), key.families(), false);
  }

  private static Jws parse(String text) {
    return Jws.parse(text, KeyRecord.TYPE, KeyRecord.MAX_CHARS);
  }

  private static KeyRevision read(Ring.KeySet key, Jws jws) {
    KeyRecord given = KeySets.read(jws);
    KeyRevision revision = of(key, given.purposes(), given.digestOnly());
    require(
        revision.record.equals(given),
        "it is not version %d of the record of key %s with only the purposes changed"
            .formatted(revision.record.version(), key.name()));
    return revision;
  }

  /** Returns true if the revision changes what the key may sign. */
  public boolean changesKey() {
    return !record.purpose().equals(key.record().purpose())
        || record.signsAnything() != key.record().signsAnything();
  }

  public KeyRecord record() {
    return record;
  }

  /** Returns the document name of the request, which approvers see. */
  public String title() {
    return "set the purposes of key %s to %s%s"
        .formatted(
            key.name(), record.purposes(), record.signsAnything() ? " (signs any bytes)" : "");
  }

  /** Returns the first algorithm that the key allows in any mode. */
  public SignatureAlgorithm algorithm() {
    return KeySignature.algorithm(record);
  }

  /** Returns the JWS for the key to sign. */
  public Jws.Unsigned unsigned() {
    return KeySignature.unsigned(key, KeyRecord.TYPE, Json.write(record));
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("ring-record:change", detail);
    }
  }
}
