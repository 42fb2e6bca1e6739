package io.countersign.service.internal.link;

import io.countersign.client.internal.link.Pieces;
import io.countersign.client.internal.link.Terminal;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.internal.licence.Version;
import io.countersign.service.internal.policy.PolicyReader;
import io.countersign.service.internal.policy.Product;
import io.countersign.service.internal.storage.MemoryStorage;
import io.countersign.service.internal.storage.Storage;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** An issuer, a manufacturer and a service's store for the product "pump", without a ring. */
public final class Vendor {
  final Instant now;
  final KeyPair issuer = generate("RSA", 2048);
  final KeyPair maker = generate("EC", 256);
  final List<Map<String, Object>> audit = new ArrayList<>();
  final LinkKeys keys;
  final Trust trust;
  Storage rows = new MemoryStorage();

  Vendor(Instant now) throws GeneralSecurityException {
    this.now = now;
    LinkKeys.provide(rows, 2048, () -> {});
    keys = LinkKeys.read(rows);
    trust = new Trust(Trust.of((RSAPublicKey) issuer.getPublic()).issuers(), keys.published());
  }

  static KeyPair generate(String type, int bits) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
    generator.initialize(bits);
    return generator.generateKeyPair();
  }

  Terminal.Identity terminal(String serial, KeyPair key, KeyPair authority) throws Exception {
    return new Terminal.Identity(
        key.getPrivate(), List.of(certificate("SERIALNUMBER=" + serial, key, authority)));
  }

  private X509Certificate certificate(String subject, KeyPair key, KeyPair authority)
      throws Exception {
    return new JcaX509CertificateConverter()
        .getCertificate(
            new JcaX509v3CertificateBuilder(
                    new X500Name("CN=maker"),
                    BigInteger.ONE,
                    Date.from(Instant.EPOCH),
                    Date.from(now.plus(Duration.ofDays(365))),
                    new X500Name(subject),
                    key.getPublic())
                .addExtension(
                    Extension.basicConstraints, true, new BasicConstraints(key.equals(authority)))
                .build(
                    new JcaContentSignerBuilder("SHA256withECDSA").build(authority.getPrivate())));
  }

  Product product(String terms) throws Exception {
    byte[] authority = certificate("CN=maker", maker, maker).getEncoded();
    return PolicyReader.parse(
            """
            domain = main, serial = 1, rules = []
            manufacturers { maker = "%s" }
            products { pump {
              licence-key = releases, publishers = "ring:vendor", manufacturers = maker
              %s
            } }
            """
                .formatted(Base64.getEncoder().encodeToString(authority), terms))
        .product("pump");
  }

  Licence licence(String version, String sha256, long size, String recipient) {
    Instant until = now.plus(Duration.ofDays(30));
    return Licence.of("ring", "pump", new Version(version), sha256, size, now, until, recipient);
  }

  String sign(Statement statement) throws GeneralSecurityException {
    var unsigned = statement.unsigned((RSAPublicKey) issuer.getPublic());
    Signature signer = Signature.getInstance("SHA256withRSA");
    signer.initSign(issuer.getPrivate());
    signer.update(unsigned.octets());
    return unsigned.with(signer.sign()).text();
  }

  Catalogue catalogue(Product product, Instant at) {
    return new Catalogue(rows, product, trust, at);
  }

  Deliveries deliveries(Product product, Instant at) {
    return new Deliveries(catalogue(product, at), keys, audit::add);
  }

  static OutputStream encrypting(Catalogue.Encrypted form, OutputStream out) {
    return new Pieces(Base64.getUrlDecoder().decode(form.key())).encrypting(out);
  }

  private static void pem(String file, Object content) throws IOException {
    try (JcaPEMWriter out = new JcaPEMWriter(Files.newBufferedWriter(Path.of(file)))) {
      out.writeObject(content);
    }
  }

  /**
   * For benchmarks/fetch.sh: encrypts the package {@code args[0]} with the SHA-256 {@code args[1]}
   * into its own directory, and writes a terminal's files into the current one.
   */
  public static void main(String[] args) throws Exception {
    Path file = Path.of(args[0]);
    Vendor vendor = new Vendor(Instant.now());
    Product product = vendor.product("");
    Licence licence = vendor.licence("1", args[1], Files.size(file), "");
    Catalogue catalogue = vendor.catalogue(product, vendor.now);
    Catalogue.Encrypted form = catalogue.prepare(licence);
    try (OutputStream out =
        encrypting(form, Files.newOutputStream(file.resolveSibling(form.file())))) {
      Files.copy(file, out);
    }
    catalogue.publish(vendor.sign(licence), "", published -> {});
    Terminal.Identity terminal = vendor.terminal("P-1", generate("EC", 256), vendor.maker);
    Files.writeString(
        Path.of("delivery"), vendor.deliveries(product, vendor.now).start(terminal.chain()));
    Files.writeString(Path.of("trust.jwks"), vendor.trust.encode());
    pem("terminal.key", new JcaPKCS8Generator(terminal.key(), null));
    pem("terminal.pem", terminal.chain().get(0));
  }
}
