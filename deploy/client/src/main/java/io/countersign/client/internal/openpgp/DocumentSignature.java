package io.countersign.client.internal.openpgp;

import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.AttachedParts;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FormatText;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.RebuiltInput;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.Terms;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * The signing input of the OpenPGP formats: the document's data and then a {@link Trailer}. A large
 * one is not enclosed, so the subject carries what an approver needs to rebuild the trailer. The
 * request's name does too, for rings without subjects.
 */
abstract class DocumentSignature implements SignatureFormat, RebuiltInput {

  private static final String LINE_END = "line-end";

  private final int type;
  private final String title;

  /**
   * @param title names the format in requests; it is parsed, so it must not change
   */
  DocumentSignature(int type, String title) {
    this.type = type;
    this.title = title;
  }

  /** Opens the document as it is hashed. */
  abstract InputStream data(Path document) throws IOException;

  /** Writes the data that a signature file is for, and returns its signatures. */
  abstract List<PGPSignature> read(Optional<Path> document, Path signature, OutputStream data)
      throws IOException;

  /** Checks the file's form, and leaves its signatures to the verifier. */
  abstract String verify(Optional<Path> document, Path signature, Signatures.Verifier verifier)
      throws IOException;

  @Override
  public List<FoundSignature> signatures(Optional<Path> document, Path signature)
      throws IOException {
    boolean alone = isDetached() && document.isEmpty();
    List<FoundSignature> all = new ArrayList<>();
    for (PGPSignature one :
        isDetached()
            ? Signatures.require(DetachedSignatures.read(signature))
            : read(document, signature, OutputStream.nullOutputStream())) {
      all.add(
          new FoundSignature(
              value(one), alone ? Optional.empty() : ed25519Message(one, document, signature)));
    }
    return all;
  }

  /** Returns the hash that an Ed25519 key signs, with the subpackets of any signer. */
  private Optional<Octets> ed25519Message(PGPSignature one, Optional<Path> document, Path signature)
      throws IOException {
    Optional<SignatureAlgorithm> hash = Trailer.algorithm(one.getHashAlgorithm());
    if (hash.isEmpty()
        || one.getKeyAlgorithm() != PublicKeyAlgorithmTags.EDDSA_LEGACY
        || one.getSignatureType() != type) {
      return Optional.empty();
    }
    MessageDigest digest = DocumentDigests.digest(hash.get().hashAlgorithm());
    var _ =
        read(document, signature, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    return Optional.of(Octets.of(digest.digest(one.getSignatureTrailer())));
  }

  @Override
  public String verify(
      Optional<Path> document, Path signature, PublicKey key, Map<String, String> parameters)
      throws IOException {
    return verify(document, signature, (all, data) -> Signatures.verify(all, key, data));
  }

  @Override
  public List<Signed> signed(Optional<Path> document, Path signature) throws IOException {
    List<Signed> all = new ArrayList<>();
    for (PGPSignature one : read(document, signature, OutputStream.nullOutputStream())) {
      Optional<Trailer> trailer =
          Trailer.ending(one.getSignatureTrailer()).filter(own -> own.type() == type);
      if (trailer.isPresent()) {
        all.add(new Signed(input(document, signature, trailer.get()), value(one)));
      }
    }
    return all;
  }

  private ToBeSigned input(Optional<Path> document, Path signature, Trailer trailer)
      throws IOException {
    MessageDigest digest = DocumentDigests.digest(trailer.algorithm().hashAlgorithm());
    CountingOutputStream data =
        new CountingOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    var _ = read(document, signature, data);
    data.write(trailer.bytes());
    return trailer.message(
        new ToBeSigned(
            title,
            Purposes.DOCUMENT,
            trailer.algorithm(),
            data.count,
            Octets.of(digest.digest()),
            Optional.empty()));
  }

  private static Octets value(PGPSignature signature) {
    try {
      return Octets.of(signature.getSignature());
    } catch (PGPException e) {
      throw DetachedSignatures.bad("the OpenPGP signature is damaged");
    }
  }

  private static final class CountingOutputStream extends FilterOutputStream {
    long count;

    CountingOutputStream(OutputStream out) {
      super(out);
    }

    @Override
    public void write(int b) throws IOException {
      out.write(b);
      count++;
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      out.write(bytes, from, length);
      count += length;
    }
  }

  /** Returns the trailer of a new signature, or the stated one of a result that is rebuilt. */
  Trailer trailer(FormatOptions options) {
    return options.parameter(Terms.FINGERPRINT).isPresent()
        ? stated(options.terms(options.parameters()))
        : Trailer.of(type, options);
  }

  /** Armor that an earlier release wrote on Windows has that system's line ends. */
  @Override
  public AttachedParts attachedParts(Path result, FormatOptions given, Octets signature)
      throws IOException {
    try (InputStream in = Files.newInputStream(result)) {
      in.skipNBytes(Files.size(result) - 2);
      return AttachedParts.of(Map.of(LINE_END, in.read() == '\r' ? "\r\n" : "\n"));
    }
  }

  static byte[] armored(byte[] packet, FormatOptions options) throws IOException {
    return new String(Armor.encode(packet), StandardCharsets.US_ASCII)
        .replaceAll("\r?\n", options.parameter(LINE_END).orElse("\n"))
        .getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public Set<String> choices() {
    return Set.of(Terms.TIME, Terms.FINGERPRINT);
  }

  @Override
  public boolean isOpenPgp() {
    return true;
  }

  @Override
  public Derived derive(Path file, Terms terms) throws IOException {
    Trailer trailer = stated(terms);
    Map<String, String> parameters = new HashMap<>(parameters(trailer));
    parameters.putAll(AptReleaseDates.of(file, terms.parameters()));
    return new Derived(toBeSigned(file, trailer), parameters);
  }

  Trailer stated(Terms terms) {
    return stated(
        terms.algorithm(), terms.time(), terms.require(Terms.FINGERPRINT, "[0-9A-F]{40}"));
  }

  private Trailer stated(SignatureAlgorithm algorithm, Instant time, String fingerprint) {
    Trailer trailer =
        new Trailer(type, algorithm, time, Octets.of(HexFormat.of().parseHex(fingerprint)));
    // A time that does not fit into 32 bits would be signed as another one than is shown.
    if (algorithm.isPss() || !Trailer.ending(trailer.bytes()).equals(Optional.of(trailer))) {
      throw new Terms.Unusable("OpenPGP does not allow the request's algorithm or time");
    }
    return trailer;
  }

  static Map<String, String> parameters(Trailer trailer) {
    return Map.of(
        Terms.TIME,
        trailer.time().toString(),
        Terms.FINGERPRINT,
        OpenPgpKey.text(trailer.issuer()));
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) throws IOException {
    Map<String, String> stated = new HashMap<>(parameters(trailer(options)));
    stated.putAll(AptReleaseDates.of(input));
    return derive(input, options.terms(stated)).prepared();
  }

  String requestName(Path input, Trailer trailer) {
    String note =
        "%s, %s, key %s".formatted(title, trailer.time(), OpenPgpKey.text(trailer.issuer()));
    return DetachedSignatures.requestName(input, note);
  }

  private ToBeSigned toBeSigned(Path input, Trailer trailer) throws IOException {
    return toBeSigned(input, data(input), trailer);
  }

  /** Closes the data. */
  ToBeSigned toBeSigned(Path input, InputStream data, Trailer trailer) throws IOException {
    try (InputStream all =
        new SequenceInputStream(data, new ByteArrayInputStream(trailer.bytes()))) {
      return trailer.message(
          ToBeSigned.read(requestName(input, trailer), trailer.algorithm(), all));
    }
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    return ownTrailer(signingInput)
        .map(trailer -> {
          List<String> lines = new ArrayList<>();
          lines.add("an " + title);
          lines.add("signing time: " + trailer.time());
          lines.add("key fingerprint: " + OpenPgpKey.text(trailer.issuer()));
          lines.addAll(shown(trailer.data(signingInput)));
          return lines;
        });
  }

  private static List<String> shown(byte[] data) {
    return FormatText.plain(data)
        .map(text -> List.of("signed text:", text))
        .orElse(List.of("signed data: binary, " + data.length + " bytes"));
  }

  @Override
  public boolean showsFile(byte[] signingInput) {
    return !embeds()
        && ownTrailer(signingInput)
            .flatMap(trailer -> FormatText.plain(trailer.data(signingInput)))
            .isPresent();
  }

  @Override
  public Optional<Map<String, String>> choicesIn(Terms named) throws IOException {
    return Optional.of(named.parameters())
        .filter(stated -> stated.containsKey(Terms.FINGERPRINT))
        .or(() -> ownTrailer(named.bytes()).map(DocumentSignature::parameters));
  }

  Optional<Trailer> ownTrailer(byte[] signingInput) {
    return Trailer.ending(signingInput)
        .filter(trailer -> trailer.type() == type && KeyType.of(trailer.algorithm()).signsDigest());
  }
}
