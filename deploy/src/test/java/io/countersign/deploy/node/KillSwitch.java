package io.countersign.deploy.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/**
 * Kills this process with SIGKILL at a chosen write to its log or journal. It is armed at run time
 * by the file {@code run/kill} in the node's directory, containing {@code K POINT}: K counts writes
 * from the moment of arming, and POINT is {@code before-write}, {@code after-write} or {@code
 * after-sync}. The file is deleted before the kill, so the restarted process runs normally.
 */
final class KillSwitch {
  private final Path file;
  private String armed = "";
  private int writes;

  KillSwitch(Path file) {
    this.file = file;
  }

  /** Called before every write. */
  void beforeWrite() {
    String spec = spec();
    if (!spec.equals(armed)) {
      armed = spec;
      writes = 0;
    }
    writes++;
    at("before-write");
  }

  void afterWrite() {
    at("after-write");
  }

  void afterSync() {
    at("after-sync");
  }

  private void at(String point) {
    if (armed.isEmpty() || !armed.equals(writes + " " + point)) {
      return;
    }
    try {
      Files.delete(file);
      new ProcessBuilder("kill", "-9", Long.toString(ProcessHandle.current().pid())).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    while (true) {
      LockSupport.park();
    }
  }

  private String spec() {
    try {
      return Files.exists(file) ? Files.readString(file).strip() : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
