package io.countersign.deploy.doctor.internal;

import io.countersign.admin.internal.hosts.site.UnitReport;
import io.countersign.admin.internal.hosts.site.UnitReport.Unit;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks for {@code doctor} that the systemd units of a host's nodes and servers cannot read each
 * other's secrets.
 */
record Separation(RingFolder folder, Host host) {
  /** keep-apart.pl gives Java this argument, with the directories that it has closed. */
  private static final Pattern APART = Pattern.compile("\0-Dcountersign\\.apart=([^\0]+)");

  private static final Pattern PATH = Pattern.compile("[\"'=\\s\0](/[!-~&&[^\"',&}]]+)");

  List<Finding> find() throws IOException {
    List<Finding> found = new ArrayList<>();
    List<Unit> running =
        host.report().units().values().stream()
            .filter(unit -> unit.isActive() && !commandLine(unit).isEmpty())
            .toList();
    List<Path> closed = new ArrayList<>();
    for (Unit unit : running) {
      judge(unit).ifPresent(found::add);
      Matcher apart = APART.matcher(commandLine(unit));
      for (String home : apart.find() ? apart.group(1).split(":", -1) : new String[0]) {
        closed.add(Path.of(home).toFile().getCanonicalFile().toPath());
      }
    }
    if (running.size() > 1 && !closed.isEmpty()) {
      for (String node : folder.nodeNames()) {
        closed.add(folder.node(node).path().toFile().getCanonicalFile().toPath());
      }
      for (Path secret : secrets(running)) {
        if (closed.stream().noneMatch(secret::startsWith)) {
          found.add(
              Finding.of(
                  FindingCause.SECRET_NOT_APART,
                  secret.toString(),
                  State.ADVICE,
                  "is private, but lies outside the directories that are closed to this host's other units",
                  Step.byHand(
                      "move it into the directory of the node or server that uses it, and correct the setting; if none does, give it to root")));
        }
      }
    }
    return found;
  }

  private Optional<Finding> judge(Unit unit) {
    Step restart = Step.system("systemctl", "restart", unit.name());
    if (!APART.matcher(commandLine(unit)).find()) {
      return Optional.of(
          open(
              unit,
              "can read the secrets of this host's other units",
              restart,
              Step.byHand("give it $COUNTERSIGN_KEEP_APART, and Linux 5.19 or later with Landlock")
                  .onlyIf("it persists")));
    }
    return unit.get("PrivateTmp").equals("no")
        ? Optional.of(
            open(
                unit,
                "shares /tmp, where it can attach to Java and read the files of commands",
                Step.byHand("remove PrivateTmp=no from the unit"),
                restart))
        : Optional.empty();
  }

  private static Finding open(Unit unit, String text, Step... cure) {
    return Finding.of(FindingCause.UNIT_NOT_APART, "unit " + unit.name(), State.ADVICE, text, cure);
  }

  /**
   * Returns the private files that this user can read, among the nodes' files, the paths in their
   * settings, and {@code /etc/countersign}.
   */
  private Set<Path> secrets(List<Unit> running) throws IOException {
    List<Path> named = new ArrayList<>(entries(host.root().resolve("etc/countersign")));
    List<String> settings = new ArrayList<>();
    running.stream()
        .filter(unit -> unit.name().startsWith(UnitReport.SERVER))
        .forEach(unit -> settings.add(commandLine(unit)));
    for (String node : folder.nodeNames()) {
      named.addAll(entries(folder.node(node).keys()));
      for (Path entry : entries(folder.node(node).path())) {
        named.add(entry);
        if (entry.toString().endsWith(".conf")) {
          settings.add(text(entry));
        }
      }
    }
    PATH.matcher(String.join("\n", settings))
        .results()
        .forEach(one -> named.add(Path.of(one.group(1))));
    Set<Path> secrets = new TreeSet<>();
    for (Path path : named) {
      if (Files.isReadable(path)
          && !Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ)) {
        secrets.add(path.toRealPath());
      }
    }
    return secrets;
  }

  private String commandLine(Unit unit) {
    return text(host.root().resolve("proc/" + unit.number("MainPID") + "/cmdline"));
  }

  private static String text(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (IOException gone) {
      return "";
    }
  }

  private static List<Path> entries(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    } catch (IOException none) {
      return List.of();
    }
  }
}
