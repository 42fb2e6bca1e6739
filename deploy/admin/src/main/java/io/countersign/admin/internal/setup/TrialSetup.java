package io.countersign.admin.internal.setup;

import io.countersign.admin.ApproverClient;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.local.RingPlan;
import io.countersign.deploy.local.TrialCards;
import io.countersign.deploy.tls.Secrets;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.function.Function;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Stands in for a team's people and its CA while a ring on one machine is set up.
 *
 * @param cache the directory in which approvers keep the ring's records
 */
public record TrialSetup(TrialCards cards, Path cache) {
  static final String ROOT = "keys/trial-root.pem";
  private static final Duration STEP = Duration.ofSeconds(3);
  private static final Duration LIFETIME = Duration.ofDays(365);

  /** A step that asks for approvals. Repeating it continues it. */
  @FunctionalInterface
  public interface Step<T> {
    T run(Duration wait) throws IOException, InterruptedException;
  }

  /**
   * Repeats a step, and approves each request that it reports, until it reports none or one of them
   * outlasts the patience.
   *
   * @param waitingRequests returns the ids of the requests that a result waits for
   */
  public <T> T approving(
      Step<T> step, Function<T, List<String>> waitingRequests, Path connection, Duration patience)
      throws IOException, InterruptedException {
    Deadline end = Deadline.after(patience);
    T result = step.run(STEP);
    while (!waitingRequests.apply(result).isEmpty() && !end.hasPassed()) {
      List<String> requests = waitingRequests.apply(result);
      approve(requests, connection);
      result = step.run(STEP);
      if (!waitingRequests.apply(result).equals(requests)) {
        end = Deadline.after(patience);
      }
    }
    return result;
  }

  /** Approves requests with the first two trial cards. */
  void approve(List<String> requests, Path connection) throws IOException, InterruptedException {
    for (String name : TrialCards.NAMES.subList(0, RingPlan.QUORUM)) {
      char[] pin = Secrets.chars(cards.pin(name));
      try (ApproverClient person =
          ApproverClient.open(
              cards.card(name).toString(), pin, connection, cache, Listener.SILENT)) {
        for (String id : person.waiting()) {
          if (requests.contains(id)) {
            var _ = person.approve(person.read(id));
          }
        }
      } finally {
        Arrays.fill(pin, '\0');
      }
    }
  }

  /** Writes a code-signing certificate for a key, and its root, whose private key is not kept. */
  static void certify(Ring.KeySet key, ProjectFiles files)
      throws IOException, InterruptedException {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      KeyPair ca = generator.generateKeyPair();
      ContentSigner signer = new JcaContentSignerBuilder("SHA256withRSA").build(ca.getPrivate());
      X500Name root = name("Countersign Trial Root");
      JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
      byte[] rootCertificate =
          builder(root, BigInteger.ONE, root, ca.getPublic())
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign))
              .addExtension(
                  Extension.subjectKeyIdentifier,
                  false,
                  ids.createSubjectKeyIdentifier(ca.getPublic()))
              .build(signer)
              .getEncoded();
      byte[] leaf =
          builder(
                  root,
                  BigInteger.TWO,
                  name(SetupReview.commonName(files.setup())),
                  key.verificationKey())
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(
                  Extension.extendedKeyUsage,
                  false,
                  new ExtendedKeyUsage(KeyPurposeId.id_kp_codeSigning))
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  ids.createAuthorityKeyIdentifier(ca.getPublic()))
              .build(signer)
              .getEncoded();
      String rootText = PublicKeyFile.pem("CERTIFICATE", rootCertificate);
      // An interrupted run may have left a root without the certificate that it signed.
      Files.deleteIfExists(files.path(ROOT));
      files.add(ROOT, rootText);
      files.add(
          ProjectFiles.certificate(key.name()), PublicKeyFile.pem("CERTIFICATE", leaf) + rootText);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("every JDK has RSA", e);
    }
  }

  private static X500Name name(String common) {
    return new X500NameBuilder().addRDN(BCStyle.CN, new DERUTF8String(common)).build();
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, BigInteger serial, X500Name subject, PublicKey key) {
    Instant from = Instant.now().minus(Duration.ofHours(1));
    return new JcaX509v3CertificateBuilder(
        issuer, serial, Date.from(from), Date.from(from.plus(LIFETIME)), subject, key);
  }
}
