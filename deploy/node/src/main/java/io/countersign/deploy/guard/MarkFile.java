package io.countersign.deploy.guard;

import io.countersign.device.MarkStore;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.IdentityVerifier;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.guard.Mark;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * The guard's state file, which keeps the heartbeat timer across restarts (I5). It is a compact JWS
 * signed with the device's identity key, replaced atomically and synced. A device does not start if
 * the file is missing, damaged or another device's; otherwise deleting it would reset the timer.
 * Not thread-safe.
 */
public final class MarkFile implements MarkStore {
  static final String TYPE = "countersign-guard-mark+jws";
  private static final int VERSION = 1;
  private static final int MAX_CHARS = 64 * 1024;
  private static final String NAME = "mark.jws";

  /** Added to the stored downtime to keep it positive: see {@link Payload}. */
  private static final Duration OFF_BIAS = Duration.ofMillis(1);

  private final Path file;
  private final String device;
  private final IdentitySigner identity;

  /**
   * The payload. The first release counted time switched off in {@code silenceMillis}, so none of
   * the silence in its marks may count towards erasing. It never wrote a positive {@code offMillis}
   * without {@code rebooted}. Every mark written now has that combination, which tells the two
   * apart and keeps the file readable for that release.
   *
   * @param bootMillis boot clock, milliseconds
   * @param wallMillis milliseconds since 1970
   */
  record Payload(
      int v,
      String device,
      String bootId,
      long bootMillis,
      long wallMillis,
      long silenceMillis,
      Map<String, Long> counters,
      boolean erased,
      long heldMillis,
      long offMillis,
      boolean rebooted) {
    boolean countsRunningTimeOnly() {
      return offMillis > 0 && !rebooted;
    }
  }

  /**
   * @param folder the guard's directory
   */
  public MarkFile(Path folder, String device, IdentitySigner identity) {
    this.file = folder.resolve(NAME);
    this.device = device;
    this.identity = identity;
  }

  /**
   * Writes the initial state of a new device, starting its heartbeat timer now.
   *
   * @throws java.nio.file.FileAlreadyExistsException if the file exists
   */
  public void create(Reading now) throws IOException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new java.nio.file.FileAlreadyExistsException(file.toString());
    }
    save(Mark.of(now, Duration.ZERO, Map.of(), false));
  }

  @Override
  public Mark read() throws IOException {
    String text;
    try {
      text = Files.readString(file, StandardCharsets.US_ASCII).strip();
    } catch (NoSuchFileException e) {
      throw new IOException(
          file
              + " is missing: a guarded device does not start without this state file; restore it"
              + " from the same backup as the audit log, or give the device new shares",
          e);
    }
    try {
      Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
      jws.verify(
          "ES256",
          identity.publicKey().serial(),
          (bytes, signature) -> IdentityVerifier.verify(identity.publicKey(), bytes, signature),
          "guard:mark");
      Payload payload = Json.read("guard:mark", jws.payload().toByteArray(), Payload.class);
      if (payload.v() != VERSION || !payload.device().equals(device)) {
        throw new IOException(
            file + " belongs to device " + payload.device() + ", version " + payload.v());
      }
      Duration silence = Duration.ofMillis(Math.max(0, payload.silenceMillis()));
      Duration off = Duration.ofMillis(Math.max(0, payload.offMillis()));
      return new Mark(
          new Reading(
              Duration.ofMillis(payload.bootMillis()),
              payload.bootId(),
              Instant.ofEpochMilli(payload.wallMillis())),
          payload.countsRunningTimeOnly() ? silence : Duration.ZERO,
          payload.counters(),
          payload.erased(),
          Duration.ofMillis(Math.max(0, payload.heldMillis())),
          payload.countsRunningTimeOnly() ? off.minus(OFF_BIAS) : off.plus(silence),
          false);
    } catch (EvidenceException e) {
      throw new IOException(file + " is damaged or another device's: " + e.getMessage(), e);
    }
  }

  @Override
  public void save(Mark mark) throws IOException {
    Payload payload =
        new Payload(
            VERSION,
            device,
            mark.at().bootId(),
            mark.at().boot().toMillis(),
            mark.at().wall().toEpochMilli(),
            mark.silence().toMillis(),
            mark.counters(),
            mark.erased(),
            mark.held().toMillis(),
            mark.off().plus(OFF_BIAS).toMillis(),
            false);
    Jws jws =
        Jws.sign("ES256", TYPE, identity.publicKey().serial(), Json.write(payload), identity::sign);
    DurableFiles.replace(file, jws.text().getBytes(StandardCharsets.US_ASCII));
  }
}
