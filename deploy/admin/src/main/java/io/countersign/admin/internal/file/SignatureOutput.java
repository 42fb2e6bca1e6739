package io.countersign.admin.internal.file;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The destinations of a signature and, on request, of its evidence: {@code FILE.evidence} beside
 * {@code FILE.sig}.
 */
public record SignatureOutput(OutputFile signature, Optional<OutputFile> evidence) {
  private static final String SUFFIX = ".sig";

  /** Checks both, as {@link OutputFile#of} does. */
  public static SignatureOutput of(
      String name, boolean withEvidence, boolean force, Collection<Path> inputs)
      throws IOException {
    OutputFile.Existing existing = OutputFile.Existing.forced(force);
    OutputFile signature = OutputFile.of(name, existing, inputs);
    if (!withEvidence) {
      return new SignatureOutput(signature, Optional.empty());
    }
    if (!signature.isFile()) {
      throw new AdminException(
          Reason.LOCAL, "--evidence is written beside the signature: name a file with --output");
    }
    OutputFile evidence = OutputFile.of(OutputFile.derived(evidenceName(name)), existing, inputs);
    if (evidence.isSameAs(signature)) {
      throw new AdminException(
          Reason.LOCAL,
          signature + " and " + evidence + " are the same file: remove the link between them");
    }
    return new SignatureOutput(signature, Optional.of(evidence));
  }

  /**
   * Checks that existing files will not stop a new signature and its new evidence.
   *
   * @param valid accepts a signature of the same document, which may be replaced: with PSS each is
   *     different
   */
  public void requireReplaceable(Predicate<Octets> valid) {
    signature.requireReplaceable(valid);
    evidence.ifPresent(file -> file.requireReplaceable(content -> false));
  }

  /** Returns the name of the evidence beside a signature. */
  public static String evidenceName(String name) {
    String base = name.endsWith(SUFFIX) ? name.substring(0, name.length() - SUFFIX.length()) : name;
    return base + ".evidence";
  }
}
