package io.countersign.agent.internal;

import io.countersign.agent.CardException;
import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.engine.internal.token.Token;
import io.countersign.protocol.internal.text.Printable;
import java.io.File;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProviderException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A PKCS#11 URI (RFC 7512). An unknown attribute is refused, because ignoring it could select
 * another token. No message quotes the URI, which may hold a PIN by mistake.
 */
public record TokenUri(Path library, Map<String, String> attributes) {
  static final String MODULE_VARIABLE = "COUNTERSIGN_PKCS11_MODULE";

  private static final String SCHEME = "pkcs11:";
  private static final List<String> KNOWN =
      List.of("token", "serial", "manufacturer", "model", "object", "module-path");

  /** Excludes what SunPKCS11's configuration would interpret inside quotation marks. */
  private static final Pattern PLAIN_PATH = Pattern.compile("[^\"\\\\$\\p{Cc}]+");

  static boolean isOne(String text) {
    return text.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
  }

  /**
   * Parses a URI.
   *
   * @param defaultModule the module for a URI without {@code module-path}; may be empty
   */
  static TokenUri parse(String text, String defaultModule) {
    Map<String, String> attributes = new HashMap<>();
    for (String part : text.substring(SCHEME.length()).split("[;?&]", -1)) {
      if (!part.isEmpty()) {
        add(attributes, part.split("=", 2));
      }
    }
    String module =
        attributes.getOrDefault("module-path", defaultModule).replace(File.separatorChar, '/');
    if (module.isEmpty()) {
      throw new CardException(
          "name the token's PKCS#11 library: add ?module-path=FILE to the URI, or set $"
              + MODULE_VARIABLE);
    }
    if (!PLAIN_PATH.matcher(module).matches() || !new File(module).isAbsolute()) {
      throw new CardException(
          "the PKCS#11 library needs an absolute path without \", \\, $ or control characters");
    }
    return new TokenUri(Path.of(module), Map.copyOf(attributes));
  }

  /** Parses the URI of a key that protects a node's secrets. */
  public static Token ofKey(String text, Map<String, String> environment) {
    if (!isOne(text)) {
      throw new CardException("a token needs a URI such as pkcs11:token=LABEL?module-path=FILE");
    }
    TokenUri uri = parse(text, System.getenv().getOrDefault(MODULE_VARIABLE, ""));
    Map<String, String> selector = new HashMap<>(uri.attributes);
    selector.keySet().removeAll(List.of("object", "module-path"));
    return new Token(uri.modulePath(), selector, uri.object(), environment);
  }

  private static void add(Map<String, String> attributes, String[] pair) {
    String name = pair[0].toLowerCase(Locale.ROOT);
    if (name.startsWith("pin-")) {
      throw new CardException(
          "a PKCS#11 URI must not give the PIN: remove pin-value or pin-source. The command's"
              + " --help says how to give the PIN");
    }
    if (pair.length < 2 || !KNOWN.contains(name)) {
      throw new CardException(
          "the PKCS#11 URI has '%s': use only NAME=VALUE with %s"
              .formatted(Printable.of(name), String.join(", ", KNOWN)));
    }
    String value;
    try {
      value = URLDecoder.decode(pair[1].replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw new CardException(name + " in the PKCS#11 URI has a stray %: write it as %25", e);
    }
    if (attributes.put(name, value) != null) {
      throw new CardException("the PKCS#11 URI has " + name + " twice: remove one");
    }
  }

  /** Returns the library's path with forward slashes, also on Windows. */
  String modulePath() {
    return library.toString().replace(File.separatorChar, '/');
  }

  /** Returns this URI with its library and the token's serial number, so that it stands alone. */
  String pinnedTo(Cryptoki.Token token) {
    Map<String, String> path = new TreeMap<>(attributes);
    path.remove("module-path");
    path.put("serial", token.serial());
    return path.entrySet().stream()
        .map(one -> one.getKey() + "=" + escape(one.getValue()))
        .collect(
            Collectors.joining(
                ";", SCHEME, "?module-path=" + escape(modulePath()).replace("%2F", "/")));
  }

  private static String escape(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Returns the label of the signature key, which is the approver's name, or empty. */
  String object() {
    return attributes.getOrDefault("object", "");
  }

  /** Returns the only token of the library that matches. */
  Cryptoki.Token token() {
    return select(present());
  }

  /** Returns all tokens of the library. */
  List<Cryptoki.Token> present() {
    if (!Files.isRegularFile(library)) {
      throw new CardException("PKCS#11 library " + library + " is missing: check the path");
    }
    try {
      return Cryptoki.of(library).tokens();
    } catch (ProviderException e) {
      throw new CardException(
          "PKCS#11 library %s does not work (%s): check its path and configuration"
              .formatted(library, e.getMessage()),
          e);
    }
  }

  /** Returns the only token that matches. */
  Cryptoki.Token select(List<Cryptoki.Token> present) {
    List<Cryptoki.Token> matching = present.stream().filter(this::matches).toList();
    if (matching.size() > 1) {
      throw new CardException(
          "several tokens match the URI; add token= or serial= to choose from: " + list(matching));
    }
    if (matching.isEmpty()) {
      throw new CardException(
          present.isEmpty()
              ? library + " finds no initialized token: insert the card, or initialize it"
              : "no token matches the URI: insert the card, or choose from: " + list(present));
    }
    return matching.get(0);
  }

  boolean matches(Cryptoki.Token token) {
    return token.matches(attributes);
  }

  private static String list(List<Cryptoki.Token> tokens) {
    return tokens.stream()
        .map(token -> Printable.of("token=" + token.label() + ";serial=" + token.serial()))
        .collect(Collectors.joining(", "));
  }
}
