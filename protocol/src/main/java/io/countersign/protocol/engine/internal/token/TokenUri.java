package io.countersign.protocol.engine.internal.token;

import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.internal.text.Printable;
import java.io.File;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProviderException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A PKCS#11 URI (RFC 7512). An unknown attribute is refused, because ignoring it could select
 * another token. No message quotes the URI, which may hold a PIN by mistake.
 */
public record TokenUri(
    Path library, Map<String, String> attributes, TokenFailure.Factory<?> errors) {
  public static final String MODULE_VARIABLE = "COUNTERSIGN_PKCS11_MODULE";

  private static final String SCHEME = "pkcs11:";
  private static final List<String> KNOWN =
      List.of("token", "serial", "manufacturer", "model", "object", "module-path");

  /** The attributes that tools add to a key's URI. The value of {@code id} is kept in hex. */
  private static final List<String> OF_KEY = List.of("id", "type");

  /** These describe the library, which its path already selects. */
  private static final List<String> OF_LIBRARY =
      List.of("library-manufacturer", "library-description", "library-version");

  /** Excludes what SunPKCS11's configuration would interpret inside quotation marks. */
  private static final Pattern PLAIN_PATH = Pattern.compile("[^\"\\\\$\\p{Cc}]+");

  public static boolean isOne(String text) {
    return text.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
  }

  /**
   * Parses a URI.
   *
   * @param defaultModule the module for a URI without {@code module-path}; may be empty
   */
  public static TokenUri parse(String text, String defaultModule, TokenFailure.Factory<?> errors) {
    return parse(text, defaultModule, KNOWN, "--pin-file, or pin-file in node.conf", errors);
  }

  private static TokenUri parse(
      String text,
      String defaultModule,
      List<String> known,
      String pinOption,
      TokenFailure.Factory<?> errors) {
    Map<String, String> attributes = new HashMap<>();
    // A manufacturer's name may have a plain ampersand.
    for (String part : text.substring(SCHEME.length()).split("[;?]|&(?=[\\w-]+=|[;?&]|$)", -1)) {
      if (part.toLowerCase(Locale.ROOT).startsWith("pin-")) {
        throw errors.of(
            "a PKCS#11 URI must not give the PIN: remove pin-value or pin-source, and name the PIN's file with "
                + pinOption);
      }
      if (!part.isEmpty()) {
        add(attributes, part.split("=", 2), known, errors);
      }
    }
    attributes.keySet().removeAll(OF_LIBRARY);
    String module =
        attributes.getOrDefault("module-path", defaultModule).replace(File.separatorChar, '/');
    if (module.isEmpty()) {
      throw errors.of(
          "name the token's PKCS#11 library: add ?module-path=FILE to the URI, or set $"
              + MODULE_VARIABLE);
    }
    if (!PLAIN_PATH.matcher(module).matches() || !new File(module).isAbsolute()) {
      throw errors.of(
          "the PKCS#11 library needs an absolute path without \", \\, $ or control characters");
    }
    return new TokenUri(Path.of(module), Map.copyOf(attributes), errors);
  }

  /** Parses the URI of a key that protects a node's secrets. */
  public static Token ofKey(
      String text, Map<String, String> environment, TokenFailure.Factory<?> errors) {
    if (!isOne(text)) {
      throw errors.of("a token needs a URI such as pkcs11:token=LABEL?module-path=FILE");
    }
    List<String> known = Stream.concat(KNOWN.stream(), OF_KEY.stream()).toList();
    TokenUri uri =
        parse(
            text,
            System.getenv().getOrDefault(MODULE_VARIABLE, ""),
            known,
            "--token-pin-file",
            errors);
    if (!List.of("private", "public").contains(uri.attributes.getOrDefault("type", "private"))) {
      throw errors.of("the PKCS#11 URI must name an RSA key: use the one with type=private");
    }
    Map<String, String> selector = new HashMap<>(uri.attributes);
    selector.keySet().removeAll(List.of("object", "module-path", "type"));
    selector.remove("id", "");
    return new Token(uri.modulePath(), selector, uri.object(), environment);
  }

  private static void add(
      Map<String, String> attributes,
      String[] pair,
      List<String> known,
      TokenFailure.Factory<?> errors) {
    String name = pair[0].toLowerCase(Locale.ROOT);
    if (pair.length < 2 || !(known.contains(name) || OF_LIBRARY.contains(name))) {
      throw errors.of(
          "the PKCS#11 URI has '%s': use only NAME=VALUE with %s"
              .formatted(Printable.of(name), String.join(", ", known)));
    }
    String value;
    try {
      String escaped = pair[1].replace("+", "%2B");
      value =
          name.equals("id")
              ? HexFormat.of()
                  .formatHex(
                      URLDecoder.decode(escaped, StandardCharsets.ISO_8859_1)
                          .getBytes(StandardCharsets.ISO_8859_1))
              : URLDecoder.decode(escaped, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw errors.of(name + " in the PKCS#11 URI has a stray %: write it as %25", e);
    }
    if (attributes.put(name, value) != null) {
      throw errors.of("the PKCS#11 URI has " + name + " twice: remove one");
    }
  }

  /** Returns the library's path with forward slashes, also on Windows. */
  public String modulePath() {
    return library.toString().replace(File.separatorChar, '/');
  }

  /** Returns this URI with its library and the token's serial number, so that it stands alone. */
  public String pinnedTo(Cryptoki.Token token) {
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
  public String object() {
    return attributes.getOrDefault("object", "");
  }

  /** Returns the only token of the library that matches. */
  public Cryptoki.Token token() {
    return select(present());
  }

  /** Returns all tokens of the library. */
  public List<Cryptoki.Token> present() {
    if (!Files.isRegularFile(library)) {
      throw errors.of("PKCS#11 library " + library + " is missing: check the path");
    }
    try {
      return Cryptoki.of(library).tokens();
    } catch (ProviderException e) {
      throw errors.of(
          "PKCS#11 library %s does not work (%s): check its path and configuration. For a smart card's library, insert the card, and on Linux start pcscd"
              .formatted(library, e.getMessage()),
          e);
    }
  }

  /** Returns the only token that matches. */
  public Cryptoki.Token select(List<Cryptoki.Token> present) {
    List<Cryptoki.Token> matching = present.stream().filter(this::matches).toList();
    if (matching.size() > 1) {
      throw errors.of(
          "several tokens match the URI; add token= or serial= to choose from: " + list(matching));
    }
    if (matching.isEmpty()) {
      throw errors.of(
          present.isEmpty()
              ? library
                  + " finds no initialized token: insert the card, or initialize it. If a smart card is inserted, on Linux start pcscd"
              : "no token matches the URI: insert the card, or choose from: " + list(present));
    }
    return matching.get(0);
  }

  public boolean matches(Cryptoki.Token token) {
    return token.matches(attributes);
  }

  private static String list(List<Cryptoki.Token> tokens) {
    return tokens.stream()
        .map(token -> Printable.of("token=" + token.label() + ";serial=" + token.serial()))
        .collect(Collectors.joining(", "));
  }
}
