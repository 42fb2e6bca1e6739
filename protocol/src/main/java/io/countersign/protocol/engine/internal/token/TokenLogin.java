package io.countersign.protocol.engine.internal.token;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Has a PKCS#11 token decrypt a file, with the PIN stored in a node's directory. A refused PIN is
 * noted in memory and in {@code run/}, and is not sent to that token again until the PIN file's
 * modification time changes. Retries could lock the token, and not every token warns of that.
 */
record TokenLogin(Path directory, TokenKey key) {
  private static final int MAX_PIN_BYTES = 4096;

  /** The last refusal for each PIN's file: the file's time, and the token's description. */
  private static final Map<Path, String> REFUSED = new HashMap<>();

  Path pinFile() {
    return directory.resolve("token-" + key.id() + ".pin");
  }

  private Path note() {
    return directory.resolve("run").resolve("token-" + key.id() + ".refused");
  }

  /** Returns the wrapping key followed by the content. The caller wipes them. */
  byte[] open(Envelope envelope) throws IOException {
    return open(envelope, TokenProcess::start);
  }

  byte[] open(Envelope envelope, TokenProcess.Starter starter) throws IOException {
    synchronized (REFUSED) {
      // The time comes first, or a PIN that is being corrected could be noted as refused.
      String saved = pinFile().toFile().lastModified() + " ";
      byte[] pin = pin();
      try {
        return new TokenProcess(starter, key.token(), pin, key.description(), refusedBy(saved))
            .open(envelope);
      } catch (TokenException e) {
        if (e.problem() != TokenProblem.WRONG_PIN) {
          throw e;
        }
        noteRefusal(saved + e.token());
        throw e.token().equals(key.description())
            ? new TokenException(e.problem(), e.detail() + " in " + pinFile())
            : new TokenException(
                TokenProblem.REPLACED,
                "another token (" + e.token() + ") answers, and refused the PIN");
      } finally {
        Arrays.fill(pin, (byte) 0);
      }
    }
  }

  byte[] pin() throws TokenException {
    byte[] text;
    try {
      Optional<FileAccess.Exposure> open = FileAccess.accessByOthers(pinFile());
      if (open.isPresent()) {
        throw new IOException("others can use " + pinFile() + ": " + open.get().remedy());
      }
      try (InputStream in = Files.newInputStream(pinFile())) {
        text = in.readNBytes(MAX_PIN_BYTES);
      }
    } catch (IOException e) {
      throw new TokenException(
          TokenProblem.WRONG_PIN, "the token's PIN cannot be read (" + Causes.of(e) + ")");
    }
    // UTF-8 has neither of the bytes with which a UTF-16 file begins.
    boolean wide = text.length > 0 && (text[0] & 0xfe) == 0xfe;
    byte[] narrow =
        wide ? new String(text, StandardCharsets.UTF_16).getBytes(StandardCharsets.UTF_8) : text;
    // Latin-1 keeps every byte, so the token gets the PIN that it accepted at the enrolment.
    byte[] pin =
        new String(narrow, StandardCharsets.ISO_8859_1)
            .replaceFirst("^\\xef\\xbb\\xbf", "")
            .lines()
            .findFirst()
            .orElse("")
            .getBytes(StandardCharsets.ISO_8859_1);
    requirePlausible(pin, pinFile().toString());
    return pin;
  }

  /** Refuses an empty PIN, or one with zero bytes, which would waste a login attempt. */
  static void requirePlausible(byte[] pin, String file) throws TokenException {
    if (pin.length == 0) {
      throw new TokenException(TokenProblem.WRONG_PIN, file + " has no PIN on its first line");
    }
    for (byte one : pin) {
      if (one == 0) {
        throw new TokenException(
            TokenProblem.WRONG_PIN, file + " has zero bytes, as UTF-16 does, and must be UTF-8");
      }
    }
  }

  private String refusedBy(String saved) {
    String refusal = REFUSED.getOrDefault(pinFile(), "");
    if (!refusal.startsWith(saved)) {
      try {
        refusal = Files.readString(note());
      } catch (IOException none) {
        return "";
      }
    }
    return refusal.startsWith(saved) ? refusal.substring(saved.length()) : "";
  }

  private void noteRefusal(String refusal) {
    if (refusal.equals(REFUSED.put(pinFile(), refusal))) {
      return;
    }
    try {
      Files.createDirectories(note().resolveSibling(""), FileAccess.privateDirectory(directory));
      DurableFiles.replace(note(), refusal.getBytes(StandardCharsets.UTF_8));
    } catch (IOException readOnly) {
      // This process still knows of the refusal, and the node notes its own.
    }
  }
}
