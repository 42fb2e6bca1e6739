package io.countersign.sheets.internal.changes;

import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.CardSignature;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.HexFormat;
import java.util.stream.Collectors;

/** Short forms of the long values in a configuration. Different values have different forms. */
public final class Fingerprints {
  private static final int SERIAL_DIGITS = 32;
  private static final int SUBJECT_CHARS = 64;

  private Fingerprints() {}

  /** Returns the first 16 bytes of the SHA-256 of a text. */
  static String of(String text) {
    return shortHash(Octets.of(text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns the serial of a SubjectPublicKeyInfo in hex. */
  static String serial(String hex) {
    try {
      return hex.isEmpty() ? "" : shortHash(Octets.ofHex(hex));
    } catch (IllegalArgumentException e) {
      return malformed(hex);
    }
  }

  static String certificate(String hex) {
    if (hex.isEmpty()) {
      return "";
    }
    try {
      X509Certificate certificate = RecordKeys.certificate("certificate", hex);
      return "%s, valid until %s, SHA-256 %s"
          .formatted(
              subject(certificate.getSubjectX500Principal().getName()),
              certificate.getNotAfter().toInstant(),
              Octets.ofHex(hex).sha256().hex());
    } catch (EvidenceException e) {
      return malformed(hex);
    }
  }

  /** Quotes and cuts a subject, which the certificate's maker chose freely. */
  public static String subject(String name) {
    return '"' + SafeText.line(name, SUBJECT_CHARS).replace("\"", "<U+0022>") + '"';
  }

  /** Returns the words that the card's holder reads aloud, and what else the enrolment says. */
  static String enrolment(String text) {
    if (text.isEmpty()) {
      return "";
    }
    try {
      Enrolment enrolment = Enrolment.verified(text);
      return "words %s, made %s%s%s"
          .formatted(
              HashWords.of(enrolment),
              time(enrolment.created()),
              enrolment.chain().isEmpty()
                  ? ""
                  : ", with certificates " + of(String.join(",", enrolment.chain())),
              CardSignature.isIn(text) ? ", with card signatures" : "");
    } catch (EvidenceException e) {
      return malformed(text);
    }
  }

  static String publicKey(RingRecord.KeyEntry entry) {
    if (entry.families().isEmpty()) {
      return "";
    }
    PublicRecordEntry family = entry.families().get(0);
    if (family.family().equals(Family.FROST.label())) {
      return "Ed25519, SHA-256 "
          + Octets.of(Ed25519Keys.of(HexFormat.of().parseHex(family.modulus())).getEncoded())
              .sha256()
              .hex();
    }
    RSAPublicKey key =
        RecordKeys.rsa(
            new BigInteger(family.modulus(), 16), BigInteger.valueOf(family.publicExponent()));
    return "RSA %d, SHA-256 %s"
        .formatted(key.getModulus().bitLength(), Octets.of(key.getEncoded()).sha256().hex());
  }

  static String sharings(RingRecord.KeyEntry entry) {
    return entry.families().stream()
        .map(family -> family.family() + " " + shortHash(Octets.of(Json.write(family))))
        .collect(Collectors.joining(", "));
  }

  static String time(long epochSeconds) {
    return epochSeconds < 0 || epochSeconds > SigningRequest.LAST_SECOND
        ? "epoch second " + epochSeconds
        : Instant.ofEpochSecond(epochSeconds).toString();
  }

  private static String shortHash(Octets octets) {
    return octets.sha256().hex().substring(0, SERIAL_DIGITS);
  }

  private static String malformed(String text) {
    return "malformed (" + of(text) + ")";
  }
}
