package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.rpm.RpmHeader;
import io.countersign.client.internal.rpm.RpmPackage;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.openpgp.PGPSignature;

/** An RPM package with an OpenPGP signature of its header, as {@code rpmsign --resign} makes. */
public final class RpmFormat extends DocumentSignature {
  public RpmFormat() {
    super(PGPSignature.BINARY_DOCUMENT, "RPM signature");
  }

  @Override
  public String name() {
    return "rpm";
  }

  /**
   * Returns the signed copy's name. It keeps an ending such as {@code .src.rpm}, by which tools
   * recognise a source package.
   */
  @Override
  public String output(String input) {
    return SignatureFormat.signedCopy(input)
        .replaceFirst("\\.(src|nosrc)-signed\\.rpm$", "-signed.$1.rpm");
  }

  @Override
  public boolean embeds() {
    return true;
  }

  @Override
  public Set<String> parameters() {
    return Set.of();
  }

  @Override
  InputStream data(Path document) throws IOException {
    return new ByteArrayInputStream(RpmPackage.read(document).header());
  }

  @Override
  List<PGPSignature> read(Optional<Path> document, Path signature, OutputStream data)
      throws IOException {
    RpmPackage signed = RpmPackage.readHeaders(signature);
    data.write(signed.header());
    return headerSignatures(signed);
  }

  private static List<PGPSignature> headerSignatures(RpmPackage signed) {
    if (!signed.isSigned()) {
      throw DetachedSignatures.unsigned("the package has no OpenPGP signature");
    }
    byte[] packets = signed.signatures();
    if (packets.length == 0) {
      throw DetachedSignatures.unsupported(
          "the package has only a signature over header and payload", "verify it with 'rpm -K'");
    }
    return Signatures.require(packets);
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) throws IOException {
    Trailer trailer = trailer(options);
    RpmPackage checked = RpmPackage.readForSigning(input);
    Prepared prepared = derived(input, checked, trailer).prepared();
    return checked.isSigned()
        ? prepared.withState(
            Map.of(
                Prepared.NOTICE,
                "it is signed already, and its copy will have only the new signature"))
        : prepared;
  }

  @Override
  public Derived derive(Path file, Terms terms) throws IOException {
    Trailer trailer = stated(terms);
    return derived(file, RpmPackage.read(file), trailer);
  }

  private Derived derived(Path file, RpmPackage checked, Trailer trailer) throws IOException {
    Map<String, String> parameters = new HashMap<>(parameters(trailer));
    parameters.putAll(checked.fields().facts());
    return new Derived(
        toBeSigned(file, new ByteArrayInputStream(checked.header()), trailer), parameters);
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    write(input, options, prepared, signature, Channels.newChannel(out));
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, Path staged)
      throws IOException {
    try (FileChannel out =
        FileChannel.open(
            staged,
            StandardOpenOption.WRITE,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      write(input, options, prepared, signature, out);
    }
  }

  private void write(
      Path input,
      FormatOptions options,
      Prepared prepared,
      Octets signature,
      WritableByteChannel out)
      throws IOException {
    byte[] packet = trailer(options).signature(prepared.toBeSigned(), signature);
    RpmPackage.readHeaders(input)
        .writeSigned(packet, options.key().publicKey() instanceof RSAPublicKey, out);
  }

  @Override
  public boolean recognises(byte[] head) {
    return RpmPackage.recognises(head);
  }

  @Override
  String verify(Optional<Path> document, Path signature, Signatures.Verifier verifier)
      throws IOException {
    RpmPackage signed;
    List<PGPSignature> all;
    try {
      signed = RpmPackage.readHeaders(signature);
      all = headerSignatures(signed);
      signed.checkPayload();
      if (document.isPresent()
          && !Files.isSameFile(document.get(), signature)
          && !Arrays.equals(RpmPackage.read(document.get()).header(), signed.header())) {
        throw new FormatException("it is another package than " + document.get());
      }
    } catch (FormatException e) {
      throw DetachedSignatures.asVerdict(e);
    }
    // A text signature would hold for other headers too.
    List<PGPSignature> found =
        all.stream().filter(one -> one.getSignatureType() == PGPSignature.BINARY_DOCUMENT).toList();
    if (found.isEmpty()) {
      throw DetachedSignatures.bad("it is not a signature of binary data");
    }
    return "good RPM signature of %s %s"
        .formatted(
            signed.fields().label(), verifier.verify(found, out -> out.write(signed.header())));
  }

  /**
   * Describes a signature of an RPM header, also one that rpmsign passes to {@code sign --as
   * openpgp}.
   */
  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    return ownTrailer(signingInput)
        .flatMap(trailer ->
            RpmHeader.of(trailer.data(signingInput)).map(header -> lines(header, trailer)));
  }

  private static List<String> lines(RpmHeader header, Trailer trailer) {
    return List.of(
        "an OpenPGP signature of an RPM package",
        "package: " + header.name(),
        "version: " + header.version(),
        "architecture: " + header.architecture(),
        "signing time: " + trailer.time(),
        "key fingerprint: " + OpenPgpKey.text(trailer.issuer()));
  }
}
