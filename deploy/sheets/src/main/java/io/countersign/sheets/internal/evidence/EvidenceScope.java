package io.countersign.sheets.internal.evidence;

import io.countersign.client.internal.formats.ForeignTrailer;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.client.internal.formats.Formats;
import io.countersign.client.internal.rpm.RpmPackage;
import io.countersign.client.internal.sigstore.CosignFormat;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Decides which file a signature's evidence (its request and approvals) vouches for. The bytes that
 * a format has the key sign are a file too, with a valid raw signature, but the approvers compared
 * the file that the request names.
 */
public final class EvidenceScope {
  private static final String DOUBT =
      "the request names no file, and yours looks like the bytes that a format signs for another: the approvers may have compared that one. Verify that file in its format";

  private EvidenceScope() {}

  /**
   * Checks a document that is itself the signed bytes.
   *
   * @throws EvidenceException {@code evidence:subject} if the request names another file
   */
  public static void requireOwnBytes(SigningRequest request, Subject document) {
    FileSubject stated = request.subject();
    boolean named =
        stated == null
            ? List.of("", "sigstore").contains(format(request))
            : signsOwnBytes(stated)
                && stated.size() == document.size()
                && stated
                    .sha256()
                    .equals(
                        document.digest().apply(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256).hex());
    if (!named) {
      throw outside(request, "your file or its format is another");
    }
  }

  /**
   * Checks a signed file whose format is not that of the request's subject, or whose request has
   * none. rpmsign asks for an OpenPGP signature of a package's header, which vouches for the
   * package.
   *
   * @throws EvidenceException {@code evidence:subject} if the request names another format
   */
  public static void requireFormat(SigningRequest request, FormatVerifier verified)
      throws IOException {
    String found = verified.format().name();
    FileSubject stated = request.subject();
    if (found.equals("rpm") && format(request).equals("openpgp")) {
      Octets header = Octets.of(RpmPackage.readHeaders(verified.signature()).header());
      if (stated != null && !stated.sha256().equals(header.sha256().hex())) {
        throw outside(request, "your package has another header");
      }
    } else if (!List.of("", found).contains(format(request))) {
      throw outside(request, "your signature is in the format " + found);
    }
  }

  /**
   * Returns why a verifier must say which key they expect. Each key has its own approvers, so trust
   * in a ring is trust in a key only if it is the only one for files, and has no owners of its own.
   *
   * @param ring the configuration at the time of signing
   */
  public static Optional<String> keyDoubt(Ring ring, SigningRequest request) {
    List<String> forFiles =
        ring.keys().stream()
            .filter(key ->
                key.record().purposes().names().stream()
                    .anyMatch(purpose -> RequestKind.of(purpose).signsFiles()))
            .map(Ring.KeySet::name)
            .toList();
    return forFiles.equals(List.of(request.key())) && !ring.settings(request.key()).ownerConsent()
        ? Optional.empty()
        : Optional.of("it is by key " + request.key() + ", one of several of the ring");
  }

  /**
   * Returns a caveat if a request names no file, and its bytes may have been approved for another
   * file. An honest raw signature of such bytes has the same request.
   *
   * @param content a document that is itself the signed bytes, if it is short enough to be kept
   */
  public static Optional<String> doubt(SigningRequest request, Optional<Octets> content) {
    return content
        .filter(bytes -> namesNoFile(request) && mayStandForAnother(request, bytes.toByteArray()))
        .map(bytes -> DOUBT);
  }

  /** Also judges a file that is too long to be kept, by its end: OpenPGP appends to any size. */
  public static Optional<String> doubt(SigningRequest request, Optional<Octets> content, Path file)
      throws IOException {
    return content.isEmpty()
            && namesNoFile(request)
            && Files.isRegularFile(file)
            && ForeignTrailer.ends(file)
        ? Optional.of(DOUBT)
        : doubt(request, content);
  }

  private static boolean namesNoFile(SigningRequest request) {
    return request.subject() == null && RequestKind.of(request).signsFiles();
  }

  private static boolean mayStandForAnother(SigningRequest request, byte[] bytes) {
    boolean hash =
        !KeyType.of(request.algorithm()).signsDigest()
            && bytes.length == request.algorithm().digestLength();
    // cosign signs its input as it is.
    return hash
        || Formats.all().stream()
            .anyMatch(
                format -> !(format instanceof CosignFormat) && format.describe(bytes).isPresent());
  }

  /**
   * In other formats, a copy can match although the subject states the hash of the signed bytes.
   */
  private static boolean signsOwnBytes(FileSubject stated) {
    return List.of("raw", "sigstore", "cosign").contains(stated.format())
        || (stated.format().equals("cms") && stated.parameters().containsKey("attributes"));
  }

  private static String format(SigningRequest request) {
    return NamedFile.of(request).map(NamedFile::format).orElse("");
  }

  private static EvidenceException outside(SigningRequest request, String why) {
    return new EvidenceException(
        "evidence:subject",
        SafeText.line(
            "the evidence vouches only for %s, and %s: verify that file in that format"
                .formatted(NamedFile.of(request).orElseThrow().text(), why)));
  }
}
