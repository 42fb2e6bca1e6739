package io.countersign.assessment.internal.findings;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.AcmeServerReport;
import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.assessment.internal.facts.AuthorityFacts.Acme;
import io.countersign.assessment.internal.facts.AuthorityFacts.Authority;
import io.countersign.assessment.internal.facts.AuthorityFacts.Chain;
import io.countersign.assessment.internal.facts.AuthorityFacts.Crl;
import io.countersign.assessment.internal.facts.AuthorityFacts.Served;
import io.countersign.assessment.internal.facts.AuthorityFacts.Stored;
import io.countersign.assessment.internal.facts.AuthorityFacts.Terms;
import io.countersign.assessment.internal.facts.DatabaseView;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.protocol.evidence.internal.limits.CaUrls;
import io.countersign.protocol.internal.inventory.CopyStanding;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuthorityFindingsTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final AcmeServerReport SERVER = server(80, false);

  /** A key that is healthy until a test changes it. */
  private static final class Key {
    final String name;
    List<String> purposes = List.of("x509", "crl");
    Optional<Duration> maxLifetime = Optional.empty();
    Optional<Chain> chain;
    Optional<Crl> crl = Optional.of(crl(-1, 29));
    CopyStanding copies = CopyStanding.NONE;
    boolean readable = true;
    Observed<List<String>> ahead = Observed.of(List.of());
    Optional<Observed<Served>> served = Optional.empty();
    Optional<Observed<Acme>> acme = Optional.empty();

    Key(String name, String signer, int days) {
      this.name = name;
      this.chain =
          Optional.of(
              new Chain("CN=" + name + " CA", day(days), day(days), signer, Optional.empty()));
    }

    Authority facts() {
      Optional<CaUrls> urls = served.map(any -> new CaUrls("http://pki.test", name));
      return new Authority(
          new Terms(name, purposes, maxLifetime, urls, acme.isPresent()),
          readable ? Observed.of(new Stored(chain, crl)) : Observed.unknown("no answer"),
          Optional.of(
              new Observed<>(
                  ahead.value().map(names -> new AuthorityFacts.Compared(names, copies)),
                  ahead.why())),
          served,
          acme);
    }
  }

  private final Key root = new Key("root", "root", 3000);

  private static Instant day(int days) {
    return NOW.plus(Duration.ofDays(days));
  }

  private static Crl crl(int from, int until) {
    return new Crl(Octets.of(new byte[] {(byte) from}), day(from), Optional.of(day(until)));
  }

  private static AcmeServerReport server(int days, boolean selfSigned) {
    return new AcmeServerReport("front", day(days).getEpochSecond(), selfSigned);
  }

  private static Key acme(int days, AcmeServerReport server) {
    Key key = new Key("acme", "root", days);
    key.maxLifetime = Optional.of(Duration.ofDays(30));
    key.acme =
        Optional.of(Observed.of(new Acme(3, 3, 2, Map.of(), List.of(), Optional.of(server))));
    return key;
  }

  private static List<Finding> found(Key... keys) {
    return AuthorityFindings.of(
        new AuthorityFacts(Stream.of(keys).map(Key::facts).toList(), false), NOW);
  }

  /** Requires exactly one finding, and returns the commands of its cure. */
  private static List<String> only(String expected, Key... keys) {
    List<Finding> all = found(keys);
    assertThat(all)
        .map(one -> one.cause() + ", " + one.subject() + ", " + one.state().label())
        .containsExactly(expected);
    return all.get(0).cure().stream()
        .filter(step -> !step.command().isEmpty())
        .map(step -> step.line().replaceFirst("countersign ", ""))
        .toList();
  }

  @Test
  void aChainIsAnnouncedAMonthBeforeCertificatesGetShorter() {
    assertThat(found(root, acme(61, SERVER))).isEmpty();
    assertThat(only("ca-certificate-expiring, authority acme, advice", root, acme(59, SERVER)))
        .containsExactly("ca init --renew --key acme --days 1825 -o acme-2030-01-01.pem");
  }

  @Test
  void anAcmeKeyStopsTwoHoursBeforeItsChainEnds() {
    Key acme = acme(1, SERVER);
    Instant end = NOW.plus(Duration.ofHours(1));
    acme.chain = Optional.of(new Chain("CN=acme", end, end, "root", Optional.empty()));
    only("ca-certificate-expired, authority acme, needs-step", root, acme);
    acme.acme = Optional.empty();
    only("ca-certificate-expiring, authority acme, advice", root, acme);
  }

  @Test
  void anExpiredRootIsOneFindingWhoseCureRenewsItsSubordinatesToo() {
    assertThat(
            only(
                "ca-certificate-expired, authority root, needs-step",
                acme(-1, SERVER),
                new Key("root", "root", -1)))
        .containsExactly(
            "ca init --renew --key root -o root-2030-01-01.pem",
            "ca init --renew --key acme --days 1825 -o acme-2030-01-01.pem");
  }

  @Test
  void aForeignParentNeedsARequestWhichTheKeyMustBeAllowedToSign() {
    Key sub = new Key("sub", "", -1);
    String expired = "ca-certificate-expired, authority sub, needs-step";
    assertThat(only(expired, sub))
        .containsExactly(
            "key purposes sub x509 crl csr",
            "ca csr --key sub --subject \"CN=sub CA\" -o sub-2030-01-01.csr",
            "ca import sub-2030-01-01.pem --key sub");
    sub.purposes = List.of("x509", "crl", "csr");
    assertThat(only(expired, sub)).hasSize(2);
    sub.chain = Optional.of(new Chain("CN=sub", day(-1), day(900), "", Optional.empty()));
    assertThat(only(expired, sub)).noneMatch(line -> line.contains("csr"));
  }

  @Test
  void anSshAuthorityRecoversAsAKrlWhichNeverExpires() {
    Key ssh = new Key("login", "", 0);
    ssh.purposes = List.of("ssh", "crl");
    ssh.chain = Optional.empty();
    ssh.crl = Optional.of(crl(-90, -60));
    assertThat(found(ssh)).isEmpty();
    ssh.ahead = Observed.of(List.of("amber"));
    assertThat(only("ca-database-behind, authority login, needs-step", ssh))
        .containsExactly("ca crl --ssh --recover --key login");
  }

  @Test
  void aDatabaseThatIsBehindExplainsItsExpiredCrl() {
    root.crl = Optional.of(crl(-31, -1));
    assertThat(only("crl-expired, authority root, needs-step", root))
        .containsExactly("ca crl --key root");
    root.ahead = Observed.of(List.of("amber"));
    root.purposes = List.of("x509", "crl", "ssh");
    assertThat(only("ca-database-behind, authority root, needs-step", root))
        .containsExactly("ca crl --recover --key root", "ca crl --ssh --fetch --key root");
    root.chain = Optional.empty();
    assertThat(only("ca-database-lost, authority root, needs-step", root))
        .startsWith("ca import CHAIN --key root");
  }

  @Test
  void copiesThatAreNotReadOrNotKeptAreReported() {
    List<String> none = List.of();
    List<String> some = List.of("amber", "basalt");
    root.copies = new CopyStanding(some, some, none, none, none, none, false);
    only("ca-database-rebuilding, authority root, unknown", root);
    root.copies = new CopyStanding(none, some, none, none, none, none, false);
    only("ca-copies-unread, authority root, unknown", root);
    root.copies = new CopyStanding(none, none, some, none, none, none, false);
    only("ca-copies-failing, authority root, advice", root);
    root.copies = new CopyStanding(none, none, none, none, none, none, true);
    only("ca-inventory-partial, authority root, advice", root);
    root.copies = new CopyStanding(none, none, none, none, some, List.of("x509 7 at amber"), false);
    only("ca-certificates-missing, authority root, advice", root);
    root.copies = new CopyStanding(none, none, none, some, none, none, false);
    root.chain = Optional.empty();
    assertThat(only("ca-database-lost, authority root, needs-step", root))
        .containsExactly("ca import CHAIN --key root");
  }

  @Test
  void theNewestCrlMustBeTheOneThatIsServed() {
    root.served = Optional.of(Observed.of(new Served(root.crl, "")));
    assertThat(found(root)).isEmpty();
    root.crl = Optional.of(crl(-21, 9));
    only("crl-unpublished, authority root, needs-step", root);
    root.served = Optional.of(Observed.of(new Served(root.crl, "")));
    only("crl-expiring, authority root, advice", root);
    root.crl = Optional.empty();
    only("crl-unpublished, authority root, needs-step", root);
  }

  @Test
  void whatIsUnknownIsNotGood() {
    root.served = Optional.of(Observed.unknown("no answer"));
    only("crl-unknown, authority root, unknown", root);
    root.served = Optional.empty();
    root.ahead = Observed.unknown("no answer");
    only("crl-unknown, authority root, unknown", root);
    Key acme = acme(900, SERVER);
    acme.acme = Optional.of(Observed.unknown("no answer"));
    only("validators-unknown, authority acme, unknown", acme);
    root.readable = false;
    acme.readable = false;
    only("ca-database-unknown, CA database, unknown", root, acme);
    assertThat(AuthorityFindings.of(new AuthorityFacts(List.of(root.facts()), true), NOW))
        .map(Finding::cause)
        .containsExactly("ca-database-away");
  }

  @Test
  void tooFewValidatorsNeedAStepAtEachOfThem() {
    Key acme = acme(900, SERVER);
    Optional<AcmeServerReport> server = Optional.of(SERVER);
    acme.acme = Optional.of(Observed.of(new Acme(2, 3, 2, Map.of(), List.of("b"), server)));
    assertThat(found(acme)).isEmpty();
    acme.acme =
        Optional.of(Observed.of(new Acme(1, 3, 2, Map.of("a", "no file"), List.of("b"), server)));
    only("validators-too-few, authority acme, needs-step", acme);
    assertThat(found(acme).get(0).cure()).map(Step::node).containsExactly("a", "b");
  }

  @Test
  void findingsOutlastAFailedSurvey() {
    Key acme = acme(900, server(-1, false));
    acme.ahead = Observed.of(List.of("amber"));
    AuthorityFacts known = new AuthorityFacts(List.of(acme.facts()), false);
    acme.readable = false;
    acme.ahead = Observed.unknown("no answer");
    acme.acme = Optional.of(Observed.unknown("no answer"));
    AuthorityFacts failed = new AuthorityFacts(List.of(acme.facts()), false);

    assertThat(AuthorityFindings.of(failed.or(failed.or(known)), NOW))
        .map(Finding::cause)
        .containsExactlyInAnyOrder(
            "ca-database-unknown", "ca-database-behind", "acme-tls-expired", "validators-unknown");
    AuthorityFacts cured = new AuthorityFacts(List.of(acme(900, SERVER).facts()), false);
    assertThat(AuthorityFindings.of(cured.or(known), NOW)).isEmpty();
  }

  @Test
  void aSitesServersAreStartedAndReadThroughSystemd() {
    Key acme = acme(900, SERVER);
    acme.acme =
        Optional.of(Observed.of(new Acme(1, 3, 2, Map.of(), List.of("b"), Optional.empty())));
    root.served = Optional.of(Observed.of(Served.none("does not answer")));
    AuthorityFacts facts =
        new AuthorityFacts(
            List.of(root.facts(), acme.facts(), acme(900, server(-1, true)).facts()), false);

    assertThat(
            AuthorityFindings.of(facts, NOW, /* onSites= */ true).stream()
                .map(Finding::sentence)
                .toList()
                .toString())
        .contains(
            "'sudo systemctl enable --now countersign@b' (on the machine of b)",
            "'sudo systemctl enable --now countersign-serve@acme'",
            "'sudo systemctl enable --now countersign-serve@ca'",
            "'sudo journalctl -u countersign-serve@acme'");
  }

  @Test
  void aDatabaseServersCureIsACommandForItsHost() {
    DatabaseView view =
        new DatabaseView(
            List.of(
                new DatabaseView.Member("fra.test:5432", DatabaseView.SILENT, "", 0, 0, 0),
                new DatabaseView.Member("ams.test:5432", DatabaseView.DETACHED, "", 0, 0, 0)));

    assertThat(DatabaseFindings.of(Observed.of(view), NOW))
        .flatMap(Finding::cure)
        .map(step -> step.on() + ": " + step.shell())
        .contains(
            "fra.test: sudo systemctl enable --now etcd patroni",
            "ams.test: sudo patronictl -c /etc/patroni/config.yml reinit countersign ams.test");
  }

  @Test
  void theAcmeServersOwnCertificateIsJudged() {
    only("acme-tls-expired, ACME server of acme, needs-step", acme(900, server(-1, false)));
    only("acme-tls-expiring, ACME server of acme, advice", acme(900, server(10, false)));
    assertThat(found(acme(900, server(10, true)))).isEmpty();
    Key acme = acme(900, SERVER);
    acme.acme = Optional.of(Observed.of(new Acme(3, 3, 2, Map.of(), List.of(), Optional.empty())));
    only("acme-server-silent, ACME server of acme, unknown", acme);
  }

  @Test
  void anUnapprovedChainIsAdviceWithItsCure() {
    Octets top = Octets.of(new byte[] {1, 2});
    root.chain = Optional.of(new Chain("CN=root", day(900), day(900), "", Optional.of(top)));
    assertThat(only("ca-chain-unapproved, authority root, advice", root))
        .containsExactly(
            "ca chain --key root -o root-chain-2030-01-01.pem",
            "ca import root-chain-2030-01-01.pem --key root");
  }
}
