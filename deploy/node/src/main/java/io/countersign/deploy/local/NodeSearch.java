package io.countersign.deploy.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds a node's processes by their command line. A pid file can be missing if the supervisor was
 * killed just after starting the process.
 */
final class NodeSearch {
  private static final List<String> RUN = List.of(JavaCommand.MAIN, "node", "run");
  private static final String CONF = "--conf";

  private NodeSearch() {}

  /** Returns this user's processes that run the node of a configuration file. */
  static List<ProcessHandle> running(Path config) {
    return ProcessHandle.allProcesses()
        .filter(process -> runs(process, config) && isOurs(process, config, false))
        .toList();
  }

  /**
   * Like {@link #running}, but includes processes of the file's owner, since a service has its own
   * account.
   */
  static List<ProcessHandle> visible(Path config) {
    return ProcessHandle.allProcesses()
        .filter(process -> runs(process, config) && isOurs(process, config, true))
        .toList();
  }

  /**
   * Checks the process's user and its view of the file. Any user can imitate the command line, and
   * a container can have another file at the same path.
   */
  private static boolean isOurs(ProcessHandle process, Path config, boolean orOwners) {
    Path all = Path.of("/proc");
    Path proc = all.resolve(Long.toString(process.pid()));
    try {
      String user = user(proc);
      if (!user.equals(user(all.resolve("self"))) && !(orOwners && owns(user, config))) {
        return false;
      }
      Path root = proc.resolve("root");
      return !Files.exists(config)
          || !Files.isReadable(root)
          || Files.isSameFile(Path.of(root.toString() + config.toAbsolutePath()), config);
    } catch (IOException e) {
      return !Files.exists(
          all.resolve(
              "self")); // There is no /proc, or the process has exited, or it sees no such file.
    }
  }

  private static String user(Path proc) throws IOException {
    try (Stream<String> lines = Files.lines(proc.resolve("status"))) {
      return lines.filter(line -> line.startsWith("Uid:")).findFirst().orElse("");
    }
  }

  /**
   * Returns true if the real user id, the first on this line of /proc/PID/status, owns the file.
   */
  private static boolean owns(String uidLine, Path config) throws IOException {
    return uidLine.startsWith("Uid:\t" + Files.getAttribute(config, "unix:uid") + "\t");
  }

  private static boolean runs(ProcessHandle process, Path config) {
    List<String> words = words(process);
    int at = Collections.indexOfSubList(words, RUN);
    for (int i = at + RUN.size(); at >= 0 && i < words.size(); i++) {
      if (words.get(i).startsWith(CONF + "=")) {
        return isSame(words.get(i).substring(CONF.length() + 1), process, config);
      }
      if (words.get(i).equals(CONF) && i + 1 < words.size()) {
        return isSame(words.get(i + 1), process, config);
      }
    }
    return false;
  }

  private static boolean isSame(String word, ProcessHandle process, Path config) {
    if (word.equals(config.toString())) {
      return true;
    }
    try {
      Path other = Path.of("/proc", Long.toString(process.pid()), "cwd").resolve(word);
      return Files.exists(other) && Files.isSameFile(other, config);
    } catch (IOException | InvalidPathException e) {
      // A missing file or an invalid path is not this node's configuration.
      return false;
    }
  }

  /**
   * Reads the command line from /proc, because {@link ProcessHandle.Info} truncates it at one
   * memory page.
   */
  private static List<String> words(ProcessHandle process) {
    try {
      byte[] line = Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
      return List.of(new String(line, StandardCharsets.UTF_8).split("\0", -1));
    } catch (IOException e) {
      // No /proc here, or the process has ended.
      return process.info().arguments().map(List::of).orElse(List.of());
    }
  }
}
