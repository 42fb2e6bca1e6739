package io.countersign.deploy.tls;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.internal.record.KeyProof;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNamesBuilder;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * A newly generated TLS key with its self-signed certificate.
 *
 * @param keystore the contents of the PKCS#12 file
 * @param certificate the certificate to pin in the ring's configuration
 */
public record SelfSigned(Octets keystore, X509Certificate certificate) {

  /** The bytes of a secret file, wrapped so that {@code toString} does not reveal them. */
  public static final class Octets {
    private final byte[] bytes;

    Octets(byte[] bytes) {
      this.bytes = bytes;
    }

    /** Returns a copy of the bytes, which are encrypted with the passphrase. */
    public byte[] toByteArray() {
      return bytes.clone();
    }

    @Override
    public String toString() {
      return "Octets[" + bytes.length + ", redacted]";
    }
  }

  /**
   * Generates a key and its certificate.
   *
   * @param name the party's name, used as the common name
   * @param passphrase encrypts the file; the caller wipes it
   * @param from the start of the validity period
   * @param validity the length of the validity period
   */
  public static SelfSigned create(String name, char[] passphrase, Instant from, Duration validity) {
    return create(name, passphrase, from, validity, List.of(), Optional.empty());
  }

  /**
   * Generates a key and its certificate, like {@link #create(String, char[], Instant, Duration)}.
   *
   * @param hosts names and IP addresses at which ordinary TLS clients reach the party
   * @param identity the party's identity key, to prove in the certificate that it holds the new key
   */
  @SuppressWarnings("JavaUtilDate") // BouncyCastle's builder requires java.util.Date.
  public static SelfSigned create(
      String name,
      char[] passphrase,
      Instant from,
      Duration validity,
      List<String> hosts,
      Optional<IdentitySigner> identity) {
    try (P256KeyPair pair = P256Keys.generate()) {
      X500Name subject = new X500Name("CN=" + name);
      PrivateKey key =
          KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(pair.pkcs8()));
      X509v3CertificateBuilder builder =
          new X509v3CertificateBuilder(
              subject,
              new BigInteger(63, new SecureRandom()),
              Date.from(from),
              Date.from(from.plus(validity)),
              subject,
              SubjectPublicKeyInfo.getInstance(pair.spki()));
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(
              new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
      // For ordinary TLS clients, which are given this certificate and check its host name.
      GeneralNamesBuilder names = new GeneralNamesBuilder().addName(alternativeName(name));
      hosts.stream()
          .filter(host -> !host.equals(name))
          .forEach(host -> names.addName(alternativeName(host)));
      identity
          .map(signer -> KeyProof.uri(name, pair.spki(), signer))
          .ifPresent(
              uri -> names.addName(new GeneralName(GeneralName.uniformResourceIdentifier, uri)));
      builder.addExtension(Extension.subjectAlternativeName, false, names.build());
      X509Certificate certificate =
          new JcaX509CertificateConverter()
              .getCertificate(
                  builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
      byte[] file = KeyStoreFile.encode(key, certificate, passphrase);
      return new SelfSigned(new Octets(file), certificate);
    } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
      throw new IllegalStateException("no TLS certificate could be made for " + name, e);
    }
  }

  private static GeneralName alternativeName(String host) {
    String bare = host.replaceAll("^\\[|\\]$", "");
    return new GeneralName(
        IPAddress.isValid(bare) ? GeneralName.iPAddress : GeneralName.dNSName, bare);
  }

  /** Generates a key with a self-signed certificate, in memory only. */
  public static TlsIdentity identity(String name, Instant from, Duration validity) {
    char[] passphrase = name.toCharArray(); // The file never leaves this method.
    SelfSigned made = create(name, passphrase, from, validity);
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(new ByteArrayInputStream(made.keystore().toByteArray()), passphrase);
      return TlsIdentity.of(store, passphrase, "a fresh key");
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("a fresh key store cannot be read", e);
    }
  }
}
