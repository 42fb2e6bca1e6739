package io.countersign.deploy.cli.internal.demo;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.DocumentSource;
import io.countersign.deploy.cli.internal.file.OutputFile;
import io.countersign.deploy.cli.internal.file.PublicKeyFile;
import io.countersign.deploy.client.Document;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.util.List;

/**
 * The file that the demo signs and the two that it writes beside it.
 *
 * @param file as the user named it
 * @param document read
 */
record DemoFiles(Path file, Path signature, Path publicKey, Document document) {
  static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;

  private static final int LONGEST = 4096;

  /**
   * Reads the file before anything else is done.
   *
   * @throws CommandFailure if it is a folder, or results of something else lie beside it
   */
  static DemoFiles of(String name, boolean force) throws IOException {
    Path file = DocumentSource.filePath(name);
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new CommandFailure(
          ExitCode.LOCAL, file + " is not a regular file: the demo reads it several times");
    }
    Document document;
    try (InputStream in = Files.newInputStream(file)) {
      document = Document.read(in, List.of(ALGORITHM.hashAlgorithm()));
    }
    DemoFiles files =
        new DemoFiles(file, Path.of(name + ".sig"), Path.of(name + ".public.pem"), document);
    files.output(files.signature());
    files.output(files.publicKey());
    if (!force) {
      files.requireFree();
    }
    return files;
  }

  /** One of the two results; both are read again afterwards, so they must be files. */
  OutputFile output(Path result) {
    OutputFile output =
        OutputFile.of(
            OutputFile.derived(argument(result)), OutputFile.Existing.REPLACE, List.of(file));
    if (!output.isFile()) {
      throw new CommandFailure(ExitCode.LOCAL, result + " is not a regular file: move it away");
    }
    return output;
  }

  /** What an earlier demo left may be replaced, anything else not. */
  private void requireFree() throws IOException {
    if (!Files.exists(signature) && !Files.exists(publicKey)) {
      return;
    }
    if (!Files.exists(signature) || !Files.exists(publicKey) || !fitTogether()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          signature
              + " or "
              + publicKey
              + " is there and not an earlier demo's: move it away, or use --force");
    }
  }

  private boolean fitTogether() throws IOException {
    RSAPublicKey key = PublicKeyFile.read(publicKey);
    try (InputStream in = Files.newInputStream(signature)) {
      return SignatureVerifier.verify(
          key.getModulus(),
          key.getPublicExponent(),
          ALGORITHM,
          document.digest(ALGORITHM),
          Octets.of(in.readNBytes(LONGEST)));
    }
  }

  /** The path as a command's argument: never taken for an option. */
  static String argument(Path path) {
    String text = path.toString();
    return text.startsWith("-") ? "./" + text : text;
  }
}
