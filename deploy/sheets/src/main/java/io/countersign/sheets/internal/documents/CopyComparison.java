package io.countersign.sheets.internal.documents;

import io.countersign.client.FormatException;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.format.FormatText;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.formats.ForeignTrailer;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.client.internal.formats.SignedText;
import io.countersign.client.internal.formats.SubjectCheck;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.client.internal.openpgp.KeySignature;
import io.countersign.client.internal.rpm.RpmPackage;
import io.countersign.client.internal.ssh.SshFiles;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.certificates.CsrComparison;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Whether a requested signature would cover an approver's own file. The console's {@code
 * core/copy.js} decides the same in the browser.
 *
 * @param format for a match: {@code raw}, a value of {@code sign --as}, or a purpose
 * @param detail what was checked, why it differs, or why it cannot be compared
 * @param warnings for a match, what is signed otherwise than the copy asks; for a difference, its
 *     reason, if one is known
 * @param choices for a match, the signed values that the requester chose
 * @param text for a match, the copy if it is a short text; otherwise any unconfirmed {@link
 *     SignedText}
 */
public record CopyComparison(
    Verdict verdict,
    String format,
    String detail,
    List<String> warnings,
    Map<String, String> choices,
    Optional<String> text) {
  private static final int SHORT_TEXT_BYTES = 8 * 1024;
  private static final String RAW = "raw";
  private static final String ANOTHER = "is not the document";
  private static final String NO_FILE =
      "the request is not made from a file, so judge it by what the sheet shows";
  private static final String ONLY_A_PART =
      "; your copy confirms none of the other terms, so read them";
  private static final int HEAD_BYTES = 128;
  private static final int LONGEST_TEXT = 1000;

  public enum Verdict {
    MATCHES,
    DIFFERS,
    /** The file is neither confirmed nor ruled out. */
    UNKNOWN
  }

  public CopyComparison(Verdict verdict, String format, String detail, List<String> warnings) {
    this(verdict, format, detail, warnings, Map.of(), Optional.empty());
  }

  /** Compares for an approver who has confirmed no text. */
  public static CopyComparison of(
      SigningRequest request, KeyFacts key, Optional<Octets> content, Path copy)
      throws IOException {
    return of(request, key, content, copy, any -> false);
  }

  /**
   * @param key the key that is asked to sign
   * @param content what the request encloses, already checked against its digest
   * @param confirmed tests whether the approver has confirmed a {@link SignedText}
   */
  public static CopyComparison of(
      SigningRequest request,
      KeyFacts key,
      Optional<Octets> content,
      Path copy,
      Predicate<String> confirmed)
      throws IOException {
    CopyComparison found = direct(request, key, content, copy);
    boolean mayBeRpmsign =
        found.verdict == Verdict.DIFFERS
            && NamedFile.of(request).filter(file -> file.format().equals("openpgp")).isPresent()
            && isRpm(copy);
    try {
      return mayBeRpmsign
          ? withHeader(request, key, content, copy).orElse(found)
          : found.withTextOf(copy).withSignedText(content, copy, confirmed);
    } catch (FormatException damaged) {
      return differs(ANOTHER, SafeText.line(String.valueOf(damaged.getMessage())));
    }
  }

  private CopyComparison withTextOf(Path copy) throws IOException {
    return verdict == Verdict.MATCHES && Files.size(copy) <= SHORT_TEXT_BYTES
        ? new CopyComparison(
            verdict, format, detail, warnings, choices, FormatText.plain(Files.readAllBytes(copy)))
        : this;
  }

  /** Takes back a match if the requester's own text is signed too, and nobody has confirmed it. */
  private CopyComparison withSignedText(
      Optional<Octets> content, Path copy, Predicate<String> confirmed) {
    return SignedText.of(choices, content, copy)
        .filter(own -> !confirmed.test(own.text()))
        .map(own ->
            new CopyComparison(
                Verdict.UNKNOWN,
                "",
                "it is the signed file, but no copy confirms the %s \"%s\""
                    .formatted(own.label(), SafeText.line(own.text(), LONGEST_TEXT)),
                List.of(),
                Map.of(),
                Optional.of(own.text())))
        .orElse(this);
  }

  /** Returns true if the copy would match once the approver confirms the requester's text. */
  public boolean lacksOnlyText() {
    return verdict == Verdict.UNKNOWN && text.isPresent();
  }

  private static CopyComparison direct(
      SigningRequest request, KeyFacts key, Optional<Octets> content, Path copy)
      throws IOException {
    FileSubject subject = request.subject();
    if (subject == null) {
      return withoutSubject(request, key, content, copy);
    }
    return subject.format().equals(KeySignature.FORMAT)
        ? unknown(NO_FILE)
        : from(SubjectCheck.ofCopy(request, key, content, copy));
  }

  private static CopyComparison from(SubjectCheck check) {
    String why = SafeText.line(check.detail());
    return switch (check.verdict()) {
      case CONFIRMED -> inFormat(check.format(), check.choices());
      case SAME_CONTENT ->
          inFormat(
              check.format(),
              check.choices(),
              "the signature would cover your copy, but the request names a file with another SHA-256");
      case FALSE_CLAIM, DIFFERS -> differs(ANOTHER, why);
      case UNKNOWN -> unknown(why);
    };
  }

  private static boolean isRpm(Path copy) throws IOException {
    try (InputStream in = Files.newInputStream(copy)) {
      return RpmPackage.recognises(in.readNBytes(HEAD_BYTES));
    }
  }

  /**
   * rpmsign hands over a package's header. For a version 3 signature it asks again, with the
   * payload.
   */
  private static Optional<CopyComparison> withHeader(
      SigningRequest request, KeyFacts key, Optional<Octets> content, Path rpm) throws IOException {
    Path part = Files.createTempFile("countersign-", ".part");
    try (InputStream in = Files.newInputStream(rpm);
        OutputStream out = Files.newOutputStream(part)) {
      RpmPackage headers = RpmPackage.readHeaders(rpm);
      boolean coversPayload = headers.fields().payloadSha256().isPresent();
      RpmPackage checked = coversPayload ? RpmPackage.read(rpm) : headers;
      out.write(checked.header());
      CopyComparison header = direct(request, key, content, part);
      if (header.format.equals("openpgp")) {
        return Optional.of(
            coversPayload
                ? inFormat("rpm", header.choices)
                : unknown("its header is the signed one, but has no digest of its payload"));
      }
      in.skipNBytes(checked.headerStart() + checked.header().length);
      in.transferTo(out);
      return Optional.of(direct(request, key, content, part))
          .filter(whole -> whole.format.equals("openpgp"))
          .map(whole -> inFormat("rpm", whole.choices));
    } finally {
      Files.delete(part);
    }
  }

  private static CopyComparison withoutSubject(
      SigningRequest request, KeyFacts key, Optional<Octets> content, Path copy)
      throws IOException {
    if (isDocument(request, copy)) {
      return ForeignTrailer.ends(copy)
          ? differs(ANOTHER, ForeignTrailer.REASON)
          : inFormat(RAW, Map.of());
    }
    if (request.size() == SigningRequest.SIZE_UNKNOWN) {
      return unknown(
          "it has another digest, but the requester's tool may have sent the digest of a structure"
              + " that it made from the file. Ask the requester for the digest");
    }
    RequestKind kind = RequestKind.of(request);
    if (content.isPresent() && kind == RequestKind.X509) {
      return ForeignTrailer.ends(content.get())
          ? differs(ANOTHER, ForeignTrailer.REASON)
          : withCertificate(content.get(), copy);
    }
    if (content.isPresent() && kind == RequestKind.SSH) {
      return withSshCertificate(content.get(), copy);
    }
    if (content.isPresent() && kind == RequestKind.LICENCE) {
      String stated = Statement.ofSigningInput(content.get().toByteArray()).sha256();
      return stated.equals(DocumentDigests.hash("SHA-256", copy).hex())
          ? matches(
              Purposes.LICENCE, "checked: it signs your copy in the format licence" + ONLY_A_PART)
          : differs(ANOTHER);
    }
    if (!List.of(RequestKind.DOCUMENT, RequestKind.CMS, RequestKind.JWS).contains(kind)
        || content.filter(bytes -> isKeySignature(request, bytes.toByteArray())).isPresent()) {
      return unknown(NO_FILE);
    }
    return withFormats(request, key, content, copy);
  }

  /** Returns true if the name says so, and the bytes may be a key's packets or their hash. */
  private static boolean isKeySignature(SigningRequest request, byte[] content) {
    return (KeyCertification.isNamedAsOne(request) || request.name().startsWith(KeySignatures.NAME))
        && (KeyType.of(request.algorithm()).signsDigest()
            ? content.length > 0 && content[0] == (byte) 0x99
            : content.length == request.algorithm().digestLength());
  }

  private static boolean isDocument(SigningRequest request, Path copy) throws IOException {
    long size = Files.size(copy);
    return (request.size() == size || request.size() == SigningRequest.SIZE_UNKNOWN)
        && request.matches(size, DocumentDigests.hash(request.algorithm().hashAlgorithm(), copy));
  }

  private static CopyComparison withFormats(
      SigningRequest request, KeyFacts key, Optional<Octets> content, Path copy)
      throws IOException {
    SubjectCheck check = SubjectCheck.ofCopy(request, key, content, copy);
    if (check.verdict() != SubjectCheck.Verdict.DIFFERS) {
      return from(check);
    }
    if (content.isEmpty()) {
      return differs(ANOTHER);
    }
    byte[] bytes = content.get().toByteArray();

    boolean namesFormat = !NamedFile.plain(request.name()).equals(request.name());
    return !namesFormat
            && (OtherTools.mayHaveMade(content.get(), copy)
                || OtherTools.mayHaveHashed(request.algorithm(), bytes, copy))
        ? unknown(
            "another tool, such as jarsigner or apksigner, may have made the signed bytes from it")
        : differs(ANOTHER);
  }

  private static CopyComparison withCertificate(Octets certificate, Path copy) throws IOException {
    Octets own =
        Files.size(copy) > Wire.MAX_CONTENT ? Octets.EMPTY : Octets.of(Files.readAllBytes(copy));
    if (!CsrComparison.isRequest(own)) {
      return unknown("it is no certificate request: give the CSR");
    }
    return CsrComparison.of(certificate, own)
        .map(csr -> new CopyComparison(Verdict.MATCHES, "x509", csr.summary(), csr.differences()))
        .orElseGet(() -> differs("is not a valid CSR for the key"));
  }

  private static CopyComparison withSshCertificate(Octets certificate, Path copy)
      throws IOException {
    CopyComparison noKey = unknown("it is no SSH public key: give the subject's .pub file");
    try {
      Octets own = SshFiles.read(copy);
      if (SshCertificate.resembles(own.toByteArray())) {
        return noKey;
      }
      return SshCertificate.parse(certificate.toByteArray()).key().equals(own)
          ? matches("ssh", "checked: it certifies your copy of the public key" + ONLY_A_PART)
          : differs("is not the public key");
    } catch (IllegalArgumentException unreadable) {
      return noKey;
    }
  }

  private static CopyComparison inFormat(
      String format, Map<String, String> choices, String... warnings) {
    String detail =
        format.equals(RAW)
            ? "your copy has the request's digest"
            : "checked: it signs your copy in the format "
                + format
                + (choices.containsKey(Terms.FINGERPRINT)
                    ? ", with a signing time and a key fingerprint"
                    : "");
    return new CopyComparison(
        Verdict.MATCHES, format, detail, List.of(warnings), choices, Optional.empty());
  }

  private static CopyComparison matches(String format, String detail) {
    return new CopyComparison(Verdict.MATCHES, format, detail, List.of());
  }

  private static CopyComparison differs(String detail, String... reasons) {
    return new CopyComparison(Verdict.DIFFERS, "", detail, List.of(reasons));
  }

  private static CopyComparison unknown(String why) {
    return new CopyComparison(Verdict.UNKNOWN, "", why, List.of());
  }

  /** Returns a match with a further warning. */
  public CopyComparison warning(String warning) {
    return new CopyComparison(
        verdict,
        format,
        detail,
        Stream.concat(warnings.stream(), Stream.of(warning)).toList(),
        choices,
        text);
  }

  /** Returns the reason for a difference in parentheses, after a space, or nothing. */
  public String because() {
    return warnings.isEmpty() ? "" : " (" + String.join("; ", warnings) + ")";
  }

  /** Adds a match to the review of the signed bytes. */
  public Review addTo(Review review) {
    return review.compared().noting(detail).warning(warnings);
  }
}
