package io.countersign.admin.internal.file;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.VerificationException.Kind;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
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
    byte[] bytes = endedByLineFeed(TextFile.bytes(file, EvidenceFile.MAX_OCTETS));
    return checked(() -> EvidenceFile.parse(bytes));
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
