package io.countersign.deploy.simulate.internal.storage;

import io.countersign.coordinator.journal.JournalStore;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;

/** A coordinator's journal on its simulated disk. */
public final class SimulatedJournal implements JournalStore {
  private final SimulatedDisk.Mount disk;
  private final SimulatedFile medium;
  private String written = "";

  public SimulatedJournal(SimulatedDisk.Mount disk) {
    this.disk = disk;
    this.medium = disk.journal();
  }

  @Override
  public String name() {
    return "the journal";
  }

  @Override
  public SeekableByteChannel read() {
    return medium.channel();
  }

  @Override
  public void resume(long settled, long length) throws IOException {
    disk.require(false);
    medium.sync();
  }

  @Override
  public String setAside(long length, Instant now) throws IOException {
    disk.require(false);
    medium.cut(length);
    return "a copy nobody reads";
  }

  @Override
  public void write(byte[] octets) throws IOException {
    written = new String(octets, StandardCharsets.ISO_8859_1);
    disk.reach(SimulatedDisk.Step.BEFORE_JOURNAL, written);
    disk.require(false);
    medium.append(octets);
  }

  @Override
  public void sync() throws IOException {
    disk.require(false);
    medium.sync();
    disk.reach(SimulatedDisk.Step.AFTER_JOURNAL, written);
    disk.require(false);
  }

  @Override
  public void rewind(long length) throws IOException {
    disk.require(false);
    medium.cut(length);
  }

  @Override
  public Optional<Executor> writer() {
    return Optional.of(disk.writer());
  }

  @Override
  public void close() {}
}
