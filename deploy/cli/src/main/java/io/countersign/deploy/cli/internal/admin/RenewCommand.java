package io.countersign.deploy.cli.internal.admin;

import io.countersign.admin.internal.change.ChangeResult;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.change.WaitingNote;
import io.countersign.admin.internal.policy.Changes;
import io.countersign.admin.internal.renewal.LocalParties;
import io.countersign.admin.internal.renewal.RingRenewal;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.deploy.local.RenewedTls;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.KeyProof;
import io.countersign.protocol.internal.x509.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign admin renew}: renews TLS certificates and cards. */
@Command(
    name = "renew",
    description = {
      "Renew TLS certificates and approvers' cards.",
      "With --all, extend every card and TLS certificate of the ring, even after they"
          + " have expired.",
      "With NAME, give one party a new TLS key and certificate. Without --certificate,"
          + " the key is generated in that node's directory on this machine.",
      "Nodes apply the change without a restart.",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
final class RenewCommand implements Callable<Integer> {
  private static final int DAYS_MAX = 36_500;

  private final Clock clock = Clock.systemUTC();

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions admin = new ChangeOptions();

  @Option(names = "--all", description = "All cards and certificates. Keys stay as they are.")
  private boolean all;

  @Option(
      names = "--certificate",
      paramLabel = "PEM",
      description = "The certificate that 'node new-certificate' made where the node runs.")
  private @Nullable Path certificate;

  @Option(
      names = "--days",
      paramLabel = "DURATION",
      defaultValue = "825d",
      converter = DurationConverter.Days.class,
      description = "Validity from now on (default: 825d; a bare number is days).")
  private Duration validity = Duration.ZERO;

  @Option(
      names = "--stolen",
      description =
          "Refuse the previous key at once. Otherwise it is accepted until the next renewal, so"
              + " that the party can still be sent the record.")
  private boolean stolen;

  @Parameters(paramLabel = "NAME", arity = "0..1", description = "The party that gets a new key.")
  private @Nullable String name;

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOptions();
    RingFolder folder = options.existing();
    try (RingUpdater updater = admin.open(options)) {
      Session session = updater.session();
      return options.report(
          name == null ? renewAll(session, folder, updater) : renewOne(name, folder, updater));
    }
  }

  private void checkOptions() {
    if (all == (name != null)) {
      throw new CommandFailure(
          ExitCode.LOCAL, "give either --all, to extend everything, or the NAME of one party");
    }
    if (all && (stolen || certificate != null)) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--all keeps every key: --stolen and --certificate need a NAME instead");
    }
    if (validity.toDays() < 1 || validity.toDays() > DAYS_MAX) {
      throw new CommandFailure(ExitCode.LOCAL, "--days must be from 1 to " + DAYS_MAX + " days");
    }
  }

  private ChangeResult renewAll(Session session, RingFolder folder, RingUpdater updater)
      throws IOException, InterruptedException {
    RingRenewal renewal =
        RingRenewal.prepare(
            session.ring(),
            new LocalParties(folder),
            session.keys().records().path(),
            clock.instant(),
            (int) validity.toDays());
    return updater.apply(
        renewal::of, "all cards and certificates last until " + renewal.until() + " or longer");
  }

  private ChangeResult renewOne(String party, RingFolder folder, RingUpdater updater)
      throws IOException, InterruptedException {
    if (certificate != null) {
      return replace(party, read(certificate), updater);
    }
    if (!Name.isValid(party)) {
      throw new CommandFailure(
          ExitCode.LOCAL, "'" + Name.printable(party) + "' is not a valid party name");
    }
    WaitingNote note =
        new WaitingNote(
            updater.session().keys().records(),
            "renew-" + party + "-" + validity.toDays() + (stolen ? "-stolen" : ""));
    Optional<X509Certificate> waiting =
        note.read().map(hex -> RecordKeys.certificate(party, hex)).filter(this::isRecent);
    X509Certificate renewed = waiting.isPresent() ? waiting.get() : make(folder, party);
    note.write(RingRenewal.hex(renewed));
    return note.endWith(replace(party, renewed, updater));
  }

  private boolean isRecent(X509Certificate generated) {
    Instant now = clock.instant();
    Instant made = generated.getNotBefore().toInstant();
    return made.isBefore(now)
        && made.plus(RingRenewal.REPEAT).isAfter(now)
        && generated.getNotAfter().toInstant().isAfter(now);
  }

  private ChangeResult replace(String party, X509Certificate renewed, RingUpdater updater)
      throws IOException, InterruptedException {
    updater.ring().party(party).ifPresent(known -> checkReplacement(known, renewed, stolen));
    return updater.apply(
        current -> Changes.renew(current, party, renewed, !stolen),
        party + " has a new certificate until " + renewed.getNotAfter().toInstant());
  }

  /** Catches the mistakes that devices cannot tell from an intended change. */
  static void checkReplacement(Ring.Party party, X509Certificate renewed, boolean stolen) {
    if (party.tls().equals(renewed)) {
      return; // The command was repeated.
    }
    String advice = ": make one where it runs, with 'countersign node new-certificate'";
    boolean sameKey = renewed.getPublicKey().equals(party.tls().getPublicKey());
    if (stolen && sameKey) {
      throw new CommandFailure(
          ExitCode.REFUSED, "the certificate is for the stolen key of " + party.name() + advice);
    }
    boolean dropsAnotherKey =
        party
            .formerTls()
            .filter(former -> !former.getPublicKey().equals(party.tls().getPublicKey()))
            .isPresent();
    if (dropsAnotherKey && !KeyProof.isIn(party.tls(), party) && !KeyProof.isIn(renewed, party)) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "neither this certificate nor the current one proves that %s holds its key, so it could be locked out%s"
              .formatted(party.name(), advice));
    }
  }

  private X509Certificate make(RingFolder folder, String party) throws IOException {
    NodeKeys.Sources files =
        new LocalParties(folder)
            .files(party)
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.LOCAL,
                        "there is no directory of "
                            + party
                            + " here: make the certificate where it runs with 'countersign node"
                            + " new-certificate' and name it with --certificate"));
    return RenewedTls.make(files, clock.instant(), validity);
  }

  private static X509Certificate read(Path pem) throws IOException {
    try {
      return Certificates.read(CertificateReader.read(pem).get(0));
    } catch (CertificateException e) {
      throw new CommandFailure(ExitCode.LOCAL, pem + " is not a certificate: " + e.getMessage());
    }
  }
}
