package io.countersign.client.internal.jar;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.StagedFile;
import io.countersign.client.internal.cms.SignedDataWriter;
import io.countersign.client.internal.cms.SignerParts;
import io.countersign.client.internal.cms.TrialSigner;
import io.countersign.client.internal.format.AttachedParts;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.SignerChain;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipException;

/**
 * A signed copy of a JAR. The ring signs the signature file ({@code META-INF/KEY.SF}) itself, which
 * holds no time, so the same JAR always gives the same request.
 */
public final class JarFormat implements SignatureFormat, WithEvidence {
  private static final String ADD = "add-signature";

  private static final Pattern SIGNATURE_FILE =
      Pattern.compile(
          Pattern.quote(JarManifest.SIGNATURE_FILE_START)
              + "(SHA-(?:256|384|512))-Digest-Manifest: ");

  @Override
  public String name() {
    return "jar";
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
    return Set.of(FormatOptions.CERTIFICATE, FormatOptions.TIMESTAMP_URL, ADD);
  }

  @Override
  public boolean needsCopyIfLarge(Map<String, String> stated) {
    return false;
  }

  @Override
  public Derived derive(Path file, Terms terms) throws IOException {
    try (Archive archive = Archive.open(file, false)) {
      JarManifest manifest = new JarManifest(archive, terms.algorithm().hashAlgorithm());
      return new Derived(toBeSigned(file, terms.algorithm(), manifest), Map.of());
    }
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) throws IOException {
    options.requireRsa("jar", "use jarsigner with the JCA provider");
    options.refusePss("a JAR that every Java version accepts");
    SignedDataWriter.check("a signed JAR", options);
    new SignerChain(options.chain()).requireCodeSigning();
    requireUsable(options.chain().get(0));
    try (Archive archive = Archive.open(input, false)) {
      if (archive.isSigned()) {
        requireIntact(input);
      }
      JarManifest manifest = new JarManifest(archive, options.algorithm().hashAlgorithm());
      if (archive.isSigned() && options.parameter(ADD).isEmpty()) {
        throw archive.refused("is already signed", "give the unsigned JAR, or add --add-signature");
      }
      if (archive.isSigned() && manifest.altersSections()) {
        throw archive.refused(
            "has a signature that new digests in its manifest would break",
            sameHash(manifest.otherHashes()) + JarManifest.UNSIGN);
      }
      for (JarEntry entry : archive.entries()) {
        if (entry.isDirectory() || Archive.isSignaturePart(entry)) {
          archive.copy(entry, OutputStream.nullOutputStream()); // Finds damage before approval.
        }
      }
      return new Prepared(toBeSigned(input, options.algorithm(), manifest), notice(manifest));
    }
  }

  /** Java takes a JAR for unsigned if its signer's certificate fails this check. */
  private static void requireUsable(X509Certificate own) {
    if (own.hasUnsupportedCriticalExtension()) {
      throw new FormatException(
          "the certificate has a critical extension that Java does not know, so it would take the"
              + " JAR for unsigned: get a certificate without it");
    }
  }

  /** Java loads nothing from a JAR with a broken signature, whatever others it has. */
  private static void requireIntact(Path input) throws IOException {
    try (Archive archive = Archive.open(input, true)) {
      try {
        for (JarEntry entry : archive.entries()) {
          archive.copy(entry, OutputStream.nullOutputStream());
        }
      } catch (SecurityException e) {
        throw archive.refused(
            "was changed after it was signed, or was merged from a signed JAR (%s)"
                .formatted(Printable.cause(e)),
            JarManifest.UNSIGN);
      }
    }
  }

  private static String sameHash(Set<String> used) {
    return Stream.of("SHA-256", "SHA-384", "SHA-512")
        .filter(used::contains)
        .findFirst()
        .map(hash -> hash.replace("SHA-", "give the same --hash, sha") + ", or ")
        .orElse("");
  }

  private static Map<String, String> notice(JarManifest manifest) {
    List<String> outdated = manifest.outdated();
    return outdated.isEmpty()
        ? Map.of()
        : Map.of(
            Prepared.NOTICE,
            "its manifest has digests of changed or missing entries (%d, such as %s), which the signed copy corrects"
                .formatted(outdated.size(), Printable.of(outdated.get(0))));
  }

  /** Signs a copy with a throw-away key, and has Java verify it. */
  @Override
  public void rehearse(Path input, FormatOptions options, Path folder) throws IOException {
    Optional<String> fault = trial(input, options, folder);
    if (fault.isEmpty()) {
      return;
    }
    if (options.parameter(FormatOptions.TIMESTAMP_URL).isPresent()
        && trial(input, options.withoutTimestamp(), folder).isEmpty()) {
      throw new FormatException(
          "Java does not accept this authority's time stamps, as when it signs with SHA-1 or a"
              + " short key: give another --timestamp-url");
    }
    throw new FormatException(
        "Java would not accept a signed copy of %s (%s): pack it again with 'jar', and rename or leave out any entry named here"
            .formatted(input, fault.get()));
  }

  private static Optional<String> trial(Path input, FormatOptions options, Path folder)
      throws IOException {
    TrialSigner signer = new TrialSigner();
    try (StagedFile copy = StagedFile.beside(folder.resolve("trial"))) {
      try (Archive archive = Archive.open(input, false);
          SignedCopy zip =
              new SignedCopy(new BufferedOutputStream(Files.newOutputStream(copy.path())))) {
        JarManifest manifest = new JarManifest(archive, options.algorithm().hashAlgorithm());
        byte[] block =
            signer.sign(manifest.signatureFile(), options.parameter(FormatOptions.TIMESTAMP_URL));
        zip.writeAll(archive, manifest, options.key().name(), block);
      } catch (ZipException e) {
        return Optional.of(Printable.cause(e));
      }
      try {
        var _ = JarVerifier.verify(copy.path(), Optional.of(input), signer.publicKey());
        return Optional.empty();
      } catch (FormatException e) {
        return Optional.of(Causes.of(e).replace(copy.path().toString(), "the copy"));
      }
    }
  }

  private static ToBeSigned toBeSigned(
      Path input, SignatureAlgorithm algorithm, JarManifest manifest) throws IOException {
    return ToBeSigned.read(
        String.valueOf(input.getFileName()),
        algorithm,
        new ByteArrayInputStream(manifest.signatureFile()));
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    try (Archive archive = Archive.open(input, false);
        SignedCopy zip = new SignedCopy(out)) {
      JarManifest manifest = new JarManifest(archive, options.algorithm().hashAlgorithm());
      if (!toBeSigned(input, options.algorithm(), manifest)
          .digest()
          .equals(prepared.toBeSigned().digest())) {
        throw new FormatException(
            FormatException.Kind.CHANGED,
            input + " changed since the request was made: restore it");
      }
      zip.writeAll(
          archive,
          manifest,
          options.key().name(),
          SignedDataWriter.write(options, null, signature));
    }
  }

  @Override
  public boolean recognises(byte[] head) {
    return Archive.isZip(head);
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
    return "good JAR signature (entries: " + JarVerifier.verify(signature, document, key) + ")";
  }

  @Override
  public AttachedParts attachedParts(Path result, FormatOptions given, Octets signature)
      throws IOException {
    return SignerParts.of(JarVerifier.newestBlock(result), given, signature);
  }

  @Override
  public List<SignedBytes> signedBytes(Path signature) throws IOException {
    try (Archive archive = Archive.open(signature, false)) {
      return JarVerifier.signedBytes(archive);
    }
  }

  @Override
  public boolean covers(SignedBytes one, Optional<Path> document, Path signature)
      throws IOException {
    return isFor(one.input().toByteArray(), signature);
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    return hash(signingInput).map(hash -> List.of("the signature file of a JAR"));
  }

  /** Returns true if the bytes begin like a signature file, whichever tool made it. */
  public static boolean isSignatureFile(byte[] signingInput) {
    return new String(signingInput, StandardCharsets.ISO_8859_1).startsWith("Signature-Version: ");
  }

  private static Optional<String> hash(byte[] signingInput) {
    Matcher start = SIGNATURE_FILE.matcher(new String(signingInput, StandardCharsets.ISO_8859_1));
    return start.lookingAt() ? Optional.of(start.group(1)) : Optional.empty();
  }

  private static boolean isFor(byte[] signingInput, Path document) throws IOException {
    Optional<String> hash = hash(signingInput);
    return hash.isPresent()
        && signatureFile(document, hash.get())
            .filter(own -> Arrays.equals(own, signingInput))
            .isPresent();
  }

  private static Optional<byte[]> signatureFile(Path jar, String hash) throws IOException {
    try (Archive archive = Archive.open(jar, false)) {
      return Optional.of(new JarManifest(archive, hash).signatureFile());
    } catch (FormatException notAJar) {
      return Optional.empty();
    }
  }
}
