package io.countersign.acme.internal.setup;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.KeyDealing;
import io.countersign.admin.internal.changes.NewKey;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.join.WelcomeFile;
import io.countersign.admin.internal.changes.join.WordsCheck;
import io.countersign.admin.internal.changes.key.KeyAddition;
import io.countersign.admin.internal.changes.member.Handover;
import io.countersign.admin.internal.changes.policy.CardEnrolment;
import io.countersign.admin.internal.hosts.MachineOffer;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.key.KeyType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs {@code ca acme init}: generates the root and issuing keys in one ceremony, adds validators
 * and servers in one record, and requests the CA certificates. Finished steps are skipped, so
 * repeating the command resumes it.
 *
 * @param files the sites' offers and the servers' join requests
 * @param table where the ceremony listens
 */
public record AcmeSetup(
    List<String> files,
    List<String> domains,
    Optional<ServerHost> host,
    KeyType type,
    Endpoint table,
    CaCertificates certificates) {
  public ChangeResult apply(
      RingUpdater updater, Path home, WordsCheck words, WelcomeFile.Chooser output)
      throws IOException, InterruptedException {
    AcmeChange change = read(updater, words);
    certificates.requireFit(updater.ring(), updater.session().config().requester());
    Optional<WelcomeFile> welcome =
        change.servers().isEmpty() ? Optional.empty() : Optional.of(output.choose("acme", files));
    updater.requireVersion(Feature.URL_AND_UPN_RULES.version());
    List<NewKey> missing = missingKeys(updater.ring());
    Optional<KeyDealing> dealing =
        missing.isEmpty()
            ? Optional.empty()
            : Optional.of(KeyDealing.of(updater, home, missing, table));
    RingChange keys = RingChange.of(updater.ring());
    List<String> losses =
        dealing.isPresent()
            ? KeyAddition.addLocking(
                keys, dealing.get().deal(transcript -> {}), CaCertificates.ROOT, updater.session())
            : List.of();
    updater.whenActive(() -> finish(updater, welcome));
    ChangeResult result =
        updater.apply(
            ring -> change.addTo(keys, ring),
            losses,
            "key acme has its limits, validators and servers");
    return dealing.isPresent() ? dealing.get().endWith(result) : result;
  }

  private AcmeChange read(RingUpdater updater, WordsCheck words) throws IOException {
    Ring ring = updater.ring();
    AccessPolicy.Limits limits = AcmeChange.limits(ring, domains, host);
    List<MachineOffer> offers = new ArrayList<>();
    List<String> joins = new ArrayList<>();
    for (String file : files) {
      if (file.toLowerCase(Locale.ROOT).endsWith(ValidatorSetup.SUFFIX)) {
        offers.add(MachineOffer.read(MachineOffer.Duty.VALIDATOR, Path.of(file), ring));
      } else {
        joins.add(file);
      }
    }
    AcmeChange change =
        new AcmeChange(
            limits,
            offers,
            new Handover(false, words, Optional.empty()).read(joins, ring, updater::progress),
            CardEnrolment.until(Clock.systemUTC().instant(), CardEnrolment.VALIDITY));
    change.requireFit(ring);
    return change;
  }

  private List<NewKey> missingKeys(Ring ring) {
    if (ring.key(AcmeChange.KEY).isPresent()) {
      return List.of();
    }
    List<String> administrators =
        Roster.of(ring.configuration()).entitled(RingRecord.SWA).stream()
            .map(RingRecord.AgentEntry::name)
            .distinct()
            .sorted()
            .toList();
    return Stream.of(CaCertificates.ROOT, AcmeChange.KEY)
        .filter(key -> ring.key(key).isEmpty())
        .map(key -> new NewKey(key, type, Purposes.of(AcmeChange.PURPOSES), administrators))
        .toList();
  }

  private void finish(RingUpdater updater, Optional<WelcomeFile> welcome)
      throws IOException, InterruptedException {
    KeyAddition.awaitShares(updater, List.of(CaCertificates.ROOT, AcmeChange.KEY));
    if (certificates.obtain(updater) && welcome.isPresent()) {
      welcome
          .get()
          .write(
              Welcome.of(updater.session(), updater.folder()), updater.ring(), "", Listener.SILENT)
          .forEach(updater::report);
      updater.progress(
          "On the servers' host, run: sudo countersign ca acme servers %s --host %s --fingerprint %s"
              .formatted(
                  welcome.get().name(),
                  host.map(ServerHost::name).orElse("HOST"),
                  updater.ring().genesis().hex()));
    }
  }
}
