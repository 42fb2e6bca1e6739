package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.changes.join.Installation;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.party.DeviceRequest;
import io.countersign.admin.internal.changes.party.JoiningDevice;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.hosts.site.LaterHost;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.options.TokenOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The two steps of {@code countersign ring join} for a device or site that joins a running ring.
 */
public final class DeviceJoin {
  @Option(
      names = "--device",
      paramLabel = "NAME",
      description = "For a running ring: generate this new device's keys and its join request.")
  private String name = "";

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description =
          "With --device: where other nodes reach it. With --site, for a running ring: this host, and the first of its ports unless they are the standard ones.")
  private String address = "";

  @Option(
      names = "--beats",
      paramLabel = "HOST:PORT",
      description = "With --device: its guard's UDP address, if the ring has heartbeats.")
  private String beats = "";

  @Option(
      names = "--message-server",
      paramLabel = "HOST:PORT",
      description = "With --device: also create its message server, at this address.")
  private String server = "";

  @Option(
      names = "--coordinator",
      description =
          "With --site and --address: also create a coordinator, for a ring that has several.")
  private boolean coordinator;

  @Option(
      names = "--approvers",
      description =
          "With --site and --address: also prepare an approvers' node, for the web console and ACME.")
  private boolean approvers;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "With --address: the join request (default: NAME.join).")
  private String output = "";

  @Option(
      names = "--fingerprint",
      paramLabel = "HEX",
      description = "With a welcome file: the ring's fingerprint, from a source that you trust.")
  private String fingerprint = "";

  /** Returns true if one of these options is given. */
  public boolean isAsked() {
    return isFirstStep() || !fingerprint.isEmpty();
  }

  private boolean isFirstStep() {
    return coordinator || approvers || !(name + address + beats + server + output).isEmpty();
  }

  /** Returns true if a file begins like a welcome file. */
  public static boolean isWelcome(Path file) throws IOException {
    return Welcome.begins(Welcome.start(file));
  }

  /**
   * Writes the join request, or installs the nodes from a welcome file.
   *
   * @param site the name of a new site, or empty
   * @param made the directory of a manufacturer's key and certificates
   * @return the exit code
   */
  public int run(
      ServiceUser service,
      HomeOptions options,
      Optional<Path> welcome,
      String site,
      DatabaseAccess database,
      TokenOptions token,
      Optional<Path> made)
      throws IOException, InterruptedException {
    if (welcome.isPresent() && token.isGiven()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--token goes with --address, which makes the keys: leave it out here");
    }
    if (welcome.isPresent() && !isFirstStep() && site.isEmpty() && made.isEmpty()) {
      return install(service, options, welcome.get(), database.settings());
    }
    boolean named =
        site.isEmpty()
            ? !name.isEmpty() && !database.isGiven() && !coordinator && !approvers
            : (name + beats + server).isEmpty();
    if (welcome.isPresent() || !fingerprint.isEmpty() || !named || address.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a device or site joins in two steps: first 'countersign ring join --device NAME --address HOST:PORT'"
              + " or 'countersign ring join --site NAME --address HOST', later 'countersign ring join NAME.welcome --fingerprint HEX'");
    }
    if (!site.isEmpty()) {
      return requestSite(service, options, site, database.settings(), token, made);
    }
    Path home = RingHome.requireOwn(options.home());
    JoiningDevice joining = new JoiningDevice(home, name, address, beats, server, token.first());
    OutputFile file = file(options, name, joining.device());
    report(options, file, joining.request(made));
    Console.say(
        "the keys of %s are in %s. Give %s to an administrator, for 'countersign device add' or 'device replace', and read these words to them; then run 'countersign ring join %s.welcome --fingerprint HEX' with the file that you get"
            .formatted(name, joining.device().keys(), file, name));
    return ExitCode.DONE.code();
  }

  /** Writes the join request of a laptop, and returns the exit code. */
  public int requestLaptop(HomeOptions options, String named, TokenOptions token)
      throws IOException, InterruptedException {
    Laptop laptop = new Laptop(named);
    if (!laptop.hasValidName()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a laptop is named after its holder's card, in at most 20 characters: write fay-laptop for fay's first, and fay-laptop2 for the next");
    }
    if (!(name + address + beats + server + fingerprint).isEmpty() || coordinator || approvers) {
      throw new CommandFailure(
          ExitCode.LOCAL, "a laptop has no fixed address: give only --laptop NAME");
    }
    JoiningDevice joining =
        new JoiningDevice(
            RingHome.requireOwn(options.home()),
            named,
            laptop.deviceAddress(),
            "",
            "",
            token.first());
    OutputFile file = file(options, named, joining.device());
    List<Plan.Seat> seats = laptop.seats();
    report(options, file, joining.request(Optional.empty(), seats.subList(1, seats.size())));
    Console.say(
        "Give %1$s to a holder, for 'countersign device replace OLD --with %1$s' in a full meeting, and read these words to them. Then run 'countersign ring join %2$s.welcome --fingerprint HEX' here with the file that you get"
            .formatted(file, named));
    return ExitCode.DONE.code();
  }

  private int requestSite(
      ServiceUser service,
      HomeOptions options,
      String site,
      NodeSettings settings,
      TokenOptions token,
      Optional<Path> made)
      throws IOException, InterruptedException {
    Path home = ServiceUser.home(options);
    OutputFile file = file(options, site, Newcomer.of(home, site));
    Octets encoded;
    if (ServiceUser.isNeededFor(home)) {
      StringBuilder text = new StringBuilder();
      int exit =
          service.repeat(
              Map.of("--output", OutputFile.STANDARD_OUTPUT, "--format", "text"),
              InputStream.nullInputStream(),
              text::append);
      if (exit != ExitCode.DONE.code()) {
        return exit;
      }
      encoded = Octets.of(text.toString().getBytes(StandardCharsets.UTF_8));
    } else {
      encoded =
          new LaterHost(RingHome.requireOwn(home), settings, token.first())
              .request(site, address, coordinator, approvers, made, Console::say);
    }
    if (ServiceUser.worksForRoot()) {
      file.write(encoded);
      return ExitCode.DONE.code();
    }
    report(options, file, encoded);
    Console.say(
        "Give %1$s to an administrator, for 'countersign device replace OLD --with %1$s' or 'countersign device add %1$s', and read these words to them. Then run 'sudo countersign ring join %2$s.welcome --fingerprint HEX' here with the file that you get%3$s"
            .formatted(
                file, site, settings.url().isEmpty() ? "" : ", and the same --database options"));
    return ExitCode.DONE.code();
  }

  private OutputFile file(HomeOptions options, String stem, Newcomer device) throws IOException {
    OutputFile file =
        OutputFile.of(
                ServiceUser.output(output.isEmpty() ? OutputFile.derived(stem + ".join") : output),
                OutputFile.Existing.KEEP,
                List.of())
            .apartFromJson(options.json());
    file.requireReplaceable(start -> device.exists() && DeviceRequest.begins(start));
    return file;
  }

  private static void report(HomeOptions options, OutputFile file, Octets encoded)
      throws InterruptedException {
    DeviceRequest request = DeviceRequest.decode(encoded.toByteArray());
    file.write(encoded, DeviceRequest::begins);
    if (options.json()) {
      Console.json(
          Map.of(
              "name",
              request.name(),
              "role",
              Role.DEVICE.label(),
              "output",
              file.toString(),
              "words",
              request.words()));
    } else {
      Console.report(file, request.words());
    }
  }

  private int install(ServiceUser service, HomeOptions options, Path file, NodeSettings settings)
      throws IOException, InterruptedException {
    Ring ring = Welcome.read(file).ring();
    Path home =
        Installation.concerns(options.home(), ring) ? options.home() : ServiceUser.home(options);
    LaterHost host = new LaterHost(home, settings);
    if (ServiceUser.isNeededFor(home)) {
      int exit = service.repeat(Map.of(), InputStream.nullInputStream(), Console::print);
      if (exit != ExitCode.DONE.code()) {
        return exit;
      }
    } else {
      host.requireFit(ring);
      host.requireReach(ring, Console::say);
      Installation.Result result =
          new Installation(file, fingerprint, Map.of(), settings).applyTo(home, Console::say);
      InstallCommand.report(result, host.nodes(ring), options.json());
    }
    ServiceUser.start(home, ring.name(), host.nodes(ring));
    if (!Laptop.in(ring).isEmpty()) {
      Console.say(
          "Join the meeting, to get this laptop's shares: countersign key meeting start ADDRESS");
    }
    return ExitCode.DONE.code();
  }
}
