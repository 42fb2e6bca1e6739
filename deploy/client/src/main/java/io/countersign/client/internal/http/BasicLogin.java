package io.countersign.client.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns the login in a URL into that of HTTP's Basic scheme (RFC 7617). */
final class BasicLogin {
  private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");

  private BasicLogin() {}

  /** Returns {@code USER:PASSWORD} without percent-encoding, with one character for each byte. */
  static String decoded(String login) {
    String pair = login.contains(":") ? login : login + ":";
    return ESCAPE
        .matcher(new String(pair.getBytes(UTF_8), ISO_8859_1))
        .replaceAll(hex ->
            Matcher.quoteReplacement(Character.toString(Integer.parseInt(hex.group(1), 16))));
  }

  /** Returns the header's value for a decoded login. */
  static String header(String pair) {
    return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(ISO_8859_1));
  }
}
