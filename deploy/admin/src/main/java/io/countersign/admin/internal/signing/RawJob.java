package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.BatchItems;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.formats.RawSubject;
import io.countersign.deploy.client.Document;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.RequestAdvice;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.SafeText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A raw RSA signature in a batch or under a grant.
 *
 * <p>It resumes from a pending file. {@link RawSigning} says why a single signature does not.
 *
 * @param reread the file, if the content is enclosed but left out of {@code document}
 */
public record RawJob(
    SigningSession session,
    String key,
    String name,
    ToBeSigned document,
    SignatureOutput target,
    Optional<DocumentSource> reread)
    implements FileJob {
  public RawJob(
      SigningSession session,
      String key,
      String name,
      ToBeSigned document,
      SignatureOutput target) {
    this(session, key, name, document, target, Optional.empty());
  }

  /** Returns a job that reads a long file again when it needs it, so that many fit in memory. */
  public RawJob rereading(DocumentSource source) throws IOException {
    if (!BatchItems.mayLeaveOut(document)
        || !source.hasName()
        || !Files.isRegularFile(source.path())) {
      return this;
    }
    ToBeSigned digest = BatchItems.withContent(document, Optional.empty());
    return new RawJob(session, key, name, digest, target, Optional.of(source));
  }

  /**
   * Reads a document for a raw signature.
   *
   * @throws AdminException if it is too large for the key. Such a file is not read, and a pipe only
   *     up to the limit
   */
  public static Document read(DocumentSource source, KeyRecord key, SignatureAlgorithm algorithm)
      throws IOException {
    OptionalInt limit = RequestAdvice.sizeLimit(key);
    if (limit.isEmpty()) {
      return source.read(RawSubject.hashes(algorithm));
    }
    if (!source.hasName()
        || !Files.isRegularFile(source.path())
        || Files.size(source.path()) <= limit.getAsInt()) {
      try (InputStream in = source.open()) {
        byte[] bytes = in.readNBytes(limit.getAsInt() + 1);
        if (bytes.length <= limit.getAsInt()) {
          return Document.read(new ByteArrayInputStream(bytes), RawSubject.hashes(algorithm));
        }
      }
    }
    throw new AdminException(
        Reason.REFUSED, SafeText.line(source.name()) + ": " + RequestAdvice.tooLarge(key));
  }

  /**
   * Returns what a request carries of a document: its digest, and its content if that is sent too.
   *
   * @param enclose false to send only the digest, unless the key or its approvals need the content
   */
  public static ToBeSigned toBeSigned(
      Ring ring,
      Ring.KeySet key,
      String name,
      Document read,
      SignatureAlgorithm algorithm,
      boolean enclose) {
    String purpose = RequestAdvice.purposeFor(key.record(), read.content());
    boolean needed =
        !KeyType.of(key).signsDigest()
            || !(RequestKind.of(purpose) == RequestKind.DOCUMENT && key.record().signsAnything())
            || comparesDigests(ring, key);
    ToBeSigned bytes =
        new ToBeSigned(
            name,
            purpose,
            algorithm,
            read.size(),
            read.digest(algorithm),
            read.content().filter(content -> enclose || needed));
    return RawSubject.of(name, algorithm, read.size(), read.digests())
        .map(bytes::withSubject)
        .orElse(bytes);
  }

  /**
   * Returns true if an approval without a comparison counts only for an enclosed file. Approvers of
   * a batch of small files are not asked to compare, so an entry sent as a digest would never be
   * signed.
   */
  private static boolean comparesDigests(Ring ring, Ring.KeySet key) {
    return FileLimits.of(ring.policy().limits(key.name()))
        .filter(limits -> limits.compare() == FileLimits.Compare.DIGESTS)
        .isPresent();
  }

  @Override
  public Map<String, String> subject() {
    return Map.of(
        "the input", document.digest().hex(),
        "--key", key,
        "--scheme or --hash", document.algorithm().label());
  }

  @Override
  public Prepared prepare(Instant time) {
    return new Prepared(whole());
  }

  @Override
  public Optional<Octets> content(Prepared earlier) {
    return whole().content();
  }

  private ToBeSigned whole() {
    if (reread.isEmpty()) {
      return document;
    }
    try {
      // A file that has grown too long to enclose has no content, and must count as changed.
      Octets content = reread.get().read(List.of()).content().orElse(Octets.EMPTY);
      return BatchItems.withContent(document, Optional.of(content));
    } catch (IOException e) {
      throw new AdminException(Reason.LOCAL, "cannot read " + name + " again: " + Causes.of(e));
    }
  }

  @Override
  public void requireWritable(boolean resumed) {
    if (target.evidence().isPresent()) {
      VerifiedEvidence.requireAvailable(session);
    }
    if (resumed) {
      target.signature().requireReplaceable(this::isSignature);
    } else {
      target.requireReplaceable(this::isSignature);
    }
  }

  @Override
  public boolean isSigned() {
    return target.signature().content().filter(this::isSignature).isPresent();
  }

  @Override
  public void attach(Prepared prepared, Reply signed) throws InterruptedException {
    ToBeSigned bytes = whole();
    // The signature is verified for what was prepared, which a pending file may have supplied.
    if (!prepared.toBeSigned().equals(bytes) && !isSignature(signed.signature())) {
      throw new AdminException(
          Reason.INTEGRITY, "the .pending file is not for " + name + ": delete it to ask again");
    }
    target.signature().write(signed.signature(), this::isSignature);
    VerifiedEvidence.save(session, bytes, signed, target);
  }

  private boolean isSignature(Octets signature) {
    return whole().isSignedBy(session.key(key).verificationKey(), signature);
  }
}
