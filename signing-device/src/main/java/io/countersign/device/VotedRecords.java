package io.countersign.device;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.internal.form.AttachedConsents;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The records that people approved and this device voted for, as {@code record-N-DIGEST.unsigned}
 * beside its shares. A partial signature binds the device to one of them for ever, so it must be
 * able to hand that one back, however the requester and the coordinator fare.
 */
record VotedRecords(Path folder) {
  private static final String PREFIX = "record-";
  private static final String SUFFIX = ".unsigned";

  /**
   * Stores a record durably, and deletes those of other numbers.
   *
   * @throws RefusalException if it cannot be written
   */
  void keep(long sequence, Octets digest, Octets document) {
    try {
      DurableFiles.replace(file(sequence, digest), document.toByteArray());
      retain(sequence);
    } catch (IOException e) {
      throw new RefusalException(
          Refusal.Code.NOT_READY,
          "reshare:storage",
          "the device cannot use its disk: " + Causes.of(e));
    }
  }

  private void retain(long sequence) throws IOException {
    String current = PREFIX + sequence + "-";
    for (Path file :
        new ShareFiles(folder)
            .list(name ->
                name.startsWith(PREFIX) && name.endsWith(SUFFIX) && !name.startsWith(current))) {
      Files.delete(file);
    }
  }

  boolean has(long sequence, Octets digest) {
    return Files.exists(file(sequence, digest));
  }

  /** Returns a stored record, followed by any attached consents, or no bytes. */
  Octets read(long sequence, Octets digest) throws IOException {
    Path file = file(sequence, digest);
    if (!Files.exists(file) || Files.size(file) > Wire.MAX_CONTENT) {
      return Octets.EMPTY;
    }
    Octets document = Octets.of(Files.readAllBytes(file));
    return matching(document, digest);
  }

  /** Returns the record if a request to an admin key names it by this digest, or no bytes. */
  static Octets matching(Octets document, Octets digest) {
    String text = new String(document.toByteArray(), StandardCharsets.ISO_8859_1);
    Octets input = Octets.of(AttachedConsents.strip(text).getBytes(StandardCharsets.ISO_8859_1));
    boolean matches =
        Stream.of(KeyType.values())
            .anyMatch(
                type -> MessageVerifier.digest(type.defaultAlgorithm(), input).equals(digest));
    return matches ? document : Octets.EMPTY;
  }

  private Path file(long sequence, Octets digest) {
    return folder.resolve(PREFIX + sequence + "-" + digest.hex() + SUFFIX);
  }
}
