package io.countersign.sheets.internal.documents;

import io.countersign.client.internal.format.FormatText;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.formats.ForeignTrailer;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.client.internal.formats.SigningInputs;
import io.countersign.client.internal.openpgp.OpenPgpFormat;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.OwnStatements;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.certificates.Asn1Review;
import io.countersign.sheets.internal.certificates.ChainReview;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides whether the text that an approver reads (a {@link Review}) shows all that a signature
 * would cover, so that the approval may state that the content was shown. Having the bytes to sign
 * is not enough, because many formats sign only hashes of a file.
 */
public final class WholeContent {
  /** The lengths of the hashes that OpenPGP and minisign give an Ed25519 key in place of a file. */
  private static final Set<Integer> HASH_BYTES = Set.of(28, 32, 48, 64);

  /** A JAR's signature file and an XML signature are text that stands for other content. */
  private static final Pattern OF_HASHES =
      Pattern.compile("(?im)^Signature-Version:|[<:]SignedInfo");

  private WholeContent() {}

  /**
   * @param review of the content, as the approver gets it. For a batch, ask about each entry
   */
  public static boolean isShown(Ring ring, SigningRequest request, Octets content, Review review) {
    if (review.cut() || review.title().startsWith(Asn1Review.MALFORMED)) {
      return false;
    }
    RequestKind kind = RequestKind.of(request);
    byte[] bytes = content.toByteArray();
    if (ForeignTrailer.ends(content)
        && !isKeySignature(ring, request, content, review)
        && !(review.kind().equals("signing-input")
            && SigningInputs.showingFile(bytes).filter(SignatureFormat::isOpenPgp).isPresent())) {
      return false;
    }
    return switch (review.kind()) {
      case "text" ->
          !mayBeHash(request, bytes)
              && hasOneReading(bytes)
              && !OF_HASHES.matcher(new String(bytes, StandardCharsets.ISO_8859_1)).find();
      case "signing-input", "jws" ->
          isKeySignature(ring, request, content, review) || showsFile(ring, request, content);
      case "record", "consent", "key-revision", ChainReview.KIND -> kind == RequestKind.ADMIN;
      case "csr" ->
          kind == RequestKind.CSR
              || ring.key(request.key())
                  .filter(key -> OwnStatements.isOwnCsr(key, content))
                  .isPresent();
      default ->
          kind != RequestKind.CMS
              && kind != RequestKind.BATCH
              && review.kind().equals(kind.purpose());
    };
  }

  static boolean mayBeHash(SigningRequest request, byte[] bytes) {
    return !KeyType.of(request.algorithm()).signsDigest() && HASH_BYTES.contains(bytes.length);
  }

  /** Returns false for UTF-16 beyond Latin-1, because almost any bytes can be displayed as that. */
  private static boolean hasOneReading(byte[] text) {
    String displayed = FormatText.of(text);
    return FormatText.plain(text).isPresent()
        || (!displayed.isEmpty() && displayed.chars().allMatch(unit -> unit <= 0xff));
  }

  private static boolean isKeySignature(
      Ring ring, SigningRequest request, Octets content, Review review) {
    return FirstCertification.behind(ring, request, content).isPresent()
        || review.headline().filter(one -> one.kind().equals(KeySignatureReview.KIND)).isPresent();
  }

  private static boolean showsFile(Ring ring, SigningRequest request, Octets content) {
    byte[] bytes = content.toByteArray();
    return !mayBeHash(request, bytes)
        && SigningInputs.showingFile(bytes).isPresent()
        && falseFingerprint(ring, request, bytes).isEmpty();
  }

  /**
   * Returns a warning if the bytes end with another OpenPGP fingerprint than the key's. The ring's
   * records do not have that of an imported key.
   */
  static Optional<String> falseFingerprint(Ring ring, SigningRequest request, byte[] bytes) {
    return OpenPgpFormat.parametersEnding(bytes)
        .flatMap(stated ->
            ring.key(request.key())
                .filter(key -> !key.record().imported())
                .flatMap(key -> KeyFacts.of(ring, key, Optional.empty()).objection(stated)));
  }
}
