package io.countersign.client.internal.openpgp;

import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FromDigest;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.openpgp.PGPSignature;

/** A detached OpenPGP signature, armored or binary, as {@code gpg --detach-sign} makes. */
public final class OpenPgpFormat extends DocumentSignature implements FromDigest {
  private static final String BINARY = "binary";

  public OpenPgpFormat() {
    super(PGPSignature.BINARY_DOCUMENT, "OpenPGP signature");
  }

  @Override
  public String name() {
    return "openpgp";
  }

  @Override
  public String output(String input) {
    return input + ".asc";
  }

  @Override
  public String output(String input, Map<String, String> parameters) {
    return parameters.containsKey(BINARY) ? input + ".sig" : output(input);
  }

  @Override
  public Set<String> parameters() {
    return Set.of(BINARY);
  }

  @Override
  public boolean isDetached() {
    return true;
  }

  @Override
  InputStream data(Path document) throws IOException {
    return Files.newInputStream(document);
  }

  @Override
  List<PGPSignature> read(Optional<Path> document, Path signature, OutputStream data)
      throws IOException {
    Files.copy(DetachedSignatures.require(document), data);
    return Signatures.require(DetachedSignatures.read(signature));
  }

  @Override
  public Input signingInput(Octets digest, FormatOptions options) {
    Trailer trailer = trailer(options);
    return new Input(
        requestName(NO_INPUT, trailer),
        Purposes.DOCUMENT,
        /* afterDocument= */ true,
        Octets.of(trailer.bytes()),
        parameters(trailer));
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    byte[] packet = trailer(options).signature(prepared.toBeSigned(), signature);
    out.write(options.parameter(BINARY).isPresent() ? packet : armored(packet, options));
  }

  @Override
  public boolean recognises(byte[] head) {
    String text = DetachedSignatures.text(head);
    return (Armor.hasLine(text, Armor.SIGNATURE) && !Armor.hasLine(text, Armor.SIGNED_MESSAGE))
        || Signatures.isBinary(head);
  }

  @Override
  String verify(Optional<Path> document, Path signature, Signatures.Verifier verifier)
      throws IOException {
    Path signed = DetachedSignatures.require(document);
    List<PGPSignature> found = Signatures.require(DetachedSignatures.read(signature));
    return "good OpenPGP signature " + verifier.verify(found, out -> Files.copy(signed, out));
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    return super.describe(signingInput).or(() -> KeyCertification.describe(signingInput));
  }

  /** Returns the time and the fingerprint with which the signing input of a document ends. */
  public static Optional<Map<String, String>> parametersEnding(byte[] signingInput) {
    return Trailer.ending(signingInput)
        .filter(trailer -> trailer.type() <= PGPSignature.CANONICAL_TEXT_DOCUMENT)
        .map(DocumentSignature::parameters);
  }
}
