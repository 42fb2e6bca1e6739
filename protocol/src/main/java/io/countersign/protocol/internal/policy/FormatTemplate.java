package io.countersign.protocol.internal.policy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.DERBMPString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERTaggedObject;

/**
 * Checks for {@link FormatRule} that the bytes to sign have the structure of the format and
 * parameters that the request states. Only the file or its hash may vary, so that the signature is
 * not valid in another group of formats. No package is parsed.
 */
record FormatTemplate(String format, Map<String, String> parameters, SignatureAlgorithm algorithm) {
  private static final int HASH_BYTES = 64;
  private static final int TRAILER_BYTES = 41;
  private static final int MAX_SHORT_BYTES = 1024;
  private static final String DSSE = "DSSEv1 28 application/vnd.in-toto+json ";
  private static final String JAR = "Signature-Version: 1.0\r\nCreated-By: Countersign\r\n";
  private static final Pattern JAR_LINE = Pattern.compile("|(?: |Name: |SHA-[\\w-]++: )[^\\x00]*+");
  private static final Pattern JWS = Pattern.compile("[\\w-]++\\.[\\w-]++");

  /** The hash functions' numbers in OpenPGP. */
  private static final Map<String, Integer> HASHES =
      Map.of("SHA-256", 8, "SHA-384", 9, "SHA-512", 10);

  // The types of signed attributes, and patterns for their values as DER in hex.
  private static final String CONTENT_TYPE = "1.2.840.113549.1.9.3";
  private static final String MESSAGE_DIGEST = "1.2.840.113549.1.9.4";
  private static final String SIGNING_TIME = "1.2.840.113549.1.9.5";
  private static final String CERTIFICATE = "1.2.840.113549.1.9.16.2.47";
  private static final String PROTECTION = "1.2.840.113549.1.9.52";
  private static final String STATEMENT_TYPE = "1.3.6.1.4.1.311.2.1.11";
  private static final String OPUS_INFO = "1.3.6.1.4.1.311.2.1.12";
  private static final String DATA = "06092a864886f70d010701";
  private static final String INDIRECT_DATA = "060a2b060104018237020104";
  private static final String INDIVIDUAL = "300c060a2b060104018237020115";
  private static final String TIME = "(170d|180f)(3\\d)+5a";

  /** Headers, NULL, a salt's length, and the identifiers of SHA-2, PKCS#1 and Ed25519. */
  private static final String ALGORITHMS =
      "((30|a[0-2])..|0500|0201[234]0|060960864801650304020[123]|06092a864886f70d01010.|06032b6570){1,24}";

  boolean fits(FormatGroup group, Octets content) {
    byte[] bytes = content.toByteArray();
    String text = new String(bytes, ISO_8859_1);
    return switch (group) {
      case OPENPGP ->
          KeyType.of(algorithm).signsDigest() ? endsWithTrailer(bytes) : bytes.length == HASH_BYTES;
      case SSHSIG -> isSshMessage(text);
      case CMS ->
          format.equals("jar")
              ? text.startsWith(JAR) && text.lines().skip(2).allMatch(JAR_LINE.asMatchPredicate())
              : bytes.length <= MAX_SHORT_BYTES && hasAttributes(bytes);
      case DSSE ->
          text.startsWith(DSSE + (text.length() - text.indexOf(' ', DSSE.length()) - 1) + " ");
      case JWS -> JWS.matcher(text).matches() && ContentKind.of(bytes) == ContentKind.JWS;
      case MINISIGN ->
          parameters.keySet().stream().allMatch("directory"::equals)
              ? bytes.length == HASH_BYTES
              : isComment(text);
      case RAW -> !ContentKind.ofSigningInput(bytes).equals(Optional.of(ContentKind.ADMIN));
    };
  }

  /**
   * A document's trailer has the time and the issuer, and nothing else (RFC 9580, section 5.2.4).
   */
  private boolean endsWithTrailer(byte[] bytes) {
    String trailer =
        "04%02x01%02x001d0502%08x162104%s04ff00000023"
            .formatted(
                format.equals("openpgp-clear") ? 1 : 0,
                HASHES.getOrDefault(algorithm.hashAlgorithm(), 0),
                Instant.parse(parameter("time")).getEpochSecond(),
                parameter(FileLimits.FINGERPRINT));
    int start = Math.max(0, bytes.length - TRAILER_BYTES);
    return HexFormat.of().formatHex(bytes, start, bytes.length).equalsIgnoreCase(trailer);
  }

  private boolean isSshMessage(String text) {
    String namespace = parameter(FileLimits.NAMESPACE);
    int length = algorithm.digestLength();
    return namespace.matches("[\\w@.+:/=-]{1,100}")
        && text.length() > length
        && text.equals(
            "SSHSIG"
                + ssh(namespace)
                + ssh("")
                + ssh("sha" + length * Byte.SIZE)
                + ssh(text.substring(text.length() - length)));
  }

  private static String ssh(String shortText) {
    return "\0\0\0" + (char) shortText.length() + shortText;
  }

  private static boolean isComment(String text) {
    return text.length() > HASH_BYTES
        && text.length() < MAX_SHORT_BYTES
        && text.chars().skip(HASH_BYTES).allMatch(c -> c >= ' ' || c == '\t');
  }

  private boolean hasAttributes(byte[] bytes) {
    Map<String, String> missing = new HashMap<>(attributes());
    missing.put(MESSAGE_DIGEST, "04%02x.*".formatted(algorithm.digestLength()));
    try {
      ASN1Set all = ASN1Set.getInstance(bytes);
      for (ASN1Encodable one : all) {
        ASN1Sequence attribute = ASN1Sequence.getInstance(one);
        String pattern =
            missing.remove(ASN1ObjectIdentifier.getInstance(attribute.getObjectAt(0)).getId());
        ASN1Set values = ASN1Set.getInstance(attribute.getObjectAt(1));
        if (pattern == null
            || attribute.size() != 2
            || values.size() != 1
            || !hex(values.getObjectAt(0)).matches(pattern)) {
          return false;
        }
      }
      return missing.isEmpty() && hex(all).equals(HexFormat.of().formatHex(bytes));
    } catch (IllegalArgumentException | IllegalStateException notAttributes) {
      return false;
    }
  }

  private Map<String, String> attributes() {
    if (format.equals("cms")) {
      return Map.of(
          CONTENT_TYPE,
          DATA,
          SIGNING_TIME,
          TIME,
          PROTECTION,
          ALGORITHMS,
          CERTIFICATE,
          Pattern.quote("3026302430220420" + parameter("certificate")));
    }
    String description = parameter("description");
    DERSequence opus =
        description.isEmpty()
            ? new DERSequence()
            : new DERSequence(
                new DERTaggedObject(
                    0, new DERTaggedObject(false, 0, new DERBMPString(description))));
    return Map.of(CONTENT_TYPE, INDIRECT_DATA, STATEMENT_TYPE, INDIVIDUAL, OPUS_INFO, hex(opus));
  }

  /** Returns a value's DER in hex. */
  static String hex(ASN1Encodable value) {
    try {
      return HexFormat.of().formatHex(value.toASN1Primitive().getEncoded(ASN1Encoding.DER));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String parameter(String name) {
    return parameters.getOrDefault(name, "");
  }
}
