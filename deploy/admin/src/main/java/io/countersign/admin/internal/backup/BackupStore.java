package io.countersign.admin.internal.backup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A directory on another host that keeps backups. The operator's command runs shell commands there,
 * as {@code ssh HOST} does. The host is not trusted, so its answers are limited in size and time.
 *
 * @param via a shell command, which gets the remote command as one further argument
 */
record BackupStore(String via) {
  private static final Duration ANSWER = Duration.ofMinutes(1);
  private static final Duration TRANSFER = Duration.ofMinutes(10);
  private static final int MAX_ANSWER = 1 << 20;
  private static final int MAX_ERROR = 300;
  private static final int BLOCK = 1 << 16;
  private static final String HOST = "host=";

  /**
   * Prints lines that identify a host. Cloned hosts share a machine id, so the name goes with it.
   */
  private static final String IDENTITY =
      "echo host=$(uname -n) $(cat /etc/machine-id); sed s/^/boot=/ /proc/sys/kernel/random/boot_id; true";

  private static final String UNITS = "ls /etc/systemd/system/multi-user.target.wants; true";

  private interface Reader<T> {
    T read(InputStream in) throws IOException;
  }

  /**
   * Refuses this host, with which the files would be lost, and a host with a coordinator's unit.
   */
  void requireElsewhere(List<String> coordinators) throws IOException, InterruptedException {
    List<String> there = lines(IDENTITY + "; " + UNITS);
    if (there.stream().noneMatch(line -> line.startsWith(HOST))) {
      throw failure(
          "does not run its argument in a shell: give --via a command like 'ssh USER@HOST'");
    }
    if (!Collections.disjoint(there, new BackupStore("sh -c").lines(IDENTITY))) {
      throw failure(
          "stays on this host, with which the backups would be lost: give --via another host");
    }
    if (coordinators.stream()
        .anyMatch(name -> there.contains("countersign@" + name + ".service"))) {
      throw failure(
          "leads to a coordinator's host, where backups must not gather: give --via another host");
    }
  }

  List<String> names() throws IOException, InterruptedException {
    return lines("ls");
  }

  /** Sends a file under a temporary name, reads it back, and only then gives it its own name. */
  void put(Path file, String temporary) throws IOException, InterruptedException {
    run(
        "umask 077 && cat >" + temporary + " && sync " + temporary,
        ProcessBuilder.Redirect.from(file.toFile()),
        TRANSFER,
        BackupStore::text);
    run("cat " + temporary, ProcessBuilder.Redirect.PIPE, TRANSFER, in -> requireEqual(file, in));
    change("mv " + temporary + " " + file.getFileName() + " && sync .");
  }

  void delete(String name) throws IOException, InterruptedException {
    change("rm -f " + name);
  }

  /** Moves a file into the subdirectory {@code earlier}, where it replaces any of the new name. */
  void putAside(String name, String as) throws IOException, InterruptedException {
    change("mkdir -p earlier && mv -f " + name + " earlier/" + as);
  }

  private static boolean requireEqual(Path file, InputStream theirs) throws IOException {
    try (InputStream ours = Files.newInputStream(file)) {
      byte[] block;
      do {
        block = ours.readNBytes(BLOCK);
        if (!Arrays.equals(block, theirs.readNBytes(BLOCK))) {
          throw new IOException("the file came back changed");
        }
      } while (block.length == BLOCK);
      return true;
    }
  }

  private void change(String command) throws IOException, InterruptedException {
    List<String> unused = lines(command);
  }

  private List<String> lines(String command) throws IOException, InterruptedException {
    return run(command, ProcessBuilder.Redirect.PIPE, ANSWER, BackupStore::text).lines().toList();
  }

  private static String text(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(MAX_ANSWER + 1);
    if (bytes.length > MAX_ANSWER) {
      throw new IOException("the answer is longer than 1 MiB");
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private <T> T run(String command, ProcessBuilder.Redirect input, Duration limit, Reader<T> reader)
      throws IOException, InterruptedException {
    Process child =
        new ProcessBuilder("sh", "-c", via + " \"$1\"", "sh", command).redirectInput(input).start();
    try {
      child.getOutputStream().close();
      FutureTask<String> errors = reading(child.getErrorStream(), BackupStore::text);
      T answer = reading(child.getInputStream(), reader).get(limit.toSeconds(), TimeUnit.SECONDS);
      int exit = child.onExit().get(ANSWER.toSeconds(), TimeUnit.SECONDS).exitValue();
      if (exit != 0) {
        String said =
            errors
                .get(ANSWER.toSeconds(), TimeUnit.SECONDS)
                .replaceAll("[\\p{C}\\s]+", " ")
                .strip();
        throw failure(
            "exits with %d (%s): make it work for the user %s, without a question"
                .formatted(
                    exit,
                    said.substring(Math.max(0, said.length() - MAX_ERROR)),
                    System.getProperty("user.name")));
      }
      return answer;
    } catch (TimeoutException late) {
      throw failure("does not finish in time: check the network and the store");
    } catch (ExecutionException e) {
      throw failure(
          "gives a wrong answer (%s): check the store's disk, and that its shell prints nothing at login"
              .formatted(Causes.of(Objects.requireNonNullElse(e.getCause(), e))));
    } finally {
      child.descendants().forEach(ProcessHandle::destroyForcibly);
      child.toHandle().destroyForcibly();
    }
  }

  private static <T> FutureTask<T> reading(InputStream pipe, Reader<T> reader) {
    FutureTask<T> task =
        new FutureTask<>(
            () -> {
              try (pipe) {
                return reader.read(pipe);
              }
            });
    Thread thread = new Thread(task, "backup-store");
    thread.setDaemon(true);
    thread.start();
    return task;
  }

  private AdminException failure(String what) {
    return new AdminException(Reason.LOCAL, "'" + via + "' " + what);
  }
}
