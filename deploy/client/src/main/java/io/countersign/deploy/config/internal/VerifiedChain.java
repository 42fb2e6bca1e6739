package io.countersign.deploy.config.internal;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The result of verifying a chain of records.
 *
 * @param ring at the last of them; take a snapshot before advancing it
 * @param texts a running SHA-256 of their whole texts, signatures included
 */
public record VerifiedChain(Ring ring, Octets texts) {
  /** Verifies the file of record 0, as {@link Ring#pinned} does. */
  static VerifiedChain pinned(Path first, Octets pin) throws IOException {
    String text = TextFile.line(first, Jws.MAX_CHARS);
    return new VerifiedChain(Ring.pinned(text, pin), digest(pin, text));
  }

  /** Verifies the stored records that follow, as {@link RecordFiles#apply} does. */
  VerifiedChain continuedBy(RecordFiles files) throws IOException {
    Ring later = ring.snapshot();
    Octets[] running = {texts};
    files.apply(later, next -> running[0] = digest(running[0], next.text()));
    return new VerifiedChain(later, running[0]);
  }

  /** Returns true if a party's records begin with exactly these texts. */
  public boolean isStoredIn(RecordFiles files) throws IOException {
    return isStoredIn(files, text -> {});
  }

  boolean isStoredIn(RecordFiles files, Consumer<String> read) throws IOException {
    if (!Files.exists(files.file(ring.sequence()))) {
      return false;
    }
    Octets found = ring.genesis();
    for (long sequence = 0; sequence <= ring.sequence(); sequence++) {
      String text = files.text(sequence).orElse("");
      read.accept(text);
      found = digest(found, text);
    }
    return found.equals(texts);
  }

  private static Octets digest(Octets before, String text) {
    return Octets.of((before.hex() + text).getBytes(StandardCharsets.UTF_8)).sha256();
  }
}
