package io.countersign.coordinator;

import io.countersign.coordinator.internal.event.EvidenceWriter;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.FrostCombiner;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.Signature;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import io.countersign.protocol.thresholdrsa.SliceEntries;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A signature that may leave the coordinator. The only way to get an instance is to verify the
 * stored bytes again (I4). For a key of purpose {@code unwrap}, and for a request with a seal, it
 * holds the devices' sealed values instead, which only the requester can verify.
 */
public final class VerifiedSignature {
  private final Octets octets;
  private final Supplier<JournalEvidence> evidence;

  private VerifiedSignature(Octets octets, Supplier<JournalEvidence> evidence) {
    this.octets = octets;
    this.evidence = evidence;
  }

  /**
   * Verifies a signature that was read from the journal.
   *
   * @param verified signatures that need no second verification
   * @param evidence builds the evidence on demand, on the caller's thread
   * @throws IllegalStateException if the signature does not verify, which means that the journal
   *     was altered
   */
  static VerifiedSignature stored(
      ResolvedRequest request,
      Octets octets,
      List<Signature> verified,
      Supplier<JournalEvidence> evidence) {
    boolean sound =
        request.key().record().unwraps()
            || request.request().hasSeal()
            || (!verified.isEmpty()
                && Octets.join(verified.stream().map(Signature::octets).toList()).equals(octets))
            || (octets.length() == request.requests().size() * KeyType.signatureBytes(request.key())
                && IntStream.range(0, request.requests().size())
                    .allMatch(index -> verifies(request, octets, index, evidence)));
    return ifSound(sound, request, new VerifiedSignature(octets, evidence));
  }

  /** Verifies and returns the signature of one entry of a slice, with that entry's evidence. */
  static VerifiedSignature ofEntry(
      ResolvedRequest slice, Octets octets, int index, Supplier<JournalEvidence> evidence) {
    JournalEvidence any = evidence.get();
    EvidenceFile own = EvidenceWriter.ofEntry(slice, any.file(), octets, index);
    return ifSound(
        verifies(slice, octets, index, () -> any),
        slice,
        new VerifiedSignature(
            own.entrySignature().orElseThrow(), () -> new JournalEvidence(own, any.ringRecord())));
  }

  private static VerifiedSignature ifSound(
      boolean sound, ResolvedRequest request, VerifiedSignature signature) {
    if (!sound) {
      throw new IllegalStateException(
          "the stored signature does not verify under " + request.key().name());
    }
    return signature;
  }

  /**
   * An ended request has dropped its message, so Ed25519 uses the challenge that was verified with
   * it.
   */
  private static boolean verifies(
      ResolvedRequest resolved, Octets all, int index, Supplier<JournalEvidence> evidence) {
    Ring.KeySet key = resolved.key();
    SigningRequest request = resolved.requests().get(index);
    Octets signature = all.split(KeyType.signatureBytes(key)).get(index);
    return switch (KeyType.of(key)) {
      case RSA ->
          SignatureVerifier.verify(
              Engines.best()::powPublic,
              key.modulus(),
              key.publicExponent(),
              request.algorithm(),
              request.dochash(),
              signature);
      case ED25519 -> {
        PublicRecord record = key.family(Family.FROST).orElseThrow();
        Octets value = evidence.get().file().signers().getFirst().y();
        yield resolved.slice().isEmpty()
            ? FrostCombiner.answers(record, value, signature)
            : SliceEntries.verified(
                    record, SliceEntries.statedIn(value).get(index), signature, Optional.empty())
                .isPresent();
      }
    };
  }

  /**
   * Returns the signature: as long as the modulus (RFC 8017), or 64 bytes for Ed25519. Those of a
   * slice follow one another.
   */
  public Octets octets() {
    return octets;
  }

  /** Returns the evidence of how the signature was produced. Thread-safe. */
  public JournalEvidence evidence() {
    return evidence.get();
  }

  /** Returns a copy of a view with this signature. No other way puts one into a view (I4). */
  public RequestView addedTo(RequestView view) {
    return new RequestView(
        view.id(),
        view.name(),
        view.key(),
        view.algorithm(),
        view.mode(),
        view.digest(),
        view.size(),
        view.requester(),
        view.state(),
        view.people(),
        view.devices(),
        view.missing(),
        view.canSucceed(),
        view.attempts(),
        view.signers(),
        view.culprits(),
        view.reason(),
        view.accepted(),
        view.notAfter(),
        view.ended(),
        Base64.getEncoder().encodeToString(octets.toByteArray()));
  }

  @Override
  public String toString() {
    return "VerifiedSignature[" + octets.length() + " octets]";
  }
}
