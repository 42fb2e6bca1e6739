package io.countersign.client.internal.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.FormatException;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.client.internal.formats.SubjectCheck;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Drives a format with a local key. In its strings, one character stands for one byte. */
public record FormatTrial(SignatureFormat format, Path directory) {
  public static final RSAPublicKey KEY = (RSAPublicKey) LocalSigner.MAIN.key().publicKey();
  public static final RSAPublicKey OTHER_KEY = (RSAPublicKey) new LocalSigner(2).key().publicKey();
  public static final KeyFacts FACTS = KeyFacts.of(KEY, LocalSigner.MAIN.key().created());
  public static final Instant TIME = Instant.parse("2026-06-01T12:00:00Z");
  public static final FormatOptions DEFAULT =
      options(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, Map.of());

  public static FormatOptions options(
      SignatureAlgorithm algorithm, Map<String, String> parameters) {
    return new FormatOptions(LocalSigner.MAIN.key(), algorithm, List.of(), TIME, parameters);
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  public static void assertFails(FormatException.Kind kind, String text, ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(text)
        .isInstanceOfSatisfying(FormatException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  public Path document(String content) throws IOException {
    return Files.write(directory.resolve("document"), bytes(content));
  }

  public Prepared prepare(String document, FormatOptions options) throws IOException {
    return format.prepare(document(document), options);
  }

  public String sign(String document, FormatOptions options) throws IOException {
    return attach(document, options, prepare(document, options));
  }

  public String attach(String document, FormatOptions options, Prepared prepared)
      throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    format.attach(
        document(document), options, prepared, LocalSigner.MAIN.sign(prepared.toBeSigned()), out);
    return out.toString(StandardCharsets.ISO_8859_1);
  }

  public String verify(String document, String signature) throws IOException {
    return verify(Optional.of(document(document)), signature, KEY, Map.of());
  }

  public String verify(
      Optional<Path> document, String signature, RSAPublicKey key, Map<String, String> parameters)
      throws IOException {
    assertThat(format.recognises(bytes(signature))).as("recognised").isTrue();
    Path file = Files.write(directory.resolve("signature"), bytes(signature));
    return format.verify(document, file, key, parameters);
  }

  /** Returns true if a copy confirms a request that encloses these bytes and has no subject. */
  public boolean confirms(byte[] input, Path copy) throws IOException {
    Octets content = Octets.of(input);
    SigningRequest request =
        new SigningRequest(
            1,
            "main",
            "document",
            DEFAULT.algorithm().label(),
            "any",
            content.sha256().hex(),
            input.length,
            "file",
            "content",
            "ci",
            1,
            2,
            "00".repeat(16));
    return SubjectCheck.ofCopy(request, FACTS, Optional.of(content), copy)
        .format()
        .equals(format.name());
  }

  /** Returns true if a copy confirms a request that encloses nothing. */
  public boolean confirms(SigningRequest request, Path copy) throws IOException {
    return SubjectCheck.ofCopy(request, FACTS, Optional.empty(), copy)
        .format()
        .equals(format.name());
  }
}
