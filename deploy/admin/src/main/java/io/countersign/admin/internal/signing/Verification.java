package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.EvidenceRecords;
import io.countersign.admin.internal.file.InputFile;
import io.countersign.admin.internal.file.JoinedKeys;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.file.SignatureInput;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.admin.internal.file.VerificationException.Kind;
import io.countersign.client.FormatException;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.client.internal.formats.RawSubject;
import io.countersign.client.internal.formats.SubjectCheck;
import io.countersign.client.internal.openpgp.Keyring;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.evidence.EvidenceLimits;
import io.countersign.sheets.internal.evidence.EvidenceScope;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The offline check of one signature, whose format, scheme and hash function are detected. */
public final class Verification {
  private static final String NAMESPACE = "namespace";
  private static final int MAX_KEYS = 64;
  private static final int MAX_KEYRING = 64 * 1024 * 1024;

  private final String file;
  private final Path signatureFile;
  private final Optional<String> namespace;
  private final Path publicKey;
  private final Path evidence;
  private final TrustedRing ring;
  private final Demands demands;

  /** Read only once, because the file may be a pipe. */
  private byte @Nullable [] keyFile;

  private @Nullable PublicKey givenKey;
  private boolean usedKeyring;
  private @Nullable SplitEvidence givenEvidence;
  private @Nullable EvidenceRecords records;

  /** The source of the trust anchor. Only evidence needs it. */
  @FunctionalInterface
  public interface TrustedRing {
    TrustAnchor pin() throws IOException;
  }

  /**
   * The verdict.
   *
   * @param failure empty for a good signature
   * @param fileConfirmed true if the document bears out all of the request's subject but its name
   */
  public record Result(
      String sentence,
      Optional<EvidenceReport> evidence,
      Optional<AdminException> failure,
      boolean fileConfirmed) {
    Result(String sentence, Optional<EvidenceReport> evidence, Optional<AdminException> failure) {
      this(sentence, evidence, failure, /* fileConfirmed= */ false);
    }

    Result(String sentence, Optional<EvidenceReport> evidence) {
      this(sentence, evidence, Optional.empty());
    }
  }

  /**
   * An empty path stands for a file that is not given.
   *
   * @param file the document, as for {@link DocumentSource}
   * @param signatureFile not given if the document holds its own signature
   * @param namespace the one that an SSH signature must have
   * @param publicKey given unless {@code evidence} is
   */
  public Verification(
      String file,
      Path signatureFile,
      Optional<String> namespace,
      Path publicKey,
      Path evidence,
      TrustedRing ring,
      Demands demands) {
    this.file = file;
    this.signatureFile = signatureFile;
    this.namespace = namespace;
    this.publicKey = publicKey;
    this.evidence = evidence;
    this.ring = ring;
    this.demands = demands;
  }

  /** Runs the check with evidence that is already read, and with records that many checks share. */
  Result run(SplitEvidence read, EvidenceRecords shared) throws IOException {
    givenEvidence = read;
    records = shared;
    return run();
  }

  /**
   * Runs the check.
   *
   * @throws AdminException if the inputs allow no verdict
   */
  public Result run() throws IOException {
    boolean proven = !evidence.toString().isEmpty();
    if (proven != publicKey.toString().isEmpty()) {
      throw new AdminException(
          Reason.LOCAL, "give either --public-key PEM or --evidence EVIDENCE with --ring");
    }
    if (!proven && !demands.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL, "--require needs --evidence: a signature shows only its key");
    }
    List<byte[]> keys = proven ? List.of() : JoinedKeys.split(keyFile());
    Result result = keys.size() > 1 ? withAnyOf(keys) : check(proven);
    if (result.failure().isPresent()
        && !proven
        && !usedKeyring
        && hasKeyring()
        && OpenPgpKey.count(keyFile()) > 1) {
      throw new AdminException(
          Reason.LOCAL,
          publicKey
              + " holds several OpenPGP keys, and the first does not verify this signature of another format: export only the signer's");
    }
    return result;
  }

  /** Tries each key. The result is the first good one, or else the failure that says most. */
  private Result withAnyOf(List<byte[]> keys) throws IOException {
    if (keys.size() > MAX_KEYS) {
      throw new AdminException(
          Reason.LOCAL, publicKey + " holds over " + MAX_KEYS + " keys: give only the signer's");
    }
    boolean alone = signatureFile.toString().isEmpty();
    List<Result> failures = new ArrayList<>();
    List<AdminException> unchecked = new ArrayList<>();
    try (InputFile document = InputFile.of(new DocumentSource(file));
        InputFile signature =
            InputFile.of(
                new DocumentSource((alone ? document.path() : signatureFile).toString()))) {
      for (byte[] key : keys) {
        Verification one =
            new Verification(
                document.path().toString(),
                alone ? signatureFile : signature.path(),
                namespace,
                publicKey,
                evidence,
                ring,
                demands);
        one.keyFile = key;
        try {
          Result result = one.check(/* proven= */ false);
          if (result.failure().isEmpty()) {
            return result;
          }
          failures.add(result);
        } catch (AdminException e) {
          unchecked.add(e);
        }
      }
    }
    if (!unchecked.isEmpty()) {
      throw unchecked.get(0);
    }
    return Collections.min(
        failures,
        Comparator.comparing(one ->
            one.failure().orElseThrow() instanceof VerificationException e
                && e.kind() == Kind.WRONG_KEY));
  }

  private Result check(boolean proven) throws IOException {
    boolean alone = signatureFile.toString().isEmpty();
    Optional<PlainSignature> bare =
        proven || namespace.isPresent() ? Optional.empty() : bareSignature();
    if (bare.isPresent()) {
      try (InputStream document = new DocumentSource(file).open()) {
        Optional<String> algorithm = bare.get().verify(document);
        if (algorithm.isPresent()) {
          return good(algorithm.get());
        }
      }
    }
    Optional<FormatVerifier> verifier = FormatVerifier.of(alone ? Path.of(file) : signatureFile);
    if (namespace.isPresent()
        && verifier.filter(found -> found.format().parameters().contains(NAMESPACE)).isEmpty()) {
      throw new AdminException(Reason.LOCAL, "--namespace is for SSH signatures: leave it out");
    }
    if (verifier.isPresent() && alone) {
      return inFormat(verifier.get(), Optional.empty(), proven);
    }
    if (verifier.isPresent()) {
      try (InputFile document = InputFile.of(new DocumentSource(file))) {
        return inFormat(verifier.get(), Optional.of(document.path()), proven);
      }
    }
    if (alone) {
      SignatureInput.refuseOtherForms(Path.of(file));
      throw new AdminException(
          Reason.LOCAL,
          file + " holds no signature of its own in a known format: give FILE, then SIGNATURE");
    }
    if (bare.isPresent()) {
      return bad(bare.get());
    }
    return proven ? withEvidence() : withKey();
  }

  /**
   * Returns the signature if its file is as long as the key's modulus, and the document can be read
   * again. It is tried before the formats, which load Bouncy Castle and double the command's time.
   */
  private Optional<PlainSignature> bareSignature() throws IOException {
    return Files.isRegularFile(signatureFile)
            && !isOnlyKeyring()
            && Files.size(signatureFile) == signatureLength()
            && !file.equals("-")
            && Files.isRegularFile(Path.of(file))
            && givenKey() instanceof RSAPublicKey rsa
        ? Optional.of(new PlainSignature(rsa, Files.readAllBytes(signatureFile)))
        : Optional.empty();
  }

  private EvidenceRecords records() throws IOException {
    return records != null ? records : new EvidenceRecords(ring.pin());
  }

  private SplitEvidence givenEvidence() throws IOException {
    return givenEvidence != null
        ? givenEvidence
        : EvidenceFiles.readFor(
            evidence, signatureFile.toString().isEmpty() ? Path.of(file) : signatureFile);
  }

  private byte[] keyFile() throws IOException {
    if (keyFile == null) {
      keyFile = TextFile.bytes(publicKey, MAX_KEYRING);
    }
    return keyFile;
  }

  private boolean hasKeyring() throws IOException {
    return PublicKeyFile.isOpenPgp(keyFile());
  }

  /** Returns true for a keyring whose first key is of no use for other formats. */
  private boolean isOnlyKeyring() throws IOException {
    try {
      givenKey();
      return false;
    } catch (AdminException unusable) {
      return hasKeyring();
    }
  }

  private Result withKeyring(FormatVerifier verifier, Optional<Path> document) throws IOException {
    if (keyFile().length > MAX_KEYRING) {
      throw new AdminException(
          Reason.LOCAL, publicKey + " has over 64 MiB: export only the signer's key");
    }
    usedKeyring = true;
    Keyring.Verdict verdict =
        new Keyring(OpenPgpCertificate.readAll(keyFile()))
            .verify(verifier.format(), document, verifier.signature(), Instant.now());
    return verdict.lapsed()
        ? failed(new VerificationException(Kind.EXPIRED, verdict.sentence()))
        : new Result(verdict.sentence(), Optional.empty());
  }

  private PublicKey givenKey() throws IOException {
    if (givenKey == null) {
      givenKey = PublicKeyFile.read(publicKey, keyFile());
    }
    return givenKey;
  }

  private int signatureLength() throws IOException {
    return switch (KeyType.of(givenKey())) {
      case RSA -> (((RSAPublicKey) givenKey()).getModulus().bitLength() + 7) / 8;
      case ED25519 -> Ed25519Keys.SIGNATURE_BYTES;
    };
  }

  private Result inFormat(FormatVerifier verifier, Optional<Path> document, boolean proven)
      throws IOException {
    try {
      Map<String, String> parameters =
          namespace.map(text -> Map.of(NAMESPACE, text)).orElse(Map.of());
      if (proven) {
        EvidenceRecords trusted = records();
        SplitEvidence given = givenEvidence();
        Ring then = trusted.verify(given);
        FormatEvidence found = FormatEvidence.check(verifier, document, given, then, parameters);
        Optional<String> doubt = found.requireInScope(verifier, document, demands);
        return doubted(
            judged(
                found.sentence(), given, then, found.report(), found.subject(), /* bare= */ false),
            doubt);
      }
      if (Keyring.verifies(verifier.format()) && hasKeyring()) {
        return withKeyring(verifier, document);
      }
      return new Result(verifier.verify(document, givenKey(), parameters), Optional.empty());
    } catch (FormatException e) {
      return failed(failure(e));
    } catch (EvidenceException e) {
      return outOfScope(e);
    } catch (AdminException refused) {
      return failed(refused);
    }
  }

  private Result withEvidence() throws IOException {
    EvidenceRecords trusted = records();
    Document read = EvidenceFiles.document(file);
    Subject document = EvidenceFiles.subject(read);
    try {
      Octets signature =
          SignatureInput.read(
              signatureFile, length -> length % 128 == 0 || length == Ed25519Keys.SIGNATURE_BYTES);
      SplitEvidence given = givenEvidence();
      Ring then = trusted.verify(given);
      EvidenceReport found =
          EvidenceFiles.checked(() ->
              EvidenceLimits.require(
                  then, given.report(then, document, Optional.of(signature)), read.content()));
      SigningRequest request = found.findings().request();
      DocumentDigests digests = new DocumentDigests(read.size(), read.digests(), read.content());
      Optional<SubjectCheck> subject =
          Optional.ofNullable(request.subject())
              .filter(stated -> stated.format().equals(RawSubject.FORMAT))
              .map(stated -> SubjectCheck.ofRaw(request, stated, digests));
      if (subject.isEmpty()) {
        EvidenceScope.requireOwnBytes(request, document);
      }
      return doubted(
          judged(
              "good " + request.alg() + " signature",
              given,
              then,
              found,
              subject,
              /* bare= */ true),
          EvidenceScope.doubt(request, read.content(), Path.of(file)));
    } catch (EvidenceException e) {
      return outOfScope(e);
    } catch (AdminException refused) {
      return failed(refused);
    }
  }

  private static Result outOfScope(EvidenceException e) {
    return failed(new VerificationException(Kind.ALTERED, "NOT ACCEPTED: " + e.getMessage()));
  }

  /** Fails a good result for a file that may not be the approved one, unless that is allowed. */
  private Result doubted(Result result, Optional<String> doubt) {
    if (doubt.isEmpty() || result.failure().isPresent()) {
      return result;
    }
    if (demands.allowDoubt()) {
      return new Result(result.sentence() + "; but " + doubt.get(), result.evidence());
    }
    String verdict =
        "NOT ACCEPTED, although the signature is good: "
            + doubt.get()
            + (demands.needComparison() ? "" : ", or accept yours with --allow-signing-input");
    return new Result(
        verdict, result.evidence(), Optional.of(new VerificationException(Kind.UNMET, verdict)));
  }

  private Result judged(
      String sentence,
      SplitEvidence given,
      Ring then,
      EvidenceReport report,
      Optional<SubjectCheck> subject,
      boolean bare) {
    SubjectCheck.Verdict claim =
        subject.map(SubjectCheck::verdict).orElse(SubjectCheck.Verdict.UNKNOWN);
    if (subject.isPresent()
        && claim != SubjectCheck.Verdict.CONFIRMED
        && claim != SubjectCheck.Verdict.SAME_CONTENT) {
      String lie =
          "NOT ACCEPTED, although the signature is good: the request described this file falsely to its approvers (%s). Tell the key's owners"
              .formatted(subject.orElseThrow().detail());
      return new Result(
          lie, Optional.of(report), Optional.of(new VerificationException(Kind.ALTERED, lie)));
    }
    List<String> unmet = new ArrayList<>(demands.unmet(report, given.file(), bare));
    // A signing list names each key itself.
    if (givenEvidence == null && !demands.nameKey()) {
      EvidenceScope.keyDoubt(then, report.findings().request())
          .ifPresent(
              why -> unmet.add(why + ": name the key that you expect with --require key=NAME"));
    }
    if (unmet.isEmpty()) {
      return new Result(
          sentence, Optional.of(report), Optional.empty(), claim == SubjectCheck.Verdict.CONFIRMED);
    }
    String verdict = "NOT ACCEPTED, although the signature is good: " + String.join("; ", unmet);
    return new Result(
        verdict, Optional.of(report), Optional.of(new VerificationException(Kind.UNMET, verdict)));
  }

  private Result withKey() throws IOException {
    int size = signatureLength();
    try (InputStream document = new DocumentSource(file).open()) {
      Octets bytes = SignatureInput.read(signatureFile, length -> length == size);
      if (bytes.length() != size) {
        return failed(
            new VerificationException(
                Kind.WRONG_KEY,
                "the signature has %d bytes, one of this key has %d: it was made with another key, or cut"
                    .formatted(bytes.length(), size)));
      }
      if (!(givenKey() instanceof RSAPublicKey rsa)) {
        return ed25519(document, bytes);
      }
      PlainSignature signature = new PlainSignature(rsa, bytes.toByteArray());
      Optional<String> algorithm = signature.verify(document);
      return algorithm.isPresent() ? good(algorithm.get()) : bad(signature);
    } catch (AdminException refused) {
      return failed(refused);
    }
  }

  private Result ed25519(InputStream document, Octets signature) throws IOException {
    Octets message = Octets.of(document.readNBytes(LargeContent.MAX_BYTES));
    if (document.read() >= 0) {
      throw new AdminException(
          Reason.LOCAL,
          "a raw Ed25519 signature is checked for at most 8 MiB: use 'openssl pkeyutl -verify -rawin'");
    }
    return MessageVerifier.verify(givenKey(), SignatureAlgorithm.ED25519, message, signature)
        ? good("Ed25519")
        : failed(
            new VerificationException(
                Kind.BAD_SIGNATURE,
                "bad signature: the document or the signature was changed, or another key made it"));
  }

  private Result good(String algorithm) {
    return new Result("good " + algorithm + " signature", Optional.empty());
  }

  private static Result bad(PlainSignature signature) {
    return failed(
        failure(
            signature
                .brokenHash()
                .map(hash ->
                    DetachedSignatures.unsupported(
                        "this key made it with " + hash + ", which is not accepted",
                        "ask for SHA-256"))
                .orElse(
                    DetachedSignatures.bad(
                        "the document or the signature was changed, or another key made it"))));
  }

  private static AdminException failure(FormatException e) {
    String message = String.valueOf(e.getMessage());
    return switch (e.kind()) {
      case INPUT -> new AdminException(Reason.LOCAL, message);
      case CHANGED -> new VerificationException(Kind.ALTERED, message);
      case BAD_SIGNATURE -> new VerificationException(Kind.BAD_SIGNATURE, message);
      case WRONG_KEY -> new VerificationException(Kind.WRONG_KEY, message);
    };
  }

  /** Returns a failed check as the verdict. Local errors are rethrown. */
  private static Result failed(AdminException failure) {
    if (failure.reason() == Reason.LOCAL) {
      throw failure;
    }
    return new Result(String.valueOf(failure.getMessage()), Optional.empty(), Optional.of(failure));
  }
}
