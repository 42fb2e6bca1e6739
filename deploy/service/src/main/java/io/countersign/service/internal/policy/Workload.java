package io.countersign.service.internal.policy;

import io.countersign.deploy.config.internal.Urls;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.internal.oidc.IssuerKeys;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/** The OIDC tokens with which a caller logs on as {@code oidc:NAME}. */
public record Workload(OidcIdentity identity, String audience) {
  public static final String PREFIX = "oidc:";

  /** Returns true if the service fetches the issuer's keys, where other workloads' are pinned. */
  public boolean fetchesKeys() {
    return identity.keys().isEmpty();
  }

  private record Issuer(String url, Map<String, String> keys) {}

  /**
   * Reads the blocks {@code issuers} and {@code workloads}, and returns workloads by logon name.
   */
  static Map<String, Workload> read(Block file) {
    Map<String, Issuer> issuers = new TreeMap<>();
    Block listed = file.block("issuers");
    listed.names().forEach(name -> issuers.put(name, issuer(listed.block(name))));
    Map<String, Workload> workloads = new TreeMap<>();
    Block all = file.block("workloads");
    for (String name : all.names()) {
      Block block = all.block(name);
      String named = required(block, "issuer");
      String audience = required(block, "audience");
      Map<String, String> claims = claims(block);
      Issuer issuer = issuers.get(named);
      if (issuer == null) {
        block.unknown("issuer", "issuer", named, issuers.keySet());
      } else {
        workloads.put(
            PREFIX + name,
            new Workload(new OidcIdentity(issuer.url(), issuer.keys(), claims), audience));
      }
      block.close();
    }
    return Map.copyOf(workloads);
  }

  private static Issuer issuer(Block block) {
    Map<String, String> keys = new TreeMap<>();
    for (Block key : block.blocks("keys")) {
      String n = required(key, "n");
      String modulus =
          n.matches("[\\w-]+") && n.length() % 4 != 1
              ? new BigInteger(1, Base64.getUrlDecoder().decode(n)).toString(16)
              : "";
      if (!IssuerKeys.isModulus(modulus)) {
        key.problem(
            "n",
            "n must be an RSA modulus of 2048 to 4096 bits: copy it from the issuer's JWK Set");
      }
      if (keys.put(required(key, "kid"), modulus) != null) {
        key.problem("kid", "two keys have the same kid: keep one");
      }
      key.close();
    }
    Issuer issuer = new Issuer(required(block, "url"), keys);
    if (!block.flag("fetch-keys", false)) {
      if (keys.isEmpty()) {
        block.problem(
            "keys",
            "the issuer has no keys: list kid and n of each in its JWK Set, or set fetch-keys = true");
      }
    } else if (block.has("keys")) {
      block.problem("keys", "the issuer has keys and fetch-keys: remove one");
    } else if (!Urls.isSecure(issuer.url()) || issuer.url().matches(".*[?#@].*")) {
      block.problem("url", "fetch-keys needs an https:// URL, without a login or a query");
    }
    block.close();
    return issuer;
  }

  private static Map<String, String> claims(Block block) {
    Map<String, String> claims = new TreeMap<>();
    for (String claim : block.texts("claims")) {
      String[] parts = claim.split("=", 2);
      if (!claim.matches("[^=\\s]+=[^*]+\\*?")) {
        block.problem(
            "claims",
            "write "
                + Words.quoted(claim)
                + " as NAME=VALUE, with * only at the end, after other text");
      } else if (claims.put(parts[0], parts[1]) != null) {
        block.problem("claims", Words.quoted(parts[0]) + " is given twice: keep one");
      }
    }
    if (claims.isEmpty()) {
      block.problem(
          "claims", "any token of the issuer would pass: list claims, such as \"sub=NAME\"");
    }
    return claims;
  }

  private static String required(Block block, String key) {
    String text = block.text(key).orElse("");
    if (text.isBlank()) {
      block.problem(key, key + " is missing");
    }
    return text;
  }
}
