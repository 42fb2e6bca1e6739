package io.countersign.client.internal.formats;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.CHANGED;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.formats.Signings.KEY;
import static io.countersign.client.internal.formats.Signings.NOW;
import static io.countersign.client.internal.formats.Signings.OTHER;
import static io.countersign.client.internal.formats.Signings.approversFinding;
import static io.countersign.client.internal.formats.Signings.certified;
import static io.countersign.client.internal.formats.Signings.prepare;
import static io.countersign.client.internal.formats.Signings.rejects;
import static io.countersign.client.internal.formats.Signings.sign;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.authenticode.AuthenticodeFormat;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import net.jsign.DigestAlgorithm;
import net.jsign.Signable;
import org.apache.poi.poifs.filesystem.POIFSFileSystem;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.cms.SignedData;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The samples were made by GNU ld and wixl, and each holds the word "payload" or "Widget". */
class AuthenticodeIT {
  private static final FileFormat FORMAT = certified("authenticode", KEY);
  private static final PublicKey PUBLIC = KEY.key().publicKey();
  private static final List<String> SAMPLES = List.of("boot.efi", "setup.msi");

  private static final byte[] ZIP_END = {'P', 'K', 5, 6};

  /** An offset in boot.efi. */
  private static final int FIRST_SECTION_SIZE = 408;

  @TempDir private Path folder;

  private static byte[] sample(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(AuthenticodeIT.class.getResourceAsStream(name))) {
      return in.readAllBytes();
    }
  }

  private Path file(byte[] bytes) throws IOException {
    return Files.write(Files.createTempFile(folder, "binary", ""), bytes);
  }

  private Path patched(String name, int at, int value) throws IOException {
    byte[] bytes = sample(name);
    bytes[at] = (byte) value;
    return file(bytes);
  }

  private Path program() throws IOException {
    return file(sample("app.exe"));
  }

  private Path changed(Path binary) throws IOException {
    String text = Files.readString(binary, StandardCharsets.ISO_8859_1);
    return file(text.replaceFirst("payloa|Widget", "forged").getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Returns an MSI with a nested storage, whose allocation table outgrows the header's index. */
  private Path largeInstaller() throws IOException {
    byte[] cabinet = new byte[8_000_001];
    new Random(1).nextBytes(cabinet);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (POIFSFileSystem msi = new POIFSFileSystem(new ByteArrayInputStream(sample("setup.msi")))) {
      msi.createDirectory("1031").createDocument("cabinet", new ByteArrayInputStream(cabinet));
      msi.writeFilesystem(out);
    }
    return file(out.toByteArray());
  }

  @Test
  void theSignedContentIsWhatJsignComputes() throws IOException {
    byte[] image = sample("boot.efi");
    Path unaligned = file(Arrays.copyOf(image, image.length + 3));
    for (Path input : List.of(program(), unaligned, file(sample("setup.msi")), largeInstaller())) {
      try (Signable signed = Signable.of(sign(FORMAT, KEY, input).toFile())) {
        Object content =
            SignedData.getInstance(signed.getSignatures().get(0).toASN1Structure().getContent())
                .getEncapContentInfo()
                .getContent();

        assertThat(((ASN1Sequence) content).getEncoded(ASN1Encoding.DER))
            .isEqualTo(
                signed.createIndirectData(DigestAlgorithm.SHA256).getEncoded(ASN1Encoding.DER));
      }
    }
  }

  @Test
  void aSignedProgramIsWhatJsignWouldWrite() throws IOException {
    Path ours = sign(FORMAT, KEY, program());
    Path theirs = program();
    try (Signable from = Signable.of(ours.toFile());
        Signable to = Signable.of(theirs.toFile())) {
      to.setSignatures(from.getSignatures());
    }

    assertThat(ours).hasSameBinaryContentAs(theirs);
  }

  @Test
  void anEntryForADroppedSignatureIsReplacedWithANotice() throws IOException {
    byte[] plain = sample("app.exe");
    byte[] signed = Files.readAllBytes(sign(FORMAT, KEY, program()));
    for (int growth : List.of(0, 512, 8192)) {
      Path edited = file(Arrays.copyOf(Arrays.copyOf(signed, plain.length), plain.length + growth));
      assertThat(prepare(FORMAT, edited).state(Prepared.NOTICE)).contains("no longer has");
      assertThat(sign(FORMAT, KEY, edited))
          .hasSameBinaryContentAs(
              sign(FORMAT, KEY, file(Arrays.copyOf(plain, plain.length + growth))));
      rejects(BAD_SIGNATURE, "not signed:", () -> FORMAT.verify(edited, edited, PUBLIC));
    }
    for (int more : List.of(-8, 8)) {
      Path other = file(Arrays.copyOf(signed, signed.length + more));
      rejects(INPUT, "remove", () -> prepare(FORMAT, other));
      rejects(BAD_SIGNATURE, "bad signature", () -> FORMAT.verify(other, other, PUBLIC));
    }
  }

  @Test
  void aProgramThatEndsInAnArchiveIsRefused() throws IOException {
    for (int comment : List.of(0, 65_535)) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.write(sample("app.exe"));
      try (ZipOutputStream zip = new ZipOutputStream(out)) {
        zip.putNextEntry(new ZipEntry("App.class"));
        zip.setComment("c".repeat(comment));
      }
      rejects(INPUT, "ends in a ZIP or JAR", () -> prepare(FORMAT, file(out.toByteArray())));
      out.write(1);
      assertThat(prepare(FORMAT, file(out.toByteArray())).state())
          .doesNotContainKey(Prepared.NOTICE);
    }
  }

  @Test
  void aSignatureHoldsOnlyForItsFileAndKey() throws IOException {
    for (String name : SAMPLES) {
      Path input = file(sample(name));
      Path signed = sign(FORMAT, KEY, input);

      assertThat(input).hasBinaryContent(sample(name));
      FORMAT.verify(input, signed, PUBLIC);
      rejects(BAD_SIGNATURE, "changed", () -> FORMAT.verify(input, changed(signed), PUBLIC));
      rejects(
          BAD_SIGNATURE, "not a signed copy", () -> FORMAT.verify(changed(input), signed, PUBLIC));
      rejects(BAD_SIGNATURE, "not signed", () -> FORMAT.verify(input, input, PUBLIC));
      rejects(
          WRONG_KEY, "another key", () -> FORMAT.verify(input, signed, OTHER.key().publicKey()));
    }
  }

  @Test
  void anApproverRecognisesTheFileAndAttachingNoticesAChange() throws IOException {
    for (String name : SAMPLES) {
      Path input = file(sample(name));
      for (FileFormat format : List.of(FORMAT, FORMAT.withOption("description", "Café (x64)"))) {
        Prepared prepared = prepare(format, input);
        for (boolean enclosed : List.of(true, false)) {
          assertThat(approversFinding(prepared, enclosed, input)).contains("authenticode");
          assertThat(approversFinding(prepared, enclosed, changed(input))).isEmpty();
        }
        FormatSigning other = new FormatSigning(format, KEY.key(), changed(input), NOW);
        rejects(
            CHANGED,
            "nothing is written",
            () -> other.attach(prepared, KEY.sign(prepared.toBeSigned()), file(new byte[0])));
      }
    }
  }

  @Test
  void aSecondSignatureIsAddedOnlyOnRequestAndKeepsTheFirst() throws IOException {
    FileFormat adding = FORMAT.withOption("add-signature", "true");
    for (Path input : List.of(program(), file(sample("boot.efi")))) {
      Path once = sign(certified("authenticode", OTHER), OTHER, input);
      Path twice = sign(adding, KEY, once);

      FORMAT.verify(input, twice, PUBLIC);
      FORMAT.verify(input, twice, OTHER.key().publicKey());
      rejects(INPUT, "--add-signature", () -> prepare(FORMAT, once));
      rejects(INPUT, "changed after", () -> prepare(adding, changed(once)));
    }
    Path installer = sign(FORMAT, KEY, file(sample("setup.msi")));
    rejects(INPUT, "one signature", () -> prepare(adding, installer));
  }

  @Test
  void addingASignatureLeavesAllAtVersionOneAndAUefiBinarysUntouched() throws IOException {
    FileFormat adding = FORMAT.withOption("add-signature", "true");
    for (String name : List.of("app.exe", "boot.efi")) {
      Path once = sign(FORMAT, KEY, file(sample(name)));
      String thrice =
          HexFormat.of().formatHex(Files.readAllBytes(sign(adding, KEY, sign(adding, KEY, once))));
      Pattern version = Pattern.compile("2a864886f70d010702a082....3082....0201(..)");

      assertThat(version.matcher(thrice).results().map(found -> found.group(1)))
          .containsExactly("01", "01", "01");
      if (name.equals("boot.efi")) {
        byte[] first = Files.readAllBytes(once);
        assertThat(thrice)
            .endsWith(HexFormat.of().formatHex(first, sample(name).length, first.length).repeat(3));
      }
    }
  }

  @Test
  void unfitFilesAndOptionsAreRefusedBeforeTheRequest() throws IOException {
    for (String name : SAMPLES) {
      byte[] whole = sample(name);
      rejects(
          INPUT, "damaged", () -> prepare(FORMAT, file(Arrays.copyOf(whole, whole.length - 1))));
    }
    Path office = folder.resolve("letter.doc");
    POIFSFileSystem.create(office.toFile()).close();
    for (Path foreign : List.of(office, file(new byte[0]), patched("boot.efi", 128, 'N'))) {
      rejects(INPUT, "is no EXE", () -> prepare(FORMAT, foreign));
    }
    rejects(INPUT, "gaps", () -> prepare(FORMAT, patched("boot.efi", FIRST_SECTION_SIZE + 1, 1)));
    FileFormat sha512 = FORMAT.withAlgorithm(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512);
    rejects(INPUT, "only SHA-256", () -> prepare(sha512, file(sample("boot.efi"))));
    rejects(INPUT, "one line", () -> prepare(FORMAT.withOption("description", "a\nb"), program()));
    List<X509Certificate> tls = List.of(Signings.certificate(KEY, KeyPurposeId.id_kp_serverAuth));
    rejects(
        INPUT,
        "codeSigning",
        () ->
            prepare(new FileFormat("authenticode", FORMAT.algorithm(), tls, Map.of()), program()));
  }

  @Test
  @Tag("slow")
  void aDamagedFileIsRefusedBeforeTheRequestOrNotAtAll() throws IOException {
    Random random = new Random(1);
    for (String name : SAMPLES) {
      int refused = 0;
      for (int round = 0; round < 150; round++) {
        byte[] bytes = sample(name);
        for (int i = 0; i < 8; i++) {
          bytes[random.nextInt(bytes.length)] = (byte) (random.nextInt(24) - 4);
        }
        Path input = file(bytes);
        try {
          prepare(FORMAT, input);
          Signings.rehearse(FORMAT, input);
        } catch (FormatException e) {
          refused++;
          continue;
        }
        FORMAT.verify(input, sign(FORMAT, KEY, input), PUBLIC);
      }
      assertThat(refused).isBetween(1, 149);
    }
  }

  @Test
  void anInstallerTakesNoAppendedDataButZeros() throws IOException {
    Path input = file(sample("setup.msi"));
    byte[] signed = Files.readAllBytes(sign(FORMAT, KEY, input));
    for (int more : List.of(1, 512, 200_000)) {
      byte[] longer = Arrays.copyOf(signed, signed.length + more);
      FORMAT.verify(input, file(longer), PUBLIC);
      longer[longer.length - 1] = 1;
      Path appended = file(longer);
      assertThatThrownBy(() -> FORMAT.verify(input, appended, PUBLIC))
          .hasMessageContaining("data after its last sector");
      rejects(INPUT, "data after its last sector", () -> prepare(FORMAT, appended));
    }
  }

  /** Java opens any file as a JAR that has this marker near its end. */
  @Test
  void theEndOfAZipFitsNowhereIntoASignedInstaller() throws IOException {
    Path input = file(sample("setup.msi"));
    byte[] signed = Files.readAllBytes(sign(FORMAT, KEY, input));
    for (int at = 60; at < signed.length; at += 64) {
      Path hiding = file(ByteBuffer.wrap(signed.clone()).put(at, ZIP_END).array());
      assertThatThrownBy(() -> FORMAT.verify(input, hiding, PUBLIC), "at %d", at)
          .isInstanceOf(FormatException.class);
    }
  }

  @Test
  void anInstallerMayHoldAZipInAStream() throws IOException {
    for (int size : List.of(100, 5000)) {
      byte[] zip = ByteBuffer.allocate(size).put(size - 22, ZIP_END).array();
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      try (POIFSFileSystem msi =
          new POIFSFileSystem(new ByteArrayInputStream(sample("setup.msi")))) {
        msi.createDocument(new ByteArrayInputStream(zip), "library");
        msi.writeFilesystem(out);
      }
      Path input = file(out.toByteArray());
      FORMAT.verify(input, sign(FORMAT, KEY, input), PUBLIC);
    }
  }

  /** Returns an installer whose last stream is a ZIP with one uncompressed file of letters. */
  private Path installerWithZip(int letters) throws IOException {
    ByteArrayOutputStream zip = new ByteArrayOutputStream();
    try (ZipOutputStream entries = new ZipOutputStream(zip)) {
      entries.setLevel(0);
      entries.putNextEntry(new ZipEntry("letters"));
      entries.write("a".repeat(letters).getBytes(StandardCharsets.US_ASCII));
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (POIFSFileSystem msi = new POIFSFileSystem(new ByteArrayInputStream(sample("setup.msi")))) {
      msi.createDocument(new ByteArrayInputStream(zip.toByteArray()), "library");
      msi.writeFilesystem(out);
    }
    return file(out.toByteArray());
  }

  /** Moves a sector from the middle of a chain to the file's end, and fills its place with X. */
  private static byte[] moved(byte[] msi, int sector) {
    ByteBuffer all = ByteBuffer.allocate(msi.length + 512).order(ByteOrder.LITTLE_ENDIAN).put(msi);
    all.put(msi, (sector + 1) * 512, 512);
    Arrays.fill(all.array(), (sector + 1) * 512, (sector + 2) * 512, (byte) 'X');
    int table = (all.getInt(76) + 1) * 512;
    int last = msi.length / 512 - 1;
    all.putInt(table + 4 * last, all.getInt(table + 4 * sector));
    return all.putInt(table + 4 * (sector - 1), last).putInt(table + 4 * sector, -1).array();
  }

  private static int sectorOf(byte[] msi, String text) {
    return new String(msi, StandardCharsets.ISO_8859_1).indexOf(text) / 512 - 1;
  }

  @Test
  void anInstallerMayEmbedAZipThatItsTablesInterrupt() throws IOException {
    for (int letters : List.of(10, 3000, 9000, 70_000, 300_000)) {
      Path input = installerWithZip(letters);
      assertThat(verdict(sign(FORMAT, KEY, input))).doesNotContain("unused");
    }
  }

  @Test
  void anEmbeddedZipCannotBeRearrangedAroundUnsignedContent() throws IOException {
    Path input = installerWithZip(9000);
    byte[] signed = Files.readAllBytes(sign(FORMAT, KEY, input));
    Path changed = file(moved(signed, sectorOf(signed, "a".repeat(100)) + 3));
    try (ZipFile zip = new ZipFile(changed.toFile())) {
      assertThat(zip.getInputStream(zip.getEntry("letters")).readAllBytes()).contains('X');
    }
    assertThatThrownBy(() -> FORMAT.verify(input, changed, PUBLIC))
        .hasMessageContaining("ZIP or JAR");
  }

  @Test
  void signingErasesFreeSectorsAndVerifyingNamesDataInThem() throws IOException {
    byte[] plain = Files.readAllBytes(installerWithZip(9000));
    plain[new String(plain, StandardCharsets.ISO_8859_1).lastIndexOf("PK\5\6")] = 0;
    int sector = sectorOf(plain, "a".repeat(100)) + 3;
    // The signature reuses some of the free sectors.
    for (int i = 10; i >= 0; i--) {
      plain = moved(plain, sector + i);
    }
    Path edited = file(plain);
    byte[] signed = Files.readAllBytes(sign(FORMAT, KEY, edited));
    assertThat(new String(signed, StandardCharsets.ISO_8859_1).contains("XXXXXXXX")).isFalse();
    assertThat(verdict(file(signed))).doesNotContain("unused");
    signed[(sector + 11) * 512] = 1;
    assertThat(verdict(file(signed))).contains("unsigned data in 1 of");
  }

  private static String verdict(Path signed) throws IOException {
    return new AuthenticodeFormat().verify(Optional.empty(), signed, PUBLIC, Map.of());
  }
}
