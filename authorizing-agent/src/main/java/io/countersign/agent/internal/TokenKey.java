package io.countersign.agent.internal;

import static io.countersign.protocol.engine.internal.CryptokiSession.CKA_CLASS;
import static io.countersign.protocol.engine.internal.CryptokiSession.CKA_ID;
import static io.countersign.protocol.engine.internal.CryptokiSession.CKA_LABEL;
import static io.countersign.protocol.engine.internal.CryptokiSession.CKA_VALUE;
import static io.countersign.protocol.engine.internal.CryptokiSession.CKO_CERTIFICATE;

import io.countersign.agent.Card;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.internal.CryptokiSession;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.internal.x509.CertificateParser;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A public key that a token shows without its PIN.
 *
 * @param id its CKA_ID in hex, which the private key shares
 * @param key empty for a type that is not read
 */
record TokenKey(String id, String label, Optional<PublicKey> key) {
  /** The length of an uncompressed point on P-256, with which its SubjectPublicKeyInfo ends. */
  static final int POINT_BYTES = 65;

  private static final long CKO_PUBLIC_KEY = 2;
  private static final long CKA_MODULUS = 0x120;
  private static final long CKA_PUBLIC_EXPONENT = 0x122;
  private static final long CKA_EC_PARAMS = 0x180;
  private static final long CKA_EC_POINT = 0x181;
  private static final String P256 = "06082a8648ce3d030107";
  private static final String BEFORE_POINT = "3059301306072a8648ce3d0201" + P256 + "034200";
  private static final int MAX_BITS = 4096;
  private static final HexFormat HEX = HexFormat.of();

  /**
   * Lists one key for each id. A key object wins over a certificate, which may be a former key's.
   */
  static List<TokenKey> all(CryptokiSession session) {
    Map<String, TokenKey> keys = new TreeMap<>();
    for (long kind : List.of(CKO_PUBLIC_KEY, CKO_CERTIFICATE)) {
      for (long object : session.find(Map.of(CKA_CLASS, kind))) {
        String id = HEX.formatHex(session.value(object, CKA_ID));
        String label = new String(session.value(object, CKA_LABEL), StandardCharsets.UTF_8);
        keys.putIfAbsent(id, new TokenKey(id, label, read(session, kind, object)));
      }
    }
    keys.remove("");
    return List.copyOf(keys.values());
  }

  private static Optional<PublicKey> read(CryptokiSession session, long kind, long object) {
    try {
      if (kind == CKO_CERTIFICATE) {
        return Optional.of(
            CertificateParser.parse(session.value(object, CKA_VALUE)).getPublicKey());
      }
      if (HEX.formatHex(session.value(object, CKA_EC_PARAMS)).equals(P256)) {
        // Most modules wrap the point in an OCTET STRING, and some do not.
        byte[] point = session.value(object, CKA_EC_POINT);
        int start = Math.max(0, point.length - POINT_BYTES);
        return Optional.of(p256(BEFORE_POINT + HEX.formatHex(point, start, point.length)));
      }
      return Optional.of(
          RecordKeys.rsa(
              new BigInteger(1, session.value(object, CKA_MODULUS)),
              new BigInteger(1, session.value(object, CKA_PUBLIC_EXPONENT))));
    } catch (GeneralSecurityException | EvidenceException | IllegalArgumentException otherType) {
      return Optional.empty();
    }
  }

  /** Parses a SubjectPublicKeyInfo in hex, and validates its point. */
  static PublicKey p256(String spki) throws GeneralSecurityException {
    byte[] encoded = HEX.parseHex(spki);
    var _ = IdentityPublicKey.fromSpki(encoded);
    return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encoded));
  }

  /** Returns the SubjectPublicKeyInfo in hex, or the empty string. */
  String spki() {
    return key.map(PublicKey::getEncoded).map(HEX::formatHex).orElse("");
  }

  boolean canSign() {
    return rsaBits() >= Card.MIN_BITS && rsaBits() <= MAX_BITS;
  }

  boolean canAgree() {
    return spki().startsWith(BEFORE_POINT);
  }

  private int rsaBits() {
    return key.orElse(null) instanceof RSAPublicKey rsa ? rsa.getModulus().bitLength() : 0;
  }

  String describe() {
    String other = canAgree() ? "P-256" : "another type";
    return "%s (%s, %s)"
        .formatted(id, rsaBits() > 0 ? "RSA-" + rsaBits() : other, Printable.of(label));
  }
}
