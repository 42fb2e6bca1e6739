package io.countersign.deploy.cli.internal.service;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.service.OperatorClient;
import io.countersign.admin.internal.service.Publisher;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.admin.PublisherActs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the link to terminals. */
final class LinkCommands {
  private LinkCommands() {}

  @Command(
      name = "trust-service",
      description = {
        "Put the service's link keys into a trust file.",
        "They replace the link keys that the file has. The first use creates them."
      })
  static final class Pin extends AdminCommand {
    @Parameters(paramLabel = "FILE", description = "A file from 'countersign release trust'.")
    private Path file = Path.of("");

    @Override
    ExitCode run(OperatorClient service) throws IOException, InterruptedException {
      Publisher.addLinkKeys(service, file);
      return print(
          Map.of("file", file.toString()), List.of(file + " now has the service's link keys"));
    }
  }

  @Command(
      name = "rotate-link",
      description = {
        "Make new link keys, which serve beside the old ones.",
        "Give terminals a file from 'countersign release trust-service', and then add --finish."
      })
  static final class Rotate extends AdminCommand {
    @Mixin private Confirmation confirmation = new Confirmation();

    @Option(
        names = "--finish",
        description = "Drop the old keys. Terminals that trust them get nothing more.")
    private boolean finish;

    @Override
    ExitCode run(OperatorClient service) throws InterruptedException {
      if (finish) {
        confirmation.require(
            List.of("Terminals that trust only the old link keys will get nothing more."),
            options().isNonInteractive());
      }

      Map<?, ?> answer = service.post("rotate-link", new PublisherActs.Rotation(finish), Map.class);
      List<String> text = new ArrayList<>();
      text.add(
          finish
              ? "only the newest link keys serve"
              : "new link keys serve beside the old: hand them out with 'countersign release trust-service'");
      if (finish && answer.get("dropped") instanceof String dropped && !dropped.isEmpty()) {
        text.add(
            "so that no restore brings the old ones back, an administrator runs: countersign service key retire-link "
                + dropped);
      }
      return print(answer, text);
    }
  }

  @Command(
      name = "deliver",
      description = {
        "Write a package's key and licence for one terminal, or for all.",
        "The terminal uses the file with 'countersign release fetch --delivery', and needs only a mirror."
      })
  static final class Deliver extends AdminCommand {
    @Parameters(paramLabel = "PRODUCT", description = "A published product.")
    private String product = "";

    @Option(
        names = "--to",
        paramLabel = "FILE",
        description = "PEM file with the terminal's certificate, then those of its issuers.")
    private Optional<Path> to = Optional.empty();

    @Option(
        names = "--broadcast",
        description = "Write one file for everybody who has the trust file.")
    private boolean broadcast;

    @Option(
        names = {"-o", "--output"},
        paramLabel = "FILE",
        description = "The new file to write (default: standard output).")
    private String out = OutputFile.STANDARD_OUTPUT;

    @Override
    ExitCode run(OperatorClient service) throws IOException, InterruptedException {
      if (broadcast == to.isPresent()) {
        throw new CommandFailure(ExitCode.LOCAL, "give either --to or --broadcast");
      }
      OutputFile file = OutputFile.of(out, OutputFile.Existing.KEEP, List.of());
      PublisherActs.Sealed sealed =
          to.isPresent()
              ? Publisher.deliver(service, product, to.get())
              : Publisher.broadcast(service, product);
      if (!(options().json() && file.isStandardOutput())) {
        file.writePrivately(Octets.of(sealed.jwe().getBytes(US_ASCII)));
      }
      return print(sealed, file.isStandardOutput() ? List.of() : List.of("wrote " + out));
    }
  }
}
