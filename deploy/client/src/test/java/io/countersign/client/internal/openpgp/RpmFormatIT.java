package io.countersign.client.internal.openpgp;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.format.FormatTrial.DEFAULT;
import static io.countersign.client.internal.format.FormatTrial.KEY;
import static io.countersign.client.internal.format.FormatTrial.assertFails;
import static io.countersign.client.internal.format.FormatTrial.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FormatException;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.FormatTrial;
import io.countersign.client.internal.formats.SigningInputs;
import io.countersign.client.internal.rpm.RpmPackage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The samples are from rpmbuild and rpmsign 4.18, the last with and without {@code --rpmv3}. */
class RpmFormatIT {
  private static final int HEADER_START = 4504;

  private final RpmFormat format = new RpmFormat();
  private FormatTrial trial;
  private String widget;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    trial = new FormatTrial(format, directory);
    widget = sample("widget.rpm");
  }

  private static String sample(String name) throws IOException {
    try (InputStream in = RpmFormatIT.class.getResourceAsStream("/rpm/" + name)) {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  private Derived derive(String file) throws IOException {
    return format.derive(
        trial.document(file), DEFAULT.terms(DocumentSignature.parameters(format.trailer(DEFAULT))));
  }

  private String verify(String file, PublicKey key) throws IOException {
    return format.verify(Optional.empty(), trial.document(file), key, Map.of());
  }

  private static String flipped(String file, int at) {
    return file.substring(0, at) + (char) (file.charAt(at) ^ 0x81) + file.substring(at + 1);
  }

  /** Renumbers the first index entry with this tag and type. */
  private static String retagged(String file, int tag, int type, int other) {
    int at = file.indexOf(number(tag) + number(type));
    return file.substring(0, at) + number(other) + file.substring(at + Integer.BYTES);
  }

  private static String number(int value) {
    return new String(ByteBuffer.allocate(4).putInt(value).array(), StandardCharsets.ISO_8859_1);
  }

  private static String withoutDigests(String file) {
    return retagged(retagged(retagged(file, 269, 6, 300), 273, 6, 301), 1004, 7, 302);
  }

  @Test
  void theSignerAndAnApproverGetTheSameBytesAndFacts() throws IOException {
    Prepared prepared = trial.prepare(widget, DEFAULT);
    Derived derived = derive(widget);
    assertThat(derived.toBeSigned()).isEqualTo(prepared.toBeSigned());
    assertThat(derived.parameters())
        .containsAllEntriesOf(
            Map.of("package", "widget", "version", "2:1.0-1", "architecture", "noarch"));
    assertThat(derive(sample("gpg-signed.rpm"))).isEqualTo(derived);
    assertThat(derive(sample("widget.src.rpm")).parameters()).containsEntry("architecture", "src");
    assertThat(SigningInputs.describe(prepared.content()).orElseThrow())
        .contains("package: widget", "version: 2:1.0-1", "architecture: noarch");
    assertThat(trial.confirms(prepared.content(), trial.document(widget))).isTrue();
    assertThat(trial.confirms(prepared.content(), trial.document(widget + "x"))).isFalse();
  }

  @Test
  void aResultVerifiesOnlyForItsPackageAndKey() throws IOException {
    String signed = trial.sign(widget, DEFAULT);
    assertThat(trial.verify(widget, signed))
        .startsWith("good RPM signature of widget-2:1.0-1.noarch");
    assertFails(WRONG_KEY, "key ID", () -> verify(signed, FormatTrial.OTHER_KEY));
    assertFails(BAD_SIGNATURE, "not signed", () -> verify(widget, KEY));
    assertFails(BAD_SIGNATURE, "payload", () -> verify(flipped(signed, signed.length() - 1), KEY));
    assertFails(
        BAD_SIGNATURE,
        "changed",
        () -> verify(withoutDigests(signed).replace("A sample", "A simple"), KEY));
    assertFails(
        BAD_SIGNATURE, "another package", () -> trial.verify(sample("widget.src.rpm"), signed));
  }

  @Test
  void rpmsignsPackageIsReadAndWrittenByteForByte() throws Exception {
    String theirs = sample("gpg-signed.rpm");
    PublicKey key =
        KeyFactory.getInstance("Ed25519").generatePublic(OpenPgpKey.read(bytes(sample("gpg.asc"))));
    assertThat(verify(theirs, key)).startsWith("good RPM signature");
    byte[] packet = RpmPackage.read(trial.document(theirs)).signatures();
    ByteArrayOutputStream ours = new ByteArrayOutputStream();
    RpmPackage.read(trial.document(widget)).writeSigned(packet, false, Channels.newChannel(ours));
    assertThat(ours.toByteArray()).isEqualTo(bytes(theirs));
  }

  @Test
  void anOldFormIsNeitherBadNorUnsigned() throws IOException {
    String signed = withoutDigests(sample("gpg-signed-v3.rpm"));
    assertFails(INPUT, "before 4.14", () -> verify(retagged(signed, 5092, 8, 5091), KEY));
    String joint = retagged(signed, 267, 7, 303);
    assertFails(INPUT, "header and payload", () -> verify(joint, KEY));
    assertFails(
        INPUT,
        "header and payload",
        () -> format.signatures(Optional.empty(), trial.document(joint)));
    assertFails(
        BAD_SIGNATURE,
        "not signed:",
        () -> verify(retagged(withoutDigests(widget), 5092, 8, 5091), KEY));
  }

  @Test
  void earlierSignaturesAreReplaced() throws IOException {
    assertThat(trial.prepare(sample("gpg-signed.rpm"), DEFAULT).state(Prepared.NOTICE))
        .contains("signed already");
    assertThat(trial.prepare(widget, DEFAULT).state()).isEmpty();
    assertThat(trial.sign(sample("gpg-signed-v3.rpm"), DEFAULT))
        .isEqualTo(trial.sign(widget, DEFAULT));
  }

  @Test
  void aPackageWithoutReservedSpaceGrows() throws IOException {
    String signed = trial.sign(retagged(widget, 1008, 7, 1009), DEFAULT);
    assertThat(signed).hasSizeGreaterThan(widget.length());
    assertThat(verify(signed, KEY)).startsWith("good");
  }

  @Test
  void aPackageOfFormat6HasTheSignatureInBothPlaces() throws IOException {
    // The number of the payload's hash function, 8, becomes that of the format.
    String signed = trial.sign(retagged(withoutDigests(widget), 5093, 4, 5114), DEFAULT);
    assertThat(verify(retagged(signed, 268, 7, 303), KEY)).startsWith("good");
    assertThat(verify(retagged(signed, 278, 8, 303), KEY)).startsWith("good");
  }

  @Test
  void whatCannotBeSignedIsNamed() throws IOException {
    String md5 =
        new String(
            DocumentDigests.hash("MD5", bytes(widget.substring(HEADER_START))).toByteArray(),
            StandardCharsets.ISO_8859_1);
    String open = withoutDigests(widget);
    Map.of(
            "not an RPM", "!<arch>\n",
            "is cut", widget.substring(0, HEADER_START + 100),
            "payload does not match", widget.substring(0, widget.length() - 1),
            "header does not match", widget.replace("A sample", "A simple"),
            "MD5", flipped(widget, widget.indexOf(md5)),
            "larger than 64 MiB", flipped(widget, HEADER_START + 12),
            "rpm 4.14", retagged(open, 5092, 8, 5091),
            "malformed", retagged(open, 1007, 6, 1000),
            "plain word", open.replace("noarch", "no\nrch"))
        .forEach((cause, file) -> assertFails(INPUT, cause, () -> trial.prepare(file, DEFAULT)));
  }

  @Test
  void noChangedByteOfHeaderOrPayloadGivesTheSameSignedBytes() throws IOException {
    String open = withoutDigests(widget);
    Derived original = derive(open);
    for (int at = HEADER_START; at < open.length(); at++) {
      try {
        assertThat(derive(flipped(open, at)).toBeSigned().digest())
            .isNotEqualTo(original.toBeSigned().digest());
      } catch (FormatException refused) {
        assertThat(refused.kind()).isEqualTo(INPUT);
      }
    }
  }
}
