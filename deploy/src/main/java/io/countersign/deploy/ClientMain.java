package io.countersign.deploy;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The entry point of the client archive, which lacks the libraries of nodes and servers. */
final class ClientMain {
  /** Commands that run or manage nodes. They must stop before they write. */
  private static final Set<String> NODE_COMMANDS =
      Set.of(
          "demo",
          "up",
          "down",
          "node",
          "backup",
          "lab",
          "ring create",
          "ring supervise",
          "ring init",
          "ring rebuild",
          "ring ceremony",
          "ring join",
          "serve console");

  /** Commands that need POSIX modes, links or sockets. */
  private static final Set<String> POSIX_COMMANDS =
      Set.of("release install", "release fetch", "serve pkcs11");

  private ClientMain() {}

  public static void main(String[] arguments) {
    List<String> line = List.of(arguments);
    boolean windows = System.getProperty("os.name").startsWith("Windows");
    Optional<String> damage =
        windows
            ? WindowsArguments.damage(
                line,
                System.getenv(WindowsArguments.COPY),
                System.getProperty("sun.jnu.encoding", "US-ASCII"))
            : Optional.empty();
    if (damage.isPresent()) {
      fail(damage.get());
    } else if (isIn(NODE_COMMANDS, line) && !makesRequester(line) && !replacesParty(line)) {
      refuse("this command is not in the client archive");
    } else if (windows && isIn(POSIX_COMMANDS, line)) {
      refuse("this command does not run on Windows");
    } else {
      try {
        Main.main(arguments);
      } catch (NoClassDefFoundError e) {
        refuse(
            "this command needs a library that is not in the client archive ("
                + e.getMessage()
                + ")");
      }
    }
  }

  static boolean makesRequester(List<String> line) {
    boolean requester =
        line.contains("--role=requester")
            || Collections.indexOfSubList(line, List.of("--role", "requester")) >= 0;
    boolean otherRole = !requester && line.stream().anyMatch(word -> word.startsWith("--role"));
    return isIn(Set.of("node new", "node install"), line) && !otherRole;
  }

  /**
   * Returns true for the administrator's side of a replacement, and for a card that replaces a
   * requester.
   */
  static boolean replacesParty(List<String> line) {
    boolean byCard = line.stream().anyMatch(word -> word.matches("--(card|connection)(=.*)?"));
    return isIn(Set.of("node welcome", "node replace"), line)
        && (byCard || !line.contains("--local"));
  }

  private static boolean isIn(Set<String> commands, List<String> line) {
    return (!line.isEmpty() && commands.contains(line.get(0)))
        || (line.size() > 1 && commands.contains(line.get(0) + " " + line.get(1)));
  }

  private static void refuse(String cause) {
    fail(cause + ": install countersign.deb or the full tarball on Linux, and run it there");
  }

  @SuppressWarnings("SystemOut")
  private static void fail(String message) {
    System.err.println("countersign: " + message);
    System.exit(1);
  }
}
