package io.countersign.client.internal.sigstore;

import static io.countersign.client.internal.format.DetachedSignatures.bad;
import static io.countersign.client.internal.sigstore.SigstoreBundles.hint;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.FromDigest;
import io.countersign.client.internal.format.RebuiltInput;
import io.countersign.client.internal.format.Terms;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A sigstore bundle with a message signature and a public key's hint. It has no certificate, time
 * stamp or transparency log entry. The key signs the document itself, so approvers see that.
 */
public final class SigstoreFormat implements FromDigest, RebuiltInput {
  private static final String HASH = "SHA2_256";

  /** The only algorithm that sigstore's registry has for RSA keys and that its verifiers share. */
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;

  @Override
  public String name() {
    return "sigstore";
  }

  @Override
  public String output(String input) {
    return input + SigstoreBundles.SUFFIX;
  }

  @Override
  public Set<String> parameters() {
    return Set.of();
  }

  @Override
  public Input signingInput(Octets digest, FormatOptions options) {
    requireAlgorithm(options);
    return new Input(
        DetachedSignatures.requestName(NO_INPUT, "sigstore bundle"),
        Purposes.DOCUMENT,
        /* afterDocument= */ true,
        Octets.EMPTY);
  }

  private static void requireAlgorithm(FormatOptions options) {
    options.requireRsa("sigstore", "name another --key");
    options.refusePss("sigstore's verifier");
    if (options.algorithm() != ALGORITHM) {
      throw new FormatException("sigstore uses RSA keys only with SHA-256: leave --hash out");
    }
  }

  @Override
  public Derived derive(Path file, Terms terms) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new Derived(
          ToBeSigned.read(
              DetachedSignatures.requestName(file, "sigstore bundle"), terms.algorithm(), in),
          Map.of());
    }
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) throws IOException {
    requireAlgorithm(options);
    return derive(input, options.terms(Map.of())).prepared();
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    ObjectNode bundle =
        JsonNodeFactory.instance.objectNode().put("mediaType", SigstoreBundles.MEDIA_TYPE);
    bundle
        .putObject("verificationMaterial")
        .putObject("publicKey")
        .put("hint", hint(options.key().publicKey()));
    ObjectNode message = bundle.putObject("messageSignature");
    message
        .putObject("messageDigest")
        .put("algorithm", HASH)
        .put("digest", base64(prepared.toBeSigned().digest()));
    message.put("signature", base64(signature));
    out.write(Json.write(bundle));
    out.write('\n');
  }

  private static String base64(Octets bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  @Override
  public boolean recognises(byte[] head) {
    String text = DetachedSignatures.text(head);
    return text.stripLeading().startsWith("{") && text.contains("vnd.dev.sigstore.bundle");
  }

  @Override
  public boolean isDetached() {
    return true;
  }

  @Override
  public List<FoundSignature> signatures(Optional<Path> document, Path signature)
      throws IOException {
    return List.of(
        new FoundSignature(
            bytes(read(signature).at("/messageSignature/signature")), Optional.empty()));
  }

  @Override
  public String verify(
      Optional<Path> document, Path signature, PublicKey key, Map<String, String> parameters)
      throws IOException {
    Path signed = DetachedSignatures.require(document);
    JsonNode bundle = read(signature);
    Octets value = bytes(bundle.at("/messageSignature/signature"));
    // The hint is not signed and its form is free, so it only helps to name the cause of a failure.
    if (!(key instanceof RSAPublicKey rsa && DetachedSignatures.isMadeBy(rsa, value.toByteArray()))
        && !bundle.at("/verificationMaterial/publicKey/hint").asText().equals(hint(key))) {
      throw new FormatException(
          FormatException.Kind.WRONG_KEY, "the signature was made with another key");
    }
    Octets digest = DocumentDigests.hash(ALGORITHM.hashAlgorithm(), signed);
    if (!digest.equals(bytes(bundle.at("/messageSignature/messageDigest/digest")))
        || !ToBeSigned.ofDigest(name(), ALGORITHM, digest).isSignedBy(key, value)) {
      throw DetachedSignatures.changed();
    }
    return "good signature in a sigstore bundle (%s; no log entry or time stamp was checked)"
        .formatted(ALGORITHM.label());
  }

  @Override
  public List<Signed> signed(Optional<Path> document, Path signature) throws IOException {
    try (InputStream in = Files.newInputStream(DetachedSignatures.require(document))) {
      return List.of(
          new Signed(
              ToBeSigned.read(name(), ALGORITHM, in),
              bytes(read(signature).at("/messageSignature/signature"))));
    }
  }

  private static JsonNode read(Path file) throws IOException {
    JsonNode bundle;
    try {
      bundle = Json.reader(JsonNode.class).readTree(DetachedSignatures.read(file));
    } catch (JacksonException e) {
      throw JsonFormat.unreadable("sigstore bundle", e);
    }
    if (!SigstoreBundles.hasKnownVersion(bundle)
        || !bundle.at("/messageSignature/messageDigest/algorithm").asText().equals(HASH)) {
      throw DetachedSignatures.unsupported(
          "the sigstore bundle is not of version 0.3 with a SHA-256 message signature",
          "verify it with a sigstore client");
    }
    return bundle;
  }

  private static Octets bytes(JsonNode base64) {
    try {
      return Octets.of(Base64.getDecoder().decode(base64.asText()));
    } catch (IllegalArgumentException e) {
      throw bad("the sigstore bundle is damaged");
    }
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    return Optional.empty();
  }
}
