package io.countersign.deploy.compat;

import static io.countersign.deploy.compat.Samples.list;
import static io.countersign.deploy.compat.Samples.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.admin.internal.backup.StoredRestore;
import io.countersign.admin.internal.licences.install.VersionedDirectory;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.CardAgreement;
import io.countersign.agent.internal.CardLocation;
import io.countersign.agent.internal.console.ConsoleFolder;
import io.countersign.agent.internal.console.ConsoleHistory;
import io.countersign.agent.internal.console.KeyStoreService;
import io.countersign.agent.internal.delegation.DelegationCalls;
import io.countersign.agent.internal.delegation.DelegationClient;
import io.countersign.agent.internal.delegation.DelegationHistory;
import io.countersign.agent.internal.delegation.DelegationService;
import io.countersign.agent.internal.factor.Totp;
import io.countersign.agent.internal.held.ClearKey;
import io.countersign.agent.internal.held.HeldAnswer;
import io.countersign.agent.internal.held.HeldCard;
import io.countersign.agent.internal.held.HeldFolder;
import io.countersign.agent.internal.held.HeldHistory;
import io.countersign.agent.internal.held.HeldKeyService;
import io.countersign.agent.internal.held.HeldTransport;
import io.countersign.agent.internal.held.SmallCard;
import io.countersign.agent.internal.held.UnlockStatement;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.link.StoredPieces;
import io.countersign.client.internal.link.Terminal;
import io.countersign.coordinator.ArchivedRequest;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.internal.ca.CaDatabase;
import io.countersign.coordinator.internal.ca.StoredCa;
import io.countersign.coordinator.internal.delegation.DelegationBook;
import io.countersign.coordinator.internal.delegation.StoredDelegations;
import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.journal.JournalArchive;
import io.countersign.coordinator.journal.internal.OfflineActorSystem;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.cli.internal.member.StoredJoins;
import io.countersign.deploy.client.internal.HeldAt;
import io.countersign.deploy.client.internal.HeldLocation;
import io.countersign.deploy.client.internal.Invitation;
import io.countersign.deploy.config.FurtherKeysReader;
import io.countersign.deploy.config.RulesFile;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.tls.Secrets;
import io.countersign.device.ShareVault;
import io.countersign.device.StoredLock;
import io.countersign.device.internal.reshare.OrderJournal;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.MandateEnd;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Licences;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.internal.sealed.SealedSender;
import io.countersign.protocol.internal.unlock.OffersAtCard;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.internal.unwrap.StoredSecret;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.service.internal.keys.Domain;
import io.countersign.service.internal.keys.KeyInfo;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.keys.KeySettings;
import io.countersign.service.internal.keys.Roots;
import io.countersign.service.internal.link.Catalogue;
import io.countersign.service.internal.link.LinkKeys;
import io.countersign.service.internal.logon.UserFile;
import io.countersign.service.internal.node.StoredRoot;
import io.countersign.service.internal.ops.Call;
import io.countersign.service.internal.ops.Input;
import io.countersign.service.internal.ops.OperationParts;
import io.countersign.service.internal.ops.Operations;
import io.countersign.service.internal.ops.Result;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Operation;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.PolicyReader;
import io.countersign.service.internal.policy.Sentence;
import io.countersign.service.internal.storage.Storage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.bouncycastle.util.encoders.Base32;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Everything that release 0.2.0 added to {@code docs/reference/formats.md} opens with this build.
 * {@code deploy/acceptance/release/freeze-0.2.0.sh} had the release write the samples.
 *
 * <pre>
 * Row or section of formats.md          Sample                             Test
 * Configuration record 2                robots/records                     recordsOfAllVersions...
 * Configuration record 3                robots/records, the nodes' records recordsOfAllVersions..., thePolicy...
 * Owner consent                         records 17 to 19 of team           thePolicy...
 * Key metadata 2                        the keys main and ca               thePolicy...
 * Enrolment 1, 2, 3                     *.enrol, uma in the record         enrolments...
 * Approval 2, evidence 1 and 2          *.evidence                         evidence...
 * Refusal 2                             the journal                        theJournal...
 * Batch, grant, the end of either       *.evidence, the journal            evidence..., theJournal...
 * Unlock request                        the journal                        theJournal...
 * Delegation certificate, revocation    the journal                        theDelegations...
 * Delegation statement                  *.evidence, *.ballot               evidence..., aDelegate...
 * Ceremony plan 2                       ceremonies/                        transcripts...
 * Ring file 2, further keys 2, rules    ring.conf, keys.conf, rules.conf   theFilesThatPeopleWrote...
 * Join request, welcome, connection     *.join, ci.welcome, *.connection   theFilesThatPeopleExchange...
 * Pending file                          *.pending                          aPendingFile...
 * Card file                             bo.card, cy.card                   theLockedShare...
 * Lock file, unlock offer               locked.lock, locked.offer          theLockedShare...
 * Held card, invitation, consent        dee.card, fay.invitation, *.unlock aHeldKey...
 * Held keys at a node                   quay/held, dock/held               aHeldKey..., aDelegate...
 * The console's key store               quay/console                       theConsole...
 * Backup, request, piece                usb/, restore.request, *.piece     backups..., aRestore...
 * Entry of the CA database              coordinator/journal/ca             theCaDatabase...
 * Resharing journal                     resharing/                         theResharingJournal...
 * Share file of a later epoch           amber/shares, basalt/shares        everyShare...
 * Audit log, with the newer entries     the nodes' logs                    everyNodesLog...
 * The service's store and root key      service/service                    theService...
 * Wrapped secret                        the row root/capsules              theService...
 * The service's outputs                 invoice.*, order.mac, zeros.enc    theService...
 * Licence, latest, bundle, trust file   pump.*, trust.jwks, installed/     aRelease...
 * Delivery, encrypted package           pump.delivery, service/mirror      aRelease...
 * </pre>
 */
class Version020SamplesIT {
  @TempDir private static Path folder;
  private static Samples samples;
  private static Ring ring;
  private static Instant now;
  private static OfflineActorSystem system;
  private static Path journal;

  @BeforeAll
  static void unpack() throws IOException {
    samples = new Samples("0.2.0", "team", folder);
    ring = samples.ring();
    now = samples.clock().instant();
    system = new OfflineActorSystem();
    journal = samples.node("coordinator/journal/events.journal");
  }

  @AfterAll
  static void close() {
    system.close();
    samples.close();
  }

  @Test
  void recordsOfAllVersionsFollowEachOther() throws IOException {
    EvidenceFile evidence = EvidenceFile.parse(samples.bytes("robots/document.evidence"));
    Ring robots = Ring.pinned(evidence.records().get(0), EvidenceCheck.claimedRing(evidence));
    List<Integer> versions = new ArrayList<>(List.of(robots.formatVersion()));
    for (Path record : list(samples.file("robots/records"), ".*\\.jws")) {
      robots.take(robots.next(Files.readString(record).strip()));
      versions.add(robots.formatVersion());
    }

    assertThat(versions).containsExactly(1, 2, 3, 3, 3, 3, 3, 3, 3, 3);
    assertThat(report("robots/document", robots).findings().ringRecord()).isEqualTo(1);
    assertThat(key(robots, "main").record().purposes().names()).containsExactly("document", "jws");
    AccessPolicy policy = robots.policy();
    assertThat(policy.classes())
        .containsExactly(new AccessPolicy.LocalClass("clerks", "amber", 2, List.of("main")));
    assertThat(policy.manufacturers())
        .flatExtracting(AccessPolicy.Manufacturer::cards)
        .containsExactly(new AccessPolicy.Model("Key 5", "FIPS 140-3"));
    assertThat(policy.custody().restores())
        .extracting(Custody.Restore::party, Custody.Restore::copy)
        .containsExactly(tuple("basalt", policy.custody().copies().get(0).id()));
    assertThat(policy.software().current().orElseThrow().version()).isEqualTo("0.1.0-SNAPSHOT");
  }

  @Test
  void thePolicyOfTheLastRecordIsWhole() throws IOException {
    AccessPolicy policy = ring.policy();

    assertThat(ring.genesis().hex()).isEqualTo(samples.text("team.fingerprint"));
    assertThat(ring.sequence()).isEqualTo(19);
    assertThat(key(ring, "ca").record().v()).isEqualTo(2);
    assertThat(key(ring, "ca").record().purposes().names())
        .containsExactlyInAnyOrder("x509", "crl", "ocsp");
    assertThat(policy.people())
        .extracting(AccessPolicy.Person::name)
        .containsExactlyInAnyOrder("ada", "bo", "cy", "dee", "eve", "desk", "uma");
    assertThat(policy.person("ada").orElseThrow().title()).isEqualTo("Release manager");
    assertThat(policy.machine("robot").orElseThrow().rules())
        .containsExactly(
            new MachineRule(List.of("operator"), List.of("ca"), List.of("crl"), List.of("*"), 20));
    assertThat(policy.requester("ci"))
        .contains(new AccessPolicy.Requester("ci", "cy", List.of("main")));
    assertThat(policy.keys())
        .extracting(
            AccessPolicy.Key::name,
            AccessPolicy.Key::veto,
            AccessPolicy.Key::chained,
            AccessPolicy.Key::ownerConsent)
        .contains(tuple("locked", true, true, false), tuple("ca", false, false, true));
    assertThat(policy.limits("ca").permitted()).containsExactly("dns:example.com");
    assertThat(policy.custody().keys())
        .contains(
            new Custody.Storage("locked", "arming", 0),
            new Custody.Storage("ca", "file", Duration.ofDays(3650).toSeconds()));
    assertThat(policy.custody().copies())
        .extracting(Custody.Copy::party, Custody.Copy::kind, Custody.Copy::need)
        .containsExactly(
            tuple("amber", "backup", 2),
            tuple("basalt", "backup", 2),
            tuple("basalt", "standby", 1));
    assertThat(policy.delegations().nodesOf("dee")).containsExactly("quay");
    assertThat(policy.delegations().roles())
        .containsExactly(new Delegations.Role("desk", List.of("bo", "cy")));
    assertThat(policy.delegations().revoked())
        .containsExactly(samples.text("revoked-delegation.id"));
    assertThat(policy.delegations().servedBy("uma")).contains("quay");
    assertThat(policy.services().domainOf("service").orElseThrow().policyHash())
        .isEqualTo(Octets.of(samples.bytes("policy.conf")).sha256().hex());
    assertThat(policy.services().exports())
        .extracting(Services.Export::label, Services.Export::version)
        .containsExactly(tuple("partner-invoices", 1));
  }

  @Test
  void enrolmentsOfAllVersionsVerify() throws IOException {
    assertThat(
            List.of(
                EnrolmentFile.read(samples.file("ada.enrol")).enrolment(),
                EnrolmentFile.read(samples.file("dee.enrol")).enrolment(),
                Enrolment.verified(ring.policy().person("uma").orElseThrow().enrolment())))
        .allSatisfy(one -> assertThat(one.publicKey()).isEqualTo(agent(one.name()).userKey()))
        .extracting(Enrolment::v, Enrolment::name, Enrolment::heldAt, Enrolment::servedBy)
        .containsExactly(
            tuple(1, "ada", "", ""), tuple(2, "dee", "quay", ""), tuple(3, "uma", "", "quay"));
  }

  @ParameterizedTest
  @CsvSource({
    "first,       batch of 2, ada; bo",
    "second,      batch of 2, ada; bo",
    "granted,     grant of 2, ada; bo",
    "unlocked,    ,           ada; bo",
    "substituted, ,           ada; dee by bo cy",
    "represented, ,           ada by cy; desk by bo"
  })
  void evidenceVerifiesAndNamesWhoApproved(String document, String cover, String approvers)
      throws IOException {
    EvidenceReport report = report(document, ring);

    assertThat(report.cover().map(one -> one.kind() + " of " + one.count()))
        .isEqualTo(Optional.ofNullable(cover));
    assertThat(report.findings().devices())
        .hasSize(2)
        .allSatisfy(device ->
            assertThat(report.approversOf(device))
                .map(Version020SamplesIT::describe)
                .containsExactlyInAnyOrder(approvers.split("; ", -1)));
  }

  private static String describe(EvidenceReport.Approver approver) {
    return approver.name()
        + approver.via().map(via -> " by " + String.join(" ", new TreeSet<>(via.by()))).orElse("");
  }

  @Test
  void theJournalReplaysToTheStatesThatTheReleaseLeft() throws IOException {
    List<RequestState> all = new ArrayList<>();
    for (String id : ArchivedRequest.ids(journal, "")) {
      all.add(replay(id));
    }
    RequestState waiting = request("waiting");
    RequestState ended = request("ended-grant");
    RequestState unlock = request("unlock");

    assertThat(all).hasSize(43);
    assertThat(all).filteredOn(state -> state.signature().isPresent()).hasSize(35);
    assertThat(waiting.isOpen()).isTrue();
    assertThat(waiting.approvals().values())
        .hasSize(2)
        .allSatisfy(byName -> assertThat(byName).containsOnlyKeys("ada"));
    assertThat(((Batch) request("waiting-batch").resolved().mandate().terms()).entries())
        .extracting(Batch.Entry::name)
        .containsExactly("third", "fourth");
    assertThat(request("grant").mandate().used()).isEqualTo(1);
    assertThat(ended.resolved().mandate().terms().slots()).isEqualTo(5);
    MandateEnd.verify(ended.mandate().end().orElseThrow(), ended.resolved().signed(), ring);
    assertThat(unlock.isCompleted()).isTrue();
    Octets content = ((RequestEvent.Accepted) events(samples.text("unlock.id")).get(0)).content();
    assertThat(UnlockDocument.read(unlock.resolved().request(), content).devices())
        .containsExactly("amber", "basalt");
  }

  @Test
  void theJournalHasARefusalInAnothersName() throws IOException {
    SignedRequest refused = request("refused").resolved().signed();

    assertThat(events(refused.id().hex()))
        .filteredOn(RequestEvent.Dissented.class::isInstance)
        .map(event -> ((RequestEvent.Dissented) event).evidence())
        .map(text -> SignedDissent.verified(text, refused, ring, now))
        .extracting(
            one -> one.dissent().agent(),
            one -> one.dissent().reason(),
            one -> one.acting().orElseThrow().names())
        .containsOnly(tuple("ada", "not this one", List.of("cy")));
  }

  @Test
  void theJournalGivesTheEvidenceThatTheReleaseGave() throws IOException {
    Octets id = report("second", ring).findings().requestId();

    assertThat(ArchivedRequest.evidence(journal, id, ring, samples.keys("coordinator").records()))
        .map(EvidenceFile::octets)
        .contains(samples.bytes("second.evidence"));
  }

  @Test
  void theDelegationsReplay() throws IOException {
    DelegationBook book = StoredDelegations.replay(journal, system.get());
    DelegationBook.Entry revoked = book.find(samples.text("revoked-delegation.id")).orElseThrow();

    assertThat(book.entries())
        .map(DelegationBook.Entry::terms)
        .extracting(
            DelegationCertificate::principal,
            DelegationCertificate::kind,
            DelegationCertificate::names,
            DelegationCertificate::need)
        .containsExactlyInAnyOrder(
            tuple("dee", "substitution", List.of("bo", "cy"), 2),
            tuple("ada", "plain", List.of("cy"), 1),
            tuple("bo", "plain", List.of("ada"), 1));
    assertThat(Revocation.verified(revoked.revocation(), ring).revokes(revoked.terms())).isTrue();
  }

  @Test
  void transcriptsVerifyWithTheirPlans() throws IOException {
    List<Integer> versions = new ArrayList<>();
    for (Path kept : list(samples.home().resolve("ceremonies"), ".*")) {
      Path transcript = kept.resolve("transcript");
      assertThat(run(samples.home(), "ring", "ceremony", "verify", transcript)).isZero();
      versions.add(Plan.read(Files.readAllLines(transcript).get(0).getBytes(UTF_8)).v());
    }

    assertThat(versions).containsExactlyInAnyOrder(2, 1, 1);
  }

  @Test
  void theFilesThatPeopleWroteStillGiveTheirPlans() throws IOException {
    Plan founded = PlanFile.read(samples.file("ring.conf"), samples.clock());

    assertThat(founded.keys()).extracting(PlanKey::name).containsExactly("swa", "main", "locked");
    assertThat(founded.agents()).extracting(Plan.Agent::name).contains("ada", "bo", "cy", "robot");
    assertThat(
            FurtherKeysReader.read(samples.file("keys.conf"), ringAt(0), "ab".repeat(16), now)
                .keys())
        .extracting(PlanKey::name, one -> Set.copyOf(one.purposes().names()))
        .containsExactly(
            tuple("ca", Set.of("x509", "crl", "ocsp")), tuple("releases", Set.of("licence")));
    assertThat(RulesFile.read(samples.file("rules.conf")))
        .isEqualTo(ring.policy().machine("robot").orElseThrow().rules());
  }

  @Test
  void theFilesThatPeopleExchangeOpen() throws IOException {
    ConnectionFile connection = ConnectionFile.read(samples.file("team.connection"));
    Ring welcomed = StoredJoins.ring(samples.file("ci.welcome"));

    assertThat(connection.genesis()).isEqualTo(ring.genesis());
    assertThat(connection.coordinators())
        .extracting(one -> one.name() + " at " + one.api())
        .containsExactly("coordinator at 127.0.0.1:20622");
    assertThat(ring.hash(welcomed.sequence())).contains(welcomed.hash());
    assertThat(welcomed.record().parties()).contains(StoredJoins.party(samples.file("ci.join")));
    assertThat(StoredJoins.device(samples.file("garnet.join")).address())
        .isEqualTo("127.0.0.1:20631");
  }

  @ParameterizedTest
  @CsvSource({"third.sig.pending, waiting-batch", "claims.jws.pending, claims"})
  void aPendingFileHasItsRequest(String name, String request) throws IOException {
    Path file = samples.file(name);
    PendingFile pending = PendingFile.read(file).orElseThrow();

    assertThat(pending.verifiedRequest(ring, "operator", "main", file).id().hex())
        .isEqualTo(samples.text(request + ".id"));
  }

  @Test
  void aPendingFileHasWhatIsToBeSigned() throws IOException {
    assertThat(PendingFile.read(samples.file("third.sig.pending")).orElseThrow().items())
        .map(item -> item.toBeSigned().digest())
        .containsExactly(
            Octets.of(samples.bytes("third")).sha256(),
            Octets.of(samples.bytes("fourth")).sha256());
    Prepared jws =
        PendingFile.read(samples.file("claims.jws.pending")).orElseThrow().items().get(0);
    assertThat(jws.content())
        .asString(UTF_8)
        .endsWith(
            "." + Base64.getUrlEncoder().withoutPadding().encodeToString(samples.bytes("claims")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"amber", "basalt"})
  void everyShareMatchesTheRecord(String device) throws IOException {
    try (Passphrase passphrase = passphrase(device);
        ShareVault vault =
            ShareVault.open(shares(device), ring, device, passphrase, Engines.best())) {
      assertThat(vault.ready())
          .map(label -> label.substring(0, label.indexOf('/')))
          .containsExactlyInAnyOrder("swa", "main", "ca", "releases", "unwrap-main");
    }
  }

  @Test
  void theLockedShareOpensWithTwoCards(@TempDir Path opened) throws IOException {
    UnlockOffer offer =
        OffersAtCard.verified(samples.text("locked.offer"), ring, "amber", "locked");
    Octets request = Octets.ofHex(samples.text("unlock.id"));
    List<UnlockAnswer> answers =
        Stream.of("bo", "cy")
            .map(name ->
                OffersAtCard.answer(
                    offer, request, name, CardAgreement.of(samples.card(name)).orElseThrow()))
            .toList();
    byte[] root = offer.root(request, answers, samples.keys("amber").agreement());
    for (var file : StoredLock.open(shares("amber").resolve("locked.lock"), root).entrySet()) {
      DurableFiles.create(opened.resolve(file.getKey()), file.getValue());
    }

    try (KeyShare share = share(opened, "amber", "locked")) {
      share.checkAgainst(sharing("locked"));
    }
  }

  @Test
  void aHeldKeySignsForItsCardAndTheOperatorsNotesCount() throws IOException {
    HeldHistory history = new HeldHistory();
    HeldFolder held = new HeldFolder(samples.node("quay/held"));
    JsonNode file = Json.read("card", samples.bytes("dee.card"), JsonNode.class);
    SmallCard small = Json.read("card", Json.write(file.get("card")), SmallCard.class);
    try (NodeLog log = samples.log("quay", history)) {
      HeldKeyService service =
          new HeldKeyService(
              new HeldKeyService.Parts(
                  "quay",
                  ring,
                  samples.keys("quay").agreement(),
                  held,
                  log,
                  history,
                  samples.clock(),
                  CardLocation.KEY_BITS));
      HeldTransport transport = (node, call) -> service.call(call);
      service.sweep();

      try (HeldCard card = HeldCard.open(small, samples.pin("dee"), transport, change -> {})) {
        SignedRequest waiting = request("waiting").resolved().signed();
        String signed =
            Statement.of("dee", Statement.APPROVE, "desk", "", waiting, now)
                .sign(card.serial(), card::sign);
        assertThat(Statement.verified(signed, waiting, ring, now).agent()).isEqualTo("dee");
      }
      assertThat(HeldCard.status(transport, "quay", agent("eve").serial()).code())
          .isEqualTo(HeldAnswer.DESTROYED);
    }
    assertThat(HeldLocation.in(samples.file("dee.card")).orElseThrow().nodes())
        .extracting(HeldAt::node)
        .containsExactly("quay");
    Invitation invitation = Invitation.read(samples.file("fay.invitation"));
    held.redeem("fay", invitation.code(), now);
    Jws consent = Jws.parse(samples.text("eve.unlock"), UnlockStatement.TYPE, 4096);
    assertThat(Json.read("consent", consent.payload().toByteArray(), UnlockStatement.class))
        .extracting(UnlockStatement::agent, UnlockStatement::serial)
        .containsExactly("bo", agent("eve").serial());
  }

  /** The stored ballot has bo's statement for dee, so cy's completes it. */
  @ParameterizedTest
  @CsvSource({"quay, dee, bo cy", "dock, desk, cy"})
  void aDelegateApprovesWithTheNodesCopyOfAKey(String node, String principal, String signers)
      throws IOException, InterruptedException {
    SignedRequest waiting = request("waiting").resolved().signed();
    String certificate =
        StoredDelegations.replay(journal, system.get()).inForce(principal, ring, now).stream()
            .map(DelegationCertificate::id)
            .findFirst()
            .orElse("");
    ApproverCard cy = samples.card("cy");
    String statement =
        Statement.of("cy", Statement.APPROVE, principal, certificate, waiting, now)
            .sign(cy.serial(), cy::sign);
    DelegationHistory history = new DelegationHistory();
    samples.log(node, history).close();
    DelegationService desk =
        new DelegationService(
            node,
            ring,
            samples.node(node + "/held/delegations"),
            history,
            new Host(),
            samples.clock());
    DelegationCalls.Matter matter =
        new DelegationCalls.Matter(
            waiting.jws().text(), Octets.of(samples.bytes("waiting")), Map.of(), Map.of(), 600, "");

    DelegationCalls.Outcome outcome =
        new DelegationClient(ring, node, (path, call) -> desk.routes().get(path).apply(call))
            .act(cy, statement, matter);

    assertThat(outcome.signers()).containsExactlyInAnyOrder(signers.split(" ", -1));
    Ring.Party amber = ring.party("amber").orElseThrow();
    assertThat(outcome.signed()).hasSize(2);
    assertThat(
            SignedApproval.verified(outcome.signed().get(0), waiting, ring, amber, now)
                .approval()
                .agent())
        .isEqualTo(principal);
  }

  private static final class Host implements DelegationService.Host {
    @Override
    public void audit(LogEntry entry) {}

    @Override
    public boolean isUsable(String serial) {
      return true;
    }

    @Override
    public ClearKey generate(String name, String invitation) {
      throw new AssertionError("no role is added");
    }
  }

  @Test
  void theConsoleKnowsItsAccountsInvitationsAndFailures() throws IOException {
    ConsoleFolder accounts = new ConsoleFolder(samples.node("quay/console"));
    ConsoleHistory history = new ConsoleHistory();
    try (NodeLog log = samples.log("quay", history)) {
      KeyStoreService store =
          new KeyStoreService(
              new KeyStoreService.Parts(
                  "quay",
                  ring,
                  samples.keys("quay").agreement(),
                  accounts,
                  log,
                  history,
                  samples.clock(),
                  "https://localhost",
                  null));
      store.sweep();

      assertThat(accounts.list())
          .extracting(
              ConsoleFolder.Entry::name,
              ConsoleFolder.Entry::device,
              one -> !one.nextEnrolment().isEmpty())
          .containsExactlyInAnyOrder(
              tuple("uma", "basalt", true), tuple("vic", "", false), tuple("wes", "", false));
      // wes has only the operator's note of consent, which the node had not read.
      for (String name : List.of("uma", "wes")) {
        assertThat(signIn(store, name, 0).path("bundle").asText())
            .startsWith("{\"v\":1,\"rounds\":600000,");
      }
      String secret = samples.text("zoe.link").split("/", -1)[2];
      assertThat(call(store, "/invitation", Map.of("invitation", secret)).path("name").asText())
          .isEqualTo("zoe");
      // Five wrong codes are free, and the release has counted one.
      assertThat(Stream.generate(() -> signIn(store, "vic", 100).path("code").asText()).limit(5))
          .endsWith("console:sign-in", "console:throttled");
    }
  }

  private static JsonNode signIn(KeyStoreService store, String name, int stepsAhead) {
    byte[] secret = Base32.decode(assertDoesNotThrow(() -> samples.text(name + ".totp")));
    Map<String, String> factor =
        Map.of("kind", "totp", "response", Totp.code(secret, Totp.step(now) + stepsAhead));
    return call(store, "/sign-in", Map.of("name", name, "challenge", "", "factor", factor));
  }

  private static JsonNode call(KeyStoreService store, String operation, Object body) {
    Octets key = ring.party("quay").orElseThrow().agreement();
    try (SealedSender page = new SealedSender(ring.genesis().hex(), "quay", key, samples.clock())) {
      byte[] sealed =
          page.seal(
              io.countersign.protocol.internal.sealed.Call.post(operation, "", Json.write(body)));
      Octets answer = page.open(sealed, store.serve(sealed, "127.0.0.1")).body();
      return Json.read("answer", answer.toByteArray(), JsonNode.class);
    }
  }

  /** With cards, the command decrypts the whole file and checks each share against the record. */
  @ParameterizedTest
  @CsvSource({"basalt-.*backup, ada bo", "basalt-.*standby, cy"})
  void backupsOpenWithTheirCustodiansCards(String pattern, String custodians, @TempDir Path home)
      throws IOException {
    List<Object> words = new ArrayList<>(List.of("backup", "verify", backup(pattern)));
    words.addAll(List.of("--ring", "team", "--fingerprint", ring.genesis().hex()));
    for (String name : custodians.split(" ", -1)) {
      words.addAll(List.of("--card", samples.file(name + ".card")));
      words.addAll(List.of("--pin-file", samples.file(name + ".pin")));
    }

    assertThat(run(home, words.toArray())).isZero();
  }

  @Test
  void aRestoreThatTheReleaseBeganOpensWithItsPieces() throws IOException {
    List<Path> pieces = List.of(samples.file("ada.piece"), samples.file("bo.piece"));

    Map<String, byte[]> files =
        StoredRestore.open(backup("amber-.*"), samples.file("rescue"), "team", pieces);

    assertThat(StoredRestore.parties(samples.file("restore.request"))).containsExactly("amber");
    assertThat(list(shares("amber"), ".*\\.(share|lock)"))
        .hasSize(6)
        .allSatisfy(
            file -> assertThat(file).hasBinaryContent(files.get("shares/" + file.getFileName())));
  }

  private static Path backup(String pattern) throws IOException {
    return list(samples.file("usb"), pattern).get(0);
  }

  @Test
  void theCaDatabaseHasWhatTheReleaseIssued() throws IOException {
    CaDatabase database = StoredCa.open(samples.node("coordinator/journal"), samples.clock());
    Ring.KeySet ca = key(ring, "ca");
    CaDatabase.Crl crl = database.crl(ca).orElseThrow();

    assertThat(database.chain(ca).orElseThrow().certificates())
        .containsExactly(samples.der("root.pem"));
    assertThat(
            database
                .inventory()
                .search(ca, CertificateQuery.all(CertificateType.X509), "", 10)
                .certificates())
        .map(issued -> issued.entry().der())
        .containsExactlyInAnyOrder(
            samples.der("root.pem"), samples.der("www.pem"), samples.der("old.pem"));
    assertThat(crl.number()).contains(BigInteger.ONE);
    assertThat(crl.entry().der()).isEqualTo(samples.der("ca.crl"));
  }

  @Test
  void theResharingJournalNamesTheSharingThatTheRecordTook() throws IOException {
    Path file = list(samples.file("resharing"), ".*\\.reshare").get(0);
    OrderJournal order = Json.read("reshare:journal", Files.readAllBytes(file), OrderJournal.class);
    ReshareMessage.Dealt dealt = order.dealt().get(0);
    byte[] dealing = dealt.dealing().statement(dealt.run()).toByteArray();
    Ring.Party amber = ring.party("amber").orElseThrow();

    assertThat(order.key()).isEqualTo("releases");
    assertThat(amber.verify(dealing, dealt.dealing().signature().toByteArray())).isTrue();
    assertThat(order.candidates())
        .extracting(ReshareMessage.Acknowledged::keyId)
        .containsExactly(sharing("releases").keyId().octets());

    Ring before = ringAt(14);
    assertThat(before.policy().custody().reshare("releases")).isPresent();
    AutomaticRecord.check(before, samples.bytes("resharing/automatic-record.unsigned"));
  }

  @Test
  void everyNodesLogIsSound() throws IOException {
    assertThat(list(samples.node(""), ".*"))
        .hasSize(6)
        .allSatisfy(node ->
            assertThat(run(samples.home(), "audit", "verify", node, "--ring", "team")).isZero());
  }

  @Test
  void theServiceUnsealsWithTheSharesAndOpensAllItsOutputs() throws IOException {
    Path own = samples.node("service/service");
    Services.Domain domain = ring.services().domainOf("service").orElseThrow();
    Policy policy = PolicyReader.parse(PolicyReader.text(own.resolve("policy.conf")));
    try (Storage storage = Storage.files(own.resolve("store"));
        KeyShare amber = share(shares("amber"), "amber", "unwrap-main");
        KeyShare basalt = share(shares("basalt"), "basalt", "unwrap-main");
        KeyServer keys =
            KeyServer.open(
                new Roots(
                    List.of(
                        StoredRoot.open(
                            "service",
                            samples.keys("service"),
                            storage,
                            own,
                            secret ->
                                StoredSecret.open(
                                    secret, sharing("unwrap-main"), List.of(amber, basalt)))),
                    () -> 1,
                    /* askedForEarlier= */ false),
                new Domain(domain.name(), !domain.test()),
                storage,
                KeySettings.DEFAULT,
                KeySettings.DEFAULT.openEngines(),
                engine -> true,
                event -> {},
                samples.clock())) {
      Service service = new Service(OperationParts.operations(keys), policy);
      byte[] invoice = samples.bytes("invoice");

      assertThat(service.decrypt("invoice.enc", "billing archive invoice")).isEqualTo(invoice);
      assertThat(service.decrypt("invoice.rotated", "billing archive invoice")).isEqualTo(invoice);
      assertThat(service.decrypt("invoice.partner", "archive partner invoice")).isEqualTo(invoice);
      assertThat(service.decrypt("invoice.ecdh", "billing archive backup")).isEqualTo(invoice);
      assertThat(service.decrypt("invoice.bare", "billing billing invoice")).isEqualTo(invoice);
      assertThat(service.decrypt("zeros.enc", "billing archive backup"))
          .isEqualTo(new byte[1024 * 1024 + 1]);
      assertThat(service.accepts(Operation.VERIFY, "invoice", "invoice.sig")).isTrue();
      assertThat(service.accepts(Operation.VERIFY_MAC, "order", "order.mac")).isTrue();
      assertThat(keys.search(key -> key.label().equals("invoices")))
          .extracting(KeyInfo::version)
          .containsExactlyInAnyOrder(1, 2);

      Storage link = keys.rows(Catalogue.OWNER);
      Trust trust = Trust.read(samples.file("trust.jwks"));
      assertThat(LinkKeys.read(link).published()).hasSameSizeAs(trust.linkKeys());
      Catalogue catalogue = new Catalogue(link, policy.product("pump"), trust, now);
      assertThat(own.resolve("mirror").resolve(catalogue.prepare(licence(trust)).file())).exists();
      assertThat(link.list("")).hasSize(4);
    }
    assertThat(UserFile.read(own.resolve("users"))).containsOnlyKeys("demo");
  }

  private record Service(Operations operations, Policy policy) {
    /** The direction is three words: from, to and type. */
    byte[] decrypt(String file, String direction) throws IOException {
      ByteArrayOutputStream clear = new ByteArrayOutputStream();
      try (InputStream in = Files.newInputStream(samples.file(file))) {
        operations.stream(call(Operation.DECRYPT, direction), in, clear, null, Duration.ZERO);
      }
      return clear.toByteArray();
    }

    boolean accepts(Operation check, String type, String signature) throws IOException {
      Input input = new Input(samples.bytes(type), samples.bytes(signature), 0, Duration.ZERO);
      return ((Result.Verdict) operations.perform(call(check, "billing archive " + type), input))
          .valid();
    }

    private Call call(Operation operation, String direction) {
      String[] words = direction.split(" ", -1);
      return new Call(
          policy,
          Caller.named("local:demo"),
          new Sentence(operation, words[0], words[1], words[2]));
    }
  }

  @Test
  void aReleaseOpensAsABundleAndAsADelivery() throws IOException, GeneralSecurityException {
    Trust trust = Trust.read(samples.file("trust.jwks"));
    Licence licence = licence(trust);
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try (Bundle bundle = Bundle.open(samples.file("pump.bundle"))) {
      bundle.copyPackage(licence, content);
    }
    Terminal.Identity identity =
        new Terminal.Identity(
            KeyFactory.getInstance("EC")
                .generatePrivate(new PKCS8EncodedKeySpec(samples.der("P-1.key").toByteArray())),
            List.of(Certificates.read(samples.der("P-1.pem"))));
    Terminal.Grant grant =
        new Terminal(trust, identity, samples.clock()).open(samples.text("pump.delivery"), "pump");
    Path pieces = samples.node("service/service/mirror").resolve(grant.delivery().file());

    assertThat(licence.product() + " " + licence.version().text()).isEqualTo("pump 1.0");
    assertThat(content.toByteArray()).isEqualTo(samples.bytes("pump.tar"));
    assertThat(grant.licence()).isEqualTo(licence);
    assertThat(grant.latest())
        .contains(Licences.verifyLatest(samples.text("pump.latest"), trust, now));
    assertThat(StoredPieces.decrypt(grant.delivery(), Files.readAllBytes(pieces)))
        .isEqualTo(samples.bytes("pump.tar"));
    try (VersionedDirectory installed =
        VersionedDirectory.open(samples.file("installed"), () -> {})) {
      assertThat(installed.state().orElseThrow().current().sha256()).isEqualTo(licence.sha256());
    }
  }

  private static Licence licence(Trust trust) throws IOException {
    try (Bundle bundle = Bundle.open(samples.file("pump.bundle"))) {
      return Licences.verify(bundle.licence(), trust, "P-1", now);
    }
  }

  /** Verifies the document's signature and evidence. */
  private static EvidenceReport report(String document, Ring of) throws IOException {
    Octets content = Octets.of(samples.bytes(document));
    return EvidenceCheck.report(
        EvidenceFile.parse(samples.bytes(document + ".evidence")),
        of.genesis(),
        new Subject(content.length(), algorithm -> content.sha256()),
        Optional.of(Octets.of(samples.bytes(document + ".sig"))));
  }

  private static RequestState request(String name) throws IOException {
    return replay(samples.text(name + ".id"));
  }

  private static RequestState replay(String id) throws IOException {
    RequestState state = RequestState.EMPTY;
    for (RequestEvent event : events(id)) {
      state = state.apply(event, ring);
    }
    return state;
  }

  private static List<RequestEvent> events(String id) throws IOException {
    EventSerializer serializer = new EventSerializer(system.get());
    List<RequestEvent> events = new ArrayList<>();
    JournalArchive.read(
        journal,
        RequestDirectory.PREFIX + id,
        (manifest, octets) -> events.add((RequestEvent) serializer.fromBinary(octets, manifest)));
    return events;
  }

  private static Ring ringAt(long sequence) throws IOException {
    Ring then =
        Ring.pinned(Files.readString(samples.node("amber/ring.jws")).strip(), ring.genesis());
    for (long next = 1; next <= sequence; next++) {
      then.take(then.next(samples.keys("amber").records().text(next).orElseThrow()));
    }
    return then;
  }

  private static Ring.KeySet key(Ring of, String name) {
    return of.key(name).orElseThrow();
  }

  private static Ring.Agent agent(String name) {
    return ring.agent(name).orElseThrow();
  }

  private static PublicRecord sharing(String key) {
    return key(ring, key).family(Family.ADD).orElseThrow();
  }

  private static Path shares(String device) {
    return samples.node(device + "/shares");
  }

  private static Passphrase passphrase(String device) {
    return Secrets.passphrase(samples.node(device + "/keys/shares.passphrase"));
  }

  private static KeyShare share(Path in, String device, String key) throws IOException {
    String serial = ring.party(device).orElseThrow().serial();
    int index = key(ring, key).indexOf(device).orElseThrow();
    try (Passphrase passphrase = passphrase(device);
        VaultKey vault = ShareVault.vaultKey(in, key, sharing(key), passphrase, Engines.best())) {
      return ShareVault.load(in, key, serial, sharing(key), index, vault);
    }
  }
}
