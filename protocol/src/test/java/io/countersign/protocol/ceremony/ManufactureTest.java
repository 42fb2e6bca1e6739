package io.countersign.protocol.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;

/** Tests that manufacturers' certificates decide which devices and cards may take part. */
class ManufactureTest {
  private static final long ISSUED = 1_800_000_000L;
  private static final String ACME = "O=Acme";
  private static final String HSM = "O=Acme,CN=HSM 2,2.5.4.5=17";

  private final KeyPair acme = pair();
  private final KeyPair device = pair();
  private final String root = certificate(ACME, acme, ACME, acme, true, ISSUED + 9999);
  private final String made = certificate(HSM, device, ACME, acme, false, ISSUED + 9999);

  private static KeyPair pair() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (java.security.GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @SuppressWarnings("JavaUtilDate") // BouncyCastle's builder takes nothing else.
  private static String certificate(
      String subject, KeyPair key, String issuer, KeyPair signer, boolean signs, long notAfter) {
    try {
      return Octets.of(
              new X509v3CertificateBuilder(
                      new X500Name(issuer),
                      BigInteger.valueOf(notAfter),
                      new Date((ISSUED - 3600) * 1000),
                      new Date(notAfter * 1000),
                      new X500Name(subject),
                      SubjectPublicKeyInfo.getInstance(key.getPublic().getEncoded()))
                  .addExtension(Extension.basicConstraints, true, new BasicConstraints(signs))
                  .build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer.getPrivate()))
                  .getEncoded())
          .hex();
    } catch (java.io.IOException | org.bouncycastle.operator.OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Plan plan(Plan.Manufacturer... manufacturers) {
    List<String> devices = List.of("amber", "birch");
    return new Plan(
        Plan.VERSION,
        "test",
        "0".repeat(32),
        ISSUED,
        ISSUED + 5000,
        "amber",
        List.of(
            new Plan.Seat("amber", "device", "h:1"),
            new Plan.Seat("birch", "device", "h:2"),
            new Plan.Seat("office", "agents", "h:3"),
            new Plan.Seat("hub", "coordinator", "h:4", "h:5"),
            new Plan.Seat("clerk", "requester", "")),
        List.of(
            new Plan.Agent("ada", "amber", "office", List.of("swa")),
            new Plan.Agent("alan", "amber", "office", List.of("swa")),
            new Plan.Agent("ben", "birch", "office", List.of("swa")),
            new Plan.Agent("boris", "birch", "office", List.of("swa"))),
        List.of(
            new PlanKey(
                "swa",
                "admin",
                2048,
                2,
                Map.of("parallel", List.of(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256.label())),
                devices,
                Map.of("amber", 2, "birch", 2),
                false)),
        PlanGuard.NONE,
        List.of(manufacturers),
        RingBefore.NONE,
        PlanAccess.NONE);
  }

  private Plan.Manufacturer acme(String certificate, String... models) {
    return new Plan.Manufacturer("acme", certificate, List.of(models), List.of());
  }

  private Optional<Attestation> check(Plan plan, KeyPair key, String... chain) {
    Octets spki = Octets.of(key.getPublic().getEncoded());
    return Attestation.check(plan, Attestation.Kind.DEVICE, "amber", spki, List.of(chain));
  }

  private void refuses(String why, Plan plan, KeyPair key, String... chain) {
    assertThatThrownBy(() -> check(plan, key, chain))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining("ceremony:manufacturer")
        .hasMessageContaining(why);
  }

  @Test
  void anApprovedModelIsNamedWithItsSerialNumber() {
    assertThat(check(plan(acme(root, "HSM 1", "HSM 2")), device, made))
        .get()
        .hasToString("acme HSM 2 (serial 17)");
  }

  /** As cards do for keys that they make after they left the factory. */
  @Test
  void aKeyMayBeCertifiedByTheThingThatTheManufacturerCertified() {
    KeyPair later = pair();
    String thing = certificate(HSM, device, ACME, acme, true, ISSUED + 9999);
    String key = certificate("CN=slot 9a", later, HSM, device, false, ISSUED + 9999);

    assertThat(check(plan(acme(root, "HSM 2")), later, key, thing))
        .get()
        .hasToString("acme HSM 2 (serial 17)");
    refuses("not by acme", plan(acme(root, "HSM 2")), later, key, made);
  }

  @Test
  void anotherModelAnotherMakerAnotherKeyAndNoCertificateAreRefused() {
    KeyPair stranger = pair();
    String foreign = certificate(ACME, stranger, ACME, stranger, true, ISSUED + 9999);

    refuses(
        "but its model is 'HSM 2'; approved are [HSM 1]", plan(acme(root, "HSM 1")), device, made);
    refuses("not by acme", plan(acme(foreign, "HSM 2")), device, made);
    refuses("is of another key", plan(acme(root, "HSM 2")), stranger, made);
    refuses("shows 0 certificates", plan(acme(root, "HSM 2")), device);
    refuses("cannot be read", plan(acme(root, "HSM 2")), device, "00");
  }

  @Test
  void twoPeopleWithOneCardAreRefused() {
    KeyPair later = pair();
    String thing = certificate(HSM, device, ACME, acme, true, ISSUED + 9999);
    String key = certificate("CN=slot 9a", later, HSM, device, false, ISSUED + 9999);
    Plan plan = plan(acme(root, "HSM 2"));
    Map<String, Attestation> made = new HashMap<>();
    check(plan, device, thing).orElseThrow().addTo(made, "ada");

    assertThatThrownBy(() -> check(plan, later, key, thing).orElseThrow().addTo(made, "alan"))
        .hasMessageContaining("ada and alan present the same acme HSM 2 (serial 17)");
  }

  @Test
  void anExpiredCertificateIsRefused() {
    String old = certificate(HSM, device, ACME, acme, false, ISSUED - 1);

    refuses("not by acme", plan(acme(root, "HSM 2")), device, old);
    assertThatThrownBy(
            () -> plan(acme(certificate(ACME, acme, ACME, acme, true, ISSUED - 1), "HSM 2")))
        .hasMessageContaining("manufacturer acme: its certificate");
  }

  @Test
  void aPlanWithoutManufacturersWantsNothing() {
    assertThat(check(plan(), device)).isEmpty();
    refuses("none is wanted", plan(), device, made);
  }

  @Test
  void aModelsNameMayHaveAPlusOrAComma() {
    String plus = certificate("CN=HSM\\+ 2\\, rev. B", device, ACME, acme, false, ISSUED + 9999);

    for (String spelled : List.of("HSM+ 2, rev. B", "HSM\\+ 2\\, rev. B")) {
      assertThat(check(plan(acme(root, spelled)), device, plus))
          .get()
          .hasToString("acme HSM+ 2, rev. B");
    }
  }
}
