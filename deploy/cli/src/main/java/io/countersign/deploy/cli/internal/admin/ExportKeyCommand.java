package io.countersign.deploy.cli.internal.admin;

import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.change.WaitingNote;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.policy.Names;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign admin export-key}: permits the export of one data key to one recipient. */
@Command(
    name = "export-key",
    description = {
      "Permit the export of a data key of the crypto service.",
      "The label must be exportable in the policy. Once the record is active, 'countersign service"
          + " export' gives the key, encrypted to the recipient. Ring keys are never exported.",
      "Example: countersign admin export-key partner-invoices 1 --to partner.pem",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
final class ExportKeyCommand implements Callable<Integer> {
  private static final Duration LONGEST = Duration.ofDays(30);
  private static final int LEAST_BITS = 2048;

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();

  @Parameters(index = "0", paramLabel = "LABEL", description = "The key's label.")
  private String label = "";

  @Parameters(index = "1", paramLabel = "VERSION", description = "The key's version, from 1.")
  private int version;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "FILE",
      description = "The recipient's EC or RSA public key: PEM, a certificate or a JWK.")
  private Path to = Path.of("");

  @Option(
      names = "--for",
      paramLabel = "DURATION",
      defaultValue = "7d",
      converter = DurationConverter.Days.class,
      description = "How long from now the permission lasts, at most 30d (default: 7d).")
  private Duration term = Duration.ZERO;

  @Option(
      names = "--domain",
      paramLabel = "NAME",
      description = "The domain, if the ring has several.")
  private String domain = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (term.toSeconds() < 1 || term.compareTo(LONGEST) > 0) {
      throw Names.mistake("--for must be from 1s to 30d");
    }
    PublicKey recipient = PublicKeyFile.readRecipient(to);
    if (recipient instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() < LEAST_BITS) {
      throw Names.mistake(to + " holds a key of fewer than 2048 bits: ask for a longer one");
    }
    try (RingUpdater updater = change.open(options)) {
      String name = Names.domain(updater.ring(), domain).name();
      String key = Octets.of(recipient.getEncoded()).hex();
      // A repeated command must ask for the same end, or it would lose the approvals so far.
      Octets subject = Octets.of(Json.write(List.of(name, label, version, key, term.toSeconds())));
      WaitingNote note =
          new WaitingNote(updater.session().keys().records(), "export-" + subject.sha256().hex());
      long now = Clock.systemUTC().instant().getEpochSecond();
      long until =
          note.read().map(Long::parseLong).filter(end -> end > now).orElse(now + term.toSeconds());
      note.write(Long.toString(until));
      Services.Export export = new Services.Export(name, label, version, key, until);
      return options.report(
          note.endWith(
              updater.apply(
                  ring ->
                      RingChange.of(ring)
                          .policy(
                              policy ->
                                  policy.services(all -> all.with(export, ring.record().issued()))),
                  "version %d of %s may be exported until %s"
                      .formatted(version, label, Instant.ofEpochSecond(until)))));
    }
  }
}
