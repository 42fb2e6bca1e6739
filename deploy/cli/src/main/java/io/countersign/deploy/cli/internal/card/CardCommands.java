package io.countersign.deploy.cli.internal.card;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.approving.card.CardReport;
import io.countersign.admin.internal.approving.card.Enrolments;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.PinFile;
import io.countersign.agent.internal.AdoptedLocation;
import io.countersign.agent.internal.CardLocation;
import io.countersign.agent.internal.PublicCard;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.inbox.DelegateCommand;
import io.countersign.deploy.cli.internal.inbox.DelegationsCommand;
import io.countersign.deploy.cli.internal.inbox.RevokeDelegationCommand;
import io.countersign.deploy.cli.internal.inbox.ShareRoleCommand;
import io.countersign.deploy.cli.internal.options.CardOptions;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.PinPrompt;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.client.internal.HeldLocation;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign card}: a person's own card. */
@Command(
    name = "card",
    description = {
      "Create and manage your approver's card.",
      "A card's keys are in a file, on a smart card or HSM, or held at a node. See docs/approve/cards.md."
    },
    subcommands = {
      CopyCommand.class,
      UnlockCardCommand.class,
      DestroyCommand.class,
      DelegateCommand.class,
      DelegationsCommand.class,
      RevokeDelegationCommand.class,
      ShareRoleCommand.class
    },
    mixinStandardHelpOptions = true)
public final class CardCommands {
  /** Options of all card commands. */
  static final class Options {
    @Mixin private CardOptions card = new CardOptions();

    @Option(
        names = "--format",
        paramLabel = "text|json",
        defaultValue = "text",
        description = "Format of the result on standard output (default: text).")
    private RingOptions.Format format = RingOptions.Format.text;

    @Option(
        names = "--non-interactive",
        description = "Never prompt. Fail if required input is missing.")
    private boolean nonInteractive;

    static Options of(CardOptions card, RingOptions ring) {
      Options options = new Options();
      options.card = card;
      options.format = ring.json() ? RingOptions.Format.json : RingOptions.Format.text;
      options.nonInteractive = ring.isNonInteractive();
      return options;
    }

    boolean json() {
      return format == RingOptions.Format.json;
    }
  }

  /** The destination of an enrolment request. */
  static final class Output {
    @Option(
        names = "--output",
        paramLabel = "FILE",
        defaultValue = "",
        description = "The enrolment request (default: NAME.enrol; '-' is standard output).")
    private String file = "";

    @Option(names = "--force", description = "Replace an existing enrolment request.")
    private boolean force;

    OutputFile of(String name, Options options, List<Path> otherInputs) {
      List<Path> inputs = new ArrayList<>(options.card.files());
      inputs.addAll(otherInputs);
      String chosen = file.isEmpty() ? OutputFile.derived(name + ".enrol") : file;
      OutputFile output =
          OutputFile.of(chosen, OutputFile.Existing.forced(force), inputs)
              .apartFromJson(options.json());
      output.requireReplaceable(content -> false);
      return output;
    }
  }

  @Writes({DefaultOutput.CARD, DefaultOutput.ENROLMENT})
  @Command(
      name = "new",
      description = {
        "Create a card and its enrolment request.",
        "Generates a signature key and an agreement key, and never replaces a card. For a file"
            + " you choose a PIN; a token asks for its own.",
        "Example: countersign card new ada --card ada.card",
        "Example: countersign card new ada --held-at vault --invitation ada.invitation",
        "Exit codes: 0 created; 1 local error; 2 the node is unreachable."
      },
      mixinStandardHelpOptions = true)
  int create(
      @Parameters(paramLabel = "NAME", description = "Your approver name.") String name,
      @Mixin CardOptions cardOptions,
      @Mixin RingOptions ring,
      @Mixin Output output,
      @Option(
              names = "--held-at",
              paramLabel = "NODE",
              defaultValue = "",
              description =
                  "Have this approvers' node generate and hold the keys. The card is then a small file"
                      + " (default: NAME.card).")
          String node,
      @Mixin HeldOptions held)
      throws IOException, InterruptedException {
    Options options = Options.of(cardOptions, ring);
    requireName(name);
    if (!node.isEmpty()) {
      options.card.defaultTo(name + ".card");
    } else if (held.file().isPresent()) {
      throw new CommandFailure(ExitCode.LOCAL, "--invitation goes with --held-at NODE");
    }
    CardLocation named = options.card.location();
    if (!node.isEmpty() && named.file().isEmpty()) {
      throw new CommandFailure(ExitCode.LOCAL, "with --held-at, --card must name a file");
    }
    named.requireFree(name);
    var _ = output.of(name, options, held.file().stream().toList());
    CardLocation location =
        node.isEmpty()
            ? named
            : HeldLocation.invited(named.file().orElseThrow(), held.invitation(ring, node, name));
    return createAt(location, name, options, output);
  }

  @Writes({DefaultOutput.CARD, DefaultOutput.ENROLMENT})
  @Command(
      name = "adopt",
      description = {
        "Make a card of keys that a PIV token already has.",
        "Needs an RSA key of 2048 to 4096 bits and a P-256 key, and changes nothing on the token. Writes the enrolment request, and a file without secrets that you then give as --card (default: NAME.card).",
        "Example: countersign card adopt ada --token pkcs11:serial=12345678",
        "Exit codes: 0 adopted; 1 local error."
      },
      mixinStandardHelpOptions = true)
  int adopt(
      @Parameters(paramLabel = "NAME", description = "Your approver name.") String name,
      @Mixin Options options,
      @Mixin Output output,
      @Option(
              names = "--token",
              paramLabel = "pkcs11:URI",
              defaultValue = "pkcs11:",
              description = "The token (default: the only one of $COUNTERSIGN_PKCS11_MODULE).")
          String token,
      @Option(
              names = "--signature-id",
              paramLabel = "HEX",
              defaultValue = "02",
              description = "CKA_ID of the RSA key (default: 02, which is PIV slot 9c).")
          String signatureId,
      @Option(
              names = "--agreement-id",
              paramLabel = "HEX",
              defaultValue = "03",
              description = "CKA_ID of the P-256 key (default: 03, which is PIV slot 9d).")
          String agreementId)
      throws InterruptedException {
    requireName(name);
    options.card.defaultTo(name + ".card");
    CardLocation named = options.card.location();
    if (named.file().isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--card names the file to write: give the token with --token");
    }
    named.requireFree(name);
    var _ = output.of(name, options, List.of());
    CardLocation location =
        AdoptedLocation.choose(
            named.file().get(), name, token, signatureId, agreementId, Console::say);
    return createAt(location, name, options, output);
  }

  private static void requireName(String name) {
    if (!Name.isValid(name)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "an approver's name has 1 to 32 of a-z, 0-9 and '-', got '" + Name.printable(name) + "'");
    }
  }

  private static int createAt(CardLocation location, String name, Options options, Output output)
      throws InterruptedException {
    EnrolmentFile request =
        options.card.withPinOfNewCard(
            location, options.nonInteractive, pin -> Enrolments.ofNewCard(location, name, pin));
    try {
      // Checked again now that the card exists, because the output may be the card's own file.
      return write(request, output.of(name, options, List.of()), options);
    } catch (AdminException e) {
      throw new CommandFailure(
          FailureHandler.exit(e),
          e.getMessage() + ". The card was created: run 'countersign card enrol'");
    }
  }

  @Writes({DefaultOutput.CARD, DefaultOutput.ENROLMENT})
  @Command(
      name = "enrol",
      description = {
        "Write a card's enrolment request again.",
        "Its words stay the same.",
        "Example: countersign card enrol --card ada.card --output ada.enrol",
        "Exit codes: 0 written; 1 local error."
      },
      mixinStandardHelpOptions = true)
  int enrol(
      @Mixin Options options,
      @Mixin Output output,
      @Option(
              names = "--chain",
              paramLabel = "PEM",
              defaultValue = "",
              description =
                  "The manufacturer's certificates, starting with that of the signature key"
                      + " (default: those on the card).")
          String chainFile,
      @Option(
              names = "--card-signature",
              description =
                  "Have the token's manufacturer-certified key sign too. Once this is enrolled, your approvals count only with both signatures.")
          boolean cardSignature)
      throws IOException, InterruptedException {
    CardLocation location = options.card.location();
    PublicCard shown = publicData(options);
    List<Path> inputs = chainFile.isEmpty() ? List.of() : List.of(Path.of(chainFile));
    OutputFile file = output.of(shown.name(), options, inputs);
    List<byte[]> given =
        inputs.isEmpty() ? List.of() : Enrolments.chain(inputs.get(0), shown.userKey());
    EnrolmentFile request =
        options.card.withPin(
            options.nonInteractive,
            pin ->
                Enrolments.ofCard(
                    location, shown, options.card.agent(), pin, given, cardSignature));
    return write(request, file, options);
  }

  @Command(
      name = "show",
      description = {
        "Show the name, serial and words of a card or enrolment.",
        "Only a PKCS#12 card asks for its PIN. For a server-held card, its nodes are asked for the"
            + " key's state.",
        "Example: countersign card show ada.enrol",
        "Exit codes: 0 shown; 1 local error; 6 the request is damaged or forged."
      },
      mixinStandardHelpOptions = true)
  int show(
      @Mixin Options options,
      @Parameters(
              paramLabel = "FILE.enrol",
              arity = "0..1",
              defaultValue = "",
              description = "An enrolment request to verify and show instead of the card.")
          String request) {
    report(
        request.isEmpty()
            ? CardReport.of(publicData(options)).at(options.card.location())
            : CardReport.of(EnrolmentFile.read(Path.of(request)).enrolment()),
        options,
        Console::print);
    return ExitCode.DONE.code();
  }

  @Command(
      name = "pin",
      description = {
        "Change a card's PIN.",
        "Copies of a card file keep the old PIN. A server-held card needs no node for this.",
        "Example: countersign card pin --card ada.card",
        "Exit codes: 0 changed; 1 local error."
      },
      mixinStandardHelpOptions = true)
  int pin(
      @Mixin Options options,
      @Option(
              names = "--new-pin-file",
              paramLabel = "FILE",
              defaultValue = "",
              description = "File that holds the new PIN (default: a prompt).")
          String newPinFile) {
    CardLocation location = options.card.location();
    PinPrompt prompt = new PinPrompt(options.nonInteractive, "--new-pin-file FILE");
    Map<String, Boolean> result =
        options.card.withPin(
            options.nonInteractive,
            pin -> {
              char[] next =
                  newPinFile.isEmpty() ? prompt.askNew() : PinFile.read(Path.of(newPinFile));
              try {
                location.changePin(pin, next);
                return Map.of("changed", true);
              } finally {
                Arrays.fill(next, '\0');
              }
            });
    if (options.json()) {
      Console.json(result);
    } else {
      Console.print("The PIN is changed.");
    }
    if (location instanceof HeldLocation held && held.isUnconfirmed()) {
      Console.say(
          "no node could check it, so the old PIN also works until you first use the new one. If the"
              + " new one is refused then, you mistyped the old one here: use the old PIN once");
    }
    return ExitCode.DONE.code();
  }

  private static PublicCard publicData(Options options) {
    return options
        .card
        .location()
        .publicData()
        .orElseGet(() -> {
          try (ApproverCard card = options.card.unlock(options.nonInteractive)) {
            return PublicCard.of(card);
          }
        });
  }

  private static int write(EnrolmentFile request, OutputFile file, Options options)
      throws InterruptedException {
    file.write(Octets.of(request.text().getBytes(StandardCharsets.US_ASCII)));
    report(CardReport.of(request.enrolment()), options, line -> Console.report(file, line));
    if (!options.json()) {
      Console.report(
          file,
          "Send %s to an administrator, and read the words to them in person or by telephone."
              .formatted(file.isFile() ? file : "the request"));
    }
    return ExitCode.DONE.code();
  }

  private static void report(CardReport report, Options options, Consumer<String> text) {
    if (options.json()) {
      Console.json(report);
    } else {
      report.lines().forEach(text);
    }
  }
}
