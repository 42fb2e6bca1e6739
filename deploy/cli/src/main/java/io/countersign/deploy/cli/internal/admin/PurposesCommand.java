package io.countersign.deploy.cli.internal.admin;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.session.RequestProgress;
import io.countersign.deploy.cli.internal.session.Session;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.Requests;
import io.countersign.deploy.client.Signing;
import io.countersign.deploy.client.SigningOutcome;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SigningRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign admin purposes}: has a key sign its own {@link KeyRevision}, then has the
 * admin key sign a configuration record that contains it.
 */
@Command(
    name = "purposes",
    description = {
      "Change what a key may sign.",
      "The public key and the shares stay the same. The key's own approvers must agree"
          + " first, then those of the admin key. See docs/keys.md.",
      "Example: countersign admin purposes ca x509 crl",
      AdminCommands.EXITS
    },
    mixinStandardHelpOptions = true)
final class PurposesCommand implements Callable<Integer> {
  /**
   * Long enough for both approvals: a repeated command finds the first signature by its request.
   */
  private static final Duration VALIDITY = Duration.ofDays(14);

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private AdminOptions admin = new AdminOptions();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Parameters(
      index = "0",
      paramLabel = "KEY",
      description = "The key to change. The admin key (swa) cannot be changed.")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "PURPOSE",
      description = "document, x509, crl, ocsp, csr, cms, jws or timestamp.")
  private List<String> typed = List.of();

  @Option(
      names = "--digest-only",
      paramLabel = "true|false",
      arity = "1",
      defaultValue = "true",
      description =
          "With false, a document key signs only content that its devices inspect, at most 1 MiB"
              + " (default: true).")
  private boolean digestOnly = true;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Purposes purposes = purposes();
    Clock clock = Clock.systemUTC();
    RingFolder folder = options.existing();
    try (Session session = Session.open(folder)) {
      RingUpdater updater = new RingUpdater(session, folder, clock);
      updater.fetch();
      Ring.KeySet key = session.key(name);
      KeyRevision revision = revision(key, purposes);
      String done = "key " + name + " is for " + describe(revision.record());
      if (!revision.changesKey()) {
        return updater.apply(RingChange::of, admin.timeout(), options.json(), done);
      }
      updater.requireVersion(2, "it changes a key's purposes");
      confirmation.require(
          List.of(
              "Key %s is for %s. It will be for %s."
                  .formatted(name, describe(key.record()), describe(revision.record())),
              "Open requests that it no longer allows will be refused."),
          options.isNonInteractive());
      Requests requests = session.requests();
      Requests.Wish wish = wish(key, revision);
      SigningOutcome outcome =
          new Signing(session.api(), requests, clock, new RequestProgress(Console::say))
              .run(wish, admin.timeout());
      if (!(outcome instanceof SigningOutcome.Signed signed)) {
        return reportUnsigned(outcome, session.ring());
      }
      int exit =
          updater.apply(
              ring -> RingChange.of(ring).reviseKey(revision, signed.signature()),
              admin.timeout(),
              options.json(),
              done);
      if (exit == ExitCode.DONE.code()) {
        requests.ended(wish);
      }
      return exit;
    }
  }

  private Purposes purposes() {
    try {
      return Purposes.of(typed);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.LOCAL, String.valueOf(e.getMessage()));
    }
  }

  private KeyRevision revision(Ring.KeySet key, Purposes purposes) {
    try {
      return KeyRevision.of(key, purposes, digestOnly);
    } catch (EvidenceException e) {
      throw new CommandFailure(ExitCode.REFUSED, String.valueOf(e.getMessage()));
    }
  }

  private static String describe(KeyRecord key) {
    if (!key.purposes().contains(Purposes.DOCUMENT)) {
      return key.purposes().toString();
    }
    return key.purposes()
        + (key.signsAnything()
            ? " (any bytes, so also certificates and tokens)"
            : " (restricted to content that its devices inspect)");
  }

  private static Requests.Wish wish(Ring.KeySet key, KeyRevision revision) throws IOException {
    Document document =
        Document.read(
            new ByteArrayInputStream(revision.unsigned().octets()),
            List.of(revision.algorithm().hashAlgorithm()));
    return new Requests.Wish(
        document,
        revision.title(),
        key,
        revision.algorithm(),
        SigningRequest.MODE_ANY,
        VALIDITY,
        Purposes.ADMIN);
  }

  private int reportUnsigned(SigningOutcome outcome, Ring ring) {
    ExitCode exit = Outcomes.exit(outcome);
    Console.say(Outcomes.sentence(outcome.view(), exit, "the next record of key " + name));
    if (options.json()) {
      Map<String, Object> view = new LinkedHashMap<>();
      view.put("exit", exit.code());
      view.put("record", ring.sequence());
      view.put("hash", ring.hash().hex());
      view.put("behind", List.of());
      Console.json(view);
    }
    return exit.code();
  }
}
