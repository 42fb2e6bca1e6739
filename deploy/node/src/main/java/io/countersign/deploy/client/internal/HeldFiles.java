package io.countersign.deploy.client.internal;

import io.countersign.agent.CardException;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The small JSON files around a server-held card. Each names its kind in the field "type". */
public final class HeldFiles {
  private static final int MAX_BYTES = 256 * 1024;

  private HeldFiles() {}

  /** Returns a file's content: indented JSON, so that an address can be edited. */
  public static byte[] encode(Object value) throws IOException {
    return (Json.pretty().writeValueAsString(value) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads a file, which may have a byte-order mark.
   *
   * @param remedy the next step if it is unusable
   * @throws CardException with a message that quotes nothing, since the file may hold a secret
   */
  public static <T> T read(Path file, String type, Class<T> as, String remedy) {
    try {
      byte[] content = TextFile.bytes(file, MAX_BYTES);
      if (content.length > MAX_BYTES || !hasType(content, type)) {
        throw new CardException("%s is not a %s file: %s".formatted(file, type, remedy));
      }
      if (Json.version(type, content, Integer.MAX_VALUE) > 1) {
        throw new CardException(file + " is from a later release: upgrade this program");
      }
      return Json.read(type, content, as);
    } catch (NoSuchFileException e) {
      throw new CardException(file + " does not exist: check the path", e);
    } catch (IOException e) {
      throw new CardException(file + " cannot be read: " + Causes.of(e), e);
    } catch (EvidenceException e) {
      throw new CardException(file + " is damaged: " + remedy);
    }
  }

  static boolean hasType(Path file, String type) {
    try {
      return hasType(TextFile.bytes(file, MAX_BYTES), type);
    } catch (IOException unreadable) {
      return false; // The reader of other cards reports it.
    }
  }

  private static boolean hasType(byte[] content, String type) {
    return new String(content, StandardCharsets.UTF_8).contains('"' + type + '"');
  }
}
