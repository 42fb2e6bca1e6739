package io.countersign.client.internal.sigstore;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.client.FormatException;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.RebuiltInput;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An in-toto statement in a DSSE envelope of version 1, alone or in a sigstore bundle. */
public final class DsseFormat extends JsonFormat {
  private static final String TYPE = "application/vnd.in-toto+json";
  private static final String START = "DSSEv1 " + TYPE.length() + " " + TYPE + " ";
  private static final Pattern HEADER = Pattern.compile(Pattern.quote(START) + "[0-9]{1,9} ");
  private static final Pattern ENVELOPE =
      Pattern.compile("\\s*+\\{\\s*+\"(payloadType|payload|signatures)\"");
  private static final Pattern BUNDLED = Pattern.compile("(?s)\\s*+\\{.*?\"dsseEnvelope\"\\s*+:");
  private static final String BUNDLE = "bundle";
  private static final String IMAGE_PREDICATE = "https://sigstore.dev/cosign/sign/v1";
  private static final int MAX_STATEMENT = 16 * MIB;
  private static final int MAX_ENVELOPE = 23 * MIB;
  private static final int MAX_ENVELOPE_TOKENS = 10_000;
  private static final int MAX_SIGNATURES = 64;

  public DsseFormat() {
    super("an in-toto statement", MAX_STATEMENT);
  }

  @Override
  public String name() {
    return "dsse";
  }

  @Override
  public String output(String input) {
    return input + ".dsse.json";
  }

  @Override
  public String output(String input, Map<String, String> parameters) {
    return parameters.containsKey(BUNDLE) ? input + SigstoreBundles.SUFFIX : output(input);
  }

  /** Returns the option for a bundle. Requests do not state it, since it changes no signed byte. */
  @Override
  public Set<String> parameters() {
    return Set.of(BUNDLE);
  }

  /** The predicate may be a large bill of materials, so it is only skipped. */
  @Override
  List<String> outline(JsonParser parser) throws IOException {
    ObjectNode fields = JSON.createObjectNode();
    List<String> lines = new ArrayList<>();
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      JsonToken value = parser.nextToken();
      fields.put(name, value == JsonToken.VALUE_STRING ? parser.getText() : "");
      if (name.equals("subject") && value == JsonToken.START_ARRAY) {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          lines.add(artifact(JSON.readTree(parser)));
        }
      }
      parser.skipChildren();
    }
    require(
        !fields.has("payloadType") && !fields.has("dsseEnvelope"),
        "it is an envelope already, so give its payload");
    require(
        text(fields, "_type").startsWith("https://in-toto.io/Statement/"),
        "it has another '_type'");
    require(
        !field(fields, "subject").isMissingNode() && !lines.isEmpty(),
        "its 'subject' lists no artifact");
    require(
        field(fields, "predicate_type").isMissingNode(),
        "write 'predicate_type' as 'predicateType'");
    lines.add(0, "predicate " + text(fields, "predicateType"));
    return lines;
  }

  private String artifact(JsonNode subject) {
    JsonNode digests = field(subject, "digest");
    require(digests.isObject() && !digests.isEmpty(), "a subject has no 'digest'");
    StringJoiner line = new StringJoiner(" ").add("artifact");
    digests
        .properties()
        .forEach(one -> {
          String digest = one.getValue().asText();
          require(
              one.getKey().matches("[\\w-]+")
                  && one.getValue().isTextual()
                  && digest.matches(one.getKey().equals("sha256") ? "[0-9a-f]{64}" : "\\S+"),
              "a subject's digest is malformed");
          line.add(line(one.getKey() + ":" + digest));
        });
    return line.add(line(field(subject, "name").asText())).toString();
  }

  /** Returns DSSE's pre-authentication encoding. */
  @Override
  byte[] message(byte[] input) {
    byte[] header = ascii(START + input.length + " ");
    return ByteBuffer.allocate(header.length + input.length).put(header).put(input).array();
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Verifiers derive key ids in different ways, and skip a signature with another, so it has none.
   */
  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    boolean bundled = options.parameter(BUNDLE).isPresent();
    if (bundled) {
      out.write(
          ascii(
              "{\"mediaType\":\"%s\",\"verificationMaterial\":{\"publicKey\":{\"hint\":\"%s\"}},\"dsseEnvelope\":"
                  .formatted(
                      SigstoreBundles.MEDIA_TYPE,
                      SigstoreBundles.hint(options.key().publicKey()))));
    }
    out.write(ascii("{\"payloadType\":\"" + TYPE + "\",\"payload\":\""));
    out.write(Base64.getEncoder().encode(read(input)));
    out.write(
        ascii(
            "\",\"signatures\":[{\"keyid\":\"\",\"sig\":\""
                + Base64.getEncoder().encodeToString(signature.toByteArray())
                + "\"}]}"));
    out.write(ascii(bundled ? "}\n" : "\n"));
  }

  @Override
  public boolean recognises(byte[] head) {
    String text = DetachedSignatures.text(head);
    return ENVELOPE.matcher(text).lookingAt() || BUNDLED.matcher(text).lookingAt();
  }

  @Override
  public List<FoundSignature> signatures(Optional<Path> document, Path signature)
      throws IOException {
    return FoundSignature.ofRebuilt(signed(Optional.empty(), signature));
  }

  @Override
  public String verify(
      Optional<Path> document, Path signature, PublicKey key, Map<String, String> parameters)
      throws IOException {
    return "good signature of an in-toto statement (%s; the artifacts that it lists were not checked)"
        .formatted(requireSigned(signed(document, signature), key));
  }

  @Override
  public List<RebuiltInput.Signed> signed(Optional<Path> document, Path signature)
      throws IOException {
    JsonNode envelope = envelope(signature);
    byte[] statement = decode(field(envelope, "payload").asText());
    if (document.isPresent()
        && (Files.size(document.get()) != statement.length
            || !Arrays.equals(statement, read(document.get())))) {
      throw DetachedSignatures.bad(
          "the envelope holds another statement than that file. To check an artifact, use 'cosign verify-blob-attestation'");
    }
    List<Octets> values = new ArrayList<>();
    envelope
        .path("signatures")
        .forEach(one -> values.add(Octets.of(decode(one.path("sig").asText()))));
    if (values.isEmpty()) {
      throw DetachedSignatures.unsigned("the envelope has no signature");
    }
    if (values.size() > MAX_SIGNATURES) {
      throw DetachedSignatures.unsupported(
          "the envelope has over " + MAX_SIGNATURES + " signatures", "verify it with cosign");
    }
    return signedBy(message(statement), values);
  }

  private JsonNode envelope(Path file) throws IOException {
    if (Files.size(file) > MAX_ENVELOPE) {
      throw DetachedSignatures.unsupported("the envelope has over 23 MiB", "verify it with cosign");
    }
    JsonNode envelope;
    try (InputStream in = Files.newInputStream(file)) {
      envelope =
          mapper(MAX_ENVELOPE_TOKENS)
              .reader()
              .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .readTree(in);
    } catch (JacksonException e) {
      throw unreadable("DSSE envelope", e);
    }
    if (envelope.has("dsseEnvelope") && !envelope.has("payloadType")) {
      envelope = envelopeIn(envelope);
    }
    if (!field(envelope, "payloadType").asText().equals(TYPE)) {
      throw DetachedSignatures.unsupported(
          "the envelope's type is not " + TYPE, "verify it with its own tool");
    }
    return envelope;
  }

  private static JsonNode envelopeIn(JsonNode bundle) {
    if (!SigstoreBundles.hasKnownVersion(bundle)) {
      throw DetachedSignatures.unsupported(
          "the sigstore bundle is not of version 0.3", "verify it with a sigstore client");
    }
    if (bundle.has("messageSignature") || bundle.at("/dsseEnvelope/signatures").size() > 1) {
      throw DetachedSignatures.bad("a sigstore bundle must have exactly one signature");
    }
    return bundle.path("dsseEnvelope");
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    Matcher header =
        HEADER.matcher(
            new String(
                signingInput,
                0,
                Math.min(signingInput.length, START.length() + 10),
                StandardCharsets.ISO_8859_1));
    if (!header.lookingAt()) {
      return Optional.empty();
    }
    byte[] statement = Arrays.copyOfRange(signingInput, header.end(), signingInput.length);
    List<String> lines = new ArrayList<>();
    try {
      lines.addAll(check(statement));
    } catch (FormatException other) {
      return Optional.empty();
    }
    lines.add(
        0,
        lines.get(0).equals("predicate " + IMAGE_PREDICATE)
            ? "the signature of each container image whose digest it lists; cosign does not check their names"
            : "an in-toto statement, for a DSSE envelope; cosign 3 also takes it as the signature of any image that it lists");
    lines.add(new String(statement, StandardCharsets.UTF_8));
    return Arrays.equals(message(statement), signingInput) ? Optional.of(lines) : Optional.empty();
  }
}
