package io.countersign.deploy.drill;

import io.countersign.deploy.drill.Trace.Slot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A temporary device as observed from outside, through its files, audit log and {@link Trace}.
 * Times are milliseconds of the boot clock; 0 means never. Not thread-safe.
 */
final class ObservedDevice {
  private static final String DISARMED = "\"kind\":\"node-guard-disarmed\"";
  private static final String ERASED = "\"kind\":\"node-guard-erased\"";

  private final Path folder;
  private final int number;
  private final long disarmAfter;
  private final long eraseAfter;
  private final Trace trace;
  private List<Path> secrets = List.of();
  private long logBytes;
  private int disarmsBefore;
  private int disarms;
  private int erasures;
  private long disarmed;
  private long erased;

  /**
   * Creates the observer.
   *
   * @param number the device's index in its process
   * @param disarmAfter the disarm limit in milliseconds
   * @param eraseAfter the erase limit in milliseconds
   */
  ObservedDevice(Path folder, int number, long disarmAfter, long eraseAfter) throws IOException {
    this.folder = folder;
    this.number = number;
    this.disarmAfter = disarmAfter;
    this.eraseAfter = eraseAfter;
    this.trace = Trace.open(folder);
  }

  Path folder() {
    return folder;
  }

  int number() {
    return number;
  }

  Trace trace() {
    return trace;
  }

  long disarmAfter() {
    return disarmAfter;
  }

  long eraseAfter() {
    return eraseAfter;
  }

  /** Returns true if its gate was open within the last {@code within} milliseconds. */
  boolean isArmed(long now, long within) {
    return now - trace.get(Slot.ASKED) <= within;
  }

  /**
   * Notes the current secret files and disarm count, as the baseline for detecting disarming and
   * erasure.
   */
  void beginWatching() throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> shares = Files.list(folder.resolve("shares"))) {
      shares.forEach(files::add);
    }
    if (files.isEmpty()) {
      throw new IOException(folder + " has no shares even before its heartbeats stop");
    }
    files.add(folder.resolve("keys").resolve("shares.passphrase"));
    files.add(folder.resolve("keys").resolve("agreement.pem"));
    secrets = List.copyOf(files);
    readLog();
    disarmsBefore = disarms;
  }

  /** Returns the number of disarms before its heartbeats stopped. */
  int disarmsBefore() {
    return disarmsBefore;
  }

  /** Returns the number of disarm entries in its log. */
  int disarms() throws IOException {
    readLog();
    return disarms;
  }

  /** Checks for disarming and erasure. Reads files only when the trace shows a change. */
  void look(long now) throws IOException {
    if (disarmed == 0 && trace.get(Slot.EMPTIED) > 0) {
      readLog();
      if (disarms > disarmsBefore || erasures > 0) {
        disarmed = now;
      }
    }
    if (erased == 0 && trace.get(Slot.DEAD) > 0) {
      readLog();
      if (erasures > 0 && secrets.stream().noneMatch(Files::exists)) {
        erased = now;
      }
    }
  }

  private void readLog() throws IOException {
    List<Path> segments;
    try (Stream<Path> inside = Files.list(folder.resolve("log"))) {
      segments = inside.filter(path -> path.toString().endsWith(".jsonl")).toList();
    }
    long bytes = 0;
    for (Path segment : segments) {
      bytes += Files.size(segment);
    }
    if (bytes == logBytes) {
      return;
    }
    logBytes = bytes;
    int disarmRecords = 0;
    int eraseRecords = 0;
    for (Path segment : segments) {
      String text =
          new String(Files.readAllBytes(segment), java.nio.charset.StandardCharsets.UTF_8);
      disarmRecords += count(text, DISARMED);
      eraseRecords += count(text, ERASED);
    }
    disarms = disarmRecords;
    erasures = eraseRecords;
  }

  private static int count(String text, String what) {
    int found = 0;
    for (int at = text.indexOf(what); at >= 0; at = text.indexOf(what, at + 1)) {
      found++;
    }
    return found;
  }

  /** Returns the time at which its vault was empty and its log showed the disarm. */
  long disarmed() {
    return disarmed;
  }

  /**
   * Returns the time at which its secrets were gone from disk, its log showed the erasure and its
   * guard had stopped.
   */
  long erased() {
    return erased;
  }

  /** Returns the last time it signed or was allowed to. */
  long acted() {
    return Math.max(trace.get(Slot.ASKED), trace.get(Slot.ACTED));
  }

  @Override
  public String toString() {
    return String.valueOf(folder.getFileName());
  }
}
