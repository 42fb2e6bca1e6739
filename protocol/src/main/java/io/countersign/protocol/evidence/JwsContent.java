package io.countersign.protocol.evidence;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects content that starts with a JWS header: a base64 JSON object with {@code alg}, then a dot.
 *
 * <p>Detection is as tolerant as a lax verifier: either alphabet, optional padding, and other
 * characters skipped. Only {@link #kind} requires the syntax of RFC 7515.
 */
final class JwsContent {
  private static final Pattern NOT_BASE64 = Pattern.compile("[^A-Za-z0-9+/_-]+");
  private static final Pattern NOT_TEXT = Pattern.compile("[\\x00\\ufeff\\ufffd]+");
  private static final Pattern BASE64URL = Pattern.compile("[A-Za-z0-9_-]*");
  private static final Pattern PAYLOAD = Pattern.compile("[A-Za-z0-9_-]*+(\\.[A-Za-z0-9_-]*+)?");
  private static final Pattern ESCAPE = Pattern.compile("\\\\u([0-9a-fA-F]{4})");
  private static final Pattern ALGORITHM = Pattern.compile("\"alg\"\\s*:");
  private static final Pattern UNENCODED = Pattern.compile("\"b64\"\\s*:\\s*false");
  private static final Pattern OWN_TYPE = Pattern.compile("\"typ\"\\s*:\\s*\"countersign-");
  private static final Pattern LICENCE_TYPE =
      Pattern.compile("\"typ\"\\s*:\\s*\"countersign-(licence|latest)\\+jws\"");

  private final String encodedHeader;
  private final String header;
  private final String rest;

  private JwsContent(String encodedHeader, String header, String rest) {
    this.encodedHeader = encodedHeader;
    this.header = header;
    this.rest = rest;
  }

  static Optional<JwsContent> of(byte[] content) {
    String text = new String(content, StandardCharsets.ISO_8859_1);
    int dot = text.indexOf('.');
    if (dot < 1) {
      return Optional.empty();
    }
    String encoded = text.substring(0, dot);
    String json = asJson(decode(encoded));
    String header = json.startsWith("{") ? unescape(json) : "";
    return ALGORITHM.matcher(header).find()
        ? Optional.of(new JwsContent(encoded, header, text.substring(dot + 1)))
        : Optional.empty();
  }

  /** As {@link ContentKind#of}. */
  ContentKind kind() {
    return isWellFormed() ? claimedKind() : ContentKind.UNREADABLE;
  }

  /**
   * As {@link ContentKind#ofSigningInput}. With {@code b64} false the payload is any text (RFC
   * 7797). Otherwise a second dot starts the signature, unless all parts together decode to text,
   * or to a JSON object that the first part does not complete: a verifier that splits at the last
   * dot would take that for the payload.
   */
  Optional<ContentKind> signingInput() {
    int dot = rest.indexOf('.');
    byte[] joined = decode(rest);
    boolean signed =
        !isUnencoded()
            && dot >= 0
            && !isUtf8(joined)
            && (!asJson(joined).startsWith("{") || isJson(decode(rest.substring(0, dot))));
    return signed ? Optional.empty() : Optional.of(claimedKind());
  }

  private ContentKind claimedKind() {
    if (LICENCE_TYPE.matcher(header).find()) {
      return ContentKind.LICENCE;
    }
    return OWN_TYPE.matcher(header).find() ? ContentKind.ADMIN : ContentKind.JWS;
  }

  private boolean isUnencoded() {
    return UNENCODED.matcher(header).find();
  }

  private boolean isWellFormed() {
    if (!BASE64URL.matcher(encodedHeader).matches()
        || !(isUnencoded() || PAYLOAD.matcher(rest).matches())) {
      return false;
    }
    try {
      byte[] json = Base64.getUrlDecoder().decode(encodedHeader);
      return Json.read("jws", json, JsonNode.class).path("alg").isTextual();
    } catch (EvidenceException | IllegalArgumentException e) {
      return false;
    }
  }

  private static byte[] decode(String base64) {
    String digits = NOT_BASE64.matcher(base64).replaceAll("").replace('-', '+').replace('_', '/');
    int end = digits.length() % 4 == 1 ? digits.length() - 1 : digits.length();
    return Base64.getDecoder().decode(digits.substring(0, end));
  }

  /**
   * Extracts the ASCII structure of JSON in UTF-8, UTF-16 or UTF-32, with or without a byte order
   * mark.
   */
  private static String asJson(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return NOT_TEXT.matcher(text).replaceAll("").stripLeading();
  }

  private static boolean isUtf8(byte[] bytes) {
    return Arrays.equals(
        new String(bytes, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8), bytes);
  }

  private static boolean isJson(byte[] bytes) {
    try {
      return Json.read("jws", bytes, JsonNode.class).isObject();
    } catch (EvidenceException e) {
      return false;
    }
  }

  private static String unescape(String json) {
    return ESCAPE
        .matcher(json)
        .replaceAll(match ->
            Matcher.quoteReplacement(
                Character.toString((char) Integer.parseInt(match.group(1), 16))));
  }
}
