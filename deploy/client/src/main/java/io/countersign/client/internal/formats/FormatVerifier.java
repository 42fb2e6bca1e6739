package io.countersign.client.internal.formats;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.SignatureFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.Map;
import java.util.Optional;

/** A signature file and the format that recognises it. */
public record FormatVerifier(SignatureFormat format, Path signature) {
  private static final int HEAD = 64 * 1024;

  /** Returns empty if no format knows the file, or it is a pipe, which can be read only once. */
  public static Optional<FormatVerifier> of(Path signature) throws IOException {
    if (!Files.isRegularFile(signature)) {
      return Optional.empty();
    }
    byte[] head = head(signature);
    return Formats.all().stream()
        .filter(format -> format.recognises(head))
        .findFirst()
        .map(format -> new FormatVerifier(format, signature));
  }

  /**
   * @throws FormatException if the file is not in that format
   */
  public static FormatVerifier named(String name, Path signature) throws IOException {
    SignatureFormat format = FormatSigning.named(name);
    if (!format.admits(head(signature))) {
      throw new FormatException(
          FormatException.Kind.BAD_SIGNATURE, signature + " is not in the format " + name);
    }
    return new FormatVerifier(format, signature);
  }

  private static byte[] head(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(HEAD);
    }
  }

  /** As {@link SignatureFormat#verify}. */
  public String verify(Optional<Path> document, PublicKey key, Map<String, String> parameters)
      throws IOException {
    if (document.isPresent()) {
      // Reported as what it is, and not as a bad signature.
      Files.newInputStream(document.get()).close();
    }
    return format.verify(document, signature, key, parameters);
  }
}
