package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.admin.internal.hosts.site.SiteJoin;
import io.countersign.admin.internal.setup.ceremony.Ceremonies;
import io.countersign.admin.internal.setup.ceremony.CeremonyFailure;
import io.countersign.admin.internal.setup.ceremony.LocalSeats;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.ceremony.Person;
import io.countersign.deploy.ceremony.PlanFetch;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.RoomScript;
import io.countersign.deploy.ceremony.TypedAnswer;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.member.DatabaseAccess;
import io.countersign.deploy.cli.internal.member.DeviceJoin;
import io.countersign.deploy.cli.internal.member.ServiceUser;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.options.TokenOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.CeremonyResult;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Shell;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.LentFiles;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.FastPrimitives;
import io.countersign.protocol.engine.internal.NativeFolder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign ring join}: takes part in a ceremony from a party's own machine, or brings a
 * new device into a running ring.
 */
@Writes(DefaultOutput.JOIN)
@Command(
    name = "join",
    description = {
      "Take part in a ceremony, or join a ring as a device or site.",
      "In a ceremony, the command generates the participant's keys here, shows the roster's fingerprint for"
          + " confirmation, and runs until the ring is created. After an interruption, run the"
          + " same command to resume.",
      "In a ring from 'ring init', it first asks for the site's token and backup store, and tries both."
          + " If the store does not know the site yet, it makes an SSH key, prints a command for the store's owner, and asks you to confirm the store's host key.",
      "Where the Debian package is installed, 'sudo countersign ring join' installs a node as the"
          + " user countersign, where the systemd unit countersign@NAME looks for it. With --site, it also starts the units.",
      "A new device or site of a running ring runs it twice: with --address, which writes a join request"
          + " for 'device add' or 'device replace', and then with the welcome file"
          + " that the administrator returns. See docs/administer/devices.md.",
      "Example: sudo countersign ring join --site fra --plan HASH --table 192.0.2.7:7400",
      "Example: countersign ring join --plan HASH --seat amber --table 192.0.2.7:7400",
      "Example: countersign ring join --device garnet --address host7.example.org:7100",
      "Example: sudo countersign ring join --site fra2 --address fra2.example.org",
      "Example: countersign ring join garnet.welcome --fingerprint HEX",
      "Exit codes: 0 the participant is installed; 1 usage or local error; 2 a check between hosts failed; 3 a person stopped"
          + " the ceremony; 5 it was interrupted and must start again; 6 a participant violated the protocol and is named, or the welcome file is damaged or"
          + " of another ring."
    },
    mixinStandardHelpOptions = true)
public final class JoinCommand implements Callable<Integer> {
  /** How long to wait for the table's plan. */
  private static final Duration PLAN_TIMEOUT = Duration.ofMinutes(30);

  @SuppressWarnings("NullAway.Init") // Picocli injects it.
  @CommandLine.Spec
  private CommandLine.Model.CommandSpec spec;

  @Mixin private HomeOptions place = new HomeOptions();
  @Mixin private RosterOptions roster = new RosterOptions();
  @Mixin private DeviceJoin device = new DeviceJoin();
  @Mixin private DatabaseAccess database = new DatabaseAccess();

  @Mixin private TokenOptions token = new TokenOptions();

  @Mixin private TokenAndStoreOptions tokenAndStore = new TokenAndStoreOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "PLAN",
      description =
          "The plan that 'countersign ring ceremony plan FILE --output PLAN' wrote for all;"
              + " or a new device's welcome file.")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = "--plan",
      paramLabel = "HASH",
      description = "In place of PLAN: fetch the plan with this hash from the table.")
  private Optional<String> hash = Optional.empty();

  @Option(
      names = "--seat",
      split = ",",
      paramLabel = "NAME",
      description =
          "The participant to act as. Several participants, separated by commas, share this process.")
  private List<String> names = List.of();

  @Option(
      names = "--site",
      paramLabel = "NAME",
      description =
          "In place of --seat: check this host and its links to the others, act as all its nodes,"
              + " and start them. On the first of a site's two hosts, give SITE-server. With --address: a new site of a running ring, with a coordinator if --coordinator or --database-url is given.")
  private String site = "";

  @Option(
      names = "--laptop",
      paramLabel = "NAME",
      description =
          "In place of --seat: act as this laptop of a ring of laptops, such as ben-laptop. Without --table: make the keys and the join request of a laptop that is to replace another.")
  private String laptop = "";

  @Option(
      names = "--table",
      paramLabel = "HOST:PORT",
      description = "Address of the relay ('countersign ring ceremony table').")
  private String table = "";

  @Option(
      names = "--made",
      paramLabel = "DIR",
      description =
          "Use manufacturer-certified keys from DIR instead of new ones: DEVICE.pem,"
              + " DEVICE.made.pem, AGENT.p12 and AGENT.pin.")
  private Optional<Path> made = Optional.empty();

  @Option(
      names = "--until-input-ends",
      description =
          "Read the roster confirmation from standard input without a prompt, and exit when"
              + " the input ends. For use by a parent process.")
  private boolean untilInputEnds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!ServiceUser.isNeededFor(place.home())) { // Root must load no library from there.
      NativeFolder.choose(place.home());
    }
    FastPrimitives.install();
    boolean ceremony = hash.isPresent() || !names.isEmpty() || !table.isEmpty();
    if (tokenAndStore.isGiven() && (!ceremony || site.isEmpty())) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--via and --without go with --site in a new ring's ceremony. For a running ring, use 'countersign backup seal --follow'");
    }
    if (!laptop.isEmpty()) {
      if (!names.isEmpty() || !site.isEmpty()) {
        throw new CommandFailure(ExitCode.LOCAL, "give only one of --laptop, --seat and --site");
      }
      if (!ceremony) {
        return device.requestLaptop(place, laptop, token);
      }
      names = new Laptop(laptop).parties();
    }
    if (!ceremony && (device.isAsked() || (file.isPresent() && DeviceJoin.isWelcome(file.get())))) {
      return device.run(serviceUser(), place, file, site, database, token, made);
    }
    if (names.isEmpty() == site.isEmpty() || table.isEmpty() || device.isAsked()) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "for a ceremony, give --seat and --table, or --site and --table; or else, for a new device of a running ring,"
              + " --device or --site with --address, or its welcome file");
    }
    if (file.isPresent() == hash.isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "name the plan once: either its file, or its hash with --plan");
    }
    if (database.isGiven() && site.isEmpty()) {
      throw new CommandFailure(ExitCode.LOCAL, "the --database options go with --site, not --seat");
    }
    Path service = ServiceUser.home(place);
    Plan plan = plan(service);
    if (!site.isEmpty() && !plan.addsKeys()) {
      return join(new SiteJoin(plan, SiteJoin.host(plan, site), service));
    }
    // Of a site or a laptop, only the device takes part when keys are added.
    String only = plan.addsKeys() ? site + laptop : "";
    LocalSeats seats = LocalSeats.named(plan, only.isEmpty() ? names : List.of(only));
    Path home = seats.belongsToService(place.home()) ? service : place.home();
    if (ServiceUser.isNeededFor(home)) {
      return repeatAsService(Map.of());
    }
    join(plan, seats.under(token.first()), home);
    return ExitCode.DONE.code();
  }

  private Plan plan(Path home) throws IOException, InterruptedException {
    if (file.isPresent()) {
      return PlanFile.readShared(file.get());
    }
    Optional<Plan> finished =
        site.isEmpty() ? Optional.empty() : SiteJoin.finished(hash.orElseThrow(), home);
    return finished.isPresent()
        ? finished.get()
        : PlanFetch.of(hash.orElseThrow(), home, Endpoint.parse(table), PLAN_TIMEOUT, Console::say);
  }

  private ServiceUser serviceUser() {
    return new ServiceUser(spec, List.of("ring", "join"));
  }

  private int repeatAsService(Map<String, String> further)
      throws IOException, InterruptedException {
    InputStream answers =
        untilInputEnds || roster.mayAsk() ? System.in : InputStream.nullInputStream();
    return serviceUser().repeat(further, answers, Console::print);
  }

  private int join(SiteJoin host) throws IOException, InterruptedException {
    try (LentFiles pins = new LentFiles(ServiceUser.userFor(host.home()))) {
      Optional<Confirmation.Terminal> terminal =
          Confirmation.systemTerminal()
              .filter(any -> !roster.isNonInteractive() && !untilInputEnds);
      Map<String, String> answers = tokenAndStore.complete(host, token, terminal, pins);
      tokenAndStore.prepareLogin(host, terminal);
      if (ServiceUser.isNeededFor(host.home())) {
        int exit = repeatAsService(answers);
        if (exit != ExitCode.DONE.code()) {
          return exit;
        }
      } else {
        new SiteJoin(host.plan(), host.host(), host.home(), token.first(), tokenAndStore.via())
            .run(database.settings(), made, table, person(), Clock.systemUTC(), Console::say);
      }
    }
    ServiceUser.start(host.home(), host.plan().ring(), host.nodes());
    if (host.hasStore()) {
      ServiceUser.startRenewal(host.home(), host.plan().ring());
    }
    return ExitCode.DONE.code();
  }

  private Ceremonies.PersonSource person() {
    return untilInputEnds ? JoinCommand::program : roster::person;
  }

  private void join(Plan plan, LocalSeats seats, Path home)
      throws IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    if ((names.contains(plan.lead()) || site.equals(plan.lead())) && !untilInputEnds) {
      ExistingKey.require(plan, Console::say);
    }
    CeremonyFolder folder = CeremonyFolder.of(home, plan.ring());
    seats.requireInTime(home, clock);
    if (hash.isPresent()) {
      RoomScript.summary(plan).forEach(Console::say);
    }
    Optional<SystemPlace> system = SystemPlace.forHome(home);
    Optional<Fault> fault = seats.run(home, made, table, person(), clock, Console::say);
    if (untilInputEnds) {
      return; // The parent process knows the outcome and cleans up.
    }
    if (fault.isEmpty() && !Laptop.in(plan).isEmpty() && !plan.addsKeys()) {
      Console.say(CeremonyResult.FIRST_MEETING);
    } else if (fault.isEmpty()) {
      for (String node : seats.nodes()) {
        Console.say("Start it: " + startCommand(system, folder.ring(), plan.ring(), node));
      }
    }
    folder.leave(seats.seats());
    CeremonyFailure.requireNone(fault);
  }

  /** Prepares an installed node for systemd if that is to run it, and returns how it is started. */
  private static String startCommand(
      Optional<SystemPlace> system, RingFolder folder, String ring, String node)
      throws IOException {
    if (system.isEmpty()) {
      return Shell.line(
          "countersign", "node", "run", "--conf", folder.node(node).config().toString());
    }
    system.get().expose(ring, node);
    return "sudo systemctl enable --now countersign@" + node;
  }

  private static Person program() {
    return TypedAnswer.from(
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
        roster -> {},
        () -> Runtime.getRuntime().halt(ExitCode.LOCAL.code()));
  }
}
