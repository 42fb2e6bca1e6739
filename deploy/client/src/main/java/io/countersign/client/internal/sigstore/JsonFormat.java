package io.countersign.client.internal.sigstore;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FormatText;
import io.countersign.client.internal.format.RebuiltInput;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.Terms;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.Refusal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The base of the formats that cosign verifies and whose input is a JSON object. The input is
 * checked and outlined for approvers, and signed byte for byte as it was written.
 */
abstract class JsonFormat implements SignatureFormat, RebuiltInput {
  static final int MIB = 1024 * 1024;
  static final JsonMapper JSON = mapper(Long.MAX_VALUE);
  private static final SignatureAlgorithm RSA = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final int ED25519_BYTES = 64;

  private final String expected;
  private final int maxBytes;

  /**
   * @param expected what the input is, such as "an in-toto statement"
   */
  JsonFormat(String expected, int maxBytes) {
    this.expected = expected;
    this.maxBytes = maxBytes;
  }

  static JsonMapper mapper(long maxTokens) {
    return JsonMapper.builder(
            JsonFactory.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .streamReadConstraints(
                    StreamReadConstraints.builder()
                        .maxStringLength(24 * MIB)
                        .maxTokenCount(maxTokens)
                        .build())
                .build())
        .build();
  }

  /** Checks the object at which the parser stands, and returns lines for approvers. */
  abstract List<String> outline(JsonParser parser) throws IOException;

  /** Returns the bytes that the key signs for an input. */
  abstract byte[] message(byte[] input);

  @Override
  public Set<String> parameters() {
    return Set.of();
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) throws IOException {
    options.refusePss("cosign");
    if (options.algorithm() != RSA && options.algorithm() != SignatureAlgorithm.ED25519) {
      throw new FormatException("cosign uses RSA keys with SHA-256: leave --hash out");
    }
    Derived derived = derived(input, options.algorithm());
    if (derived.toBeSigned().content().isEmpty()) {
      options.requireRsa(name() + " for over 1 MiB", "name another --key");
    }
    return derived.prepared();
  }

  @Override
  public Derived derive(Path file, Terms terms) throws IOException {
    if (!FormatText.of(head(file, 1024)).stripLeading().startsWith("{")) {
      throw new Terms.Unusable("the request signs " + expected + ", so give your copy of that");
    }
    return derived(file, terms.algorithm());
  }

  private Derived derived(Path file, SignatureAlgorithm algorithm) throws IOException {
    byte[] input = read(file);
    check(input);
    return new Derived(
        ToBeSigned.read(
            String.valueOf(file.getFileName()),
            algorithm,
            new ByteArrayInputStream(message(input))),
        Map.of());
  }

  @Override
  public boolean showsFile(byte[] signingInput) {
    return describe(signingInput).isPresent();
  }

  @Override
  public void requireSize(Path file) throws IOException {
    require(Files.size(file) <= maxBytes, "it has over " + maxBytes / MIB + " MiB");
  }

  byte[] read(Path file) throws IOException {
    requireSize(file);
    return head(file, maxBytes);
  }

  private static byte[] head(Path file, int length) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(length);
    }
  }

  /** Returns the {@link #outline} of an input, or throws {@link FormatException}. */
  List<String> check(byte[] input) {
    try (JsonParser parser =
        JSON.createParser(
            new InputStreamReader(
                new ByteArrayInputStream(input), StandardCharsets.UTF_8.newDecoder()))) {
      require(parser.nextToken() == JsonToken.START_OBJECT, "it is no JSON object");
      List<String> lines = outline(parser);
      require(
          parser.nextToken() == null,
          "more follows its end, so give each object a file of its own");
      return lines;
    } catch (IOException e) {
      throw foreign(
          "cosign reads only well-formed JSON in UTF-8, without a byte-order mark or a repeated name"
              + (e instanceof JacksonException json && json.getLocation() != null
                  ? " (line " + json.getLocation().getLineNr() + ")"
                  : ""));
    }
  }

  /**
   * Returns a field, and refuses its name in another letter case. Go's parser would accept that
   * spelling, and so could see another value.
   */
  JsonNode field(JsonNode object, String name) {
    object
        .fieldNames()
        .forEachRemaining(other ->
            require(
                other.equals(name) || !other.equalsIgnoreCase(name),
                "it spells '" + name + "' in another case"));
    return object.path(name);
  }

  String text(JsonNode object, String name) {
    JsonNode value = field(object, name);
    require(value.isTextual() && !value.asText().isEmpty(), "it has no '" + name + "'");
    return line(value.asText());
  }

  static String line(String untrusted) {
    return Refusal.shown(untrusted, 512);
  }

  void require(boolean holds, String why) {
    if (!holds) {
      throw foreign(why);
    }
  }

  private FormatException foreign(String why) {
    return new FormatException("the input is not " + expected + ": " + why);
  }

  /**
   * Pairs each signature with the message. The algorithm is inferred from the signature's length,
   * because neither format names it.
   */
  static List<RebuiltInput.Signed> signedBy(byte[] message, List<Octets> values) {
    Map<SignatureAlgorithm, ToBeSigned> inputs = new EnumMap<>(SignatureAlgorithm.class);
    return values.stream()
        .map(value ->
            new RebuiltInput.Signed(
                inputs.computeIfAbsent(
                    value.length() == ED25519_BYTES ? SignatureAlgorithm.ED25519 : RSA,
                    algorithm -> ToBeSigned.of("signature", Purposes.DOCUMENT, algorithm, message)),
                value))
        .toList();
  }

  /** Returns the algorithm of the signature that the key has made. */
  static String requireSigned(List<RebuiltInput.Signed> all, PublicKey key) {
    boolean couldBeIts = false;
    for (RebuiltInput.Signed one : all) {
      boolean fits =
          key instanceof RSAPublicKey rsa
              ? DetachedSignatures.isMadeBy(rsa, one.value().toByteArray())
              : one.value().length() == ED25519_BYTES;
      if (fits && one.input().isSignedBy(key, one.value())) {
        return one.input().algorithm().label();
      }
      couldBeIts |= fits;
    }
    throw couldBeIts
        ? DetachedSignatures.changed()
        : new FormatException(
            FormatException.Kind.WRONG_KEY, "the signature was made with another key");
  }

  /** Decodes either alphabet of base64. */
  static byte[] decode(String text) {
    try {
      return Base64.getDecoder().decode(text.strip().replace('-', '+').replace('_', '/'));
    } catch (IllegalArgumentException e) {
      throw DetachedSignatures.bad("its base64 is damaged");
    }
  }

  /** Returns the failure for a signature file that is not exactly one JSON value. */
  static FormatException unreadable(String noun, JacksonException cause) {
    return String.valueOf(cause.getMessage()).startsWith("Trailing token")
        ? DetachedSignatures.several(noun + "s")
        : DetachedSignatures.bad("the " + noun + " is damaged or cut");
  }
}
