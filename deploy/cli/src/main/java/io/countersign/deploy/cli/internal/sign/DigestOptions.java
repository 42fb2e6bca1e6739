package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.Algorithms;
import io.countersign.deploy.client.Document;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options of {@code sign} that give a document by its digest alone, or name one. */
final class DigestOptions {
  /** Hex digits, which may follow the name of the hash function as in OCI image digests. */
  private static final Pattern DIGEST =
      Pattern.compile("(?:sha(256|384|512):)?([0-9a-f]{64}|[0-9a-f]{96}|[0-9a-f]{128})");

  private static final int BITS_PER_DIGIT = 4;
  private static final int MAX_NAME_BYTES = 255;

  @Option(
      names = "--digest",
      paramLabel = "HEX",
      description =
          "Sign the document that has this SHA-256, SHA-384 or SHA-512 digest, in place of FILE.")
  private Optional<String> digest = Optional.empty();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "With piped input or --digest: the document's name, which approvers see. With --digest, the signature goes to NAME.sig (without a name, to standard output).")
  private String name = "";

  boolean isGiven() {
    return digest.isPresent();
  }

  /**
   * Returns the document's source. With a digest, the source only supplies names and is never read.
   *
   * @param file the FILE argument, or empty
   * @throws CommandFailure unless there is exactly one of FILE and {@code --digest}
   */
  DocumentSource source(String file) throws IOException {
    if (isGiven() != file.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "give either FILE ('-' is standard input) or --digest HEX [--name NAME]");
    }
    if (!isGiven() && !name.isEmpty()) {
      return piped(file);
    }
    return new DocumentSource(isGiven() ? (name.isEmpty() ? "-" : name) : file);
  }

  private DocumentSource piped(String file) throws IOException {
    String last = name.substring(name.lastIndexOf('/') + 1);
    DocumentSource source = new DocumentSource(file, last);
    if (source.hasName()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--name goes with piped input or --digest: a file has its own name");
    }
    if (last.matches("\\.{0,2}") || last.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--name takes a file's name of at most 255 bytes, such as app.rpm");
    }
    return source;
  }

  /** Returns true if approvers would see no name. */
  boolean isUnnamed() {
    return isGiven() && name.isEmpty();
  }

  /** Returns the default for {@code --hash}: the function with the digest's length, or SHA-256. */
  String defaultHash() {
    return isGiven() ? "sha" + hex().length() * BITS_PER_DIGIT : "sha256";
  }

  /** Returns the document that the digest stands for, if one is given. */
  Optional<Document> document(SignatureAlgorithm algorithm) {
    if (!isGiven()) {
      return Optional.empty();
    }
    if (!Algorithms.hash(algorithm).equals(defaultHash())) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--digest has the length of %s, but --hash is %s: leave --hash out, or correct the digest"
              .formatted(defaultHash(), Algorithms.hash(algorithm)));
    }
    return Optional.of(Document.ofDigest(algorithm, Octets.ofHex(hex())));
  }

  private String hex() {
    Matcher parts = DIGEST.matcher(digest.orElseThrow().strip().toLowerCase(Locale.ROOT));
    if (!parts.matches()
        || (parts.group(1) != null
            && Integer.parseInt(parts.group(1)) != parts.group(2).length() * BITS_PER_DIGIT)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--digest takes 64 (SHA-256), 96 (SHA-384) or 128 (SHA-512) hex digits: the first word"
              + " that sha256sum FILE prints");
    }
    return parts.group(2);
  }
}
