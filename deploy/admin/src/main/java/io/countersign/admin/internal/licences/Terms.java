package io.countersign.admin.internal.licences;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The terms of a licence.
 *
 * @param recipient the only terminal that may install the package, or empty for all
 */
public record Terms(String product, String version, Instant end, String recipient) {
  Licence licence(String issuer, Path input) throws IOException {
    long size = Files.size(input);
    Function<String, Licence> withHash =
        sha256 ->
            Licence.of(
                issuer, product, new Version(version), sha256, size, Instant.now(), end, recipient);
    // A wrong term or size is reported before a large file is read.
    Licence _ = checked(() -> withHash.apply("0".repeat(64)));
    return withHash.apply(DocumentDigests.hash("SHA-256", input).hex());
  }

  /** Makes a value from the user's input, and reports a wrong one as the user's mistake. */
  static <T> T checked(Supplier<T> maker) {
    try {
      return maker.get();
    } catch (EvidenceException e) {
      throw new AdminException(
          Reason.LOCAL, String.valueOf(e.getMessage()).substring((e.check() + ": ").length()));
    }
  }
}
