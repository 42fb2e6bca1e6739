package io.countersign.protocol.internal.text;

import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the secrets in an address out of errors and logs. It is not for a document that somebody
 * approves, which must be shown as it is.
 */
public final class AddressSecrets {
  private static final String HIDDEN = "...";

  /**
   * A login. Its password may hold any sign, so it ends at the last '@'. A user name alone is often
   * a token, except in SSH. An address that was taken for a file's name has only one slash left.
   */
  private static final Pattern LOGIN =
      Pattern.compile(
          "(?i)(https?:/(?!/)|://)(?:[^\\s\"/?#:\\[]{0,256}:(?!\\d{1,5}[/?#,])[^\\s\"]{0,2048}"
              + "|(?<!ssh://)[^\\s\"/?#]{1,2048})@");

  private static final Pattern BARE_LOGIN = Pattern.compile("(?s)(?!.*//)[^@:]*:.*@");
  private static final Pattern ADDRESS = Pattern.compile("(?:jdbc:|:/)\\S++");

  private static final Pattern SECRET_PARAMETER =
      Pattern.compile(
          "(?i)([?&;][\\w.-]{0,40}(?:pass|pwd|secret|token|sig|key|auth|credential)[\\w.-]{0,40}=)"
              + "[^&\"\\\\]*[^&\"\\\\'),.:;]");

  private static final Pattern TYPED_URL = Pattern.compile("(?s)(.*?://)(?:.*@)?([^/?#]*)(.*)");

  private AddressSecrets() {}

  /** Returns the text without its addresses' logins, and their parameters that name a secret. */
  public static String hide(String text) {
    if (!text.contains(":/") && !text.contains("jdbc:")) {
      return text;
    }
    return ADDRESS
        .matcher(LOGIN.matcher(text).replaceAll("$1" + HIDDEN + "@"))
        .replaceAll(address ->
            Matcher.quoteReplacement(
                SECRET_PARAMETER.matcher(address.group()).replaceAll("$1" + HIDDEN)));
  }

  /**
   * As {@link #hide(String)}, for a text that quotes arguments which were not understood. Any part
   * of such an address but its host may be a secret, and may hold spaces.
   */
  public static String hide(String text, List<String> arguments) {
    String shown = text;
    for (String value :
        arguments.stream()
            .map(argument -> argument.replaceFirst("^-[\\w-]+=", ""))
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList()) {
      Matcher url = TYPED_URL.matcher(value);
      Matcher bare = BARE_LOGIN.matcher(value);
      if (url.matches()) {
        String login = url.end(1) < url.start(2) ? HIDDEN + "@" : "";
        String rest = url.group(3).length() > 1 ? "/" + HIDDEN : url.group(3);
        shown = shown.replace(value, url.group(1) + login + url.group(2) + rest);
      } else if (bare.lookingAt()) {
        shown = shown.replace(value, HIDDEN + "@" + value.substring(bare.end()));
      }
    }
    return hide(shown);
  }

  /** Returns true if a URL, or a host with or without its port, has a login before it. */
  public static boolean hasLogin(String address) {
    return LOGIN.matcher(address.replaceAll("[\\s\"]", "_")).find()
        || BARE_LOGIN.matcher(address).lookingAt();
  }

  /** Returns only a URL's scheme, host and port, for one whose path may be a token. */
  public static String origin(URI url) {
    return url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
  }
}
