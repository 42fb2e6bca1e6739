package io.countersign.device.internal.check;

import io.countersign.protocol.evidence.internal.form.Remarks;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file by which a site's operator pauses their own signing device. The device is paused while
 * the file exists, and the text says who paused, when and why. Once it has logged the pause, the
 * device confirms it by copying the text to a second file.
 */
public record PauseFile(Path path) {
  private static final int MAX_BYTES = 1024;

  /** Returns the file of the device with this share directory. */
  public static PauseFile beside(Path shares) {
    return new PauseFile(shares.resolveSibling("paused"));
  }

  /** Returns the file with the pause that the device has logged. */
  public PauseFile logged() {
    return Files.exists(loggedIn("run").path) ? loggedIn("run") : loggedIn("");
  }

  /**
   * Stores the confirmation beside the pause, or else in {@code run}. A systemd unit may delete
   * files at the top of its directory, but not create them.
   */
  public void confirm(Optional<String> text) throws IOException {
    loggedIn("run").write(Optional.empty());
    try {
      loggedIn("").write(text);
    } catch (IOException keptApart) {
      loggedIn("run").write(text);
      loggedIn("").write(Optional.empty());
    }
  }

  private PauseFile loggedIn(String folder) {
    return new PauseFile(path.resolveSibling(folder).resolve(path.getFileName() + ".logged"));
  }

  /** Returns the text as one line, or empty without a pause. An unreadable file is a pause. */
  public Optional<String> read() {
    try (InputStream in = Files.newInputStream(path)) {
      String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
      String line = Remarks.normalize(text.replaceAll("[\\p{Cc}\\p{Cf}]", " "));
      return Optional.of(line.isEmpty() ? "its operator gave no reason" : line);
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of("its file 'paused' cannot be read");
    }
  }

  /** Stores a pause durably. Given no text, deletes the file, which ends the pause. */
  public void write(Optional<String> text) throws IOException {
    if (text.isPresent()) {
      DurableFiles.replace(path, (text.get() + "\n").getBytes(StandardCharsets.UTF_8));
    } else if (Files.deleteIfExists(path)) {
      DurableFiles.syncParent(path);
    }
  }
}
