package io.countersign.protocol.internal.policy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.function.Function;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Object;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.BERTags;

/** Reads ASN.1 so strictly that no other reader can find anything else in the same bytes. */
final class Der {
  private static final DateTimeFormatter UTC_TIME =
      new DateTimeFormatterBuilder()
          .appendValueReduced(ChronoField.YEAR, 2, 2, 1950)
          .appendPattern("MMddHHmmss'Z'")
          .toFormatter()
          .withResolverStyle(ResolverStyle.STRICT);

  private static final DateTimeFormatter GENERALIZED_TIME =
      new DateTimeFormatterBuilder()
          .appendValue(ChronoField.YEAR, 4)
          .appendPattern("MMddHHmmss")
          .optionalStart()
          .appendFraction(ChronoField.NANO_OF_SECOND, 1, 9, true)
          .optionalEnd()
          .appendLiteral('Z')
          .toFormatter()
          .withResolverStyle(ResolverStyle.STRICT);

  private Der() {}

  /** Parses a value, and requires that its DER encoding is exactly the input. */
  static <T extends ASN1Object> T parse(byte[] bytes, Function<Object, T> type) {
    try {
      T value = type.apply(ASN1Primitive.fromByteArray(bytes));
      Breach.unless(
          value != null && Arrays.equals(encoded(value), bytes),
          "it is not in DER, or has surplus fields");
      return value;
    } catch (IOException e) {
      throw new Breach("it is not in DER");
    }
  }

  static byte[] encoded(ASN1Encodable value) {
    try {
      return value.toASN1Primitive().getEncoded(ASN1Encoding.DER);
    } catch (IOException e) {
      throw new Breach("it cannot be written in DER");
    }
  }

  /** Reads a time in UTC with seconds. Bouncy Castle would also accept a 13th month. */
  static Instant time(ASN1Encodable value) {
    byte[] bytes = encoded(value);
    String text = new String(bytes, 2, bytes.length - 2, StandardCharsets.US_ASCII);
    return LocalDateTime.parse(text, bytes[0] == BERTags.UTC_TIME ? UTC_TIME : GENERALIZED_TIME)
        .toInstant(ZoneOffset.UTC);
  }
}
