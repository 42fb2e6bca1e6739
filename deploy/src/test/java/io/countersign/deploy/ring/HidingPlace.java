package io.countersign.deploy.ring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.countersign.client.internal.LocalSigner;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.cms.AttributeTable;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cms.CMSSignedData;
import org.bouncycastle.cms.SignerInformation;
import org.bouncycastle.cms.SignerInformationStore;
import org.bouncycastle.tsp.TSPAlgorithms;
import org.bouncycastle.tsp.TimeStampRequestGenerator;
import org.bouncycastle.util.CollectionStore;

/** The changes to a file of a {@link SampleRelease} after which its signature is still good. */
enum HidingPlace {
  RPM_LEAD("widget.rpm", bytes -> flipped(bytes, 60)),
  RPM_SIGNATURE_HEADER("widget.rpm", bytes -> flipped(bytes, headerStart(bytes) - 100)),
  PE_CHECKSUM("app.exe", bytes -> flipped(bytes, little(bytes).getInt(0x3c) + 88)),
  PE_ATTRIBUTE("app.exe", bytes -> inTable(bytes, HidingPlace::withAttribute)),
  PE_CERTIFICATE("app.exe", bytes -> inTable(bytes, HidingPlace::withCertificate)),
  MSI_FREE_SECTOR("setup.msi", bytes -> Arrays.copyOf(bytes, bytes.length + 4096)),
  JAR_GAP("app.jar", HidingPlace::withGap),
  JAR_ENTRY("app.jar", HidingPlace::withEntry),
  JAR_ENTRY_DATE("app.jar", bytes -> flipped(bytes, 10)),
  ARMOR_HEADER("x64/app.tar.asc", bytes -> replaced(bytes, "\n\n", "\nComment: hidden\n\n")),
  AFTER_ARMOR("x64/app.tar.asc", bytes -> replaced(bytes, "\\z", "hidden\n")),
  UNHASHED_SUBPACKET("x64/app.tar.gpg", HidingPlace::withSubpacket),
  CLEAR_TEXT_BLANKS("notes.txt.asc", bytes -> replaced(bytes, "notes", "notes \t ")),
  CMS_ATTRIBUTE("x64/app.tar.p7s", bytes -> inCms(bytes, HidingPlace::withAttribute)),
  CMS_CERTIFICATE("x64/app.tar.p7s", bytes -> inCms(bytes, HidingPlace::withCertificate)),
  CMS_FORGED_ISSUER("x64/app.tar.p7s", bytes -> inCms(bytes, HidingPlace::withForgedIssuer)),
  STAMP_ATTRIBUTE("x64/app.tar.p7s", bytes -> inStamp(bytes, HidingPlace::withAttribute)),
  STAMP_CERTIFICATE("x64/app.tar.p7s", bytes -> inStamp(bytes, HidingPlace::withCertificate)),
  STAMP_OF_OTHER_BYTES("x64/app.tar.p7s", bytes -> inStamp(bytes, any -> stampOf(new byte[32]))),
  AFTER_PEM("arm/app.tar.p7s", bytes -> replaced(bytes, "\\z", "hidden\n")),
  AFTER_SSH_ARMOR("x64/app.tar.ssh", bytes -> replaced(bytes, "\\z", "\n\n")),
  BUNDLE_MEMBER("x64/app.tar.sigstore.json", bytes -> replaced(bytes, "\\{", "{\"a\":\"hidden\",")),
  DSSE_KEY_ID("app.intoto.sigstore.json", bytes -> replaced(bytes, "keyid\":\"", "$0hidden")),
  AFTER_JWS("notes.txt.jws", bytes -> replaced(bytes, "\\z", "\n")),
  AFTER_RAW("x64/app.tar.sig", bytes -> replaced(bytes, "\\z", "\n"));

  private static final ASN1ObjectIdentifier STAMP =
      PKCSObjectIdentifiers.id_aa_signatureTimeStampToken;

  final String file;

  @SuppressWarnings("ImmutableEnumChecker") // Each is a function without state.
  private final Change<byte[]> change;

  interface Change<T> {
    T of(T before) throws Exception;
  }

  HidingPlace(String result, Change<byte[]> change) {
    this.file = "signed/" + result;
    this.change = change;
  }

  void use(SampleRelease release) throws Exception {
    release.write(file, change.of(release.read(file)));
  }

  static byte[] flipped(byte[] bytes, int at) {
    bytes[at] = (byte) ~bytes[at];
    return bytes;
  }

  static byte[] inserted(byte[] bytes, int at, byte[] more) {
    return ByteBuffer.allocate(bytes.length + more.length)
        .put(bytes, 0, at)
        .put(more)
        .put(bytes, at, bytes.length - at)
        .array();
  }

  private static byte[] replaced(byte[] bytes, String pattern, String other) {
    return new String(bytes, ISO_8859_1).replaceFirst(pattern, other).getBytes(ISO_8859_1);
  }

  private static ByteBuffer little(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static int headerStart(byte[] rpm) {
    return 112 + 16 * ByteBuffer.wrap(rpm).getInt(104) + ByteBuffer.wrap(rpm).getInt(108);
  }

  private static byte[] withGap(byte[] zip) {
    int field = zip.length - 6;
    int directory = little(zip).getInt(field);
    little(zip).putInt(field, directory + 8);
    return inserted(zip, directory, new byte[8]);
  }

  private static byte[] withEntry(byte[] zip) throws Exception {
    Path file = Files.write(Files.createTempFile("app", ".jar"), zip);
    try {
      try (FileSystem entries = FileSystems.newFileSystem(file)) {
        Files.writeString(entries.getPath("META-INF/SIG-other.sh"), "hidden");
      }
      return Files.readAllBytes(file);
    } finally {
      Files.delete(file);
    }
  }

  /** The packet begins with its tag and a length of two bytes. */
  private static byte[] withSubpacket(byte[] packet) {
    ByteBuffer fields = ByteBuffer.wrap(packet);
    int unhashed = 9 + fields.getShort(7);
    fields.putShort(1, (short) (fields.getShort(1) + 4));
    fields.putShort(unhashed, (short) (fields.getShort(unhashed) + 4));
    return inserted(packet, unhashed + 2, new byte[] {3, 100, 'h', 'i'});
  }

  static byte[] inTable(byte[] image, Change<CMSSignedData> change) throws Exception {
    int optional = little(image).getInt(0x3c) + 24;
    int field = optional + (little(image).getShort(optional) == 0x20b ? 144 : 128);
    int start = little(image).getInt(field);
    byte[] signature = inCms(Arrays.copyOfRange(image, start + 8, image.length), change);
    int length = 8 + (signature.length + 7) / 8 * 8;
    byte[] changed = Arrays.copyOf(Arrays.copyOf(image, start + 8), start + length);
    little(changed).putInt(field + 4, length).putInt(start, length).put(start + 8, signature);
    return changed;
  }

  static byte[] inCms(byte[] encoded, Change<CMSSignedData> change) throws Exception {
    try (ASN1InputStream in = new ASN1InputStream(encoded)) {
      return change
          .of(new CMSSignedData(ContentInfo.getInstance(in.readObject())))
          .getEncoded(ASN1Encoding.DER);
    }
  }

  private static byte[] inStamp(byte[] encoded, Change<CMSSignedData> change) throws Exception {
    return inCms(
        encoded,
        data -> {
          ASN1Encodable token =
              signer(data).getUnsignedAttributes().get(STAMP).getAttributeValues()[0];
          CMSSignedData changed = change.of(new CMSSignedData(ContentInfo.getInstance(token)));
          return withUnsigned(
              data, table -> table.remove(STAMP).add(STAMP, changed.toASN1Structure()));
        });
  }

  private static CMSSignedData stampOf(byte[] digest) throws Exception {
    TimeStampRequestGenerator queries = new TimeStampRequestGenerator();
    queries.setCertReq(true);
    CMSSignedData token =
        SampleRelease.stamp(queries.generate(TSPAlgorithms.SHA256, digest))
            .getTimeStampToken()
            .toCMSSignedData();
    return withCertificates(
        token, all -> all.removeIf(one -> one.getSubject().toString().contains("Somebody")));
  }

  private static SignerInformation signer(CMSSignedData data) {
    return data.getSignerInfos().iterator().next();
  }

  private static CMSSignedData withUnsigned(
      CMSSignedData data, UnaryOperator<AttributeTable> change) {
    AttributeTable table = signer(data).getUnsignedAttributes();
    return CMSSignedData.replaceSigners(
        data,
        new SignerInformationStore(
            SignerInformation.replaceUnsignedAttributes(
                signer(data),
                change.apply(table == null ? new AttributeTable(new DERSet()) : table))));
  }

  private static CMSSignedData withAttribute(CMSSignedData data) {
    return withUnsigned(
        data,
        table -> table.add(new ASN1ObjectIdentifier("1.2.3"), new DEROctetString(new byte[9])));
  }

  private static CMSSignedData withCertificate(CMSSignedData data) throws Exception {
    X509CertificateHolder other =
        SampleRelease.certificate(
            "Another", SampleRelease.CA.key().publicKey(), KeyPurposeId.id_kp_serverAuth);
    return withCertificates(data, all -> all.add(other));
  }

  /** Anybody can certify the issuer's name and key, and so extend the chain. */
  private static CMSSignedData withForgedIssuer(CMSSignedData data) throws Exception {
    X509CertificateHolder forged =
        SampleRelease.certificate(
            "CA",
            SampleRelease.CA.key().publicKey(),
            KeyPurposeId.id_kp_serverAuth,
            new LocalSigner(2));
    return withCertificates(data, all -> all.add(forged));
  }

  private static CMSSignedData withCertificates(
      CMSSignedData data, Consumer<List<X509CertificateHolder>> change) throws Exception {
    List<X509CertificateHolder> all = new ArrayList<>(data.getCertificates().getMatches(null));
    change.accept(all);
    return CMSSignedData.replaceCertificatesAndCRLs(data, new CollectionStore<>(all), null, null);
  }
}
