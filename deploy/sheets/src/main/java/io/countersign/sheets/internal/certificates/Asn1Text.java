package io.countersign.sheets.internal.certificates;

import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Enumerated;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.ASN1UTCTime;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.operator.DefaultAlgorithmNameFinder;

/** Writes any ASN.1 value as one line. */
final class Asn1Text {
  private static final DefaultAlgorithmNameFinder ALGORITHMS = new DefaultAlgorithmNameFinder();

  /** Names from RFC 5280, RFC 5652, RFC 6960 and RFC 2985. */
  private static final Map<String, String> NAMES =
      """
      2.5.29.14 subjectKeyIdentifier
      2.5.29.15 keyUsage
      2.5.29.17 subjectAltName
      2.5.29.18 issuerAltName
      2.5.29.19 basicConstraints
      2.5.29.20 cRLNumber
      2.5.29.21 reasonCode
      2.5.29.24 invalidityDate
      2.5.29.27 deltaCRLIndicator
      2.5.29.28 issuingDistributionPoint
      2.5.29.29 certificateIssuer
      2.5.29.30 nameConstraints
      2.5.29.31 cRLDistributionPoints
      2.5.29.32 certificatePolicies
      2.5.29.32.0 anyPolicy
      2.5.29.33 policyMappings
      2.5.29.35 authorityKeyIdentifier
      2.5.29.36 policyConstraints
      2.5.29.37 extKeyUsage
      2.5.29.37.0 anyExtendedKeyUsage
      2.5.29.46 freshestCRL
      2.5.29.54 inhibitAnyPolicy
      1.3.6.1.5.5.7.1.1 authorityInfoAccess
      1.3.6.1.5.5.7.2.1 cps
      1.3.6.1.5.5.7.2.2 userNotice
      1.3.6.1.5.5.7.3.1 serverAuth
      1.3.6.1.5.5.7.3.2 clientAuth
      1.3.6.1.5.5.7.3.3 codeSigning
      1.3.6.1.5.5.7.3.4 emailProtection
      1.3.6.1.5.5.7.3.8 timeStamping
      1.3.6.1.5.5.7.3.9 OCSPSigning
      1.3.6.1.4.1.311.20.2.2 smartcardLogon
      1.3.6.1.5.5.7.48.1 ocsp
      1.3.6.1.5.5.7.48.1.2 ocspNonce
      1.3.6.1.5.5.7.48.2 caIssuers
      1.2.840.10045.2.1 EC
      1.2.840.10045.3.1.7 P-256
      1.3.132.0.34 P-384
      1.2.840.113549.1.7.1 data
      1.2.840.113549.1.9.3 contentType
      1.2.840.113549.1.9.4 messageDigest
      1.2.840.113549.1.9.5 signingTime
      """
          .lines()
          .map(line -> line.split(" ", 2))
          .collect(Collectors.toUnmodifiableMap(pair -> pair[0], pair -> pair[1]));

  private Asn1Text() {}

  /** Returns an identifier's usual name, or else its numbers. */
  static String name(ASN1ObjectIdentifier id) {
    return NAMES.getOrDefault(id.getId(), ALGORITHMS.getAlgorithmName(id));
  }

  static String of(ASN1Encodable encodable) {
    ASN1Primitive value = encodable.toASN1Primitive();
    if (value instanceof ASN1Sequence sequence) {
      return all(sequence.toArray());
    }
    if (value instanceof ASN1Set set) {
      return all(set.toArray());
    }
    if (value instanceof ASN1TaggedObject tagged) {
      return "[" + tagged.getTagNo() + "] " + of(tagged.getBaseObject());
    }
    if (value instanceof ASN1ObjectIdentifier id) {
      return name(id);
    }
    if (value instanceof ASN1OctetString octets) {
      return octets(octets.getOctets());
    }
    if (value instanceof ASN1BitString bits) {
      return HexFormat.of().formatHex(bits.getBytes());
    }
    if (value instanceof ASN1Enumerated number) {
      return number.getValue().toString();
    }
    return value instanceof ASN1String text ? '"' + text.getString() + '"' : scalar(value);
  }

  /** Returns a name in the order of RFC 4514, as commands take and print it. */
  static String distinguished(X500Name name) {
    RDN[] parts = name.getRDNs();
    Collections.reverse(Arrays.asList(parts));
    return new X500Name(parts).toString();
  }

  /** Returns printable bytes as quoted text, and others in hex. */
  static String octets(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    return text.matches("\\p{Print}*") ? '"' + text + '"' : HexFormat.of().formatHex(bytes);
  }

  @SuppressWarnings("JavaUtilDate") // Bouncy Castle returns java.util.Date.
  private static String scalar(ASN1Primitive value) {
    try {
      if (value instanceof ASN1GeneralizedTime time) {
        return time.getDate().toInstant().toString();
      }
      return value instanceof ASN1UTCTime time
          ? time.getAdjustedDate().toInstant().toString()
          : value.toString();
    } catch (ParseException e) {
      return "a malformed time";
    }
  }

  private static String all(ASN1Encodable[] values) {
    return Arrays.stream(values).map(Asn1Text::of).collect(Collectors.joining(", ", "(", ")"));
  }
}
