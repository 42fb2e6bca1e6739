package io.countersign.acme.internal.setup;

import static io.countersign.admin.internal.Mistakes.require;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.hosts.site.ServerUnit;
import io.countersign.admin.internal.hosts.site.Units;
import io.countersign.admin.internal.hosts.site.UnprivilegedRun;
import io.countersign.deploy.local.internal.SystemPlace;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Installs and starts the ACME server and the CRL publisher as systemd units. Runs as root. Each
 * server gets its own requester, in its unit's home.
 */
public record ServerSetup(Listener listener) {
  private static final List<ServerUnit> UNITS = List.of(ServerUnit.ACME, ServerUnit.CA);

  public ServerSetup {
    require(
        System.getProperty("user.name").equals("root")
            && Files.isDirectory(SystemPlace.PACKAGED.home())
            && Units.areAvailable(),
        "this needs sudo, systemd and the Debian package: elsewhere, run the servers as in docs/sign/acme.md");
  }

  /** Writes the join requests, and returns their words by file name. Existing keys are kept. */
  public Map<String, String> request() throws IOException, InterruptedException {
    Map<String, String> words = new TreeMap<>();
    for (ServerUnit unit : UNITS) {
      require(
          !unit.isInstalled(),
          "%s has a requester already: give the welcome file to start the servers, or see 'countersign node replace' for new keys"
              .formatted(unit.home()));
      String name = unit.name() + "-server";
      String file = name + ".join";
      try (UnprivilegedRun run = new UnprivilegedRun(unit.prepare(), file::equals)) {
        runQuietly(run, List.of("node", "new", name, "--role", "requester"));
      }
      words.put(file, JoinRequest.read(Path.of(file)).words());
    }
    return words;
  }

  /** Installs the requesters and starts the units. Their options are replaced. */
  public void start(Path welcome, String fingerprint, ServerHost host)
      throws IOException, InterruptedException {
    for (ServerUnit unit : UNITS) {
      try (UnprivilegedRun run = new UnprivilegedRun(unit.prepare(), file -> false)) {
        runQuietly(
            run,
            List.of(
                "node",
                "install",
                run.lend(welcome.toString(), UnprivilegedRun.Use.READ),
                "--fingerprint=" + fingerprint));
      }
    }
    start(ServerUnit.CA, host.publisherOptions());
    start(ServerUnit.ACME, host.acmeOptions());
  }

  private void start(ServerUnit unit, List<String> options)
      throws IOException, InterruptedException {
    List<String> former = unit.options();
    if (!former.isEmpty()) {
      listener.progress(
          "the options of %s were: %s".formatted(unit.name(), String.join(" ", former)));
    }
    unit.start(options, listener);
  }

  /** Returns a binding for one client's name, as options of certbot. */
  public String bind(String name) throws IOException, InterruptedException {
    try (UnprivilegedRun run = new UnprivilegedRun(ServerUnit.ACME.place(), file -> false)) {
      return runQuietly(run, List.of("ca", "acme", "bind", "--permit=dns:" + name)).stream()
          .filter(line -> line.startsWith("--eab-kid"))
          .findFirst()
          .orElseThrow();
    }
  }

  /**
   * Runs a command as the unit's user, and returns its output. The output is shown only on failure,
   * because its advice does not apply to these servers.
   */
  private static List<String> runQuietly(UnprivilegedRun run, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> said = new ArrayList<>();
    int exit =
        run.run(
            arguments,
            (command, directory, environment, hidden) -> {
              ProcessBuilder builder =
                  new ProcessBuilder(
                          Stream.concat(Stream.of("setsid", "--wait"), command.stream()).toList())
                      .directory(directory.toFile())
                      .redirectErrorStream(true);
              builder.environment().clear();
              builder.environment().putAll(environment);
              Process child = builder.start();
              child.getOutputStream().close();
              try (BufferedReader output = child.inputReader(StandardCharsets.UTF_8)) {
                output
                    .lines()
                    .forEach(line ->
                        said.add(line.replace(hidden, "").replaceFirst("^countersign: ", "")));
              }
              return child.waitFor();
            });
    require(exit == 0, String.join(" ", said));
    return said;
  }
}
