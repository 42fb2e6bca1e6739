package io.countersign.client.ca.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.IDN;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1PrintableString;
import org.bouncycastle.asn1.DERIA5String;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;

/**
 * Reads a distinguished name as RFC 4514, keytool, Windows or OpenSSL write it. OpenSSL lists the
 * parts in the order of their encoding, and the others in reverse. The parsers of the JDK and of
 * Bouncy Castle each know one order, and the JDK's replaces letters that it cannot encode.
 */
public final class SubjectText {
  private static final Pattern LABEL = Pattern.compile("(?:subject|issuer) ?= ?(?=.*=)");
  private static final Pattern ESCAPED_OCTET = Pattern.compile("\\\\(\\p{XDigit}{2})");
  private static final Pattern OPENSSL_OCTET = Pattern.compile("\\\\x(\\p{XDigit}{2})");
  private static final Pattern SLASHED_PART = Pattern.compile("/ {0,8}([\\w.]{1,40}) {0,8}=");
  private static final String SPECIALS = ",;+=\"\\<>#/ ";

  /**
   * A name that was read.
   *
   * @param remark tells in which order its parts were taken, if that was in doubt
   */
  public record Parsed(X500Name name, Optional<String> remark) {}

  private final String typed;
  private final String text;
  private final boolean labelled;
  private final boolean slashed;
  private int at;

  /** True while each equals sign had spaces around it, as OpenSSL before 3.2 prints them. */
  private boolean spacedEquals = true;

  private boolean spacedCommas;

  private SubjectText(String typed) {
    this.typed = typed.strip();
    Matcher label = LABEL.matcher(this.typed);
    labelled = label.lookingAt();
    text = this.typed.substring(labelled ? label.end() : 0);
    slashed = text.startsWith("/");
    at = slashed ? 1 : 0;
  }

  /**
   * @throws IllegalArgumentException saying which part is wrong
   */
  public static Parsed parse(String typed) {
    return new SubjectText(typed).name();
  }

  private Parsed name() {
    List<RDN> parts = new ArrayList<>();
    while (at < text.length()) {
      List<AttributeTypeAndValue> joined = new ArrayList<>(List.of(attribute()));
      while (take("+")) {
        joined.add(attribute());
      }
      parts.add(new RDN(joined.toArray(AttributeTypeAndValue[]::new)));
      if (take(separators()) && !slashed) {
        require(at < text.length(), "it ends with a separator");
        spacedCommas |= text.charAt(at) == ' ';
      }
    }
    return parts.size() < 2 || slashed ? new Parsed(of(parts), Optional.empty()) : ordered(parts);
  }

  private Parsed ordered(List<RDN> parts) {
    if (labelled && (spacedEquals || spacedCommas)) {
      return new Parsed(of(parts), Optional.empty());
    }
    boolean generalFirst =
        !has(parts.get(0), BCStyle.CN)
            && !has(parts.get(0), BCStyle.E)
            && (has(parts.get(0), BCStyle.C)
                || has(parts.get(parts.size() - 1), BCStyle.CN)
                || has(parts.get(parts.size() - 1), BCStyle.E));
    if (spacedEquals && generalFirst) {
      return new Parsed(
          of(parts),
          Optional.of(
              "the subject is read as OpenSSL prints it, with its last part most specific"));
    }
    Collections.reverse(parts);
    return new Parsed(
        of(parts),
        !labelled && (spacedEquals || generalFirst)
            ? Optional.of(
                "the subject is read as in RFC 4514, so OpenSSL will print its parts in the opposite"
                    + " order. For OpenSSL's order, write it as /C=DE/O=Example/CN=Name")
            : Optional.empty());
  }

  private static boolean has(RDN part, ASN1ObjectIdentifier type) {
    return part.getFirst().getType().equals(type);
  }

  private static X500Name of(List<RDN> parts) {
    return new X500Name(parts.toArray(RDN[]::new));
  }

  private AttributeTypeAndValue attribute() {
    int start = at;
    while (!atEndOfValue() && text.charAt(at) != '=') {
      at++;
    }
    String keyword = text.substring(start, at).strip();
    require(
        take("="),
        "the part '%s' is not TYPE=VALUE. Write the name as 'CN=Example CA,O=Example,C=DE', with a backslash before any %s or + inside a value"
            .formatted(NameText.shown(keyword), slashed ? "/" : "comma, semicolon"));
    spacedEquals &= text.startsWith(" = ", at - 2);
    ASN1ObjectIdentifier type =
        AttributeTypes.named(keyword)
            .orElseThrow(() ->
                refusal(
                    "'%s' is not a type of attribute. Use CN, O, OU, L, ST, C, DC, emailAddress, another of OpenSSL's names, or an object identifier"
                        .formatted(NameText.shown(keyword))));
    return new AttributeTypeAndValue(type, value(keyword, type));
  }

  private ASN1Encodable value(String keyword, ASN1ObjectIdentifier type) {
    skipSpaces();
    if (!slashed && take("#")) {
      return encodedValue(keyword);
    }
    String value = !slashed && take("\"") ? quoted(keyword) : plain(keyword);
    require(
        value.indexOf('\ufffd') < 0,
        "the value of %s is not UTF-8. Check its \\XX escapes and the terminal's locale"
            .formatted(keyword));
    if (type.equals(BCStyle.E) || type.equals(BCStyle.DC)) {
      if (!ASN1IA5String.isIA5String(value)) {
        throw refusal(
            "%s takes only ASCII, and '%s' has other letters. %s"
                .formatted(keyword, NameText.shown(value), asciiAdvice(value)));
      }
      return new DERIA5String(value);
    }
    return ASN1PrintableString.isPrintableString(value)
        ? new DERPrintableString(value)
        : new DERUTF8String(value);
  }

  private static String asciiAdvice(String value) {
    int host = value.lastIndexOf('@') + 1;
    try {
      String converted = value.substring(0, host) + IDN.toASCII(value.substring(host));
      // IDNA 2003, which the JDK follows, makes another domain of some letters, such as sharp s.
      return ASN1IA5String.isIA5String(converted)
              && IDN.toUnicode(converted.substring(host)).equals(value.substring(host))
          ? "Write it as " + NameText.shown(converted)
          : "Use an address in ASCII, with the domain in its xn-- form";
    } catch (IllegalArgumentException e) {
      return "Write the domain in its xn-- form";
    }
  }

  private ASN1Encodable encodedValue(String keyword) {
    String problem =
        "the value of %s begins with # and is not DER in hexadecimal. Write \\# for that character"
            .formatted(keyword);
    String digits = plain(keyword);
    require(!digits.isEmpty(), problem);
    try {
      return ASN1Primitive.fromByteArray(HexFormat.of().parseHex(digits));
    } catch (IOException | RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      throw refusal(problem);
    }
  }

  private String quoted(String keyword) {
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    // Windows doubles a quotation mark inside a value.
    while (!take("\"") || text.startsWith("\"", at)) {
      require(at < text.length(), "the value of " + keyword + " has no closing quotation mark");
      character(keyword, value);
    }
    skipSpaces();
    require(atEndOfValue(), "text follows the closing quotation mark of " + keyword);
    return value.toString(StandardCharsets.UTF_8).trim();
  }

  private String plain(String keyword) {
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    int kept = 0;
    while (!atEndOfValue()) {
      requireNoSlashedPart(keyword);
      boolean margin = !slashed && text.charAt(at) == ' ';
      character(keyword, value);
      kept = margin ? kept : value.size();
    }
    return new String(value.toByteArray(), 0, kept, StandardCharsets.UTF_8);
  }

  private void requireNoSlashedPart(String keyword) {
    Matcher part = SLASHED_PART.matcher(text).region(at, text.length());
    if (part.lookingAt() && AttributeTypes.named(part.group(1)).isPresent()) {
      throw refusal(
          "'%s' would become part of the value of %s. Separate all parts with commas, or begin with a slash as in /C=DE/O=Example/CN=Name. If it belongs to the value, write \\/"
              .formatted(part.group(), keyword));
    }
  }

  /** Copies one character or escaped octet. */
  private void character(String keyword, ByteArrayOutputStream value) {
    Matcher octet = (slashed ? OPENSSL_OCTET : ESCAPED_OCTET).matcher(text);
    if (octet.region(at, text.length()).lookingAt()) {
      value.write(HexFormat.fromHexDigits(octet.group(1)));
      at = octet.end();
      return;
    }
    if (take("\\")) {
      require(
          at < text.length() && (slashed || SPECIALS.indexOf(text.charAt(at)) >= 0),
          "the value of %s has a backslash that escapes nothing. Write \\\\ for that character"
              .formatted(keyword));
    }
    int codePoint = text.codePointAt(at);
    at += Character.charCount(codePoint);
    // Half a surrogate pair would be encoded as a question mark.
    boolean half = Character.getType(codePoint) == Character.SURROGATE;
    value.writeBytes(
        Character.toString(half ? '\ufffd' : codePoint).getBytes(StandardCharsets.UTF_8));
  }

  private String separators() {
    return slashed ? "/" : ",;";
  }

  private boolean atEndOfValue() {
    return at == text.length()
        || text.charAt(at) == '+'
        || separators().indexOf(text.charAt(at)) >= 0;
  }

  private void skipSpaces() {
    while (!slashed && text.startsWith(" ", at)) {
      at++;
    }
  }

  /** Passes the next character if it is one of these. */
  private boolean take(String characters) {
    boolean found = at < text.length() && characters.indexOf(text.charAt(at)) >= 0;
    at += found ? 1 : 0;
    return found;
  }

  private void require(boolean holds, String problem) {
    if (!holds) {
      throw refusal(problem);
    }
  }

  private IllegalArgumentException refusal(String problem) {
    return new IllegalArgumentException(
        "'%s' is not a distinguished name: %s".formatted(NameText.shown(typed), problem));
  }
}
