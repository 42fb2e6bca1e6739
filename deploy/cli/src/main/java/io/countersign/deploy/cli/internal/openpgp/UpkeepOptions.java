package io.countersign.deploy.cli.internal.openpgp;

import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.openpgp.KeyRequests;
import io.countersign.admin.internal.signing.openpgp.KeyUpkeep;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.Reply;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The shared options of the commands that change an OpenPGP key. */
final class UpkeepOptions {
  static final String WAITING =
      "The primary key must be in the ring. The command exits with 4 while approvers decide; repeat it later.";

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private RequestOptions request = new RequestOptions();

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "The public key, as it is published now.")
  private Path published = Path.of("");

  @Option(
      names = {"-o", "--output"},
      required = true,
      paramLabel = "FILE",
      description = "Where to write the changed key.")
  private String output = "";

  @Option(names = "--force", description = "Replace an existing output.")
  private boolean force;

  @FunctionalInterface
  interface Change {
    Reply make(KeyUpkeep key) throws IOException, InterruptedException;
  }

  /**
   * @param read further files that the command reads
   */
  int run(Change change, Path... read) throws IOException, InterruptedException {
    options.defaultToOnlyRing();
    SigningOptions signing = request.signing();
    List<Path> inputs = new ArrayList<>(CommandInputs.of(options, published));
    inputs.addAll(List.of(read));
    SignatureOutput target = SignatureOutput.of(output, /* withEvidence= */ false, force, inputs);
    try (Session session = Session.current(options.existing(), Console::say, request.patience())) {
      KeyUpkeep key =
          new KeyUpkeep(
              new KeyRequests(session, signing, request.waitTime()), published, target.signature());
      return Outcomes.report(
          change.make(key),
          "output",
          target,
          Map.of("fingerprint", key.fingerprint()),
          options.json());
    }
  }
}
