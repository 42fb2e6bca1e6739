package io.countersign.client.internal.formats;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.CHANGED;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.formats.Signings.KEY;
import static io.countersign.client.internal.formats.Signings.NOW;
import static io.countersign.client.internal.formats.Signings.OTHER;
import static io.countersign.client.internal.formats.Signings.approversFinding;
import static io.countersign.client.internal.formats.Signings.certificate;
import static io.countersign.client.internal.formats.Signings.certified;
import static io.countersign.client.internal.formats.Signings.prepare;
import static io.countersign.client.internal.formats.Signings.rehearse;
import static io.countersign.client.internal.formats.Signings.rejects;
import static io.countersign.client.internal.formats.Signings.sign;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FileFormat;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.Prepared;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarFormatTest {
  private static final FileFormat JAR = certified("jar", KEY);
  private static final String MANIFEST = "META-INF/MANIFEST.MF";
  private static final String LONG_NAME = "p/" + "é".repeat(60) + ".txt";

  @TempDir private Path folder;

  /** Writes an archive from names and texts in turn. */
  private Path jar(String... entries) throws IOException {
    Path file = Files.createTempFile(folder, "in", ".jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (int i = 0; i < entries.length; i += 2) {
        zip.putNextEntry(new ZipEntry(entries[i]));
        zip.write(entries[i + 1].getBytes(UTF_8));
      }
    }
    return file;
  }

  /** Copies an archive with one entry set, or removed if the text is empty. */
  private Path with(Path jar, String name, String text) throws IOException {
    Path file = Files.createTempFile(folder, "changed", ".jar");
    try (ZipFile in = new ZipFile(jar.toFile());
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(file))) {
      for (ZipEntry entry : in.stream().filter(one -> !one.getName().equals(name)).toList()) {
        out.putNextEntry(new ZipEntry(entry.getName()));
        in.getInputStream(entry).transferTo(out);
      }
      if (!text.isEmpty()) {
        out.putNextEntry(new ZipEntry(name));
        out.write(text.getBytes(UTF_8));
      }
    }
    return file;
  }

  /** Sets a 32-bit field of the first entry in the central directory. */
  private static Path withField(Path jar, int offset, int value) throws IOException {
    byte[] bytes = Files.readAllBytes(jar);
    int header = new String(bytes, ISO_8859_1).indexOf("PK\1\2");
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(header + offset, value);
    return Files.write(jar, bytes);
  }

  private static String verify(Path signed, LocalSigner key) throws IOException {
    return FormatVerifier.named("jar", signed)
        .verify(Optional.empty(), key.key().publicKey(), Map.of());
  }

  @Test
  void theResultIsReproducibleAndKeepsTheManifest() throws IOException {
    String manifest =
        "Manifest-Version: 1.0\nMain-Class: p.A\n\n\nName: p/\nSealed: true\n\nName: a\nX: y\n";
    Path input = jar("a", "1", "p/", "", LONG_NAME, "2", MANIFEST, manifest);
    Path signed = sign(JAR, KEY, input);

    assertThat(sign(JAR, KEY, input)).hasSameBinaryContentAs(signed);
    List<String> covered = new ArrayList<>();
    try (JarInputStream in = new JarInputStream(Files.newInputStream(signed))) {
      assertThat(in.getManifest().getMainAttributes().getValue("Main-Class")).isEqualTo("p.A");
      assertThat(in.getManifest().getAttributes("p/").getValue("Sealed")).isEqualTo("true");
      assertThat(in.getManifest().getAttributes("a").getValue("X")).isEqualTo("y");
      for (JarEntry entry = in.getNextJarEntry(); entry != null; entry = in.getNextJarEntry()) {
        in.transferTo(OutputStream.nullOutputStream());
        if (entry.getCodeSigners() != null) {
          covered.add(entry.getName());
        }
      }
    }
    assertThat(covered).contains("a", LONG_NAME);
  }

  @Test
  void verifyingFindsChangedAddedAndRemovedEntries() throws IOException {
    Path input = jar("a", "1", "b", "2");
    Path signed = sign(JAR, KEY, input);

    assertThat(verify(signed, KEY)).contains("entries: 2");
    rejects(BAD_SIGNATURE, "changed", () -> verify(with(signed, "a", "3"), KEY));
    rejects(BAD_SIGNATURE, "does not cover c", () -> verify(with(signed, "c", "3"), KEY));
    rejects(BAD_SIGNATURE, "lacks b", () -> verify(with(signed, "b", ""), KEY));
    rejects(BAD_SIGNATURE, "not signed: the JAR has no signature", () -> verify(input, KEY));
    rejects(INPUT, "apksigner", () -> verify(jar("AndroidManifest.xml", "1"), KEY));
    rejects(
        BAD_SIGNATURE,
        "damaged",
        () ->
            verify(
                jar(
                    MANIFEST,
                    "Manifest-Version: 1.0\n",
                    "META-INF/A.SF",
                    "1",
                    "META-INF/A.EC",
                    "2"),
                KEY));
    rejects(WRONG_KEY, "another key", () -> verify(signed, OTHER));
    rejects(
        BAD_SIGNATURE,
        "not that of",
        () -> JAR.verify(jar("a", "1"), signed, KEY.key().publicKey()));
  }

  @Test
  void aSecondSignatureIsAddedOnlyOnRequestAndKeepsTheFirst() throws IOException {
    Path once = sign(certified("jar", OTHER), OTHER, jar("a", "1"));
    FileFormat adding = JAR.withOption("add-signature", "true");

    rejects(INPUT, "already signed", () -> prepare(JAR, once));
    rejects(
        INPUT,
        "same --hash",
        () -> prepare(adding.withAlgorithm(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512), once));
    rejects(INPUT, "was changed", () -> prepare(adding, with(once, "a", "2")));
    Path twice = sign(adding, KEY, once);
    assertThat(verify(twice, KEY)).isEqualTo(verify(twice, OTHER)).startsWith("good");
  }

  @Test
  void anEntryInAnotherCaseDoesNotStandInForAMissingOne() throws IOException {
    Path signed = sign(JAR, KEY, jar("a", "1", "A", "2"));

    rejects(BAD_SIGNATURE, "lacks a", () -> verify(with(signed, "a", ""), KEY));
  }

  @Test
  void aJarWithoutFilesIsSigned() throws IOException {
    for (Path input : List.of(jar(MANIFEST, "Main-Class: p.A\n"), jar("p/", ""), jar())) {
      rehearse(JAR, input);
      assertThat(verify(sign(JAR, KEY, input), KEY)).contains("entries: 0");
    }
  }

  @Test
  void theCommentIsKeptInAnyEncoding() throws IOException {
    Path input = folder.resolve("commented.jar");
    String comment = "gebaut in Köln ".repeat(30);
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(input), ISO_8859_1)) {
      zip.putNextEntry(new ZipEntry("a"));
      zip.setComment(comment);
    }

    try (ZipFile signed = new ZipFile(sign(JAR, KEY, input).toFile(), ISO_8859_1)) {
      assertThat(signed.getComment()).isEqualTo(comment);
    }
  }

  @Test
  void whatARemovedSignatureLeftIsCorrectedWithANotice() throws IOException {
    String stale = "SHA-256-Digest: AAAA\n BBBB\n";
    String manifest =
        "A: b\n\nName: a\n%sX: y\n\nName: gone\n%s\nName: a\nZ: w\n".formatted(stale, stale);
    Path input = jar(MANIFEST, manifest, "a", "1", "tab\tname", "2", "META-INF/MAIN.DSA", "left");

    assertThat(prepare(JAR, input).state(Prepared.NOTICE)).contains("(2, such as a)");
    try (JarFile signed = new JarFile(sign(JAR, KEY, input).toFile())) {
      assertThat(signed.getManifest().getEntries()).containsOnlyKeys("a", "tab\tname");
      assertThat(signed.getManifest().getAttributes("a").values())
          .containsExactly("y", "w", "a4ayc/80/OGda4BO/1o/V0etpOqiLx1JwB5S3beHW0s=");
    }
    String contradicting = "A: b\n\nName: a\nX: y\n\nName: a\nX: z\n";
    rejects(INPUT, "merge them", () -> prepare(JAR, jar(MANIFEST, contradicting, "a", "1")));
  }

  @Test
  void whatJavaWouldNotVerifyIsRefusedBeforeTheRequest() throws IOException {
    Path library = sign(certified("jar", OTHER), OTHER, jar("a", "1"));
    Path merged = with(library, MANIFEST, "Manifest-Version: 1.0\nMain-Class: p.A\n");
    Path script = folder.resolve("run");
    Files.writeString(script, "#!/bin/sh\n" + Files.readString(library, ISO_8859_1), ISO_8859_1);

    for (FileFormat format : List.of(JAR, JAR.withOption("add-signature", "true"))) {
      rejects(INPUT, "Manifest main attributes): remove the", () -> prepare(format, merged));
    }
    rejects(INPUT, "does not cover d/", () -> rehearse(JAR, jar("d/", "content")));
    rejects(INPUT, "launch script", () -> prepare(JAR, script));
    FileFormat encrypting =
        new FileFormat(
            "jar",
            JAR.algorithm(),
            List.of(certificate(KEY, Extension.keyUsage, new KeyUsage(KeyUsage.keyEncipherment))),
            Map.of());
    rejects(INPUT, "digitalSignature", () -> prepare(encrypting, jar("a", "1")));
    assertThat(folder).isDirectoryNotContaining("glob:**.tmp");
  }

  @Test
  void damagedAndAmbiguousArchivesAreRefused() throws IOException {
    Path twins = jar("one", "1", "two", "2");
    Files.writeString(twins, Files.readString(twins, ISO_8859_1).replace("two", "one"), ISO_8859_1);
    Path cut = jar("a", "1");
    Files.write(cut, Arrays.copyOf(Files.readAllBytes(cut), 60));

    rejects(INPUT, "two entries", () -> prepare(JAR, twins));
    rejects(
        INPUT, "two entries", () -> prepare(JAR, jar(MANIFEST, "", "meta-inf/manifest.mf", "")));
    rejects(INPUT, "damaged", () -> prepare(JAR, cut));
    rejects(INPUT, "checksum", () -> prepare(JAR, withField(jar("a", "1"), 16, 7)));
    rejects(INPUT, "control character", () -> prepare(JAR, jar("a\nName: b", "1")));
    rejects(INPUT, "damaged manifest", () -> prepare(JAR, jar(MANIFEST, "no colon\n", "a", "1")));
    rejects(INPUT, "no line break", () -> prepare(JAR, jar(MANIFEST, "A: b", "a", "1")));
    rejects(INPUT, "not a JAR", () -> prepare(JAR, Files.writeString(folder.resolve("t"), "text")));
    rejects(
        INPUT,
        "PSS",
        () -> prepare(JAR.withAlgorithm(SignatureAlgorithm.RSASSA_PSS_SHA256), jar("a", "1")));
  }

  @Test
  void anArchiveThatInflatesTooFarIsRefusedWhateverSizeItStates() {
    rejects(INPUT, "zip bomb", () -> prepare(JAR, withField(jar("a", "1"), 24, 100_000_000)));
    rejects(
        INPUT, "longer than", () -> prepare(JAR, withField(jar("a", "0".repeat(100_000)), 24, 9)));
  }

  @Test
  void anApproverRecognisesTheJarAndAttachingNoticesAChange() throws IOException {
    Path input = jar("a", "1");
    Path other = jar("a", "2");
    Prepared prepared = prepare(JAR, input);

    for (boolean enclosed : List.of(true, false)) {
      assertThat(approversFinding(prepared, enclosed, input)).contains("jar");
      assertThat(approversFinding(prepared, enclosed, other)).isEmpty();
    }
    FormatSigning changed = new FormatSigning(JAR, KEY.key(), other, NOW);
    rejects(
        CHANGED,
        "changed since",
        () -> changed.attach(prepared, KEY.sign(prepared.toBeSigned()), folder.resolve("out")));
  }
}
