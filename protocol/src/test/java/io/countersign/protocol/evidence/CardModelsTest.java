package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.AccessPolicy.Manufacturer;
import io.countersign.protocol.evidence.AccessPolicy.Model;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.form.CardSignature;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that new cards must be of a model that the record approves. */
class CardModelsTest extends PeopleRingFixture {
  private static final String ACME = "O=Acme";
  private static final String KEY5 = "CN=Key 5";

  private KeyPair acme;

  @BeforeEach
  void approveOneModel() throws Exception {
    handOver();
    acme = pair();
    take(
        approving(
            certificate(ACME, acme.getPublic(), ACME, acme), new Model("Key 5", "FIPS 140-3")));
  }

  private RingChange approving(String root, Model... cards) {
    return policy(p ->
        p.withManufacturers(List.of(new Manufacturer("acme", root, List.of(cards), List.of()))));
  }

  private static KeyPair pair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return generator.generateKeyPair();
  }

  private String certificate(String subject, PublicKey key, String issuer, KeyPair signer)
      throws IOException, OperatorCreationException {
    return Octets.of(
            new JcaX509v3CertificateBuilder(
                    new X500Name(issuer),
                    BigInteger.ONE,
                    Date.from(now.minusSeconds(3600)),
                    Date.from(now.plusSeconds(3600)),
                    new X500Name(subject),
                    key)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                .build(
                    new JcaContentSignerBuilder(
                            signer.getPublic().getAlgorithm().equals("RSA")
                                ? "SHA256withRSA"
                                : "SHA256withECDSA")
                        .build(signer.getPrivate()))
                .getEncoded())
        .hex();
  }

  /** Adds a person whose key a unit certified, which a maker certified as a model. */
  private RingChange add(String name, KeyPair unit, String model, KeyPair maker)
      throws IOException, OperatorCreationException {
    people.enrol(name);
    List<String> chain =
        List.of(
            certificate("CN=slot", people.card(name).getPublic(), model, unit),
            certificate(model, unit.getPublic(), ACME, maker));
    return card(change(), name, enrolAgain(name, name, freshKey(), chain), "", DEVICES, BOTH);
  }

  @Test
  void aNewCardNeedsTheChainOfAnApprovedModel() throws Exception {
    KeyPair unit = pair();
    refused("ring-record:manufacturer", people.add(change(), "dee", DEVICES));
    refused("not by acme", add("dee", unit, KEY5, pair()));
    refused("its model is 'Key 4'", add("dee", unit, "CN=Key 4", acme));

    take(add("dee", unit, KEY5, acme));
    refused("dee and eve present the same card", add("eve", unit, KEY5, acme));
  }

  @Test
  void aNewDeviceNeedsTheChainOfAnApprovedModel() throws Exception {
    String root = ring.policy().manufacturers().get(0).certificate();
    Manufacturer maker = new Manufacturer("acme", root, List.of(), List.of(new Model("Key 5", "")));
    take(policy(p -> p.withManufacturers(List.of(maker))));
    KeyPair unit = pair();

    refused("shows 0 certificates", change().put(newParty("vault", Role.DEVICE, "h:1")));
    take(addDevice("vault", "h:1", unit));
    refused("vault and safe are the same unit", addDevice("safe", "h:2", unit));
  }

  @Test
  void theCardOfARevokedPersonMayGoToAnother() throws Exception {
    KeyPair unit = pair();
    take(add("dee", unit, KEY5, acme));
    take(add("eve", unit, KEY5, acme).revoke("dee"));

    assertThat(ring.agent("eve")).isPresent();
  }

  @Test
  void aUnitIsTakenOnlyByItsOwnUnrevokedDevice() throws Exception {
    String root = ring.policy().manufacturers().get(0).certificate();
    Manufacturer maker = new Manufacturer("acme", root, List.of(), List.of(new Model("Key 5", "")));
    take(policy(p -> p.withManufacturers(List.of(maker))));
    KeyPair unit = pair();
    take(addDevice("vault", "h:1", unit));

    take(addDevice("safe", "h:2", pair()));
    take(addDevice("chest", "h:3", unit).revoke("vault"));
    take(change().put(newParty("beat", Role.HEARTBEAT, "h:4")));

    assertThat(ring.policy().custody().origins())
        .extracting(Custody.Origin::device)
        .containsExactly("vault", "safe", "chest");
  }

  private RingChange addDevice(String name, String address, KeyPair unit) throws Exception {
    PublicKey identity = pair().getPublic();
    RingRecord.PartyEntry p = newParty(name, Role.DEVICE, address);
    String spki = Octets.of(identity.getEncoded()).hex();
    List<String> chain =
        List.of(
            certificate("CN=slot", identity, KEY5, unit),
            certificate(KEY5, unit.getPublic(), ACME, acme));
    return change()
        .put(
            new RingRecord.PartyEntry(
                name, p.role(), address, spki, p.agreement(), p.tls(), "", false))
        .custody(custody -> custody.with(new Custody.Origin(name, chain)));
  }

  @Test
  void aManufacturerIsWellFormed() {
    String root = ring.policy().manufacturers().get(0).certificate();
    refused("not X.509", approving("00", new Model("Key 5", "")));
    refused("no approved model", approving(root));
    refused("no control characters", approving(root, new Model("Key 5", "a\nb")));
  }

  private String root() {
    return ring.policy().manufacturers().get(0).certificate();
  }

  @Test
  void aSecurityCertificateIsTheManufacturersAndStatesTheModelAndStandard() throws Exception {
    String subject = KEY5 + ",2.5.4.13=Level 3";
    String good = certificate(subject, acme.getPublic(), ACME, acme);
    Map.of(
            "not by acme",
            certificate(subject, acme.getPublic(), ACME, pair()),
            "does not carry the key of acme",
            certificate(subject, pair().getPublic(), ACME, acme),
            "needs the subject",
            root(),
            "cannot be read",
            "0x")
        .forEach((why, bad) ->
            refused(why, approving(root(), new Model("Key 5", "Level 3", bad, false))));
    refused(
        "certifies 'Key 5' to 'Level 3'",
        approving(root(), new Model("Key 5", "Level 4", good, false)));
    refused(
        "certifies 'Key 5' to 'Level 3'",
        approving(root(), new Model("Key 4", "Level 3", good, false)));
    assertThat(ring.formatVersion()).isEqualTo(3);
    assertThat(Json.write(new Model("a", "")))
        .asString()
        .isEqualTo("{\"name\":\"a\",\"standard\":\"\"}");

    Model model = new Model("Key 5", "Level 3", good, true);
    take(approving(root(), model));
    assertThat(ring.formatVersion()).isEqualTo(4);
    assertThat(ring.policy().manufacturers().get(0).cards()).containsExactly(model);
    refused("must sign with its certified key too", add("dee", pair(), KEY5, acme));
  }

  private Jws.Signer both(String user, String unit) {
    return new CardSignature.Signer(people.signer(user), people.signer(unit));
  }

  @Test
  void aCardThatEnrolsWithBothKeysCountsOnlyWithBoth() throws Exception {
    people.enrol("unit");
    KeyPair unit = people.card("unit");
    List<String> chain =
        List.of(
            certificate("CN=slot", people.card("ada").getPublic(), KEY5, unit),
            certificate(KEY5, unit.getPublic(), ACME, acme));
    Enrolment enrolment = Enrolment.verified(enrolAgain("ada", "ada", freshKey(), chain));
    assertThatThrownBy(() -> Enrolment.verified(enrolment.sign(both("ada", "bo"))))
        .hasMessageContaining("did not sign");

    SignedRequest request = MADE.adminRequest(new byte[1], now);
    Approval approval = people.approve(ring, "ada", "device-1", request, "").approval();
    String serial = ring.agent("ada").orElseThrow().serial();
    Consumer<Jws.Signer> approve =
        signer ->
            SignedApproval.verified(
                SignedApproval.sign(approval, serial, signer).jws().text(),
                request,
                ring,
                ring.party("device-1").orElseThrow(),
                now);
    Consumer<Jws.Signer> state =
        signer ->
            Statement.verified(
                Statement.of("ada", Statement.APPROVE, "bo", "", request, now).sign(serial, signer),
                request,
                ring,
                now);
    assertThatThrownBy(() -> approve.accept(both("ada", "unit")))
        .hasMessageContaining("enrolled without");

    take(card(change(), "ada", enrolment.sign(both("ada", "unit")), "", DEVICES, BOTH));
    assertThat(ring.formatVersion()).isEqualTo(4);
    Jws.Signer replay =
        new CardSignature.Signer(
            people.signer("ada"), bytes -> people.signer("unit").sign(new byte[1]));
    for (Consumer<Jws.Signer> act : List.of(approve, state)) {
      act.accept(both("ada", "unit"));
      for (Jws.Signer bad : List.of(people.signer("ada"), both("ada", "bo"), replay)) {
        assertThatThrownBy(() -> act.accept(bad)).hasMessageContaining("did not sign");
      }
      assertThatThrownBy(() -> act.accept(both("bo", "unit")))
          .hasMessageContaining("does not verify");
    }
    assertThat(CardSignature.TYPES).contains(DelegationCertificate.TYPE);
  }

  @Test
  void aHotStandbyIsAUnitOfItsOwnOfAnApprovedDeviceModel() throws Exception {
    String root = ring.policy().manufacturers().get(0).certificate();
    take(
        policy(p ->
            p.withManufacturers(
                List.of(
                    new Manufacturer("acme", root, List.of(), List.of(new Model("Key 5", "")))))));
    KeyPair unit = pair();

    refused("its model is", hotStandby("spare", "device-1", unit, "CN=Key 4"));
    take(hotStandby("spare", "device-1", unit, KEY5));
    refused("same unit", hotStandby("other", "device-2", unit, KEY5));
    refused("same unit", addDevice("garnet", "127.0.0.1:9999", unit));
  }

  private RingChange hotStandby(String name, String device, KeyPair unit, String model)
      throws IOException, OperatorCreationException {
    people.enrol(name);
    List<String> chain =
        List.of(
            certificate("CN=slot", people.card(name).getPublic(), model, unit),
            certificate(model, unit.getPublic(), ACME, acme));
    Custody.Copy copy = CopyEntries.hot(ring, device, enrolAgain(name, name, freshKey(), chain));
    return change().custody(custody -> custody.with(copy));
  }
}
