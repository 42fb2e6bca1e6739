package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.testing.ExternalFiles;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERSequence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContentKindTest {
  private static final Map<String, Samples.Sample> SAMPLES = Samples.all();

  static Set<String> names() {
    return SAMPLES.keySet();
  }

  @ParameterizedTest
  @MethodSource("names")
  void recognises(String name) {
    assertThat(ContentKind.of(octets(name))).isEqualTo(sample(name).kind());
  }

  @ParameterizedTest
  @MethodSource("names")
  @Tag("slow")
  void neverThrowsOnATruncatedOrAlteredSample(String name) {
    byte[] whole = octets(name);
    for (int length = 0; length < Math.min(whole.length, 4096); length++) {
      assertThat(ContentKind.of(Arrays.copyOf(whole, length))).as(length + " bytes").isNotNull();
    }
    long seed = 20261121;
    Random random = new Random(seed);
    for (int round = 0; round < 2000; round++) {
      byte[] altered = whole.clone();
      altered[random.nextInt(Math.min(altered.length, 2048))] = (byte) random.nextInt(256);
      assertThat(ContentKind.of(altered)).as("seed " + seed + " round " + round).isNotNull();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void neverThrowsOnRandomOctets(long seed) {
    Random random = new Random(seed);
    for (int round = 0; round < 20_000; round++) {
      byte[] octets = new byte[random.nextInt(64)];
      random.nextBytes(octets);
      if (octets.length > 1 && random.nextBoolean()) {
        octets[0] = (byte) (0x30 + random.nextInt(2));
        octets[1] = (byte) (octets.length - 2);
      }
      assertThat(ContentKind.of(octets)).as("seed " + seed + " round " + round).isNotNull();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0x30, 0x31, 0xa0, 0x24})
  void neverThrowsOnNestingWithoutEnd(int tag) {
    byte[] indefinite = new byte[Wire.MAX_CONTENT];
    for (int at = 0; at < indefinite.length; at += 2) {
      indefinite[at] = (byte) tag;
      indefinite[at + 1] = (byte) 0x80;
    }
    indefinite[0] = 0x30;
    assertThat(ContentKind.of(indefinite)).isEqualTo(ContentKind.DOCUMENT);
    byte[] inner = new byte[Wire.MAX_CONTENT];
    int length = 0;
    for (int at = inner.length - 5; at >= 0; at -= 5, length += 5) {
      inner[at] = 0x30;
      inner[at + 1] = (byte) 0x83;
      inner[at + 2] = (byte) (length >> 16);
      inner[at + 3] = (byte) (length >> 8);
      inner[at + 4] = (byte) length;
    }
    int rest = inner.length % 5;
    assertThat(ContentKind.of(Arrays.copyOfRange(inner, rest, inner.length)))
        .isEqualTo(ContentKind.DOCUMENT);
  }

  static List<Path> jsonFiles() {
    return ExternalFiles.in("json-parsing/test_parsing");
  }

  @ParameterizedTest
  @MethodSource("jsonFiles")
  void takesJsonForADocument(Path file) {
    assertThat(ContentKind.of(ExternalFiles.bytes(file))).isEqualTo(ContentKind.DOCUMENT);
  }

  @Test
  void takesAwkwardStringsForDocuments() throws IOException {
    JsonNode strings;
    try (InputStream in = ContentKindTest.class.getResourceAsStream("/awkward-strings.json")) {
      strings = new ObjectMapper().readTree(in);
    }
    assertThat(strings).hasSizeGreaterThan(50);
    for (JsonNode text : strings) {
      assertThat(ContentKind.of(text.asText().getBytes(StandardCharsets.UTF_8)))
          .as("%s", text)
          .isEqualTo(ContentKind.DOCUMENT);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0",
        "1",
        "0.1",
        "Hello. World.",
        "eyJhbGciOiJSUzI1NiJ9",
        "a.b.c",
        ".eyJhbGciOiJSUzI1NiJ9",
        "www.example.com",
        "-----BEGIN CERTIFICATE-----"
      })
  void takesOrdinaryTextForADocument(String text) {
    assertThat(ContentKind.of(text.getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(ContentKind.DOCUMENT);
  }

  @Test
  void takesOtherDerForADocument() {
    byte[] spki = Rings.SMALL.card("agent-1-1").getPublic().getEncoded();
    assertThat(ContentKind.of(spki)).isEqualTo(ContentKind.DOCUMENT);
    assertThat(ContentKind.of(new byte[] {0x30, 0})).isEqualTo(ContentKind.DOCUMENT);
    assertThat(ContentKind.of(new byte[] {0x31, 0})).isEqualTo(ContentKind.DOCUMENT);
    byte[] longer = Arrays.copyOf(octets("certificate"), octets("certificate").length + 1);
    assertThat(ContentKind.of(longer)).isEqualTo(ContentKind.DOCUMENT);
  }

  @Test
  void noKeySignsWhatCannotBeRead() {
    assertThat(KeyRecord.PURPOSES).doesNotContain(ContentKind.UNREADABLE.purpose());
  }

  /** A verifier that does not look at the field would accept a signature over it. */
  @Test
  void aCertificateWithAMalformedFieldIsNoCertificateAndStillASigningInput() {
    byte[] tbs = octets("TBSCertificate");
    tbs[new String(tbs, StandardCharsets.ISO_8859_1).indexOf("260101000000Z")] = 'x';

    assertThat(ContentKind.of(tbs)).isEqualTo(ContentKind.UNREADABLE);
    assertThat(ContentKind.ofSigningInput(tbs)).contains(ContentKind.X509);
  }

  @Test
  void theOutlineOfACertificateIsNotEnough() throws IOException {
    ASN1Encodable[] fields = ASN1Sequence.getInstance(octets("TBSCertificate")).toArray();
    fields[6] = new DERSequence(new ASN1Integer(1)); // The public key.

    assertThat(ContentKind.of(new DERSequence(fields).getEncoded()))
        .isEqualTo(ContentKind.UNREADABLE);
  }

  @Test
  void aKeyStoreAndACutCertificateAreDocuments() {
    byte[] store = Rings.SMALL.keystore("device-1", "passphrase".toCharArray());
    byte[] cut = Arrays.copyOf(octets("TBSCertificate"), 200);

    for (byte[] content : List.of(store, cut)) {
      assertThat(ContentKind.of(content)).isEqualTo(ContentKind.DOCUMENT);
      assertThat(ContentKind.ofSigningInput(content)).isEmpty();
    }
  }

  @Test
  void aTextThatHappensToBeFramedAsDerIsADocument() {
    for (int length = 34; length < 127; length++) {
      String text = "0" + (char) (length - 2) + "a1b2c3d4".repeat(20);
      byte[] octets = text.substring(0, length).getBytes(StandardCharsets.US_ASCII);
      assertThat(ContentKind.of(octets)).as("%d", length).isEqualTo(ContentKind.DOCUMENT);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "eyJh\nbGciOiJSUzI1NiJ9.e30",
        " eyJhbGciOiJSUzI1NiJ9.e30",
        "eyJhbGci OiJSUzI1NiJ9\r\n.e30",
        "\ufeffeyJhbGciOiJSUzI1NiJ9.e30",
        "e\u0000yJhbGciOiJSUzI1NiJ9.e30",
        "ewogICJhbGciOiAiUlMyNTYi\nfQ.e30"
      })
  void aTokenWithOtherCharactersInItIsMalformedAndStillASigningInput(String text) {
    byte[] token = text.getBytes(StandardCharsets.UTF_8);
    assertThat(ContentKind.of(token)).isEqualTo(ContentKind.UNREADABLE);
    assertThat(ContentKind.ofSigningInput(token)).contains(ContentKind.JWS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "export PATH=/usr/bin\n. profile",
        "exact words, and more. And so on.",
        "e.g. this",
        "%PDF-1.7\n1 0 obj",
        "PK\u0003\u0004mimetypeapplication.zip",
        "{\"a\": 1.5}"
      })
  void takesWordsThatDecodeToABraceForADocument(String text) {
    assertThat(ContentKind.of(text.getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(ContentKind.DOCUMENT);
  }

  @Test
  void everyPurposeHasAKind() {
    assertThat(
            Arrays.stream(ContentKind.values())
                .filter(kind -> kind != ContentKind.UNREADABLE)
                .map(ContentKind::purpose))
        .containsExactlyInAnyOrderElementsOf(
            KeyRecord.PURPOSES.stream()
                .filter(purpose -> !purpose.equals(Purposes.UNWRAP))
                .toList());
  }

  private static byte[] octets(String name) {
    return sample(name).octets().toByteArray();
  }

  private static Samples.Sample sample(String name) {
    Samples.Sample sample = SAMPLES.get(name);
    if (sample == null) {
      throw new IllegalArgumentException(name);
    }
    return sample;
  }

  @Test
  void aJwsSigningInputStaysOneInAnyDisguise() {
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    String alg = "{\"alg\":\"RS256\"}";
    String header = base64.encodeToString(alg.getBytes(StandardCharsets.UTF_8));
    String wide = base64.encodeToString(alg.getBytes(StandardCharsets.UTF_16LE));
    String replacement =
        base64.encodeToString("{\"a\":\"\ufffd\"}".getBytes(StandardCharsets.UTF_8));
    String invalid =
        base64.encodeToString("{\"a\":\"\u00ff\"}".getBytes(StandardCharsets.ISO_8859_1));

    for (String input :
        new String[] {
          wide + "." + replacement,
          header + "." + replacement.substring(0, 4) + "." + replacement.substring(4),
          header + "." + invalid.substring(0, 4) + "." + invalid.substring(4)
        }) {
      assertThat(ContentKind.ofSigningInput(input.getBytes(StandardCharsets.US_ASCII)))
          .as(input)
          .contains(ContentKind.JWS);
    }
  }
}
