package io.countersign.deploy.notify.internal;

import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;

/** The HMAC key of a node's webhook posts, in the form of Standard Webhooks. */
public final class WebhookSecret {
  private static final String FILE = "webhook.secret";
  private static final String PREFIX = "whsec_";
  private static final int BYTES = 32;
  private static final int MIN_BYTES = 24;

  private WebhookSecret() {}

  /**
   * Reads the key from a directory, generating it first if there is none.
   *
   * @throws IOException if the file holds no valid key
   */
  public static byte[] of(Path folder) throws IOException {
    Path file = folder.resolve(FILE);
    if (Files.notExists(file)) {
      byte[] fresh = new byte[BYTES];
      new SecureRandom().nextBytes(fresh);
      Files.createDirectories(folder, FileAccess.privateDirectory(folder));
      String line = PREFIX + Base64.getEncoder().encodeToString(fresh) + "\n";
      DurableFiles.replace(file, line.getBytes(StandardCharsets.UTF_8));
    }
    String line = new String(SecretFile.firstLine(file), StandardCharsets.US_ASCII).strip();
    byte[] key = decoded(line.startsWith(PREFIX) ? line.substring(PREFIX.length()) : line);
    if (key.length < MIN_BYTES) {
      throw new IOException(
          "%s must hold %s and at least %d bytes in base64: correct it, or delete it to get a new one"
              .formatted(file, PREFIX, MIN_BYTES));
    }
    return key;
  }

  private static byte[] decoded(String base64) {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException notBase64) {
      return new byte[0];
    }
  }
}
