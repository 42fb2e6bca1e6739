package io.countersign.admin.internal.hosts.site;

import io.countersign.deploy.local.internal.PipedProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of this host's nodes and servers, according to systemd.
 *
 * @param text the output of {@code systemctl show}, with a line {@code Cause} from the journal for
 *     each unit that has failed; empty if systemd did not answer
 */
public record UnitReport(String text) {
  /**
   * The environment variable that passes the report to the service user, who may not read the
   * journal.
   */
  public static final String VARIABLE = "COUNTERSIGN_UNIT_REPORT";

  public static final String NODE = "countersign@";
  public static final String SERVER = "countersign-serve@";

  private static final String PROPERTIES =
      "--property=Id,ActiveState,SubState,UnitFileState,NRestarts,ExecMainCode,ExecMainStatus,ExecMainStartTimestampMonotonic,StatusText,MainPID,PrivateTmp";
  private static final int MAX_CAUSE = 600;

  /** One unit's properties, as org.freedesktop.systemd1(5) describes them. */
  public record Unit(String name, Map<String, String> properties) {
    public String get(String property) {
      return properties.getOrDefault(property, "");
    }

    public long number(String property) {
      return get(property).matches("[0-9]{1,18}") ? Long.parseLong(get(property)) : 0;
    }

    public boolean isEnabled() {
      return get("UnitFileState").equals("enabled");
    }

    public boolean isActive() {
      return get("ActiveState").equals("active");
    }

    public boolean isStarting() {
      return get("ActiveState").equals("activating");
    }

    public boolean isEnding() {
      return get("ActiveState").equals("deactivating");
    }

    public boolean isWanted() {
      return isEnabled() || isActive() || isStarting();
    }

    public boolean isFailing() {
      return get("ActiveState").equals("failed")
          || get("SubState").contains("auto-restart")
          || (isStarting() && number("NRestarts") > 0);
    }

    /** Returns the last exit code, or 0 while it runs or after a signal. */
    public long exit() {
      return number("ExecMainCode") == 1 ? number("ExecMainStatus") : 0;
    }
  }

  /** Returns the report that root passed in the environment, or else queries systemd. */
  public static UnitReport ofHost(Path home) throws IOException, InterruptedException {
    String handed = System.getenv(VARIABLE);
    if (handed != null || !Units.areAvailable()) {
      return new UnitReport(handed == null ? "" : handed);
    }
    // A pattern matches only loaded units. Naming multi-user.target ensures a non-empty answer.
    List<String> show =
        new ArrayList<>(List.of("systemctl", "show", PROPERTIES, "multi-user.target", NODE + "*"));
    SiteHome.names(home).forEach(node -> show.add(NODE + node));
    Path wanted = Path.of("/etc/systemd/system/multi-user.target.wants");
    if (Files.isDirectory(wanted)) {
      try (var links = Files.newDirectoryStream(wanted, NODE + "?*.service")) {
        links.forEach(link -> show.add(link.getFileName().toString()));
      }
    }
    List.of("acme", "ca", "timestamp").forEach(server -> show.add(SERVER + server));
    String text = String.join("\n", output(show));
    for (Unit unit : new UnitReport(text).units().values()) {
      String id = "Id=" + unit.get("Id");
      if (unit.isFailing()) {
        List<String> journal =
            output(
                List.of(
                    "journalctl",
                    "--quiet",
                    "--output=cat",
                    "--lines=60",
                    "--unit=" + unit.name()));
        text = text.replace(id, id + "\nCause=" + cause(journal));
      }
    }
    return new UnitReport(text);
  }

  /** Returns the last error, or else the last line that is not systemd's routine. */
  static String cause(List<String> journal) {
    String line =
        Stream.of(
                "(ERROR|Error|Exception|countersign:) .*|.*(\"ERROR\"|Failed to set up).*",
                "(?!Start|Stop|Failed to start|\\S+\\.service: )\\S.*")
            .flatMap(pattern ->
                journal.stream()
                    .filter(one -> one.matches(pattern))
                    .reduce((first, last) -> last)
                    .stream())
            .findFirst()
            .orElse("");
    // A list of problems is indented below its heading.
    String whole =
        journal.stream()
            .skip(journal.lastIndexOf(line) + 1L)
            .takeWhile(one -> one.startsWith(" "))
            .collect(Collectors.joining("", line, ""))
            .replaceAll("[\\s\\p{C}]+", " ");
    return whole.substring(0, Math.min(whole.length(), MAX_CAUSE));
  }

  private static List<String> output(List<String> command)
      throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>();
    return PipedProcess.run(command, InputStream.nullInputStream(), lines::add, line -> {}) == 0
        ? lines
        : List.of();
  }

  /** Returns the units by their names, without {@code .service}. */
  public Map<String, Unit> units() {
    Map<String, Unit> units = new TreeMap<>();
    for (String block : text.split("\n\n", -1)) {
      Map<String, String> properties = new HashMap<>();
      block
          .lines()
          .map(line -> line.split("=", 2))
          .filter(pair -> pair.length == 2)
          .forEach(pair -> properties.put(pair[0], pair[1]));
      String name = properties.getOrDefault("Id", "").replace(".service", "");
      units.put(name, new Unit(name, properties));
    }
    return units;
  }

  /** Returns a node's unit. One that is not listed is stopped and disabled. */
  public Unit of(String node) {
    return units().getOrDefault(NODE + node, new Unit(NODE + node, Map.of()));
  }
}
