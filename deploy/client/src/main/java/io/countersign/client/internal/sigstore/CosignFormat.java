package io.countersign.client.internal.sigstore;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.client.FormatException;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FormatText;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.RebuiltInput;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The format {@code sign --as cosign}, for container images. It signs the payload from {@code
 * cosign generate}, and writes the signature in base64.
 */
public final class CosignFormat extends JsonFormat {
  private static final String TYPE = "cosign container image signature";

  public CosignFormat() {
    super("the output of 'cosign generate IMAGE@DIGEST'", MIB);
  }

  @Override
  public String name() {
    return "cosign";
  }

  @Override
  public String output(String input) {
    return input + ".sig";
  }

  @Override
  List<String> outline(JsonParser parser) throws IOException {
    JsonNode payload = JSON.readTree(parser);
    JsonNode critical = field(payload, "critical");
    require(field(critical, "type").asText().equals(TYPE), "its type is not '" + TYPE + "'");
    String digest = text(field(critical, "image"), "docker-manifest-digest");
    require(
        digest.matches("sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128}"),
        "the image's digest is malformed");
    JsonNode optional = field(payload, "optional");
    return List.of(
        "the signature of a container image",
        "image " + text(field(critical, "identity"), "docker-reference"),
        "digest " + digest,
        "annotations "
            + (optional.isNull() || optional.isMissingNode() ? "none" : optional.toString()));
  }

  @Override
  byte[] message(byte[] input) {
    return input;
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    out.write(Base64.getEncoder().encode(signature.toByteArray()));
  }

  /** Returns false, because nothing distinguishes this format from another plain signature. */
  @Override
  public boolean recognises(byte[] head) {
    return false;
  }

  @Override
  public boolean admits(byte[] head) {
    return true;
  }

  @Override
  public boolean isDetached() {
    return true;
  }

  @Override
  public List<FoundSignature> signatures(Optional<Path> document, Path signature)
      throws IOException {
    return document.isPresent()
        ? FoundSignature.ofRebuilt(signed(document, signature))
        : List.of(new FoundSignature(value(signature), Optional.empty()));
  }

  @Override
  public String verify(
      Optional<Path> document, Path signature, PublicKey key, Map<String, String> parameters)
      throws IOException {
    return "good signature of a container image ("
        + requireSigned(signed(document, signature), key)
        + ")";
  }

  @Override
  public List<RebuiltInput.Signed> signed(Optional<Path> document, Path signature)
      throws IOException {
    return signedBy(read(DetachedSignatures.require(document)), List.of(value(signature)));
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    if (signingInput.length > MIB
        || !new String(signingInput, StandardCharsets.ISO_8859_1).contains(TYPE)) {
      return Optional.empty();
    }
    try {
      List<String> lines = new ArrayList<>(check(signingInput));
      lines.add(new String(signingInput, StandardCharsets.UTF_8));
      return Optional.of(lines);
    } catch (FormatException other) {
      return Optional.empty();
    }
  }

  private static Octets value(Path signature) throws IOException {
    return Octets.of(decode(FormatText.of(DetachedSignatures.read(signature))));
  }
}
