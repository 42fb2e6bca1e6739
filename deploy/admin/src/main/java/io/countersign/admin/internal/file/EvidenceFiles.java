package io.countersign.admin.internal.file;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.VerificationException.Kind;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The reader and checker of evidence files and bundles. */
public final class EvidenceFiles {
  private EvidenceFiles() {}

  /**
   * Reads and parses an evidence file.
   *
   * @throws AdminException if it is malformed
   */
  public static EvidenceFile read(Path file) throws IOException {
    byte[] bytes = bytes(file);
    return checked(() -> EvidenceFile.parse(bytes));
  }

  /** Reads the evidence of a signature, from a file of its own or from that of its release. */
  public static SplitEvidence readFor(Path file, Path signature) throws IOException {
    byte[] bytes = bytes(file);
    if (!EvidenceFile.isOfRelease(bytes)) {
      return checked(() -> SplitEvidence.of(EvidenceFile.parse(bytes)));
    }
    ReleaseEvidence release = checked(() -> ReleaseEvidence.parse(bytes));
    Optional<String> known = new EvidenceIndex(release).pathOf(signature, whole(signature));
    return checked(() -> known.map(release::get).orElseGet(() -> entry(release, signature)));
  }

  /** Returns true if the file starts as the evidence of a whole release does. */
  public static boolean isOfRelease(Path file) throws IOException {
    return Files.isRegularFile(file) && EvidenceFile.isOfRelease(TextFile.bytes(file, 256));
  }

  public static ReleaseEvidence readRelease(Path file) throws IOException {
    byte[] bytes = bytes(file);
    return checked(() -> ReleaseEvidence.parse(bytes));
  }

  /**
   * Finds the entry of a signature that cannot be read, or is not in the release: by its path, by
   * the longest that ends the signature's, or by a unique file name.
   */
  private static SplitEvidence entry(ReleaseEvidence release, Path signature) {
    String separator = signature.getFileSystem().getSeparator();
    String typed = signature.toString().replace(separator, "/");
    String whole = whole(signature);
    List<String> named =
        release.paths().stream()
            .filter(path -> ("/" + path).endsWith("/" + signature.getFileName()))
            .toList();
    Optional<String> found =
        named.stream()
            .filter(path -> named.size() == 1 || whole.endsWith("/" + path))
            .max(Comparator.comparingInt(String::length));
    if (found.isEmpty()) {
      String example = (named.isEmpty() ? release.paths() : named).stream().findFirst().orElse("");
      throw new AdminException(
          Reason.LOCAL,
          SafeText.line(
              "the release's evidence has %s signatures named like %s: give the signature the path that it has in the release, such as %s. Replaced evidence is in the directory earlier-releases"
                  .formatted(named.size(), typed, example)));
    }
    return release.get(found.get());
  }

  private static String whole(Path file) {
    return file.toAbsolutePath()
        .normalize()
        .toString()
        .replace(file.getFileSystem().getSeparator(), "/");
  }

  private static byte[] bytes(Path file) throws IOException {
    return endedByLineFeed(TextFile.bytes(file, EvidenceFile.MAX_OCTETS));
  }

  /**
   * Replaces trailing white space with one line feed, since editors change, add or drop the last
   * line ending.
   */
  private static byte[] endedByLineFeed(byte[] bytes) {
    int end = bytes.length;
    while (end > 0 && " \t\r\n".indexOf(bytes[end - 1]) >= 0) {
      end--;
    }
    byte[] line = end + 1 == bytes.length ? bytes : Arrays.copyOf(bytes, end + 1);
    line[end] = '\n';
    return line;
  }

  /** Reads a document and hashes it with every function that evidence may name. */
  public static Document document(String file) throws IOException {
    List<String> hashes =
        Arrays.stream(SignatureAlgorithm.values())
            .map(SignatureAlgorithm::hashAlgorithm)
            .distinct()
            .toList();
    return new DocumentSource(file).read(hashes);
  }

  public static Subject subject(Document document) {
    return new Subject(document.size(), document::digest, document::content);
  }

  /**
   * Runs a check of {@code protocol.offline}.
   *
   * @throws VerificationException if it fails
   */
  public static <T> T checked(Supplier<T> check) {
    try {
      return check.get();
    } catch (EvidenceException e) {
      throw new VerificationException(kind(e.check()), String.valueOf(e.getMessage()));
    } catch (CheckFailed e) {
      throw new VerificationException(kind(e.check()), String.valueOf(e.getMessage()));
    }
  }

  private static Kind kind(String check) {
    return switch (check) {
      case "signature" -> Kind.BAD_SIGNATURE;
      case "signature:key" -> Kind.WRONG_KEY;
      case "evidence:missing", "quorum" -> Kind.INCOMPLETE;
      case "request:not-yet",
          "request:expired",
          "request:revoked",
          "approval:expired",
          "approval:revoked",
          "header:revoked",
          "key:deleted",
          "log:revoked" ->
          Kind.EXPIRED;
      default -> Kind.ALTERED;
    };
  }
}
