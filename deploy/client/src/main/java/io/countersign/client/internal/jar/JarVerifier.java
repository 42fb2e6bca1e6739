package io.countersign.client.internal.jar;

import io.countersign.client.FormatException;
import io.countersign.client.internal.cms.SignedDataReader;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks, with the JDK's verifier, that one key signed all of a JAR. */
final class JarVerifier {
  private static final String HASH = "SHA-256";
  private static final Pattern BLOCK_ENDING = Pattern.compile("(?i)\\.(RSA|DSA|EC)$");

  private JarVerifier() {}

  /**
   * Returns the number of signed entries.
   *
   * @param original a JAR that must have the same entries and manifest attributes
   */
  static int verify(Path signed, Optional<Path> original, PublicKey key) throws IOException {
    try (Archive archive = Archive.open(signed, true)) {
      // This reads every entry, which makes the JDK verify it, and finds entries that were removed.
      JarManifest manifest = new JarManifest(archive, HASH);
      requireSigner(archive, key);
      if (original.isPresent()) {
        try (Archive other = Archive.open(original.get(), false)) {
          if (!manifest.saysTheSameAs(new JarManifest(other, HASH))) {
            throw bad("the signed JAR is valid, but its content is not that of this JAR");
          }
        }
      }
      return archive.content().size();
    } catch (SecurityException e) {
      throw bad("the JAR was changed after it was signed (" + Printable.cause(e) + ")");
    } catch (FormatException e) {
      throw e.kind() == FormatException.Kind.INPUT && !DetachedSignatures.isUnsupported(e)
          ? bad(String.valueOf(e.getMessage()))
          : e;
    }
  }

  /** Returns the first signature block, which is where a signed copy has its newest. */
  static byte[] newestBlock(Path signed) throws IOException {
    try (Archive archive = Archive.open(signed, false)) {
      return archive.bytes(
          archive.entries().stream()
              .filter(entry -> Archive.isSignaturePart(entry) && entry.getName().endsWith(".RSA"))
              .findFirst()
              .orElseThrow(() -> new FormatException("has no signature block of the usual name")));
    }
  }

  private static void requireSigner(Archive archive, PublicKey key) throws IOException {
    Optional<JarEntry> manifest = archive.find(JarFile.MANIFEST_NAME);
    if (manifest.isEmpty() || manifest.get().getCodeSigners() == null) {
      throw withoutSigner(archive);
    }
    if (!isSignedBy(manifest.get(), key)) {
      throw new FormatException(
          FormatException.Kind.WRONG_KEY, "the JAR was signed with another key");
    }
    for (JarEntry entry : archive.content()) {
      if (!isSignedBy(entry, key)) {
        throw bad("the signature does not cover " + Name.printable(entry.getName()));
      }
    }
  }

  /** Returns the reason why Java treats an archive as unsigned. */
  private static FormatException withoutSigner(Archive archive) throws IOException {
    if (signedBytes(archive).isEmpty()) {
      return DetachedSignatures.unsigned("the JAR has no signature");
    }
    return archive.find(JarFile.MANIFEST_NAME).isEmpty()
        ? bad("the signed JAR has lost its manifest")
        : DetachedSignatures.unsupported(
            "the JAR has no signature that Java accepts, as with a disabled algorithm",
            "see 'jarsigner -verify -verbose'");
  }

  /** Returns the signatures in all signature blocks, unverified. */
  static List<WithEvidence.SignedBytes> signedBytes(Archive archive) throws IOException {
    List<WithEvidence.SignedBytes> all = new ArrayList<>();
    for (JarEntry block : archive.entries()) {
      Matcher ending = BLOCK_ENDING.matcher(block.getName());
      Optional<JarEntry> file =
          Archive.isSignaturePart(block) && ending.find()
              ? archive.find(ending.replaceFirst(".SF"))
              : Optional.empty();
      if (file.isPresent()) {
        all.addAll(
            SignedDataReader.signedBytes(
                archive.bytes(block), Octets.of(archive.bytes(file.get()))));
      }
    }
    if (all.isEmpty() && archive.find("AndroidManifest.xml").isPresent()) {
      throw DetachedSignatures.unsupported(
          "an APK without a JAR signature", "verify it with apksigner");
    }
    return all;
  }

  private static boolean isSignedBy(JarEntry entry, PublicKey key) {
    CodeSigner[] signers = entry.getCodeSigners();
    return signers != null
        && Arrays.stream(signers)
            .map(signer -> signer.getSignerCertPath().getCertificates().get(0).getPublicKey())
            .anyMatch(found -> isSame(found, key));
  }

  private static boolean isSame(PublicKey found, PublicKey key) {
    return found instanceof RSAPublicKey one && key instanceof RSAPublicKey other
        ? one.getModulus().equals(other.getModulus())
            && one.getPublicExponent().equals(other.getPublicExponent())
        : Arrays.equals(found.getEncoded(), key.getEncoded());
  }

  private static FormatException bad(String why) {
    return new FormatException(FormatException.Kind.BAD_SIGNATURE, why);
  }
}
