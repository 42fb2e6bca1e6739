package io.countersign.client.ca;

import io.countersign.protocol.evidence.Name;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/**
 * The key usages and extended key usages of a certificate (RFC 5280, sections 4.2.1.3 and
 * 4.2.1.12).
 *
 * @param purposes the extended key usages
 * @param bits the key usages; if empty, those that the purposes need with the subject's key
 */
record Usages(List<KeyPurposeId> purposes, OptionalInt bits) {
  static final Usages SERVER_AND_CLIENT =
      new Usages(
          List.of(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth),
          OptionalInt.empty());

  private static final Map<String, KeyPurposeId> PURPOSES =
      Map.of(
          "serverAuth", KeyPurposeId.id_kp_serverAuth,
          "clientAuth", KeyPurposeId.id_kp_clientAuth,
          "codeSigning", KeyPurposeId.id_kp_codeSigning,
          "emailProtection", KeyPurposeId.id_kp_emailProtection,
          "timeStamping", KeyPurposeId.id_kp_timeStamping,
          "OCSPSigning", KeyPurposeId.id_kp_OCSPSigning,
          "smartcardLogon", KeyPurposeId.id_kp_smartcardlogon,
          "anyExtendedKeyUsage", KeyPurposeId.anyExtendedKeyUsage);

  private static final Map<String, Integer> BITS =
      Map.of(
          "digitalSignature", KeyUsage.digitalSignature,
          "nonRepudiation", KeyUsage.nonRepudiation,
          "keyEncipherment", KeyUsage.keyEncipherment,
          "dataEncipherment", KeyUsage.dataEncipherment,
          "keyAgreement", KeyUsage.keyAgreement);

  /** The names that OpenSSL and X.509 have for two of them. */
  private static final Map<String, String> SYNONYMS =
      Map.of("mssmartcardlogin", "smartcardlogon", "contentcommitment", "nonrepudiation");

  static Usages of(Profile profile) {
    return new Usages(profile.extendedKeyUsage().stream().toList(), OptionalInt.empty());
  }

  /**
   * @param purposes names or object identifiers
   * @param bits names; none for the default
   */
  static Usages parse(List<String> purposes, List<String> bits, boolean ca) {
    Usages usages =
        new Usages(
            purposes.stream().map(Usages::purpose).distinct().toList(),
            bits.stream().mapToInt(Usages::bit).reduce((some, more) -> some | more));
    if (ca) {
      require(bits.isEmpty(), "a CA has fixed key usages: remove key-usages");
      require(
          !usages.has(KeyPurposeId.id_kp_OCSPSigning),
          "OCSPSigning would let the subordinate give the status of this CA's certificates, its own"
              + " included: remove it");
    } else {
      require(!purposes.isEmpty(), "it has no usages: add some, such as usages = [ clientAuth ]");
      require(
          !usages.has(KeyPurposeId.id_kp_timeStamping) || usages.purposes.size() == 1,
          "timeStamping must be the only usage (RFC 3161): give the others a profile of their own");
    }
    return usages;
  }

  private static KeyPurposeId purpose(String text) {
    require(
        find(BITS, text).isEmpty(),
        "%s is a key usage: move it from usages to key-usages".formatted(Name.printable(text)));
    return find(PURPOSES, text)
        .or(() ->
            Optional.ofNullable(ASN1ObjectIdentifier.tryFromID(text))
                .map(KeyPurposeId::getInstance))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is not a usage: write an object identifier, or one of %s"
                    .formatted(Name.printable(text), names(PURPOSES))));
  }

  private static int bit(String text) {
    return find(BITS, text)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is not a key usage that a profile can have: use %s, or ca = true for a CA"
                    .formatted(Name.printable(text), names(BITS))));
  }

  private static <T> Optional<T> find(Map<String, T> known, String text) {
    String folded = CertificateProfile.folded(text);
    String wanted = SYNONYMS.getOrDefault(folded, folded);
    return known.entrySet().stream()
        .filter(one -> CertificateProfile.folded(one.getKey()).equals(wanted))
        .map(Map.Entry::getValue)
        .findAny();
  }

  private static String names(Map<String, ?> known) {
    return String.join(", ", new TreeSet<>(known.keySet()));
  }

  /** Returns the built-in use of a subject that is no CA, by its most demanding purpose. */
  Profile kind() {
    return List.of(Profile.SERVER, Profile.CODE_SIGNING, Profile.TIMESTAMPING).stream()
        .filter(profile -> has(profile.extendedKeyUsage().orElseThrow()))
        .findFirst()
        .orElse(Profile.CLIENT);
  }

  /** Returns the key usage of a subject that is no CA. */
  Extension keyUsage(SubjectPublicKeyInfo key) {
    boolean rsa = SubjectKeys.isRsa(key);
    boolean decrypts =
        rsa && (has(KeyPurposeId.id_kp_serverAuth) || has(KeyPurposeId.id_kp_emailProtection));
    int all = bits.orElse(KeyUsage.digitalSignature | (decrypts ? KeyUsage.keyEncipherment : 0));
    // RFC 3279, RFC 8813 and RFC 9295.
    int impossible = rsa ? 0 : KeyUsage.keyEncipherment | KeyUsage.dataEncipherment;
    if (!key.getAlgorithm().getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey)) {
      impossible |= KeyUsage.keyAgreement;
    }
    for (Map.Entry<String, Integer> bit : new TreeMap<>(BITS).entrySet()) {
      require(
          (all & impossible & bit.getValue()) == 0,
          "%s needs an %s key, and the subject's is none: remove it from the profile's key-usages, or use another key"
              .formatted(bit.getKey(), bit.getValue() == KeyUsage.keyAgreement ? "EC" : "RSA"));
    }
    return Der.extension(Extension.keyUsage, true, new KeyUsage(all));
  }

  Optional<Extension> extendedKeyUsage(boolean ca) {
    // Critical for time stamps: RFC 3161, section 2.3.
    return purposes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Der.extension(
                Extension.extendedKeyUsage,
                !ca && has(KeyPurposeId.id_kp_timeStamping),
                new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new))));
  }

  /** Verifiers take the extended key usages of a CA as a limit on all certificates below it. */
  void requireAllowedBy(Issuer issuer) {
    for (X509Certificate certificate : issuer.chain()) {
      ExtendedKeyUsage allowed =
          ExtendedKeyUsage.fromExtensions(
              Der.structure(certificate).getTBSCertificate().getExtensions());
      if (allowed == null || allowed.hasKeyPurposeId(KeyPurposeId.anyExtendedKeyUsage)) {
        continue;
      }
      List<KeyPurposeId> beyond = new ArrayList<>(purposes);
      // A CA names its responder without having that usage itself.
      beyond.remove(KeyPurposeId.id_kp_OCSPSigning);
      beyond.removeIf(allowed::hasKeyPurposeId);
      require(
          beyond.isEmpty(),
          "'%s' is limited to %s, so verifiers would reject %s: use another profile or another CA"
              .formatted(
                  Issuer.subject(certificate),
                  text(Arrays.asList(allowed.getUsages())),
                  text(beyond)));
    }
  }

  /** Returns a text that differs if the usages do. */
  String text() {
    return purposes.stream().map(KeyPurposeId::getId).sorted().toList() + " " + bits.orElse(0);
  }

  private static String text(List<KeyPurposeId> purposes) {
    return String.join(", ", purposes.stream().map(Usages::name).toList());
  }

  private static String name(KeyPurposeId purpose) {
    return PURPOSES.entrySet().stream()
        .filter(one -> one.getValue().equals(purpose))
        .map(Map.Entry::getKey)
        .findAny()
        .orElse(purpose.getId());
  }

  private boolean has(KeyPurposeId purpose) {
    return purposes.contains(purpose);
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }
}
