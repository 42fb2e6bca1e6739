package io.countersign.deploy.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.AdminException;
import io.countersign.admin.internal.backup.BackupParts;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.agent.internal.delegation.DelegationServiceParts;
import io.countersign.agent.internal.delegation.RoleParts;
import io.countersign.client.FormatException;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.client.internal.link.DeliveryParts;
import io.countersign.client.internal.link.JoseParts;
import io.countersign.coordinator.internal.ca.CaArchiveParts;
import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.deploy.guard.MarkParts;
import io.countersign.deploy.keyfile.RsaKeyFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Wire;
import io.countersign.service.internal.logon.CrlParts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Inputs that fuzzing found to end in an undocumented error. */
class FindingsIT {
  /** Sequences of indefinite length, each inside the one before. */
  private static final byte[] NESTED = HexFormat.of().parseHex("3080".repeat(30_000));

  private static void refused(String entry, String part, byte[] input) throws IOException {
    assertThat(Objects.requireNonNull(Entries.named(entry).get(part)).take(input)).isFalse();
  }

  @Test
  void anIpv6AddressThatEndsTooEarly() throws IOException {
    refused("arguments", "alternative-name", Scene.utf8("IP:2001:db8:"));
    refused("arguments", "name-rule", Scene.utf8("ip:2001:db8:/32"));
  }

  @Test
  void aCertificateThatIsNestedDeeply() throws IOException {
    assertThatThrownBy(() -> Certificates.read(Octets.of(NESTED)))
        .isInstanceOf(CertificateException.class);
    assertThatThrownBy(() -> RecordKeys.certificate("amber", Octets.of(NESTED).hex()))
        .isInstanceOf(EvidenceException.class);
    Path file = ScratchFile.holding(NESTED);
    assertThatThrownBy(() -> CertificateReader.read(file)).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> CertificateAuthority.readCertificates(file))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aCrlOrARecipientsKeyThatIsNestedDeeply() throws IOException {
    assertThat(CrlParts.file(NESTED).take(NESTED)).isFalse();
    byte[] nested = Arrays.copyOf(NESTED, 40_000);
    String jwk =
        "{\"kty\":\"EC\",\"crv\":\"P-256\",\"x\":\"AA\",\"y\":\"AA\",\"x5c\":[\"%s\"]}"
            .formatted(Base64.getEncoder().encodeToString(nested));
    for (String text : List.of(jwk, PublicKeyFile.pem("PUBLIC KEY", nested))) {
      Path file = ScratchFile.holding(Scene.utf8(text));
      assertThatThrownBy(() -> PublicKeyFile.readRecipient(file))
          .isInstanceOf(AdminException.class);
    }
  }

  @Test
  void aDeliveryWithoutAnAlgorithm() throws Exception {
    assertThat(JoseParts.parts().get("jose-delivery").take(Scene.utf8("{\"enc\":\"A256GCM\"}")))
        .isFalse();
  }

  @Test
  void aTicketWhoseLatestStatementIsALicence() throws Exception {
    Entry reply = Objects.requireNonNull(DeliveryParts.parts().get("jose-reply"));
    ObjectNode delivery = Json.read("test", Part.rest(reply.samples().get(0)), ObjectNode.class);
    delivery.set("latest", delivery.get("licence"));
    assertThat(reply.take(Part.typed(1, Json.write(delivery)))).isFalse();
  }

  @Test
  void aDeskWhoseOneTimeKeyIsNotAPoint() throws IOException {
    Map<String, Entry> parts = RoleParts.of(ScratchFile.folder("not-a-point"), "");
    Part answer = (Part) Objects.requireNonNull(parts.get("delegation-answer"));
    byte[] damaged = edited(answer, "\"recipient\":\"MFkw", "\"recipient\":\"");
    assertThatThrownBy(() -> answer.parser().parse(damaged))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining("node agents-1 sent a one-time key that is not a point");
  }

  @Test
  void aDesksFileWithAFieldOutOfRange() throws IOException {
    Map<String, Entry> parts = DelegationServiceParts.acts(ScratchFile.folder("damaged-desk"));
    Part copy = (Part) Objects.requireNonNull(parts.get("delegation-copy"));
    Part ballot = (Part) Objects.requireNonNull(parts.get("delegation-ballot"));
    // Each of these parts also requires that the desk's sweep survives the file.
    for (String field : List.of("principal", "serial", "certificate")) {
      String start = "\"" + field + "\":\"";
      assertThat(copy.take(edited(copy, start, start + "!".repeat(70_000)))).as(field).isFalse();
    }
    byte[] other = edited(ballot, "\"request\":\"", "\"request\":\"\\u0000");
    assertThatThrownBy(() -> ballot.parser().parse(other))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining(".ballot is damaged");
  }

  @Test
  void aSnapshotWithAShortId() throws IOException {
    Part snapshot = Journals.deviceSnapshots();
    for (byte[] sample : snapshot.samples()) {
      String line = new String(sample, StandardCharsets.UTF_8);
      if (line.contains("vetoes")) {
        assertThat(snapshot.take(Scene.utf8(line.replace("ab".repeat(32), "ab")))).isFalse();
      } else if (line.contains("slots") || line.contains("upTo")) {
        String id = Scene.REQUEST.id().hex();
        assertThat(snapshot.take(Scene.utf8(line.replace(id, id.substring(0, 2))))).isFalse();
      }
    }
  }

  @Test
  void aPemBlockWhoseTwoLinesShareTheirDashes() throws IOException {
    Path file = ScratchFile.holding(Scene.utf8("-----BEGIN PRIVATE KEY-----END PRIVATE KEY-----"));
    assertThatThrownBy(() -> RsaKeyFile.read(file, Optional.empty()))
        .isInstanceOf(CheckFailed.class)
        .hasMessageContaining("damaged or not a key file");
  }

  @Test
  void aCounterFileThatIsNotText() throws IOException {
    Part counters = (Part) Objects.requireNonNull(MarkParts.parts().get("counter-file"));
    assertThatThrownBy(() -> counters.parser().parse(new byte[] {(byte) 0xff}))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("counters does not contain a number");
  }

  @Test
  void aJarWithAMalformedManifest() throws IOException {
    Path jar =
        ScratchFile.holding(
            Scene.zip(
                Map.of(
                    "META-INF/MANIFEST.MF",
                    Scene.utf8("A: b\r\n\r\nC: d\r\n\r\n"),
                    "META-INF/A.SF",
                    Scene.DOCUMENT)));
    assertThatThrownBy(() ->
            FormatVerifier.named("jar", jar).verify(Optional.empty(), SampleKey.PUBLIC, Map.of()))
        .isInstanceOfSatisfying(
            FormatException.class,
            e -> assertThat(e.kind()).isEqualTo(FormatException.Kind.BAD_SIGNATURE));
  }

  @Test
  void aBackupWithANameThatIsNotUtf8() throws IOException {
    byte[] zip = Scene.zip(Map.of("a", Scene.DOCUMENT));
    zip[30] = (byte) 0x80; // The first name follows a header of 30 bytes.
    assertThat(BackupParts.parts().get("backup-content").take(zip)).isFalse();
  }

  @Test
  void aBackupWithAFieldOutOfRange() throws IOException {
    Entry header = Objects.requireNonNull(BackupParts.parts().get("backup-header"));
    assertThat(header.take(edited(header, "\"need\":1", "\"need\":0"))).isFalse();
    assertThat(header.take(edited(header, "\"copy\":\"", "\"copy\":\"é"))).isFalse();
  }

  @Test
  void anUnlockAnswerFromANameThatIsNotAscii() throws IOException {
    Entry answer = Objects.requireNonNull(Custodies.unlocking().get("unlock-answer"));
    assertThatNoException().isThrownBy(() -> answer.take(edited(answer, "\"ada\"", "\"adé\"")));
  }

  @Test
  void aMessageWithALoneSurrogateCanBePassedOn() {
    byte[] passed = Wire.encode(new DeviceProtocol.NextRecord("a" + Character.MIN_LOW_SURROGATE));
    assertThat(new String(passed, StandardCharsets.UTF_8)).contains("a\uFFFD");
  }

  @Test
  void aCaArchiveWhoseEntryHasAnImpossibleLength() throws IOException {
    Entry archive = Objects.requireNonNull(CaArchiveParts.of(Scene.DOCUMENT).get("ca-archive"));
    String upToLength = "01" + "00000001" + "000161" + "00".repeat(12);
    assertThat(archive.take(HexFormat.of().parseHex(upToLength + "00000000"))).isTrue();
    for (String length : List.of("ffffffff", "00000001")) {
      assertThat(archive.take(HexFormat.of().parseHex(upToLength + length))).isFalse();
    }
  }

  @Test
  void aCertificateWhoseSubjectIsNotUtf8() throws Exception {
    for (Part part : Pki.subjects().values()) {
      // The common name and the serial number each become a UTF8String with the byte ff.
      String damaged =
          HexFormat.of()
              .formatHex(part.samples().get(0))
              .replace("0c054d6f64656c", "0c054d6f64ff6c")
              .replace("1303412d31", "0c0341ff31");
      assertThat(part.take(HexFormat.of().parseHex(damaged))).isFalse();
    }
  }

  private static byte[] edited(Entry entry, String before, String after) throws IOException {
    return Scene.utf8(
        new String(entry.samples().get(0), StandardCharsets.UTF_8).replace(before, after));
  }
}
