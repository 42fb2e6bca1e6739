package io.countersign.coordinator.internal.ca;

import static io.countersign.protocol.testing.TestCrls.crl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.Rings;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.FirstSignature;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.bouncycastle.asn1.x509.CRLReason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the rules of the CA database, on files. */
class CaDatabaseIT {
  private static final TestRing RING = Rings.SMALL;
  private static final Ring.KeySet KEY = RING.ring().key(TestRing.MAIN).orElseThrow();
  private static final String VALID = "2040-01-01T00:00:00Z";
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

  /** The database verifies no signature but that of a root. */
  private static final Octets SIGNATURE = Octets.of(new byte[256]);

  @TempDir private Path folder;
  private CaDatabase database;

  @BeforeEach
  void open() {
    database = new CaDatabase(new FileCaStorage(folder), folder, InstantSource.fixed(NOW));
  }

  private static SigningInput input(byte[] content) {
    String purpose = ContentKind.ofSigningInput(content).orElse(ContentKind.X509).purpose();
    SignedRequest signed = TestPurposes.request(RING, KEY.name(), purpose, "tbs", content, NOW);
    return SigningInput.of(KEY, signed, Optional.of(Octets.of(content))).orElseThrow();
  }

  private static byte[] leaf(long serial, String notAfter) {
    return TestCrls.leaf(serial, KEY.publicKey(), notAfter);
  }

  private void sign(byte[] content) throws IOException {
    database.reserve(this, input(content));
    database.record(input(content), SIGNATURE);
    database.release(this);
  }

  private Octets signRoot() throws IOException {
    byte[] root = TestCrls.root(KEY.publicKey());
    Octets signature =
        new FirstSignature(RING.dealing(KEY.name()), Engines.best(), new SecureRandom())
            .sign(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, root)
            .octets();
    database.record(input(root), signature);
    return database.chain(KEY).orElseThrow().certificates().get(0);
  }

  private void assertRefused(byte[] content, String check, String detail) {
    assertThatThrownBy(() -> database.reserve("another", input(content)))
        .hasMessageStartingWith(check)
        .hasMessageContaining(detail);
  }

  private long newest() throws IOException {
    return database.crl(KEY).orElseThrow().number().orElseThrow().longValue();
  }

  @Test
  void aCrlMustHaveAHigherNumberAndKeepEveryRevocation() throws IOException {
    signRoot();
    sign(crl(5, 10, 11));

    assertRefused(crl(5, 10, 11, 12), "ca:crl-order", "already signed number 5");
    assertRefused(crl(6, 10, 12), "ca:crl-order", "serial b");
    assertRefused(crl(6, CRLReason.removeFromCRL, LongStream.of(10, 11)), "ca:crl-order", "drops");
    sign(crl(5, 10, 11));
    sign(crl(9, 12, 11, 10));
    sign(crl(TestCrls.UNNUMBERED));
    assertThat(newest()).isEqualTo(9);
  }

  @Test
  void aCrlIsBeingSignedFromItsReservationUntilItsRelease() throws IOException {
    signRoot();
    database.reserve("leaf", input(leaf(7, VALID)));
    assertThat(database.isSigningCrl(KEY)).isFalse();
    database.reserve(this, input(crl(1)));
    assertThat(database.isSigningCrl(KEY)).isTrue();
    database.release(this);
    assertThat(database.isSigningCrl(KEY)).isFalse();
  }

  @Test
  void anAcmeServerMustNameTheIssuerOfTheChain() throws IOException {
    Octets root = signRoot();
    KeyChain chain = database.chain(KEY).orElseThrow();
    Function<Octets, AcmeIssuer> asked =
        issuer ->
            AcmeIssuer.in(Octets.of(Json.write(Map.of("step", "finalize", "issuer", issuer))))
                .orElseThrow();
    byte[] signedAgain = root.toByteArray();
    signedAgain[signedAgain.length - 1] ^= 1;
    var leaf = input(leaf(10, VALID));
    Octets otherName =
        leaf.finished(leaf.certificate().orElseThrow().getSignature(), SIGNATURE).der();

    asked.apply(Octets.of(signedAgain)).requireOf(chain);
    assertThatThrownBy(() -> asked.apply(otherName).requireOf(chain))
        .hasMessageContaining("another issuer");
    assertThatThrownBy(() -> asked.apply(SIGNATURE).requireOf(chain))
        .hasMessageContaining("cannot be read");
    assertThat(AcmeIssuer.in(Octets.of(Json.write(Map.of("step", "challenge"))))).isEmpty();
  }

  @Test
  void aHoldAndAnExpiredCertificateMayBeDropped() throws IOException {
    signRoot();
    sign(leaf(10, "2029-12-31T00:00:00Z"));
    sign(leaf(11, VALID));
    sign(crl(1, CRLReason.certificateHold, LongStream.of(7)));
    sign(crl(2, 10, 11));

    assertRefused(crl(3, 10), "ca:crl-order", "serial b");
    sign(crl(3, 11));
    assertThat(newest()).isEqualTo(3);
  }

  @Test
  void onlyOneCrlAndOneCertificateOfASerialAreSignedAtATime() throws IOException {
    signRoot();
    database.reserve("first", input(crl(1, 10)));
    database.reserve("second", input(leaf(10, VALID)));

    assertRefused(crl(2, 11), "ca:crl-order", "is signing another CRL");
    assertRefused(leaf(10, "2041-01-01T00:00:00Z"), "ca:serial", "is signing another");
    sign(leaf(11, VALID));
    database.release("first");
    sign(crl(2, 11));
    assertThat(newest()).isEqualTo(2);
  }

  @Test
  void aSerialIsNotUsedForOtherContent() throws IOException {
    signRoot();
    sign(leaf(10, VALID));
    sign(leaf(10, VALID));

    assertRefused(leaf(10, "2041-01-01T00:00:00Z"), "ca:serial", "serial a");
    assertThat(
            database
                .inventory()
                .search(KEY, CertificateQuery.all(CertificateType.X509), "", 10)
                .certificates())
        .hasSize(2);
  }

  @Test
  void aCommittedInputIsHeldWithoutACheck() throws IOException {
    signRoot();
    database.hold("certificate", input(leaf(10, VALID)));
    database.hold("crl", input(crl(1, 10)));

    assertRefused(leaf(10, "2041-01-01T00:00:00Z"), "ca:serial", "is signing another");
    assertRefused(crl(1, 11), "ca:crl-order", "is signing another CRL");
  }

  @Test
  void aStoredSignatureIsNeverReplaced() throws IOException {
    Octets later = Octets.of(new byte[128]);
    for (byte[] content : List.of(leaf(10, VALID), crl(1))) {
      SigningInput first = input(content);
      Octets otherId = first.id().sha256();
      database.record(first, SIGNATURE);
      database.record(first, later);
      database.record(new SigningInput(KEY, otherId, first.request(), first.content()), later);
    }

    assertThat(
            List.of(
                database.certificate(KEY, BigInteger.TEN).orElseThrow().entry(),
                database.crl(KEY).orElseThrow().entry()))
        .extracting(entry -> SignedDer.of(entry.der()).signature())
        .containsExactly(SIGNATURE, SIGNATURE);
    assertThat(
            database
                .inventory()
                .search(KEY, CertificateQuery.all(CertificateType.X509), "", 10)
                .certificates())
        .hasSize(1);
  }

  @Test
  void aKeyWithoutAChainIsRefusedNothingAndAllItsCertificatesAreListed() throws IOException {
    sign(leaf(10, VALID));
    sign(leaf(10, "2041-01-01T00:00:00Z"));
    sign(leaf(-3, VALID));
    sign(crl(2, 10));
    sign(crl(1));
    open();

    CaDatabase.Page first =
        database.inventory().search(KEY, CertificateQuery.all(CertificateType.X509), "", 2);
    CaDatabase.Page last =
        database
            .inventory()
            .search(KEY, CertificateQuery.all(CertificateType.X509), first.next().orElseThrow(), 2);
    assertThat(first.certificates()).extracting(c -> c.serial().intValue()).containsExactly(10, 10);
    assertThat(last.certificates()).extracting(c -> c.serial().intValue()).containsExactly(-3);
    assertThat(last.next()).isEmpty();
    assertThat(database.chain(KEY)).isEmpty();
    assertThat(newest()).isEqualTo(2);
  }

  @Test
  void whatASignatureDoesNotMakeValidIsNotStored() throws IOException {
    byte[] otherHash = crl(1, 10);
    otherHash[new String(otherHash, StandardCharsets.ISO_8859_1).indexOf("\1\1\13") + 2]++;
    sign(otherHash);
    sign(
        Certificates.signed(Octets.of(leaf(9, VALID)), Certificates.RS256, new byte[9])
            .toByteArray());

    assertThat(database.crl(KEY)).isEmpty();
    assertThat(
            database
                .inventory()
                .search(KEY, CertificateQuery.all(CertificateType.X509), "", 1)
                .certificates())
        .isEmpty();
  }

  @Test
  void aChainMustBeForTheKeyAndHangTogether() throws IOException {
    Octets root = signRoot();
    sign(leaf(10, VALID));
    Octets unsigned = database.certificate(KEY, BigInteger.TEN).orElseThrow().entry().der();

    new KeyChain(List.of(root, root)).requireOf(KEY);
    assertThatThrownBy(() -> new KeyChain(List.of(root)).requireOf(RING.ring().swa()))
        .hasMessageContaining("not for key swa");
    assertThatThrownBy(() -> new KeyChain(List.of(unsigned, root)).requireOf(KEY))
        .hasMessageContaining("certificate 1 is not issued by certificate 2");
    assertThatThrownBy(() -> new KeyChain(List.of(SIGNATURE)).requireOf(KEY))
        .hasMessageContaining("not an X.509 certificate");
    assertThatThrownBy(() -> new KeyChain(List.of()).requireOf(KEY))
        .hasMessageStartingWith("ca:chain");
  }

  @Test
  void aDamagedCrlIsNotTakenForNone() throws IOException {
    signRoot();
    sign(crl(1, 10));
    Path file = folder.resolve("ca").resolve(Ring.serial(KEY.publicKey())).resolve("crl");
    byte[] stored = Files.readAllBytes(file);
    stored[stored.length / 2] ^= 1;
    Files.write(file, stored);

    assertThatThrownBy(() -> sign(crl(2)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("damaged");
  }

  @Test
  void movesToAnotherStorageOnce(@TempDir Path other) throws IOException {
    signRoot();
    sign(crl(1, 10));
    FileCaStorage target = new FileCaStorage(other);
    database = new CaDatabase(target, folder, InstantSource.fixed(NOW));
    assertThat(
            database
                .inventory()
                .search(KEY, CertificateQuery.all(CertificateType.X509), "", 9)
                .certificates())
        .isEmpty();

    assertThat(new FileCaStorage(folder).moveTo(target)).isEqualTo(4);
    assertThat(new FileCaStorage(folder).moveTo(target)).isZero();
    database.inventory().imported();
    assertThat(
            database
                .inventory()
                .search(KEY, CertificateQuery.all(CertificateType.X509), "", 9)
                .certificates())
        .hasSize(1);
    assertRefused(crl(2), "ca:crl-order", "serial a");
    assertThat(database.certificate(KEY, BigInteger.ONE)).isPresent();
  }

  @Test
  void aFloodOfImportsKeepsTheChainThatItReplaced() throws IOException {
    KeyChain genuine = new KeyChain(List.of(signRoot()));
    database.replaceChain(KEY, genuine);
    assertThat(database.formerChains(KEY)).isEmpty();
    for (int length = 1; length <= 70; length++) {
      database.replaceChain(KEY, new KeyChain(List.of(Octets.of(new byte[length]))));
    }
    open();
    assertThat(database.formerChains(KEY)).map(FormerChain::chain).hasSize(64).endsWith(genuine);
  }

  @Test
  void theLastChainsAreKeptHoweverManyAreRecent() throws IOException {
    for (int length = 1; length <= 70; length++) {
      database.replaceChain(KEY, new KeyChain(List.of(Octets.of(new byte[length]))));
      if (length > 2) {
        assertThat(database.formerChains(KEY))
            .map(FormerChain::chain)
            .contains(new KeyChain(List.of(Octets.of(new byte[length - 2]))));
      }
    }
  }
}
