package io.countersign.deploy.compat;

import static io.countersign.deploy.compat.Samples.list;
import static io.countersign.deploy.compat.Samples.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.countersign.acme.internal.AccountReport;
import io.countersign.acme.internal.Allowance;
import io.countersign.acme.internal.StoredAcme;
import io.countersign.admin.internal.changes.party.DeviceRequest;
import io.countersign.coordinator.ArchivedRequest;
import io.countersign.coordinator.internal.ca.StoredArchive;
import io.countersign.deploy.config.ValidatorFile;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.storage.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.x509.Certificate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Everything that release 0.4.0 added to the stored formats opens with this build. {@code
 * deploy/acceptance/release/freeze-0.4.0.sh} had the release write the samples. The step {@code
 * stored/release-0.4.0} opens those that need a running ring.
 *
 * <pre>
 * Format                                 Sample                          Test
 * Escaped and ip: rules, bound audience  the nodes' records              theLastRecord...
 * Archive of requests                    journal/archive-*.journal       anArchivedRequest...
 * Archive of certificates                journal/ca-archive              theCaArchive...
 * Archive of an audit log                log/archive                     anAuditLog...
 * ACME's binding-ID and terms-ID         client/acme/acme/store          theAcmeRegistry...
 * ACME's compromised-ID and ocsp-ID      the same                        theAcmeRows...
 * ACME's archive of orders               client/acme/acme/archive        theAcmeArchive...
 * server.json, tls-port                  client/acme/acme, quay          theAcmeServer...
 * Evidence with refusals                 disputed.evidence               evidenceLists...
 * Token that names the job's key         built.evidence                  evidenceNames...
 * Request for x509 that a card signed    browsed.evidence                aCard...
 * Join request of a site                 lis.join                        aSites...
 * OpenSSH entry of the CA database       journal/ca                      the step
 * KRL with another program's entries     ca.krl                          the step
 * </pre>
 */
class Version040SamplesIT {
  @TempDir private static Path folder;
  private static Samples samples;
  private static Ring ring;
  private static Path acme;

  @BeforeAll
  static void unpack() throws IOException {
    samples = new Samples("0.4.0", "team", folder);
    ring = samples.ring();
    acme = samples.home().resolve("rings/team/client/acme/acme");
  }

  @AfterAll
  static void close() {
    samples.close();
  }

  @Test
  void theLastRecordHasTheNewRules() {
    AccessPolicy policy = ring.policy();

    assertThat(policy.limits("ca").permitted()).contains("ssh-user:corp$$005cdesk");
    assertThat(policy.limits("acme").permitted()).contains("ip:192.0.2.0/24");
    assertThat(
            policy.requester("pipeline").map(AccessPolicy.Requester::oidc).orElseThrow().claims())
        .containsEntry("aud", "countersign:" + ring.genesis().hex() + ":*");
  }

  @Test
  void anArchivedRequestGivesTheEvidenceThatTheReleaseGave() throws IOException {
    Octets id = report("old").findings().requestId();
    Path archive = list(samples.node("coordinator/journal"), "archive-.*\\.journal").get(0);

    EvidenceFile evidence =
        ArchivedRequest.evidence(archive, id, ring, samples.keys("coordinator").records())
            .orElseThrow();

    assertThat(evidence.octets()).isEqualTo(samples.bytes("old.evidence"));
  }

  @Test
  void theCaArchiveHasTheExpiredCertificates() throws IOException {
    Octets ssh =
        Octets.of(Base64.getDecoder().decode(samples.text("old-cert.pub").split(" ", -1)[1]));

    assertThat(StoredArchive.certificates(samples.node("coordinator/journal/ca-archive")))
        .containsExactlyInAnyOrder(samples.der("old.pem"), ssh, ordered("old"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"amber", "coordinator"})
  void anAuditLogVerifiesOnlyWithItsArchive(String name, @TempDir Path cold) throws IOException {
    Path node = samples.node(name);
    assertThat(run(samples.home(), "audit", "verify", "--ring=team", node)).isZero();

    Path moved = Files.move(node.resolve("log/archive"), cold.resolve(name));

    assertThat(run(samples.home(), "audit", "verify", "--ring=team", node)).isEqualTo(6);
    assertThat(run(samples.home(), "audit", "verify", "--ring=team", node, "--archive", moved))
        .isZero();
  }

  @Test
  void theAcmeRegistryHasTheBindingAndTheAccountsTerms() throws IOException {
    String binding = samples.text("shop.binding").split(" ", -1)[1];
    AccountReport report = StoredAcme.report(acme, "", samples.clock());

    assertThat(report.bindings())
        .extracting(
            AccountReport.Binding::id,
            AccountReport.Binding::uses,
            AccountReport.Binding::used,
            AccountReport.Binding::limits)
        .containsExactly(
            tuple(binding, 5, 1, new Allowance("shop", List.of("dns:shop.localhost"), 0)));
    assertThat(report.accounts())
        .extracting(
            AccountReport.Holder::id, AccountReport.Holder::binding, AccountReport.Holder::limits)
        .containsExactly(
            tuple(samples.text("account.id"), binding, new Allowance("till", List.of(), 77)));
  }

  @Test
  void theAcmeRowsHaveTheCompromisedKeyAndTheCertificatesWithOcsp() throws IOException {
    try (Storage storage = Storage.manyFiles(acme.resolve("store"))) {
      assertThat(StoredAcme.compromised(storage)).containsExactly(serial("stolen"));
      assertThat(StoredAcme.withOcsp(storage))
          .containsExactlyInAnyOrder(serial("www"), serial("stolen"));
    }
  }

  @Test
  void theAcmeArchiveNamesTheAccountOfADeletedOrder() throws IOException {
    assertThat(StoredAcme.report(acme, serial("old"), samples.clock()).certificates())
        .extracting(AccountReport.Issued::account, AccountReport.Issued::names)
        .containsExactly(tuple(samples.text("account.id"), List.of("old.shop.localhost")));
  }

  @Test
  void theAcmeServerAndItsValidatorHaveTheirSettings() throws IOException {
    assertThat(StoredAcme.lastUrl(acme.getParent(), "acme")).isEqualTo("https://localhost:20843");
    assertThat(ValidatorFile.read(samples.node("quay/validator.conf")).tlsPort()).isEqualTo(20844);
  }

  @Test
  void evidenceListsTheRefusals() throws IOException {
    assertThat(report("disputed").refusals().orElseThrow())
        .singleElement()
        .asString()
        .contains("cy", "Not tested");
    assertThat(report("old").refusals()).contains(List.of());
  }

  @Test
  void evidenceNamesAJobWhoseTokenWasBoundToItsKey() throws IOException {
    assertThat(report("built").job()).containsValue("acme/app");
  }

  @Test
  void aCardHasAskedForACertificate() throws IOException {
    EvidenceReport report = report("browsed");

    assertThat(report.findings().requestId().hex()).isEqualTo(samples.text("www.csr.id"));
    assertThat(report.findings().request().requester()).isEqualTo("web");
  }

  @Test
  void aSitesJoinRequestHasAllItsNodes() throws IOException {
    assertThat(DeviceRequest.read(samples.file("lis.join")).nodes())
        .map(node -> node.role().name())
        .containsExactly("DEVICE", "HEARTBEAT");
  }

  private static EvidenceReport report(String document) throws IOException {
    return EvidenceCheck.report(
        EvidenceFile.parse(samples.bytes(document + ".evidence")), ring.genesis());
  }

  private static Octets ordered(String host) throws IOException {
    return samples.der("lego/certificates/" + host + ".shop.localhost.crt");
  }

  private static String serial(String host) throws IOException {
    return Certificate.getInstance(ordered(host).toByteArray())
        .getSerialNumber()
        .getValue()
        .toString(16);
  }
}
