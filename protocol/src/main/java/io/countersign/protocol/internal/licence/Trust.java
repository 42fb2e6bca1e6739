package io.countersign.protocol.internal.licence;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.text.MarkedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A terminal's trusted keys: a JWK Set (RFC 7517), or PEM blocks {@code PUBLIC KEY}.
 *
 * <p>A JWK may have the members "issuer" and "products", which narrow what it is trusted for, and
 * {@code exp}. One with {@code "purpose": "link"} is a service's key, and never verifies a licence.
 *
 * @param linkKeys the public keys of services that deliver packages, each a JWK as JSON text
 */
public record Trust(List<Issuer> issuers, List<String> linkKeys) {
  static final String CHECK = "licence:trust";
  private static final int MAX_BYTES = 1 << 20;
  private static final int LEAST_BITS = 2048;
  static final String PURPOSE = "purpose";
  static final String LICENCE = "licence";
  static final String LINK = "link";

  /**
   * A key that signs licences.
   *
   * @param name the issuer that its statements must name; empty for any
   * @param products empty for all
   * @param until the second from which the key is not trusted
   */
  public record Issuer(RSAPublicKey key, String name, List<String> products, long until) {
    public Issuer {
      products = List.copyOf(products);
      products.forEach(product -> Name.require("a trusted product", product));
      require(key.getModulus().bitLength() >= LEAST_BITS, "an issuer's key has under 2048 bits");
    }

    /** Trusts a key without an end. */
    public Issuer(RSAPublicKey key, String name, List<String> products) {
      this(key, name, products, Long.MAX_VALUE);
    }

    private Map<String, Object> toJwk() {
      Map<String, Object> jwk = new TreeMap<>(IssuerJwk.members(key));
      jwk.putAll(Map.of("kid", IssuerJwk.keyId(key), "alg", Statement.ALGORITHM, PURPOSE, LICENCE));
      if (!name.isEmpty()) {
        jwk.put("issuer", name);
      }
      if (!products.isEmpty()) {
        jwk.put("products", products);
      }
      if (until != Long.MAX_VALUE) {
        jwk.put("exp", until);
      }
      return jwk;
    }
  }

  public Trust {
    issuers = List.copyOf(issuers);
    linkKeys = List.copyOf(linkKeys);
    linkKeys.forEach(key -> requirePublic(object(key)));
  }

  /** Trusts one key for everything. */
  public static Trust of(RSAPublicKey key) {
    return new Trust(List.of(new Issuer(key, "", List.of())), List.of());
  }

  private static ObjectNode object(String json) {
    return Json.read(CHECK, json.getBytes(StandardCharsets.UTF_8), ObjectNode.class);
  }

  static void requirePublic(JsonNode jwk) {
    require(jwk.path("kty").isTextual(), "a trusted key must be a JWK, with the member kty");
    require(
        Stream.of("d", "p", "q", "k").noneMatch(jwk::has),
        "a trust file lists only public keys, and this key is secret");
  }

  /** Returns the file's text, a JWK Set. */
  public String encode() throws IOException {
    List<Object> keys = new ArrayList<>();
    issuers.forEach(issuer -> keys.add(issuer.toJwk()));
    linkKeys.forEach(key -> keys.add(object(key).put(PURPOSE, LINK)));
    return Json.pretty().writeValueAsString(Map.of("keys", keys)) + "\n";
  }

  /**
   * Reads a trust file.
   *
   * @throws EvidenceException {@code licence:trust}
   */
  public static Trust read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      require(bytes.length <= MAX_BYTES, "a trust file has at most 1 MiB");
      return parse(new String(MarkedText.toUtf8(file.toString(), bytes), StandardCharsets.UTF_8));
    }
  }

  /** Reads the text of a trust file, as {@link #read}. */
  public static Trust parse(String text) {
    Trust trust = TrustFile.parse(text);
    require(
        !trust.issuers.isEmpty() || !trust.linkKeys.isEmpty(),
        "the trust file has no key: write one with 'countersign release trust'");
    return trust;
  }

  static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException(CHECK, detail);
    }
  }
}
