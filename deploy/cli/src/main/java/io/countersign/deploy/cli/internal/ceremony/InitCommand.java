package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.setup.SetupReview;
import io.countersign.admin.internal.setup.ceremony.LaptopRingFile;
import io.countersign.admin.internal.setup.ceremony.LaptopRisks;
import io.countersign.admin.internal.setup.ceremony.NewRingFile;
import io.countersign.deploy.ceremony.internal.PeopleRisks;
import io.countersign.deploy.ceremony.internal.ReleaseKeys;
import io.countersign.deploy.ceremony.internal.SiteRisks;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RecordVersionOption;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Shell;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code countersign ring init}: writes the ring file of a ring at several sites, or of laptops.
 */
@Command(
    name = "init",
    description = {
      "Write the ring file for a ring at several sites, or of laptops.",
      "A majority of the sites can sign, once two of the people have compared the files and"
          + " approved. Their cards lock the keys. At a terminal, the command asks for the name, the"
          + " sites, the people, the custodians of backups and the repository, unless options give"
          + " them.",
      "--holders chooses a ring of laptops, which keeps an OpenPGP primary key offline. A majority of"
          + " the holders can sign when they meet.",
      "Example: countersign ring init --formats rpm,authenticode,openpgp",
      "Example: countersign ring init --ring master --holders ada.enrol,ben.enrol,cy.enrol",
      "Example: countersign ring init --ring team --site fra=fra.example.org --site"
          + " ams=ams.example.org --site par=par.example.org --people ada.enrol,ben.enrol,cy.enrol"
    },
    mixinStandardHelpOptions = true)
public final class InitCommand implements Callable<Integer> {
  private final Optional<Confirmation.Terminal> terminal;

  @Mixin private TeamOptions team = new TeamOptions();
  @Mixin private LaptopOptions laptops = new LaptopOptions();

  @Option(names = "--ring", paramLabel = "NAME", description = "Name of the ring.")
  private String ring = "";

  @Option(
      names = "--site",
      paramLabel = "NAME=HOST",
      description =
          "A site and its host; once for each site. HOST:PORT moves its seven ports from 7100."
              + " With HOST,HOST the device is alone on the second.")
  private List<String> sites = new ArrayList<>();

  @Option(
      names = "--people",
      split = ",",
      paramLabel = "FILE",
      description = "The approvers' enrolment requests. The first person opens the ceremony.")
  private List<Path> people = new ArrayList<>();

  @Option(
      names = "--key",
      paramLabel = "NAME",
      description = "Name of the key for raw signatures (default: main).")
  private String key = LocalPlan.MAIN;

  @Option(
      names = "--type",
      paramLabel = "rsa|ed25519",
      description =
          "Type of each key that has the choice (default: rsa for raw signatures, else ed25519).")
  private Optional<String> type = Optional.empty();

  @Option(
      names = "--no-dealer",
      description =
          "Make every key Ed25519. The sites generate them together, so no machine ever holds one.")
  private boolean noDealer;

  @Option(
      names = "--bits",
      paramLabel = "2048|3072|4096",
      description = "Size of the RSA keys (default: 3072).")
  private Optional<Integer> bits = Optional.empty();

  @Option(
      names = "--coordinators",
      paramLabel = "1|3",
      description =
          "Three, so that any site may fail (the default with three or more sites), or one, at the first site.")
  private Optional<Integer> coordinators = Optional.empty();

  @Option(
      names = "--unlinked-operator",
      description =
          "Link the requester operator to nobody. Two of four people can then revoke a stolen card,"
              + " but any two can also sign and change the ring from its machine.")
  private boolean unlinked;

  @Mixin RecordVersionOption version = new RecordVersionOption();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "Where to write the ring file (default: ring.conf).")
  private String output = "";

  @Option(names = "--force", description = "Replace an existing file that has different content.")
  private boolean force;

  @Option(
      names = "--non-interactive",
      description = "Never prompt. Fail if required input is missing.")
  private boolean nonInteractive;

  public InitCommand() {
    this(Confirmation.systemTerminal());
  }

  InitCommand(Optional<Confirmation.Terminal> terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (noDealer
        && (type.map(KeyType::parse).filter(KeyType::hasDealer).isPresent() || bits.isPresent())) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--no-dealer makes only Ed25519 keys: leave out --type and --bits");
    }
    if (laptops.isChosen()) {
      return writeForLaptops();
    }
    ReleaseKeys keys = keys();
    askForTheRest();
    OutputFile target = target(people);
    NewRingFile ringFile = new NewRingFile(ring, sites, people, coordinators, unlinked, keys);
    ringFile.check();
    SetupBlock setup = team.setup(ring, people, this::answerTo);
    Plan plan = ringFile.write(setup, target, Clock.systemUTC());
    new SiteRisks(plan).lines().forEach(Console::say);
    PeopleRisks.lines(plan).forEach(Console::say);
    new SetupReview(plan, setup).lines().forEach(Console::say);
    if (plan.seats(Role.COORDINATOR).size() == 1) {
      Console.say(
          "note: the only coordinator is at %s, so nothing is signed while that site is down"
              .formatted(Sites.names(plan).get(0)));
    } else {
      Console.say(
          "note: a thief at any coordinator's site can stop the ring and read its documents, and one hole in a coordinator reaches the devices beside it. A VPN or two hosts for each site limit that: see docs/start/security.md#one-stolen-host");
    }
    if (people.size() == 2) {
      Console.say("warning: both people must approve, so one lost card ends the ring: add a third");
    }
    String file = target.isFile() ? Shell.quote(target.toString()) : "FILE";
    Console.say(
        "Wrote " + target + ". For the firewall rules: countersign ring ceremony plan " + file);
    Console.say(
        "Next, with the card of %s: countersign ring ceremony table %s --card %1$s.card --seat operator"
            .formatted(plan.agents().get(0).name(), file));
    return ExitCode.DONE.code();
  }

  private ReleaseKeys keys() throws IOException, InterruptedException {
    ReleaseKeys keys =
        team.keys(
            key,
            noDealer ? Optional.of(KeyType.ED25519) : type.map(KeyType::parse),
            bits.orElse(3072));
    if (noDealer) {
      keys.requireNoDealer();
    }
    if (!key.equals(LocalPlan.MAIN) && !keys.groups().contains(FormatGroup.RAW)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--key names the key for raw signatures: add raw to --formats, or leave out --key");
    }
    return keys;
  }

  private int writeForLaptops() throws IOException, InterruptedException {
    if (ring.isEmpty()) {
      ring =
          answerTo("Name of the ring: ")
              .orElseThrow(
                  () -> new CommandFailure(ExitCode.LOCAL, "name the ring with --ring NAME"));
    }
    int size = bits.orElse(3072);
    LaptopRingFile.Key primary =
        team.importedPrimary()
            .orElse(
                LaptopRingFile.Key.generated(
                    type.map(KeyType::parse).orElse(KeyType.ED25519), size));
    LaptopRingFile.Key root =
        LaptopRingFile.Key.generated(noDealer ? KeyType.ED25519 : KeyType.RSA, size);
    OutputFile target = target(laptops.enrolments());
    Plan plan = laptops.file(ring, primary, root).write(target, Clock.systemUTC());
    LaptopRisks.lines(plan).forEach(Console::say);
    Console.say("Wrote " + target + ".");
    Console.say(
        "Next, on the laptop of %s, with all holders present: countersign ring ceremony table %s --card %1$s.card"
            .formatted(
                plan.agents().get(0).name(),
                target.isFile() ? Shell.quote(target.toString()) : "FILE"));
    return ExitCode.DONE.code();
  }

  private OutputFile target(List<Path> inputs) throws IOException {
    return OutputFile.of(
        output.isEmpty() ? OutputFile.derived("ring.conf") : output,
        OutputFile.Existing.forced(force),
        inputs);
  }

  private void askForTheRest() {
    if (nonInteractive || terminal.isEmpty()) {
      if (ring.isEmpty() || sites.isEmpty() || people.isEmpty()) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "nobody can be asked: give --ring NAME, --site NAME=HOST for each site, and --people"
                + " with the enrolments that 'countersign card new' writes");
      }
      return;
    }
    if (ring.isEmpty()) {
      ring = ask("Name of the ring: ");
    }
    if (sites.isEmpty()) {
      sites = askEach("Site %d, as NAME=HOST");
    }
    if (people.isEmpty()) {
      people = askEach("Enrolment file of person %d").stream().map(Path::of).toList();
    }
  }

  private List<String> askEach(String question) {
    List<String> answers = new ArrayList<>();
    while (true) {
      String answer = ask(question.formatted(answers.size() + 1) + " (or Enter if that is all): ");
      if (answer.isEmpty()) {
        return answers;
      }
      answers.add(answer);
    }
  }

  private Optional<String> answerTo(String question) {
    return terminal
        .filter(any -> !nonInteractive)
        .map(any -> ask(question))
        .filter(answer -> !answer.isEmpty());
  }

  private String ask(String question) {
    String answer = terminal.orElseThrow().ask(question);
    if (answer == null) {
      throw new CommandFailure(ExitCode.LOCAL, "the input has ended; no ring file was written");
    }
    return answer.strip();
  }
}
