package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.protocol.internal.text.Printable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * Verifies OpenPGP signatures under certificates. As for gpgv, the named issuer selects the key.
 */
public record Keyring(List<OpenPgpCertificate> certificates) {
  /**
   * The result for a cryptographically valid signature.
   *
   * @param lapsed true if every key that signed has expired, is revoked or is not valid yet
   */
  public record Verdict(String sentence, boolean lapsed) {}

  private record Issuer(OpenPgpCertificate certificate, OpenPgpCertificate.Key key) {
    /**
     * Returns true for a signing key or a revoked primary key. A subkey without a back-signature is
     * ignored, because anybody could claim and revoke it.
     */
    boolean countsAsIssuer() {
      return key.signs() || (key.isPrimary() && key.revocation().isPresent());
    }

    Optional<String> lapse(Instant now) {
      Instant start = Collections.max(List.of(key.created(), certificate.primary().created()));
      return key.lapse(now)
          .or(() ->
              Optional.of("is valid only from " + start + " (check this machine's clock)")
                  .filter(why -> start.isAfter(now)));
    }

    String name() {
      return (key.isPrimary() ? "" : "subkey " + key.fingerprint() + " of ")
          + "key "
          + certificate.primary().fingerprint()
          + certificate.userIds().stream()
              .findFirst()
              .map(id -> " \"" + Printable.of(id.text()) + "\"")
              .orElse("");
    }
  }

  /** Returns true if the format's signatures name an OpenPGP key. */
  public static boolean verifies(SignatureFormat format) {
    return format instanceof DocumentSignature;
  }

  /**
   * Verifies a file in such a format. Signatures by unknown keys are only mentioned.
   *
   * @throws FormatException if no key here has signed, or a signature by one is bad
   */
  public Verdict verify(
      SignatureFormat format, Optional<Path> document, Path signature, Instant now)
      throws IOException {
    Check check = new Check(now);
    String good = ((DocumentSignature) format).verify(document, signature, check);
    return check.valid.isEmpty()
        ? new Verdict(
            "NOT ACCEPTED, although the signature is good: "
                + String.join("; ", check.lapsed)
                + ". Get the owner's current key",
            true)
        : new Verdict(good, false);
  }

  private Stream<Issuer> issuers() {
    return certificates.stream()
        .flatMap(one -> one.keys().stream().map(key -> new Issuer(one, key)));
  }

  private final class Check implements Signatures.Verifier {
    private final Instant now;
    private final List<String> valid = new ArrayList<>();
    private final List<String> lapsed = new ArrayList<>();
    private final List<String> unknown = new ArrayList<>();

    Check(Instant now) {
      this.now = now;
    }

    @Override
    public String verify(List<PGPSignature> signatures, Signatures.Data data) throws IOException {
      List<FormatException> unchecked = new ArrayList<>();
      for (PGPSignature one : signatures) {
        // Of two certificates with one subkey, one that has lapsed decides.
        Optional<Issuer> issuer =
            issuers()
                .filter(
                    known -> known.countsAsIssuer() && Signatures.names(one, known.key().packet()))
                .min(Comparator.comparing(known -> known.lapse(now).isEmpty()));
        if (issuer.isPresent()) {
          try {
            judge(one, issuer.get(), data);
          } catch (FormatException e) {
            if (!DetachedSignatures.isUnsupported(e)) {
              throw e;
            }
            unchecked.add(e);
            unknown.add(issuer.get().name() + " (" + e.getMessage() + ")");
          }
        } else {
          unknown.add(whyUnknown(one));
        }
      }
      if (valid.isEmpty() && lapsed.isEmpty() && !unchecked.isEmpty()) {
        throw unchecked.get(0);
      }
      if (unknown.size() == signatures.size()) {
        throw new FormatException(
            FormatException.Kind.WRONG_KEY,
            "the signature was not made with this key: it names "
                + String.join("; and ", unknown)
                + ". Get the signer's current key");
      }
      return String.join(", and ", valid)
          + lapsed.stream().map(why -> "; not counted: " + why).collect(Collectors.joining())
          + unknown.stream()
              .map(who -> "; not checked: a signature by " + who)
              .collect(Collectors.joining());
    }

    private void judge(PGPSignature one, Issuer issuer, Signatures.Data data) throws IOException {
      String details = Signatures.verify(one, issuer.key().packet(), data, now);
      if (one.getCreationTime().toInstant().isBefore(issuer.key().created())) {
        throw DetachedSignatures.bad("it is older than " + issuer.name());
      }
      boolean obvious = certificates.size() == 1 && issuer.key().isPrimary();
      issuer
          .lapse(now)
          .ifPresentOrElse(
              why ->
                  lapsed.add(
                      issuer.name()
                          + " "
                          + why
                          + ", and its signature is dated "
                          + one.getCreationTime().toInstant()),
              () -> valid.add(obvious ? details : details + " by " + issuer.name()));
    }
  }

  private String whyUnknown(PGPSignature one) {
    String named = "the key ID %016X".formatted(one.getKeyID());
    return issuers()
        .filter(known -> Signatures.names(one, known.key().packet()))
        .findFirst()
        .map(known ->
            known.name() + ", which lacks the signing flag, a self-signature or its back-signature")
        .or(() ->
            issuers()
                .filter(known ->
                    known.key().material().orElse(null) instanceof RSAPublicKey rsa
                        && Signatures.isMadeBy(rsa, one))
                .findFirst()
                .map(known ->
                    named
                        + ", which has the numbers of "
                        + known.name()
                        + " but another fingerprint, so gpg and apt reject it"))
        .orElse(named);
  }
}
