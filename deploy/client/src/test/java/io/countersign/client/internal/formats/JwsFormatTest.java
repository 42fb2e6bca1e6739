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
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FileFormat;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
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
    RSAPublicKey key = KEY.key().publicKey();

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
  void unfitPayloadsAndTypesAreRefused() {
    rejects(INPUT, "JSON object", () -> prepare(JWT, file("[1]")));
    rejects(INPUT, "JSON object", () -> prepare(JWT, file("{\"exp\":\"soon\"}")));
    rejects(INPUT, "empty", () -> prepare(JWS, file("")));
    rejects(INPUT, "--as cms", () -> prepare(JWS, file("a".repeat(800_000))));
    rejects(INPUT, "--typ", () -> prepare(JWS.withOption("typ", "countersign-key+jws"), file("a")));
  }
}
