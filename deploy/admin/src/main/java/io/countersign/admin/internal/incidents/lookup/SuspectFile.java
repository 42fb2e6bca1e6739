package io.countersign.admin.internal.incidents.lookup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.SignatureInput;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.admin.internal.signing.PlainSignature;
import io.countersign.client.FormatException;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Optional;

/**
 * The input of {@link SignatureLookup}: a signed file, or a detached or raw signature, of unknown
 * origin. It extracts the signatures, and checks them against the content.
 *
 * @param format absent for a raw signature
 */
public record SuspectFile(
    Path path,
    Optional<Path> document,
    Optional<SignatureFormat> format,
    List<FoundSignature> signatures) {
  private static final int MOST_SIGNATURES = 64;
  private static final int LONGEST_VALUE = 2048;

  /**
   * Reads the signatures of a file.
   *
   * @throws AdminException if it has none, which is no answer to the question who signed it
   */
  public static SuspectFile read(Path path, Optional<Path> document) throws IOException {
    requireFile(path);
    document.ifPresent(SuspectFile::requireFile);
    Optional<SignatureFormat> format = FormatVerifier.of(path).map(FormatVerifier::format);
    List<FoundSignature> found;
    try {
      found = format.isPresent() ? format.get().signatures(document, path) : raw(path, document);
    } catch (FormatException e) {
      if (DetachedSignatures.isUnsupported(e)) {
        throw new AdminException(Reason.LOCAL, path + ": " + e.getMessage());
      }
      if (!DetachedSignatures.isUnsigned(e)) {
        throw new AdminException(
            Reason.LOCAL,
            "%s cannot be read (%s): get a whole copy".formatted(path, e.getMessage()));
      }
      found = List.of();
    }
    if (found.isEmpty()) {
      if (format.isEmpty()) {
        SignatureInput.refuseOtherForms(path);
      }
      throw new AdminException(
          Reason.LOCAL,
          "%s holds no signature in a format of 'sign': give its signature file, or search for the file itself with --text %s"
              .formatted(path, DocumentDigests.hash("SHA-256", path).hex()));
    }
    if (found.size() > MOST_SIGNATURES) {
      throw new AdminException(
          Reason.LOCAL,
          "%s has over %d signatures: give them one by one".formatted(path, MOST_SIGNATURES));
    }
    return new SuspectFile(path, document, format, found.stream().distinct().toList());
  }

  private static void requireFile(Path path) {
    if (!Files.isRegularFile(path)) {
      throw new AdminException(
          Reason.LOCAL, path + " is missing, or is no regular file: check the name");
    }
  }

  private static List<FoundSignature> raw(Path path, Optional<Path> document) throws IOException {
    Octets value;
    try {
      value = SignatureInput.read(path, SuspectFile::isRawLength);
    } catch (VerificationException otherContent) {
      return List.of();
    }
    Optional<Octets> message =
        document.isPresent() && Files.size(document.get()) <= LargeContent.MAX_BYTES
            ? Optional.of(Octets.of(Files.readAllBytes(document.get())))
            : Optional.empty();
    return isRawLength(value.length()) ? List.of(new FoundSignature(value, message)) : List.of();
  }

  private static boolean isRawLength(int length) {
    return length > 0 && length <= LONGEST_VALUE && length % Ed25519Keys.SIGNATURE_BYTES == 0;
  }

  boolean lacksDocument() {
    return document.isEmpty() && format.map(SignatureFormat::isDetached).orElse(true);
  }

  /**
   * Returns why a signature is not the key's signature of this content, if the content is known.
   */
  Optional<FormatException> objection(FoundSignature one, PublicKey key) throws IOException {
    try {
      return lacksDocument() || holds(one, key)
          ? Optional.empty()
          : Optional.of(
              new FormatException(
                  FormatException.Kind.BAD_SIGNATURE, "the signature is for other content"));
    } catch (FormatException e) {
      return Optional.of(e);
    }
  }

  boolean verifiesUnder(PublicKey key) throws IOException {
    FoundSignature first = signatures.get(0);
    return !lacksDocument()
        && objection(new FoundSignature(first.value(), Optional.empty(), first.parameters()), key)
            .isEmpty();
  }

  private boolean holds(FoundSignature one, PublicKey key) throws IOException {
    if (format.isPresent()) {
      var _ = format.get().verify(document, path, key, one.parameters());
      // The verifier is content with any one signature of the key.
      return one.message().isEmpty()
          || !(format.get() instanceof WithEvidence enclosing)
          || enclosing.covers(
              new WithEvidence.SignedBytes(one.message().get(), one.value()), document, path);
    }
    if (key instanceof RSAPublicKey rsa) {
      try (InputStream in = Files.newInputStream(document.orElseThrow())) {
        PlainSignature plain = new PlainSignature(rsa, one.value().toByteArray());
        if (plain.brokenHash().isPresent()) {
          throw DetachedSignatures.unsupportedHash();
        }
        return plain.verify(in).isPresent();
      }
    }
    return Attribution.of(one, key).isPresent();
  }
}
