package io.countersign.deploy.config.internal;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/**
 * A requester's or an approver's cache of the verified {@link RingState}, so that each record is
 * verified once.
 *
 * <p>The file lies beside a trusted one, such as {@code client.conf} with its pin, and counts only
 * if none but that file's owner can write it. Its first line names what it was made from, with
 * checksums against accidents. On any mismatch, all records are verified again. Safe for concurrent
 * use, also by several processes.
 */
public final class StateCache {
  private final Path trusted;
  private final Path file;
  private final RecordFiles records;
  private final Octets genesis;
  private final Optional<StateFile> pinned;

  /**
   * @param pinned the state to start from in place of record 0
   */
  public StateCache(Path trusted, Path firstRecord, Octets genesis, Optional<StateFile> pinned) {
    this.trusted = trusted;
    this.file = trusted.toAbsolutePath().resolveSibling("state.cache");
    this.records = new RecordFiles(firstRecord);
    this.genesis = genesis;
    this.pinned = pinned;
  }

  /**
   * Returns the ring at its last stored record, and updates the cache if it can.
   *
   * @throws EvidenceException if a record that has to be verified is not valid
   */
  public Ring load() throws IOException {
    return update().ring();
  }

  /** As {@link #load}, and returns the chain. */
  public VerifiedChain update() throws IOException {
    Optional<VerifiedChain> cached = read();
    VerifiedChain chain = (cached.isPresent() ? cached.get() : start()).continuedBy(records);
    if (cached.isEmpty() || chain.ring().sequence() > cached.get().ring().sequence()) {
      var _ = write(chain);
    }
    return chain;
  }

  /** A chain from a pinned state equals no party's records, since their texts were never seen. */
  private VerifiedChain start() throws IOException {
    return pinned.isPresent()
        ? new VerifiedChain(pinned.get().read(genesis), pinned.get().sha256())
        : VerifiedChain.pinned(records.file(0), genesis);
  }

  /** Returns the cached chain, if it counts. Changes nothing. */
  public Optional<VerifiedChain> read() {
    try {
      if (!Files.isRegularFile(file)
          || !isTrusted(file)
          || Files.size(file) > StateFile.MAX_OCTETS) {
        return Optional.empty();
      }
      byte[] content = Files.readAllBytes(file);
      int end = 0;
      while (end < content.length && content[end] != '\n') {
        end++;
      }
      String header = new String(content, 0, end, StandardCharsets.US_ASCII);
      byte[] state = Arrays.copyOfRange(content, Math.min(end + 1, content.length), content.length);
      Octets texts = Octets.ofHex(header.substring(header.lastIndexOf(' ') + 1));
      return header.equals(header(Long.parseLong(header.split(" ", 2)[0]), state, texts))
          ? Optional.of(new VerifiedChain(RingState.decodeTrusted(state), texts))
          : Optional.empty();
    } catch (IOException | IllegalArgumentException | EvidenceException unusable) {
      return Optional.empty();
    }
  }

  /** Returns false if it cannot be written. It is not synced: the checksum finds a torn file. */
  private boolean write(VerifiedChain chain) {
    try {
      Path temporary =
          Files.createTempFile(
              file.resolveSibling(""), "state.cache.", ".new", FileAccess.privateFile(file));
      try {
        if (!isTrusted(temporary)) {
          return false;
        }
        byte[] state = RingState.encode(chain.ring());
        try (OutputStream out = Files.newOutputStream(temporary)) {
          out.write(
              header(chain.ring().sequence(), state, chain.texts())
                  .getBytes(StandardCharsets.US_ASCII));
          out.write('\n');
          out.write(state);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        return true;
      } finally {
        Files.deleteIfExists(temporary);
      }
    } catch (IOException unwritable) {
      return false;
    }
  }

  private boolean isTrusted(Path path) throws IOException {
    return !Files.isSymbolicLink(path)
        && Files.getOwner(path).equals(Files.getOwner(trusted))
        && FileAccess.writingByOthers(path).isEmpty();
  }

  private String header(long sequence, byte[] state, Octets texts) throws IOException {
    return String.join(
        " ",
        Long.toString(sequence),
        genesis.hex(),
        pinned.isPresent() ? pinned.get().sha256().hex() : "-",
        build(),
        recordChecksum(0),
        recordChecksum(sequence),
        checksum(state),
        texts.hex());
  }

  private String recordChecksum(long sequence) throws IOException {
    return checksum(records.text(sequence).orElse("").getBytes(StandardCharsets.UTF_8));
  }

  private static String checksum(byte[] bytes) {
    CRC32 sum = new CRC32();
    sum.update(bytes);
    return Long.toHexString(sum.getValue());
  }

  /**
   * Returns a checksum of the jar that verifies records, or the time of its class directory, since
   * another build may have other rules. The software hash would take longer than the cache saves.
   */
  private static String build() throws IOException {
    CodeSource source = Ring.class.getProtectionDomain().getCodeSource();
    if (source == null
        || source.getLocation() == null
        || !source.getLocation().getProtocol().equals("file")) {
      throw new IOException("the software was not loaded from a file");
    }
    try {
      Path jar = Path.of(source.getLocation().toURI());
      if (Files.isDirectory(jar)) {
        return Long.toString(Files.getLastModifiedTime(jar).toMillis());
      }
      try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(jar), new CRC32())) {
        in.transferTo(OutputStream.nullOutputStream());
        return Long.toHexString(in.getChecksum().getValue());
      }
    } catch (URISyntaxException | IllegalArgumentException e) {
      throw new IOException("the software's location is not a path", e);
    }
  }
}
