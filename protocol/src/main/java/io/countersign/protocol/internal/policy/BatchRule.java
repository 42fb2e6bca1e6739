package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Keeps CSRs and signatures over OpenPGP keys out of releases, and out of batches that also sign
 * files. Approvers check files by comparing them with their own copies. That cannot confirm a
 * statement about a key, so an approval of files must not cover one. The console's {@code
 * core/batch-rule.js} decides the same. A batch of a meeting's agenda, whose holders compare no
 * files, may in turn hold only signatures over keys, and CRLs.
 *
 * <p>Coordinator and approvers check a batch's list. A device checks each entry that it signs,
 * because only then are its bytes known. Stored evidence is not checked.
 */
public final class BatchRule {
  private BatchRule() {}

  /** Returns why a batch must not be approved, naming its first entry that breaks the rule. */
  public static Optional<String> objection(Mandate batch) {
    return IntStream.range(0, batch.entries().size())
        .filter(slot ->
            ReleasePart.isAgenda(batch.parent().request())
                ? isForeignToAgenda(batch, slot)
                : isListedAsAboutKey(batch, slot))
        .boxed()
        .findFirst()
        .flatMap(slot -> objection(batch, slot));
  }

  /**
   * Checks an entry with the bytes that are to be signed, which the list may give only by digest.
   *
   * @throws EvidenceException {@code mandate:purpose}
   */
  public static void require(Mandate batch, int slot, Optional<Octets> content) {
    boolean foreign = isForeignToAgenda(batch, slot);
    if (!foreign && !bytesAreAboutKey(batch.entries().get(slot), content)) {
      return;
    }
    Optional<String> objection =
        foreign || isListedAsAboutKey(batch, slot)
            ? objection(batch, slot)
            : Optional.of(
                describe(batch, slot)
                    + ", and is listed as a file: use 'countersign key openpgp', or sign a keyring with --as openpgp");
    if (objection.isPresent()) {
      throw new EvidenceException("mandate:purpose", objection.get());
    }
  }

  /** Returns true if a batch is part of a release, or lists a file. */
  public static boolean isForFiles(Mandate batch) {
    return isInRelease(batch)
        || IntStream.range(0, batch.entries().size())
            .anyMatch(slot ->
                RequestKind.of(batch.entries().get(slot)).signsFiles()
                    && !isListedAsAboutKey(batch, slot));
  }

  /** Returns true if a request's name, subject or bytes are those of a signature over a key. */
  public static boolean isKeySignature(SigningRequest request, Optional<Octets> content) {
    // In OpenPGP an Ed25519 key signs a hash, so its content is never the packets.
    return KeySignatures.isDeclared(request)
        || (KeyType.of(request.algorithm()).signsDigest()
            && content.flatMap(KeySignatures::over).isPresent());
  }

  /** Returns true if the list shows an entry to be a signature over a key. */
  public static boolean isKeySignature(Mandate batch, int slot) {
    return isKeySignature(batch.entries().get(slot), enclosed(batch, slot));
  }

  /** Returns true if the list shows an entry to be a signature over a key, or a CSR. */
  public static boolean isListedAsAboutKey(Mandate batch, int slot) {
    return bytesAreAboutKey(batch.entries().get(slot), enclosed(batch, slot));
  }

  private static boolean bytesAreAboutKey(SigningRequest request, Optional<Octets> content) {
    return OwnRequests.isCsr(request) || isKeySignature(request, content);
  }

  private static boolean isForeignToAgenda(Mandate batch, int slot) {
    return ReleasePart.isAgenda(batch.parent().request())
        && RequestKind.of(batch.entries().get(slot)) != RequestKind.CRL
        && !isKeySignature(batch, slot);
  }

  private static Optional<String> objection(Mandate batch, int slot) {
    if (isForeignToAgenda(batch, slot)) {
      return Optional.of(
          "entry %d, '%s', is neither a signature over an OpenPGP key nor a CRL, so it cannot be part of an agenda"
              .formatted(slot + 1, batch.entries().get(slot).name()));
    }
    return isForFiles(batch)
        ? Optional.of(
            "%s, which cannot %s: ask for it in a request of its own"
                .formatted(
                    describe(batch, slot),
                    isInRelease(batch) ? "be part of a release" : "share a batch with files"))
        : Optional.empty();
  }

  private static String describe(Mandate batch, int slot) {
    SigningRequest entry = batch.entries().get(slot);
    return "entry %d, '%s', is %s"
        .formatted(
            slot + 1,
            entry.name(),
            OwnRequests.isCsr(entry) ? "a CSR" : "a signature over an OpenPGP key");
  }

  private static boolean isInRelease(Mandate batch) {
    return ReleasePart.of(batch.parent().request())
        .filter(part -> part.kind() == ReleasePart.Kind.RELEASE)
        .isPresent();
  }

  /** Returns an entry's bytes, if the batch's list has them and not only their digest. */
  private static Optional<Octets> enclosed(Mandate batch, int slot) {
    return ((Batch) batch.terms()).entries().get(slot).enclosed();
  }
}
