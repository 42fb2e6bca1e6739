package io.countersign.client.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ClientException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.ca.internal.ChainMemory;
import io.countersign.client.ca.internal.Searches;
import io.countersign.client.internal.LocalSigner;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the import of chains, and what a client accepts from its coordinator afterwards. */
class ChainImportIT {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final Duration YEAR = Duration.ofDays(365);
  private static final String CHAIN = "/v1/keys/ca/chain";
  private static final LocalSigner PARENT = new LocalSigner(3);
  private static final LocalSigner STRANGER = new LocalSigner(4);

  private final FakeRing ring = new FakeRing();
  private final List<X509Certificate> genuine = under(PARENT);
  private final List<X509Certificate> forged = under(STRANGER);

  @TempDir private Path requester;

  @BeforeEach
  void useDirectory() {
    ring.directory = Optional.of(requester);
  }

  @Test
  void nothingIsStoredUntilTheRepeatedImportFindsItsApproval() throws Exception {
    ring.approving = false;
    assertThat(on("ca").chainImport(genuine, false).run(Duration.ZERO).value()).isEmpty();
    assertThatThrownBy(() -> on("ca").importChain(genuine, false)).hasMessageContaining("waits");
    assertThat(ring.stored).doesNotContainKey(CHAIN);

    ring.approving = true;
    assertThat(on("ca").importChain(genuine, false)).isEqualTo(genuine);
    assertThat(on("ca").importChain(genuine, false)).isEqualTo(genuine);

    assertThat(ring.requestKeys).containsExactly("ca");
    assertThat(warnings("ca")).isEmpty();
  }

  @Test
  void aWaitingImportIsReplacedOnceALaterOneIsStored() throws Exception {
    ring.approving = false;
    assertThat(on("ca").chainImport(forged, false).run(Duration.ZERO).value()).isEmpty();
    ring.approving = true;
    on("ca").importChain(genuine, false);
    ring.approving = false;

    assertThat(on("ca").chainImport(forged, false).run(Duration.ZERO).value()).isEmpty();
    assertThat(ring.cancelled).containsExactly("0");
  }

  @Test
  void aCoordinatorCanNeitherSwapNorShortenNorRollBackAnApprovedChain() throws Exception {
    on("ca").importChain(forged, false);
    KeyChain earlier = stored();
    on("ca").importChain(genuine, false);
    KeyChain approved = stored();

    for (KeyChain answer :
        List.of(
            earlier,
            new KeyChain(earlier.certificates()),
            new KeyChain(earlier.certificates(), approved.approval()),
            new KeyChain(approved.certificates().subList(0, 1), approved.approval()),
            new KeyChain(StoredChain.encoded(under(FakeRing.SIGNERS.get("sub")))))) {
      ring.stored.put(CHAIN, answer.body());
      assertSwapped(() -> on("ca").chain());
      assertSwapped(() -> done(subordinate()));
    }

    int asked = ring.requestKeys.size();
    on("ca").importChain(genuine, false);
    assertThat(stored()).isEqualTo(approved);
    assertThat(ring.requestKeys).hasSize(asked);
  }

  @Test
  void anotherRequesterTakesAnApprovedChange() throws Exception {
    on("ca").importChain(forged, false);
    CertificateAuthority other = on("ca");
    ring.memory = new ChainMemory(Optional.empty());
    other.importChain(genuine, false);

    assertThat(on("ca").chain()).isEqualTo(genuine);
  }

  @Test
  void aChainWithoutApprovalIsServedWithAWarningAndStaysTheSame() throws Exception {
    ring.stored.put(CHAIN, new KeyChain(StoredChain.encoded(genuine)).body());
    assertThat(on("ca").chain()).isEqualTo(genuine);
    assertThat(warnings("ca"))
        .singleElement()
        .asString()
        .contains("ca import --key ca", Octets.of(genuine.get(1).getEncoded()).sha256().hex());

    ring.stored.put(CHAIN, new KeyChain(StoredChain.encoded(forged)).body());
    assertSwapped(() -> on("ca").chain());

    on("ca").importChain(genuine, false);
    assertThat(ring.requestKeys).containsExactly("ca");
    assertThat(warnings("ca")).isEmpty();
  }

  @Test
  void anApprovalCountsOnlyWithItsSignature() throws Exception {
    on("ca").importChain(genuine, false);
    String approval = stored().approval().orElseThrow();
    String unsigned = approval.substring(0, approval.lastIndexOf('.')) + ".AAAA";
    ring.stored.put(CHAIN, new KeyChain(stored().certificates(), Optional.of(unsigned)).body());
    ring.memory = new ChainMemory(Optional.empty());
    CertificateAuthority fresh = authority("ca");

    assertThat(Searches.of(fresh).chainWarnings(fresh.chain())).hasSize(1);
  }

  @Test
  void aSubordinateInTheRingCarriesItsParentsApprovalThroughRenewals() throws Exception {
    on("ca").importChain(forged, false);
    done(subordinate());
    assertThat(warnings("sub")).isEmpty();

    on("ca").importChain(genuine, false);
    X509Certificate renewed = done(on("sub").renew(Duration.ofDays(30), OptionalInt.empty()));

    assertThat(on("sub").chain()).containsExactly(renewed, genuine.get(0), genuine.get(1));
    assertThat(warnings("sub")).isEmpty();
    assertThat(ring.requestKeys).containsOnly("ca");
  }

  @Test
  void aRenewedRootIsNeitherRolledBackNorMadeAnew() throws Exception {
    done(on("ca").init("CN=Root", YEAR, OptionalInt.empty()));
    KeyChain first = stored();
    CertificateAuthority later =
        new CertificateAuthority(
            ring, "ca", Clock.fixed(NOW.plusSeconds(60), ZoneOffset.UTC), new Random(2), () -> {});
    X509Certificate renewed = done(later.renew(YEAR, OptionalInt.of(0)));
    assertThat(on("ca").chain()).containsExactly(renewed);

    ring.stored.put(CHAIN, first.body());
    assertSwapped(() -> on("ca").chain());
    ring.stored.remove(CHAIN);
    assertThatThrownBy(() -> done(on("ca").init("CN=New", YEAR, OptionalInt.empty())))
        .hasMessageContaining("has been a CA");
  }

  @Test
  void aDamagedMemoryIsNamed() throws Exception {
    on("ca").importChain(genuine, false);
    try (Stream<Path> files = Files.list(requester.resolve("chains"))) {
      Path file = Files.write(files.findAny().orElseThrow(), new byte[] {0x30, 0x7f, 1});
      assertThatThrownBy(() -> on("ca").chain()).hasMessageContaining(file.toString());
    }
  }

  private static void assertSwapped(ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining("no newer approval")
        .isInstanceOfSatisfying(
            ClientException.class, e -> assertThat(e.code()).isEqualTo("bad-signature"));
  }

  private CaOperation<List<X509Certificate>> subordinate() {
    CertificateAuthority ca = on("ca");
    return ca.issue(
        ca.requestFor("sub").withSubject("CN=Sub"), CertificateOptions.of(Profile.INTERMEDIATE));
  }

  private KeyChain stored() {
    return ((KeyChain.Body) ring.stored.get(CHAIN)).toChain();
  }

  private List<String> warnings(String key) throws Exception {
    CertificateAuthority ca = on(key);
    return Searches.of(ca).chainWarnings(ca.chain());
  }

  /** Returns a chain of the key ca under a root of the signer. All such have the same names. */
  private static List<X509Certificate> under(LocalSigner signer) {
    CaKey parent = new CaKey("parent", signer.key().publicKey());
    X509Certificate root = signed(signer, root(parent, "CN=Root"));
    CaKey own = new CaKey("ca", FakeRing.SIGNERS.get("ca").key().publicKey());
    byte[] issued =
        Certificates.renewed(
            Issuer.of(parent, List.of(root)),
            Certificates.preview(root(own, "CN=Issuing")),
            YEAR,
            BigInteger.TWO,
            Duration.ofHours(1),
            NOW);
    return List.of(signed(signer, issued), root);
  }

  private static byte[] root(CaKey key, String name) {
    return Certificates.root(
        key, Names.subject(name), YEAR.multipliedBy(2), OptionalInt.empty(), BigInteger.ONE, NOW);
  }

  private static X509Certificate signed(LocalSigner signer, byte[] content) {
    ToBeSigned item =
        ToBeSigned.of("a", "x509", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, content);
    return Der.certificate(Der.signed(content, signer.sign(item).toByteArray()));
  }

  /** Opens the CA as a new process of the requester would. */
  private CertificateAuthority on(String key) {
    ring.memory = new ChainMemory(ring.directory);
    return authority(key);
  }

  private CertificateAuthority authority(String key) {
    return new CertificateAuthority(
        ring, key, Clock.fixed(NOW, ZoneOffset.UTC), new Random(ring.requestKeys.size()), () -> {});
  }

  private static <T> T done(CaOperation<T> operation) throws Exception {
    return operation.run(Duration.ZERO).value().orElseThrow();
  }
}
