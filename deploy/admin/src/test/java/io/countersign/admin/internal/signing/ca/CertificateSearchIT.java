package io.countersign.admin.internal.signing.ca;

import static io.countersign.protocol.internal.ssh.SshEncoding.ascii;
import static io.countersign.protocol.internal.ssh.SshEncoding.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.client.ca.internal.Inventory;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what is revoked, with a coordinator that answers every search with all that it has. */
class CertificateSearchIT {
  private static final long NOW = 2_000_000_000;
  private static final long RANDOM = 4_815_162_342_108_123_456L;
  private static final List<String> NONE = List.of();

  @TempDir private Path folder;
  private final List<Map<String, Octets>> stored = new ArrayList<>();
  private final List<String> said = new ArrayList<>();
  private KeyPair authority;
  private Inventory inventory;

  @BeforeEach
  void issue() throws Exception {
    authority = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    inventory =
        new Inventory(
            resource -> Optional.of(Json.write(Map.of("certificates", stored))),
            "login",
            authority.getPublic(),
            List.of("ssh", "crl"));
    issue(1, "ada", "laptop", false, NOW + 1);
    issue(2, "ada", "laptop", false, NOW - 1);
    issue(3, "Ada", "ada's desk", false, NOW + 1);
    issue(4, "db.test", "ada", true, NOW + 1);
    issue(RANDOM, "bo", "laptop", false, NOW + 1);
  }

  private void issue(long serial, String principal, String id, boolean host, long end)
      throws Exception {
    byte[] content =
        new SshCertificate(
                Octets.of(new byte[32]),
                key(principal),
                serial,
                host,
                id,
                List.of(principal),
                0,
                end,
                Map.of(),
                Map.of(),
                Octets.of(SshEncoding.key(authority.getPublic())))
            .encode();
    Signature signer = Signature.getInstance("Ed25519");
    signer.initSign(authority.getPrivate());
    signer.update(content);
    byte[] signature = strings(strings(ascii(SshEncoding.ED25519), signer.sign()));
    stored.add(Map.of("certificate", Octets.of(Arrays.concatenate(content, signature))));
  }

  private static Octets key(String owner) {
    return Octets.of(
        strings(ascii(SshEncoding.ED25519), Octets.of(ascii(owner)).sha256().toByteArray()));
  }

  private List<Long> revoked(List<String> names, List<String> ids, List<String> keys)
      throws Exception {
    return new CertificateSearch(CertificateType.SSH, names, ids, keys)
        .toRevoke(inventory, Instant.ofEpochSecond(NOW), said::add).stream()
            .map(BigInteger::longValue)
            .toList();
  }

  private String file(String content) throws Exception {
    return Files.writeString(folder.resolve("key"), content).toString();
  }

  @Test
  void anAccountWithoutCertificatesMatchesNone() throws Exception {
    CertificateSearch all = new CertificateSearch(CertificateType.SSH, NONE, NONE, NONE);
    CertificateSearch one = all.ofAccounts(List.of("a"), Set.of(BigInteger.ONE));

    assertThat(inventory.find(one.query())).hasSize(1);
    assertThat(inventory.find(all.ofAccounts(List.of("b"), Set.of()).query())).isEmpty();
    assertThat(one.identity())
        .isNotEqualTo(all.ofAccounts(List.of("b"), Set.of(BigInteger.ONE)).identity());
  }

  @Test
  void onlyUnexpiredMatchesAreRevokedAndTheyAreNamedFirst() throws Exception {
    assertThat(revoked(List.of("ada"), NONE, NONE)).containsExactly(1L, 4L);
    assertThat(said)
        .containsExactly(
            "unexpired certificates found: 2",
            "  serial 1, until 2033-05-18T03:33:21Z: ada (key id laptop)",
            "  serial 4, until 2033-05-18T03:33:21Z: db.test (key id ada)");
    assertThatThrownBy(() -> revoked(List.of("ada", "cy"), NONE, NONE))
        .hasMessageContaining("none of them has 'cy', so nothing is revoked");
    assertThat(revoked(List.of("DB.test"), NONE, NONE)).containsExactly(4L);
    assertThat(revoked(NONE, List.of("laptop"), NONE)).containsExactly(1L, RANDOM);
    assertThat(revoked(List.of("bo"), List.of("laptop"), NONE)).containsExactly(RANDOM);
    assertThatThrownBy(() -> revoked(NONE, List.of("bo"), NONE))
        .hasMessageContaining("nothing is revoked");
  }

  @Test
  void aKeyIsGivenAsItsFileItsCertificateOrItsFingerprint() throws Exception {
    String certificate = SshEncoding.line(stored.get(1).get("certificate").toByteArray());

    assertThat(revoked(NONE, NONE, List.of(file(certificate)))).containsExactly(1L);
    assertThat(revoked(NONE, NONE, List.of(file(SshEncoding.line(key("Ada").toByteArray())))))
        .containsExactly(3L);
    assertThat(revoked(NONE, NONE, List.of(SshEncoding.fingerprint(key("bo")))))
        .containsExactly(RANDOM);
    assertThatThrownBy(() -> revoked(NONE, NONE, List.of("SHA256:cut")))
        .hasMessageContaining("neither a file nor a whole fingerprint");

    byte[] curve = KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic().getEncoded();
    List<String> pem = List.of(file(PublicKeyFile.pem("PUBLIC KEY", curve)));
    assertThat(new CertificateSearch(CertificateType.X509, NONE, NONE, pem).query().subjectKeys())
        .containsExactly(Octets.of(curve).sha256());
  }

  @Test
  void anotherKeysCertificateIsNotBelieved() throws Exception {
    authority = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    issue(5, "ada", "forged", false, NOW + 1);

    assertThatThrownBy(() -> revoked(List.of("ada"), NONE, NONE))
        .hasMessageContaining("not valid for key login");
  }

  private void check(Inventory at, String serial) throws InterruptedException {
    UnknownSshSerials.check(at, List.of(new BigInteger(serial)));
  }

  @Test
  void everyOpenSshCertificateOfAFileCounts() throws Exception {
    String two =
        file(
            SshEncoding.line(stored.get(0).get("certificate").toByteArray())
                + "\r\n# lost\n"
                + SshEncoding.line(stored.get(2).get("certificate").toByteArray()));
    assertThat(revoked(NONE, NONE, List.of(two))).containsExactly(1L, 3L);
    SshRevocations named = new SshRevocations();
    named.addCertificate(Path.of(two), authority.getPublic());
    assertThat(named.serials()).map(BigInteger::intValue).containsExactly(1, 3);
    String quoted = file(Files.readString(Path.of(two)).replace("lost\n", "lost\n> "));
    assertThatThrownBy(() -> revoked(NONE, NONE, List.of(quoted)))
        .hasMessageContaining("other text in front");
  }

  @Test
  void everyKeyOfAFileCountsExceptThoseOfAChain() throws Exception {
    String root = certificate(1, 1, true);
    String sub = certificate(2, 1, true);
    String leaves = certificate(3, 2, false) + certificate(4, 2, false);
    assertThat(keysIn(leaves)).containsExactly(hash(3), hash(4));
    assertThat(keysIn(root + leaves)).containsExactly(hash(3), hash(4));
    assertThat(keysIn(root + sub)).containsExactly(hash(2));
    assertThat(keysIn(root)).containsExactly(hash(1));
    assertThat(keysIn(PublicKeyFile.pem("PUBLIC KEY", info(5).getEncoded()) + leaves + sub))
        .containsExactly(hash(5), hash(3), hash(4));
    assertThatThrownBy(() -> keysIn(leaves.substring(0, leaves.length() - 60)))
        .hasMessageContaining("incomplete");
  }

  private List<Octets> keysIn(String content) throws Exception {
    return new CertificateSearch(CertificateType.X509, NONE, NONE, List.of(file(content)))
        .query()
        .subjectKeys();
  }

  private static SubjectPublicKeyInfo info(int holder) throws Exception {
    return SubjectPublicKeyInfo.getInstance(OpenSsh.publicKey(holder).getEncoded());
  }

  private static Octets hash(int holder) throws Exception {
    return Octets.of(info(holder).getEncoded()).sha256();
  }

  private String certificate(int holder, int issuer, boolean ca) throws Exception {
    Date date = Date.from(Instant.EPOCH);
    return PublicKeyFile.pem(
        "CERTIFICATE",
        new X509v3CertificateBuilder(
                new X500Name("CN=" + issuer),
                BigInteger.ONE,
                date,
                date,
                new X500Name("CN=" + holder),
                info(holder))
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(ca))
            .build(new JcaContentSignerBuilder("Ed25519").build(authority.getPrivate()))
            .getEncoded());
  }

  @Test
  void anUnknownSerialIsRefusedWithTheOneThatMayBeMeant() throws Exception {
    for (String typo :
        List.of(
            "4815162342108123457",
            "815162342108123456",
            "48151623421081234566",
            "4851162342108123456")) {
      assertThatThrownBy(() -> check(inventory, typo)).hasMessageContaining("one with " + RANDOM);
    }
    check(inventory, Long.toString(RANDOM));
    assertThatThrownBy(() -> check(inventory, "5"))
        .hasMessageContainingAll("number 5:", "--allow-unknown");
  }
}
