package io.countersign.client.internal.authenticode;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.StagedFile;
import io.countersign.client.internal.cms.SignedDataWriter;
import io.countersign.client.internal.format.AttachedParts;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.SignerChain;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.cms.ContentInfo;

/**
 * The format {@code sign --as authenticode}, which writes a signed copy of a Windows or UEFI
 * binary. The ring signs the {@link Spc.Attributes}.
 */
public final class AuthenticodeFormat implements SignatureFormat, WithEvidence {
  private static final String ADD = "add-signature";
  private static final String DESCRIPTION = "description";
  private static final String DIGEST = "digest";
  private static final Pattern PLAIN_LINE = Pattern.compile("[^\\p{C}\\p{Zl}\\p{Zp}]{1,100}");

  @Override
  public String name() {
    return "authenticode";
  }

  @Override
  public String output(String input) {
    return SignatureFormat.signedCopy(input);
  }

  @Override
  public boolean embeds() {
    return true;
  }

  @Override
  public Set<String> parameters() {
    return Set.of(FormatOptions.CERTIFICATE, FormatOptions.TIMESTAMP_URL, DESCRIPTION, ADD);
  }

  @Override
  public Set<String> choices() {
    return Set.of(DESCRIPTION);
  }

  @Override
  public Derived derive(Path input, Terms terms) throws IOException {
    String hash = terms.algorithm().hashAlgorithm();
    Optional<String> description =
        terms.parameter(DESCRIPTION).map(given -> terms.require(DESCRIPTION, PLAIN_LINE.pattern()));
    if (terms.algorithm().isPss() || !(terms.key() instanceof RSAPublicKey)) {
      throw new Terms.Unusable("Authenticode does not allow the request's algorithm");
    }
    try (FileBytes file = new FileBytes(input)) {
      Binary binary = Binary.of(file);
      Octets digest = binary.digest(hash);
      Map<String, String> parameters = new HashMap<>();
      parameters.put("type", binary.type().name().toLowerCase(Locale.ROOT));
      parameters.put(DIGEST, digest.hex());
      description.ifPresent(text -> parameters.put(DESCRIPTION, text));
      byte[] signed = attributes(binary, hash, digest, description).encoded();
      String name =
          description
              .map(text -> DetachedSignatures.requestName(input, "Authenticode: " + text))
              .orElse(String.valueOf(input.getFileName()));
      return new Derived(ToBeSigned.of(name, "cms", terms.algorithm(), signed), parameters);
    }
  }

  private static Spc.Attributes attributes(
      Binary binary, String hash, Octets digest, Optional<String> description) throws IOException {
    return Spc.Attributes.of(Spc.indirectData(binary.type(), hash, digest), hash, description);
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) throws IOException {
    options.requireRsa(name(), "give another --key");
    options.refusePss("Authenticode");
    SignedDataWriter.check("an Authenticode signature", options);
    if (!options
        .parameter(DESCRIPTION)
        .map(text -> PLAIN_LINE.matcher(text).matches())
        .orElse(true)) {
      throw new FormatException("--description must be one line of 1 to 100 printable characters");
    }
    Map<String, String> state = new HashMap<>();
    try (FileBytes file = new FileBytes(input)) {
      Binary binary = Binary.of(file);
      if (binary.type() != Binary.Type.UEFI) {
        new SignerChain(options.chain()).requireCodeSigning();
      } else if (options.algorithm() != SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256) {
        throw file.refused("is a UEFI binary, and shim takes only SHA-256", "leave --hash out");
      }
      checkEarlierSignatures(binary, file, options);
      if (binary.type() != Binary.Type.MSI && HiddenZip.isAtEnd(file)) {
        throw file.refused(
            "ends in a ZIP or JAR, which 'java -jar' and other strict readers cannot open once a signature follows it",
            "ship the archive beside the program. If the program still runs with a byte appended, sign that copy");
      }
      List<String> notices = binary.notices();
      if (!notices.isEmpty()) {
        state.put(Prepared.NOTICE, String.join(". ", notices));
      }
    }
    Derived derived = derive(input, options.terms(options.withoutTimestamp().parameters()));
    state.putAll(derived.parameters());
    return derived.prepared(options.key().purposeFor("cms")).withState(state);
  }

  private static void checkEarlierSignatures(Binary binary, FileBytes file, FormatOptions options)
      throws IOException {
    for (StoredSignature earlier : StoredSignature.allOf(binary, file)) {
      if (binary.type() == Binary.Type.MSI) {
        throw file.refused(
            "is already signed, and an MSI takes one signature", "give the unsigned file");
      }
      if (options.parameter(ADD).isEmpty()) {
        throw file.refused("is already signed", "give the unsigned file, or add --add-signature");
      }
      if (earlier.hash().isPresent() && !earlier.isFor(binary)) {
        throw file.refused("was changed after it was signed", "give the unsigned file");
      }
    }
  }

  /**
   * Checks that a signature can be embedded, by writing a blank one into a trial copy. An unsigned
   * PE file needs no copy, because it only grows at its end.
   */
  @Override
  public void rehearse(Path input, FormatOptions options, Path folder) throws IOException {
    String hash = options.algorithm().hashAlgorithm();
    Octets digest = Octets.of(new byte[options.algorithm().digestLength()]);
    int bits = ((RSAPublicKey) options.key().publicKey()).getModulus().bitLength();
    try (FileBytes file = new FileBytes(input)) {
      Binary binary = Binary.of(file);
      ContentInfo blank =
          Spc.signedData(
              options,
              Spc.indirectData(binary.type(), hash, digest),
              new Spc.Attributes(digest, options.parameter(DESCRIPTION)).encoded(),
              Octets.of(new byte[bits / Byte.SIZE]));
      if (binary.type() == Binary.Type.MSI || !binary.signatures().isEmpty()) {
        try (StagedFile copy = StagedFile.beside(folder.resolve("trial"))) {
          SignedBinary.write(input, blank, copy.path());
          file.require(hasSignature(copy.path()), "a signed copy would be unreadable");
        }
      }
    }
  }

  private static boolean hasSignature(Path copy) throws IOException {
    try {
      return !SignedBinary.signatures(copy).isEmpty();
    } catch (FormatException damaged) {
      return false;
    }
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, Path staged)
      throws IOException {
    String hash = options.algorithm().hashAlgorithm();
    ASN1Sequence content;
    try (FileBytes file = new FileBytes(input)) {
      content =
          Spc.indirectData(Binary.of(file).type(), hash, Octets.ofHex(prepared.state(DIGEST)));
    }
    SignedBinary.write(
        input, Spc.signedData(options, content, prepared.content(), signature), staged);
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    // The input's directory may be read-only.
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"), "copy");
    try (StagedFile copy = StagedFile.beside(temporary)) {
      attach(input, options, prepared, signature, copy.path());
      Files.copy(copy.path(), out);
    }
  }

  @Override
  public boolean recognises(byte[] head) {
    return PeImage.recognises(head) || CompoundFile.recognises(head);
  }

  @Override
  public List<FoundSignature> signatures(Optional<Path> document, Path signature)
      throws IOException {
    return FoundSignature.ofEnclosed(signedBytes(signature));
  }

  @Override
  public String verify(
      Optional<Path> document, Path signature, PublicKey key, Map<String, String> parameters)
      throws IOException {
    return "good Authenticode signature ("
        + SignedBinary.verify(signature, document, key)
        + ")"
        + SignedBinary.leftovers(signature);
  }

  @Override
  public AttachedParts attachedParts(Path result, FormatOptions given, Octets signature)
      throws IOException {
    return SignedBinary.attachedParts(result, given, signature);
  }

  @Override
  public List<SignedBytes> signedBytes(Path signature) throws IOException {
    return SignedBinary.signatures(signature).stream().map(StoredSignature::signed).toList();
  }

  @Override
  public boolean covers(SignedBytes one, Optional<Path> document, Path signature)
      throws IOException {
    return isFor(one.input().toByteArray(), signature);
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    return Spc.Attributes.parse(signingInput)
        .map(signed ->
            List.of(
                "an Authenticode signature of a Windows or UEFI binary",
                signed.description().map(text -> "description: " + text).orElse("no description")));
  }

  private static boolean isFor(byte[] signingInput, Path document) throws IOException {
    Optional<Spc.Attributes> signed = Spc.Attributes.parse(signingInput);
    return signed.isPresent()
        && attributesOf(document, signed.get().hash(), signed.get().description()).equals(signed);
  }

  @Override
  public Optional<Map<String, String>> choicesIn(Terms named) throws IOException {
    if (named.algorithm().isPss() || !(named.key() instanceof RSAPublicKey)) {
      return Optional.empty();
    }
    return named.enclosed().isEmpty()
        ? Optional.of(named.parameters())
        : Spc.Attributes.parse(named.bytes())
            .map(signed ->
                signed.description().map(text -> Map.of(DESCRIPTION, text)).orElse(Map.of()));
  }

  private static Optional<Spc.Attributes> attributesOf(
      Path document, String hash, Optional<String> description) throws IOException {
    try (FileBytes file = new FileBytes(document)) {
      Binary binary = Binary.of(file);
      return Optional.of(attributes(binary, hash, binary.digest(hash), description));
    } catch (FormatException damagedOrForeign) {
      return Optional.empty();
    }
  }
}
