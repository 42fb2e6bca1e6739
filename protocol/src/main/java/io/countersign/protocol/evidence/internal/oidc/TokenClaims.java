package io.countersign.protocol.evidence.internal.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The header and claims of an OpenID Connect ID token, without its signature. Immutable. */
public final class TokenClaims {
  static final String MALFORMED = "oidc:token";
  private static final byte[] SHA256_INFO =
      Octets.ofHex("003031300d060960864801650304020105000420").toByteArray();

  /** The claims of GitHub and GitLab that all jobs of one pipeline run share. */
  private static final List<String> RUN =
      List.of("iss", "repository", "project_path", "ref", "sha", "run_id", "pipeline_id");

  final Octets header;
  final Octets payload;
  private final String keyId;
  private final JsonNode claims;

  TokenClaims(byte[] header, byte[] payload) {
    this.header = Octets.of(header);
    this.payload = Octets.of(payload);
    JsonNode head = Json.read(MALFORMED, header, JsonNode.class);
    require(
        head.path("alg").asText().equals("RS256") && !head.has("crit"),
        MALFORMED,
        "the token must be signed with RS256, without critical extensions");
    keyId = head.path("kid").asText();
    claims = Json.read(MALFORMED, payload, JsonNode.class);
    require(
        isTime("iat") && isTime("exp") && (!claims.has("nbf") || isTime("nbf")),
        MALFORMED,
        "the token must state iat and exp, and all times in whole seconds");
  }

  private boolean isTime(String name) {
    JsonNode time = claims.path(name);
    return time.isIntegralNumber()
        && time.canConvertToLong()
        && time.asLong() >= 0
        && time.asLong() <= SigningRequest.LAST_SECOND;
  }

  /**
   * Returns a claim that is a string, an integer or a boolean; otherwise the empty string. A name
   * that starts with a slash is a JSON Pointer to a nested claim.
   */
  public String text(String name) {
    JsonNode value = name.startsWith("/") ? claims.at(name) : claims.path(name);
    return value.isTextual() || value.isIntegralNumber() || value.isBoolean() ? value.asText() : "";
  }

  /** Returns the token's end, in epoch seconds. */
  public long expires() {
    return claims.path("exp").asLong();
  }

  /**
   * @throws EvidenceException {@code oidc:expired}, {@code oidc:not-yet}
   */
  public void requireValidAt(long second) {
    require(
        second < expires(),
        "oidc:expired",
        "the token expired at " + Instant.ofEpochSecond(expires()) + ": get a new one");
    long start = Math.max(claims.path("iat").asLong(), claims.path("nbf").asLong());
    require(
        second >= start - SignedRequest.CLOCK_SKEW_SECONDS,
        "oidc:not-yet",
        "the token is valid from " + Instant.ofEpochSecond(start) + ": check the clocks");
  }

  /** Returns the pinned modulus under which the token must be signed. */
  BigInteger keyIn(OidcIdentity identity) {
    require(
        text("iss").equals(identity.issuer()),
        "oidc:issuer",
        "the ring does not trust the issuer '" + Name.printable(text("iss")) + "'");
    String modulus = identity.keys().get(keyId);
    if (modulus == null) {
      throw unpinned();
    }
    return new BigInteger(modulus, 16);
  }

  EvidenceException unpinned() {
    return new EvidenceException(
        "oidc:key",
        "the token (issuer '%s', key '%s') is not signed by a key that the ring pins. If the issuer has new keys, repeat 'countersign member add-requester NAME --oidc-issuer URL'"
            .formatted(Name.printable(text("iss")), Name.printable(keyId)));
  }

  /**
   * Checks audience and claims. A second audience is refused, because that party sees the token.
   */
  void requireFor(OidcIdentity identity, String audience) {
    JsonNode named = claims.path("aud");
    require(
        (named.isArray() && named.size() == 1 ? named.path(0) : named).asText().equals(audience),
        "oidc:audience",
        "the token's only audience must be " + audience);
    identity
        .claims()
        .forEach(
            (name, wanted) ->
                require(
                    wanted.endsWith("*")
                        ? text(name).startsWith(wanted.substring(0, wanted.length() - 1))
                        : text(name).equals(wanted),
                    "oidc:claim",
                    "the token's claim %s is '%s', which the requester does not allow: see 'countersign member rights NAME'"
                        .formatted(name, Name.printable(text(name)))));
  }

  /** Returns true if both tokens are of one pipeline run, or of one subject if they name no run. */
  public boolean isSameRun(TokenClaims other) {
    return RUN.stream().allMatch(name -> text(name).equals(other.text(name)))
        && (!first("run_id", "pipeline_id").isEmpty() || text("sub").equals(other.text("sub")));
  }

  /** Returns what people are shown of the job, by label, without control characters. */
  Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    String repository = first("repository", "project_path");
    facts.put("repository", repository);
    facts.put("subject", repository.isEmpty() ? text("sub") : "");
    String ref = first("ref_path", "ref");
    String kind = ref.startsWith("refs/tags/") ? "tag" : "ref";
    facts.put(
        ref.startsWith("refs/heads/") ? "branch" : kind,
        ref.replaceFirst("^refs/(heads|tags)/", ""));
    facts.put("commit", text("sha"));
    facts.put("workflow", first("workflow_ref", "ci_config_ref_uri"));
    facts.put("event", first("event_name", "pipeline_source"));
    facts.put("run", first("run_id", "pipeline_id"));
    facts.put("actor", first("actor", "user_login"));
    facts.put("issuer", text("iss"));
    facts.values().removeIf(String::isEmpty);
    facts.replaceAll(
        (label, value) ->
            value
                .codePoints()
                .mapToObj(point -> Name.isControl(point) ? "?" : Character.toString(point))
                .collect(Collectors.joining()));
    return Collections.unmodifiableMap(facts);
  }

  private String first(String name, String otherwise) {
    return text(name).isEmpty() ? text(otherwise) : text(name);
  }

  /** Returns the number of which the token's signature is the root (RFC 8017, section 9.2). */
  BigInteger encoded(BigInteger modulus) {
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    String input =
        base64.encodeToString(header.toByteArray())
            + "."
            + base64.encodeToString(payload.toByteArray());
    byte[] hash = Octets.of(input.getBytes(StandardCharsets.US_ASCII)).sha256().toByteArray();
    byte[] block = new byte[modulus.bitLength() / Byte.SIZE];
    Arrays.fill(block, (byte) 0xff);
    ByteBuffer.wrap(block)
        .putShort((short) 1)
        .position(block.length - SHA256_INFO.length - hash.length)
        .put(SHA256_INFO)
        .put(hash);
    return new BigInteger(1, block);
  }

  static void require(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }
}
