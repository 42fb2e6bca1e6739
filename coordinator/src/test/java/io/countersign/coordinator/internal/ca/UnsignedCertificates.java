package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;

/** Fills a CA database behind its back, as an earlier release or a restore does. */
public final class UnsignedCertificates {
  private UnsignedCertificates() {}

  /** Returns a serial number of the usual size. Their order is not that of their indexes. */
  public static BigInteger serial(int index) {
    return new BigInteger(hash("serial " + index).hex().substring(0, 31), 16).setBit(126);
  }

  /** Returns the key of a host. */
  static SubjectPublicKeyInfo key(String host) {
    return new SubjectPublicKeyInfo(
        new AlgorithmIdentifier(EdECObjectIdentifiers.id_Ed25519), hash(host).toByteArray());
  }

  /** Returns a TBSCertificate with a common name, and by default that as its alternative name. */
  public static byte[] content(BigInteger serial, String host, Instant end, GeneralName... names)
      throws IOException {
    return content(serial, host, key(host), end, names);
  }

  static byte[] content(
      BigInteger serial, String host, SubjectPublicKeyInfo key, Instant end, GeneralName... names)
      throws IOException {
    V3TBSCertificateGenerator certificate = new V3TBSCertificateGenerator();
    certificate.setSerialNumber(new ASN1Integer(serial));
    certificate.setSignature(Certificates.RS256);
    certificate.setIssuer(new X500Name("CN=Test CA"));
    certificate.setSubject(new X500Name("CN=" + host));
    certificate.setStartDate(new Time(Date.from(Instant.EPOCH)));
    certificate.setEndDate(new Time(Date.from(end)));
    certificate.setSubjectPublicKeyInfo(key);
    GeneralNames alternative =
        names.length == 0
            ? new GeneralNames(new GeneralName(GeneralName.dNSName, host))
            : new GeneralNames(names);
    certificate.setExtensions(
        new Extensions(
            new Extension(Extension.subjectAlternativeName, false, alternative.getEncoded())));
    return certificate.generateTBSCertificate().getEncoded();
  }

  static CaEntry entry(byte[] content) {
    return new CaEntry(
        CaEntry.NO_REQUEST,
        Certificates.signed(Octets.of(content), Certificates.RS256, new byte[256]));
  }

  /** Writes an entry's file without syncing it, and returns the file. */
  public static Path write(Path journal, Ring.KeySet key, BigInteger serial, byte[] content)
      throws IOException {
    Path folder = journal.resolve("ca").resolve(Inventory.folderOf(key, CertificateType.X509));
    Files.createDirectories(folder);
    return Files.write(folder.resolve(Inventory.nameOf(serial)), entry(content).encode());
  }

  private static Octets hash(String text) {
    return Octets.of(text.getBytes(StandardCharsets.UTF_8)).sha256();
  }
}
