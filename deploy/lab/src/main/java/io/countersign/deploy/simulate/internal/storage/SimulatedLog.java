package io.countersign.deploy.simulate.internal.storage;

import io.countersign.protocol.log.LogStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/** A node's audit log on its simulated disk. */
public final class SimulatedLog implements LogStore {
  private final String node;
  private final SimulatedDisk.Mount disk;
  private final Map<Integer, SimulatedFile> segments;
  private int tail;

  public SimulatedLog(String node, SimulatedDisk.Mount disk) {
    this.node = node;
    this.disk = disk;
    this.segments = disk.segments();
  }

  private SimulatedFile segment(int number) throws IOException {
    SimulatedFile medium = segments.get(number);
    if (medium == null) {
      throw new IOException(name(number) + " is not there");
    }
    return medium;
  }

  @Override
  public List<Integer> segments() {
    return List.copyOf(segments.keySet());
  }

  @Override
  public String name(int segment) {
    return "log of " + node + (segment == 0 ? "" : ", segment " + segment);
  }

  @Override
  public InputStream read(int segment, long from) throws IOException {
    return segment(segment).read(from);
  }

  @Override
  public void begin(int segment) throws IOException {
    disk.require(true);
    segments.put(segment, new SimulatedFile());
    tail = segment;
  }

  @Override
  public void resume(int segment, long settled, long length) throws IOException {
    disk.require(false);
    tail = segment;
    sync();
  }

  @Override
  public String setAside(int segment, long length, Instant now) throws IOException {
    disk.require(false);
    segment(segment).cut(length);
    return "a copy nobody reads";
  }

  @Override
  public void write(List<byte[]> lines) throws IOException {
    lines.forEach(line ->
        disk.reach(SimulatedDisk.Step.BEFORE_LOG, new String(line, StandardCharsets.US_ASCII)));
    disk.require(true);
    for (byte[] line : lines) {
      segment(tail).append(line);
    }
  }

  @Override
  public void sync() throws IOException {
    disk.require(false);
    segment(tail).sync();
    disk.synced(tail);
    disk.require(false);
  }

  @Override
  public void rewind(long length) throws IOException {
    disk.require(false);
    segment(tail).cut(length);
  }

  @Override
  public Optional<Executor> writer() {
    return Optional.of(disk.writer());
  }

  @Override
  public void close() {}
}
