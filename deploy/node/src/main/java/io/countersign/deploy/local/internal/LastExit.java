package io.countersign.deploy.local.internal;

import io.countersign.deploy.local.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The exit code after which the supervisor gave a node up, kept in its {@code run} directory. */
public record LastExit(Path run) {
  public void write(int code) throws IOException {
    PrivateFiles.replace(file(), code + "\n");
  }

  public void clear() throws IOException {
    Files.deleteIfExists(file());
  }

  /**
   * Returns true if the node ended with this code.
   *
   * @param reason the stored reason, which is all that a 0.2.0 supervisor leaves
   */
  public boolean is(int code, String reason) throws IOException {
    try {
      return Files.readString(file()).strip().equals(Integer.toString(code));
    } catch (NoSuchFileException e) {
      return reason.endsWith("exit code " + code);
    }
  }

  private Path file() {
    return run.resolve("exit-code");
  }
}
