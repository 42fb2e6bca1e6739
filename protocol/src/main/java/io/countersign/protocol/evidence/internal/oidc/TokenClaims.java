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
import java.util.stream.StreamSupport;

/** The header and claims of an OpenID Connect ID token, without its signature. Immutable. */
public final class TokenClaims {
  static final String MALFORMED = "oidc:token";
  private static final byte[] SHA256_INFO =
      Octets.ofHex("003031300d060960864801650304020105000420").toByteArray();

  /** The claims that name one run at GitHub, GitLab, CircleCI and Bitbucket. */
  private static final List<String> RUN =
      List.of("run_id", "pipeline_id", "oidc.circleci.com/pipeline-id", "pipelineUuid");

  /** The other claims that all jobs of one run share. */
  private static final List<String> SOURCE =
      List.of(
          "iss", "repository", "project_path", "organization_slug", "pipeline_slug", "ref", "sha");

  final Octets header;
  final Octets payload;
  private final String keyId;
  private final JsonNode claims;

  TokenClaims(byte[] header, byte[] payload) {
    this.header = Octets.of(header);
    this.payload = Octets.of(payload);
    JsonNode head = Json.read(MALFORMED, header, JsonNode.class);
    String algorithm = head.path("alg").asText();
    require(
        algorithm.equals("RS256"),
        MALFORMED,
        "the token is signed with '"
            + Name.printable(algorithm)
            + "': have its issuer use RS256, the only algorithm that devices check");
    require(
        !head.has("crit"),
        MALFORMED,
        "the token's header has critical extensions, which are not supported");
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
    return text(claim(name));
  }

  private JsonNode claim(String name) {
    return name.startsWith("/") ? claims.at(name) : claims.path(name);
  }

  /** Returns a claim as {@link #text} does, or each such element of a list. */
  public List<String> values(String name) {
    JsonNode claim = claim(name);
    Iterable<JsonNode> all = claim.isArray() ? claim : List.of(claim);
    return StreamSupport.stream(all.spliterator(), false)
        .map(TokenClaims::text)
        .filter(value -> !value.isEmpty())
        .toList();
  }

  /**
   * Returns true if the value is the wanted one, in which a final {@code *} stands for any rest.
   */
  public static boolean matches(String wanted, String value) {
    return wanted.endsWith("*")
        ? value.startsWith(wanted.substring(0, wanted.length() - 1))
        : value.equals(wanted);
  }

  private static String text(JsonNode value) {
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
    if (second >= expires()) {
      throw new EvidenceException(
          "oidc:expired",
          "the token expired at " + Instant.ofEpochSecond(expires()) + ": get a new one");
    }
    long start = Math.max(claims.path("iat").asLong(), claims.path("nbf").asLong());
    if (second < start - SignedRequest.CLOCK_SKEW_SECONDS) {
      throw new EvidenceException(
          "oidc:not-yet",
          "the token is valid from " + Instant.ofEpochSecond(start) + ": check the clocks");
    }
  }

  /** Returns the pinned modulus under which the token must be signed, in hex. */
  String keyIn(OidcIdentity identity) {
    require(
        text("iss").equals(identity.issuer()),
        "oidc:issuer",
        "the ring does not trust the issuer '" + Name.printable(text("iss")) + "'");
    String modulus = identity.keys().get(keyId);
    if (modulus == null) {
      throw unpinned();
    }
    return modulus;
  }

  EvidenceException unpinned() {
    return new EvidenceException(
        "oidc:key",
        "the token (issuer '%s', key '%s') is not signed by a key that the ring pins. If the issuer has new keys, repeat 'countersign member add-requester NAME --oidc-issuer URL', with --oidc-keys FILE if they are pinned by hand"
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
    identity.claims().forEach(this::requireClaim);
  }

  private void requireClaim(String name, String wanted) {
    List<String> values = values(name);
    if (values.stream().anyMatch(value -> matches(wanted, value))) {
      return;
    }
    String found;
    if (claim(name).isMissingNode()) {
      found = "the token has no claim " + name + ", which the requester demands";
    } else if (claim(name).isObject()) {
      found =
          "the token's claim %s is an object, so the requester must name a member, as /%s/NAME"
              .formatted(name, name);
    } else {
      found =
          "the token's claim %s is %s'%s', which the requester does not allow"
              .formatted(
                  name,
                  claim(name).isArray() ? "the list " : "",
                  Name.printable(String.join(", ", values)));
    }
    throw new EvidenceException("oidc:claim", found + ": see 'countersign member rights NAME'");
  }

  /** Returns true if both tokens are of one pipeline run, or of one subject if they name no run. */
  public boolean isSameRun(TokenClaims other) {
    return SOURCE.stream().allMatch(name -> text(name).equals(other.text(name)))
        && run().equals(other.run())
        && (!run().isEmpty() || text("sub").equals(other.text("sub")));
  }

  private String run() {
    // At Buildkite, pipeline_id is that of all builds. At Jenkins, all jobs use the same build
    // numbers.
    if (!text("pipeline_slug").isEmpty()) {
      return text("build_number");
    }
    return RUN.stream().map(this::text).filter(run -> !run.isEmpty()).findFirst().orElse("");
  }

  /** Returns the full name of the branch or tag. Buildkite has the two in claims of their own. */
  private String ref() {
    if (!text("build_tag").isEmpty()) {
      return "refs/tags/" + text("build_tag");
    }
    return text("build_branch").isEmpty()
        ? first("ref_path", "ref")
        : "refs/heads/" + text("build_branch");
  }

  /** Returns what people are shown of the job, by label, without control characters. */
  Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    String repository = first("repository", "project_path");
    facts.put("repository", repository);
    facts.put("subject", repository.isEmpty() ? text("sub") : "");
    String ref = ref();
    String kind = ref.startsWith("refs/tags/") ? "tag" : "ref";
    facts.put(
        ref.startsWith("refs/heads/") ? "branch" : kind,
        ref.replaceFirst("^refs/(heads|tags)/", ""));
    facts.put("commit", first("sha", "build_commit"));
    facts.put("workflow", first("workflow_ref", "ci_config_ref_uri"));
    String called = text("job_workflow_ref");
    facts.put(JobFacts.REUSABLE_WORKFLOW, called.equals(text("workflow_ref")) ? "" : called);
    facts.put("event", first("event_name", "pipeline_source"));
    facts.put("run", run());
    facts.put("actor", first("actor", "user_login"));
    facts.put("issuer", text("iss"));
    facts.values().removeIf(String::isEmpty);
    facts.replaceAll((label, value) ->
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
