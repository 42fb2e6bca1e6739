package io.countersign.client.internal.formats;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.formats.Signings.KEY;
import static io.countersign.client.internal.formats.Signings.OTHER;
import static io.countersign.client.internal.formats.Signings.approversFinding;
import static io.countersign.client.internal.formats.Signings.prepare;
import static io.countersign.client.internal.formats.Signings.rejects;
import static io.countersign.client.internal.formats.Signings.sign;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FileFormat;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JwsFormatTest {
  private static final FileFormat JWS = FileFormat.named("jws");
  private static final FileFormat JWT = JWS.withOption("typ", "JWT");

  @TempDir private Path folder;

  private Path file(String text) throws IOException {
    return Files.writeString(Files.createTempFile(folder, "in", ""), text);
  }

  private static String part(Path token, int index) throws IOException {
    return new String(
        Base64.getUrlDecoder().decode(Files.readString(token).split("\\.", -1)[index]), UTF_8);
  }

  @Test
  void aTokenHoldsTheClaimsWithoutWhatAnEditorAdded() throws IOException {
    Path claims = file("\ufeff{\"sub\":\"åsa\"}\r\n");
    Path token = sign(JWT.withAlgorithm(SignatureAlgorithm.RSASSA_PSS_SHA384), KEY, claims);

    assertThat(part(token, 0)).contains("\"PS384\"", "\"typ\":\"JWT\"", "\"kid\"");
    assertThat(part(token, 1)).isEqualTo("{\"sub\":\"åsa\"}");
    assertThat(approversFinding(prepare(JWT, claims), true, claims)).contains("jws");
    assertThat(approversFinding(prepare(JWT, claims), true, file("{}"))).isEmpty();
  }

  @Test
  void aSignatureHoldsOnlyForItsPayloadAndKey() throws IOException {
    Path document = file("a\n");
    Path signed = sign(JWS, KEY, document);
    String text = Files.readString(signed);
    RSAPublicKey key = (RSAPublicKey) KEY.key().publicKey();

    JWS.verify(document, file(text.replaceAll("(.{60})", "$1\r\n")), key);
    rejects(BAD_SIGNATURE, "not this document", () -> JWS.verify(file("a"), signed, key));
    rejects(WRONG_KEY, "another key", () -> JWS.verify(document, signed, OTHER.key().publicKey()));
    rejects(
        BAD_SIGNATURE,
        "changed",
        () -> JWS.verify(file("b\n"), file(text.replace(".YQo.", ".Ygo.")), key));
    rejects(
        BAD_SIGNATURE,
        "not signed",
        () -> JWS.verify(document, file("eyJhbGciOiJub25lIn0.YQo."), key));
  }

  @Test
  void claimsOfAnyPrecisionAndDepthAreSignedAsWritten() throws IOException {
    String claims =
        "{\"aud\":[\"a\"],\"exp\":1.5e9,\"n\":%s,\"pi\":3.%s,\"d\":%s{\"exp\":\"\"}%s}"
            .formatted("9".repeat(2000), "1".repeat(40), "[".repeat(500), "]".repeat(500));

    assertThat(part(sign(JWT, KEY, file(claims)), 1)).isEqualTo(claims);
  }

  @Test
  void aMistakeInTheClaimsIsNamedWithItsLine() throws IOException {
    Path latin1 = Files.writeString(file(""), "{\n\"sub\":\"åsa\"}", ISO_8859_1);

    rejects(INPUT, "line 4,", () -> prepare(JWT, file("\n{\n\"a\": 1\n\"b\": 2}")));
    rejects(INPUT, "comma to separate", () -> prepare(JWT, file("{\"a\": 1 \"b\": 2}")));
    rejects(INPUT, "Duplicate", () -> prepare(JWT, file("{\"a\":{\"b\":1,\"b\":2}}")));
    rejects(INPUT, "more after", () -> prepare(JWT, file("{}{}")));
    rejects(INPUT, "aud must be", () -> prepare(JWT, file("{\"aud\":[1]}")));
    rejects(INPUT, "1000 levels", () -> prepare(JWT, file("{\"a\":" + "[".repeat(5000))));
    rejects(INPUT, "line 2 of the claims is not UTF-8", () -> prepare(JWT, latin1));
  }

  @Test
  void theChainStartsWithTheKeysCurrentCertificateAndFitsTheHeader() throws IOException {
    X509Certificate own = Signings.certified("jws", KEY).chain().get(0);
    X509Certificate other = Signings.certified("jws", OTHER).chain().get(0);
    FileFormat reversed = new FileFormat("jws", JWS.algorithm(), List.of(other, own), Map.of());
    FileFormat bundle = new FileFormat("jws", JWS.algorithm(), nCopies(30, own), Map.of());
    Path document = file("a");
    Instant late = Signings.NOW.plus(Signings.LIFETIME).plusSeconds(1);

    assertThat(part(sign(reversed, KEY, document), 0))
        .isEqualTo(
            part(
                sign(
                    new FileFormat("jws", JWS.algorithm(), List.of(own, other), Map.of()),
                    KEY,
                    document),
                0));
    rejects(INPUT, "JWS header", () -> prepare(bundle, document));
    rejects(
        INPUT, "not now", () -> new FormatSigning(reversed, KEY.key(), document, late).prepare());
  }

  @Test
  void unfitPayloadsAndTypesAreRefused() {
    rejects(INPUT, "JSON object", () -> prepare(JWT, file("[1]")));
    rejects(INPUT, "JSON object", () -> prepare(JWT, file("{\"exp\":\"soon\"}")));
    rejects(INPUT, "empty", () -> prepare(JWS, file("")));
    rejects(INPUT, "--as cms", () -> prepare(JWS, file("a".repeat(800_000))));
    rejects(INPUT, "--typ", () -> prepare(JWS.withOption("typ", "countersign-key+jws"), file("a")));
  }
}
