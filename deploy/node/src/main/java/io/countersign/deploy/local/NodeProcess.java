package io.countersign.deploy.local;

import io.countersign.deploy.local.internal.LastExit;
import io.countersign.deploy.local.internal.ProcessExit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A node's process, tracked through files in its {@code run} directory: {@code pid} identifies it,
 * {@code held} marks it as stopped on purpose, {@code given-up} marks a failure that a restart
 * would not fix, and {@code node.out} holds its output.
 */
public final class NodeProcess {
  private final RingFolder.NodeFolder folder;

  public NodeProcess(RingFolder.NodeFolder folder) {
    this.folder = folder;
  }

  public String name() {
    return folder.name();
  }

  /**
   * Returns the process named in the pid file, or the one that the node shares, if it is running.
   */
  public Optional<ProcessHandle> alive() throws IOException {
    Optional<ProcessHandle> own = ownProcess();
    return own.isPresent() ? own : mark().process();
  }

  /** Returns true if the node runs in its supervisor's process, so no signal reaches it alone. */
  public boolean sharesProcess() {
    try {
      return mark().process().isPresent();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Optional<ProcessHandle> ownProcess() throws IOException {
    return ProcessId.read(pidFile()).flatMap(ProcessId::alive);
  }

  SharedMark mark() {
    return new SharedMark(folder);
  }

  /** Returns the living process, also one that systemd or a person started without a pid file. */
  public Optional<ProcessHandle> find() throws IOException {
    return alive().or(() -> NodeSearch.visible(folder.config()).stream().findFirst());
  }

  /** Returns true if the node was stopped on purpose. */
  public boolean held() {
    return Files.exists(heldFile());
  }

  /** Marks the node as stopped on purpose. No supervisor starts it until {@link #release}. */
  public void hold() throws IOException {
    PrivateFiles.folder(folder.run());
    if (!held()) {
      PrivateFiles.create(heldFile(), "held down by countersign node kill\n");
    }
  }

  /**
   * Clears the {@code held} and {@code given-up} marks, so that a supervisor starts the node again.
   */
  public void release() throws IOException {
    Files.deleteIfExists(heldFile());
    tryAgain();
  }

  /**
   * Returns true if the supervisor has stopped restarting the node, because a restart would not
   * help.
   */
  public boolean givenUp() {
    return Files.exists(givenUpFile());
  }

  /** Returns the reason why the supervisor gave up, if it did. */
  public Optional<String> whyGivenUp() throws IOException {
    try {
      return Optional.of(Files.readString(givenUpFile()).strip());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Clears the {@code given-up} mark. */
  void tryAgain() throws IOException {
    Files.deleteIfExists(givenUpFile());
    new LastExit(folder.run()).clear();
  }

  void giveUp(int code, String why) throws IOException {
    new LastExit(folder.run()).write(code);
    PrivateFiles.replace(givenUpFile(), why + "\n");
  }

  /**
   * Sends SIGKILL to the node's processes, with or without a pid file, and waits for them to exit.
   * A node that shares a process is stopped inside it.
   *
   * @return true if there was a process
   */
  public boolean kill() throws IOException {
    if (sharesProcess()) {
      mark().stop();
      return true;
    }
    Set<ProcessHandle> running = new HashSet<>(NodeSearch.running(folder.config()));
    ownProcess().ifPresent(running::add);
    for (ProcessHandle process : running) {
      CompletableFuture<ProcessHandle> gone = ProcessExit.of(process);
      process.destroyForcibly();
      gone.join();
    }
    return !running.isEmpty();
  }

  /** Finds a running process of this node that lacks a pid file, and writes one for it. */
  Optional<ProcessHandle> recover() throws IOException {
    List<ProcessHandle> running = NodeSearch.running(folder.config());
    if (running.isEmpty()) {
      return Optional.empty();
    }
    PrivateFiles.folder(folder.run());
    ProcessId.of(running.get(0)).write(pidFile());
    return Optional.of(running.get(0));
  }

  /**
   * Starts the node and writes its pid file, or leaves nothing running on failure. A concurrent
   * {@link #hold} is safe: either its caller finds the pid file, or the process is killed here.
   */
  Process start(NodeCommand command) throws IOException {
    PrivateFiles.folder(folder.run());
    Process process = command.start(folder);
    boolean named = false;
    try {
      ProcessId.of(process.toHandle()).write(pidFile());
      named = true;
    } finally {
      if (!named || held()) {
        process.destroyForcibly();
      }
    }
    return process;
  }

  /** Removes the pid file if the process has exited. */
  void ended() throws IOException {
    if (alive().isEmpty()) {
      Files.deleteIfExists(pidFile());
    }
  }

  private Path pidFile() {
    return folder.run().resolve("pid");
  }

  private Path givenUpFile() {
    return folder.run().resolve("given-up");
  }

  private Path heldFile() {
    return folder.run().resolve("held");
  }
}
