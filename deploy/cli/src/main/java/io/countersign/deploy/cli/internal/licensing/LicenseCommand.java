package io.countersign.deploy.cli.internal.licensing;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.InputFile;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.licences.Licensing;
import io.countersign.admin.internal.licences.StatementJob;
import io.countersign.admin.internal.licences.Terms;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.JobSigning;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.admin.ExpiryNotice;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code countersign release}: has the ring license a package, and writes its bundle. */
@Writes(DefaultOutput.BUNDLE)
@Command(
    name = "release",
    description = {
      "License a software package, or fetch and install one.",
      "The result is a bundle, a tar file with the licence and the package, for 'countersign"
          + " release install'. A package that 'release install' would refuse is refused before anyone is asked."
          + " The ring needs a key of purpose licence. See docs/service/releases.md.",
      "Example: countersign release meter.tar.gz --product meter --version 2.1 --until 90d",
      Statements.EXITS
    },
    subcommands = {LatestCommand.class, TrustCommand.class})
public final class LicenseCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private RequestOptions request = new RequestOptions();
  @Mixin private LicenceKeyOption key = new LicenceKeyOption();

  // The standard help options would take --version.
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help message and exit.")
  @SuppressWarnings("UnusedVariable")
  private boolean help;

  @Parameters(arity = "0..1", paramLabel = "FILE", description = "The package, of less than 8 GiB.")
  private String file = "";

  @Option(
      names = "--product",
      paramLabel = "NAME",
      description = "Name of the product, of a-z, 0-9 and '-'. Required.")
  private String product = "";

  @Option(
      names = "--version",
      paramLabel = "VERSION",
      description = "Its version, such as 2.10.1 or 3.0-rc.1. Required.")
  private String version = "";

  @Option(
      names = "--until",
      paramLabel = "DATE",
      description =
          "The last day on which it can be installed, or a time, or a duration such as 90d. Required.")
  private String until = "";

  @Option(
      names = "--to",
      paramLabel = "SERIAL",
      description = "The only terminal that may install it (default: all).")
  private Optional<String> recipient = Optional.empty();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "OUT",
      description = "Where to write the bundle (default: FILE.bundle).")
  private String output = "";

  @Option(names = "--force", description = "Replace an existing bundle.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (List.of(file, product, version, until).contains("")) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "give a FILE with --product, --version and --until: see 'countersign release --help'");
    }
    if (recipient.filter(String::isEmpty).isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--to is empty: give a serial, or leave it out for all terminals");
    }
    Instant end = Statements.end(until);
    DocumentSource source = new DocumentSource(file);
    OutputFile target =
        OutputFile.of(
                output.isEmpty() ? source.defaultOutput(name -> name + ".bundle") : output,
                OutputFile.Existing.forced(force),
                CommandInputs.of(options, source.path()))
            .apartFromJson(options.json());
    if (!JobSigning.isPending(target)) {
      target.requireReplaceable(content -> false);
    }
    try (Session session = Session.current(options.existing(), Console::say, request.patience());
        InputFile input = InputFile.of(source)) {
      ExpiryNotice.print(session, options.existing());
      Terms terms = new Terms(product, version, end, recipient.orElse(""));
      StatementJob job =
          new Licensing(session, key.keys().one(session), until)
              .licence(input.path(), terms, target);
      return Statements.report(job, session, request, target, "bundle", options.json());
    }
  }

  /** Refuses options before a subcommand, which would ignore them and use the default ring. */
  void requireNoArguments() {
    if (!spec.commandLine().getParseResult().matchedArgs().isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "put all options after 'latest' or 'trust'; write a package of that name as ./NAME");
    }
  }
}
