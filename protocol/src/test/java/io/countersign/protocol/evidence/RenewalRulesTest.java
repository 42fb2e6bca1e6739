package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.RingRecord.AgentEntry;
import io.countersign.protocol.evidence.RingRecord.PartyEntry;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;

/** Tests which records count as renewals, the only ones that an expired card may approve. */
class RenewalRulesTest extends PeopleRingFixture {
  private static final String RENEWAL = "renewal-1-of-test";
  private static final String ORDINARY = "record-1-of-test";

  private final RingRecord last = ring.record();
  private final AgentEntry card = entry("agent-1-1", "device-1");
  private final AgentEntry extended = card.until(card.notAfter() + 1);
  private final PartyEntry device = party("device-1");
  private final X509Certificate certificate = RecordKeys.certificate(device.name(), device.tls());

  @Test
  void aCardIsRenewedOnlyByALaterEndAndNothingElse() {
    assertThat(name(with(extended), last.parties())).isEqualTo(RENEWAL);

    assertThat(name(with(card), last.parties())).isEqualTo(ORDINARY);
    assertThat(name(with(card.until(card.notAfter() - 1)), last.parties())).isEqualTo(ORDINARY);
    assertThat(name(with(extended.revokedNow()), last.parties())).isEqualTo(ORDINARY);
    assertThat(name(with(extended.entitled(MAIN, false)), last.parties())).isEqualTo(ORDINARY);
  }

  @Test
  void aRevokedCardIsNotRenewed() {
    MADE.take(ring, change().revoke(card.name()));

    assertThat(name(with(extended.revokedNow()), last.parties())).isEqualTo("record-2-of-test");
  }

  @Test
  void aRenewalAddsAndRevokesNobody() {
    AgentEntry newcomer = Rings.agent(card, "dee", card.device(), "", card.userKey());
    PartyEntry vault = newParty("vault", Role.DEVICE, "h:1");

    assertThat(name(plus(with(extended), newcomer), last.parties())).isEqualTo(ORDINARY);
    assertThat(name(with(extended), plus(last.parties(), vault))).isEqualTo(ORDINARY);
    assertThat(name(with(extended), with(device.revokedNow()))).isEqualTo(ORDINARY);
  }

  @Test
  void aRenewalChangesNeitherKeysNorGuards() {
    List<RingRecord.KeyEntry> deleted =
        Rings.change(
            last.keys(),
            key -> key.metadata().name().equals(MAIN),
            RingRecord.KeyEntry::deletedNow);
    GuardPolicy guard =
        GuardPolicy.of(
            device.name(),
            new HeartbeatPolicy(1, List.of("beat"), Duration.ofSeconds(30), HeartbeatPolicy.NEVER));

    assertThat(name(with(extended), last.parties(), deleted, last.guards())).isEqualTo(ORDINARY);
    assertThat(name(with(extended), last.parties(), last.keys(), List.of(guard)))
        .isEqualTo(ORDINARY);
  }

  @Test
  void aCertificateIsRenewedOnlyByALaterOneForThePinnedKey() throws Exception {
    PublicKey pinned = certificate.getPublicKey();
    PublicKey other = RecordKeys.certificate("device-2", party("device-2").tls()).getPublicKey();

    assertThat(name(last.agents(), with(device.renewed(issue(pinned, 1), device.tls()))))
        .isEqualTo(RENEWAL);
    assertThat(name(last.agents(), with(device.renewed(issue(pinned, 0), device.tls()))))
        .isEqualTo(ORDINARY);
    assertThat(name(last.agents(), with(device.renewed(issue(other, 1), device.tls()))))
        .isEqualTo(ORDINARY);
  }

  @Test
  void aRenewedCertificateKeepsTheFormerOneAndTheIdentityKey() throws Exception {
    String later = issue(certificate.getPublicKey(), 1);
    PartyEntry rekeyed = withIdentity(device.name(), party("device-2").identity());

    assertThat(name(last.agents(), with(device.renewed(later, "")))).isEqualTo(ORDINARY);
    assertThat(name(last.agents(), with(rekeyed.renewed(later, device.tls())))).isEqualTo(ORDINARY);
  }

  @Test
  void aCardOutlivesItsEndOnlyForARenewalRequestToTheAdminKey() {
    Ring.Agent agent = ring.agent(card.name()).orElseThrow();

    assertThat(Renewal.cardEnd(agent, request(SWA, RENEWAL))).isEqualTo(Long.MAX_VALUE);
    assertThat(Renewal.cardEnd(agent, request(SWA, ORDINARY))).isEqualTo(card.notAfter());
    assertThat(Renewal.cardEnd(agent, request(MAIN, RENEWAL))).isEqualTo(card.notAfter());
  }

  private SigningRequest request(String key, String name) {
    return TestPurposes.request(MADE, key, Purposes.ADMIN, name, new byte[1], now).request();
  }

  /** Returns a certificate in hex that ends this many seconds after the device's current one. */
  private String issue(PublicKey key, int seconds) throws Exception {
    return Octets.of(
            new JcaX509v3CertificateBuilder(
                    certificate.getIssuerX500Principal(),
                    BigInteger.TWO,
                    certificate.getNotBefore(),
                    Date.from(certificate.getNotAfter().toInstant().plusSeconds(seconds)),
                    certificate.getSubjectX500Principal(),
                    key)
                .build(
                    new JcaContentSignerBuilder("SHA256withRSA")
                        .build(MADE.card(card.name()).getPrivate()))
                .getEncoded())
        .hex();
  }

  private List<AgentEntry> with(AgentEntry changed) {
    return Rings.change(last.agents(), card::equals, _ -> changed);
  }

  private List<PartyEntry> with(PartyEntry changed) {
    return Rings.change(last.parties(), device::equals, _ -> changed);
  }

  private static <T> List<T> plus(List<T> all, T one) {
    return Stream.concat(all.stream(), Stream.of(one)).toList();
  }

  private String name(List<AgentEntry> agents, List<PartyEntry> parties) {
    return name(agents, parties, last.keys(), last.guards());
  }

  private String name(
      List<AgentEntry> agents,
      List<PartyEntry> parties,
      List<RingRecord.KeyEntry> keys,
      List<GuardPolicy> guards) {
    return Renewal.requestName(
        ring,
        new RingRecord(
            RingRecord.VERSION,
            ring.name(),
            ring.sequence() + 1,
            ring.hash().hex(),
            last.issued(),
            parties,
            agents,
            keys,
            guards));
  }
}
