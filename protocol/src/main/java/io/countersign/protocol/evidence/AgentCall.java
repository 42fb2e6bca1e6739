package io.countersign.protocol.evidence;

/**
 * An approver's API call, signed with their card. It names the coordinator, the HTTP request and
 * the coordinator's challenge, so it cannot be replayed or used for anything else.
 *
 * @param v version, 1
 * @param ring hash of the ring's configuration record 0, 64 hex digits
 * @param coordinator name of the called coordinator
 * @param agent name of the caller
 * @param challenge the coordinator's latest challenge, 32 hex digits
 * @param nonce 16 bytes in hex, chosen by the caller
 * @param method {@code GET} or {@code POST}
 * @param target path and query, such as {@code /v1/inbox}
 * @param evidence SHA-256 of the enclosed approval or dissent, 64 hex digits; empty if there is
 *     none
 */
public record AgentCall(
    int v,
    String ring,
    String coordinator,
    String agent,
    String challenge,
    String nonce,
    String method,
    String target,
    String evidence) {
  public static final String TYPE = "countersign-agent-call+jws";
  public static final int VERSION = 1;

  /** Maximum length of a signed call, in characters. */
  public static final int MAX_CHARS = 4 * 1024;

  private static final int MAX_TARGET = 512;

  public AgentCall {
    check(v == VERSION, "version " + v + ", this program knows " + VERSION);
    check(Hex.spells(ring, 32), "ring must be 32 bytes in lower-case hex");
    Name.require("coordinator", coordinator);
    Name.require("agent", agent);
    check(Hex.spells(challenge, 16), "challenge must be 16 bytes in lower-case hex");
    check(Hex.spells(nonce, 16), "nonce must be 16 bytes in lower-case hex");
    check(method.equals("GET") || method.equals("POST"), "method must be GET or POST");
    check(
        target.startsWith("/") && target.length() <= MAX_TARGET,
        "target must be a path of at most " + MAX_TARGET + " characters");
    check(
        evidence.isEmpty() || Hex.spells(evidence, 32),
        "evidence must be 32 bytes in lower-case hex, or empty");
  }

  /** Signs the call and returns its compact JWS. */
  public String sign(String agentSerial, Jws.Signer card) {
    return Jws.sign("RS256", TYPE, agentSerial, Json.write(this), card).text();
  }

  /**
   * Parses a call and verifies that a registered agent signed it. The receiver must still check the
   * addressee and freshness, and limit an expired card to seeing and deciding a renewal.
   *
   * @throws EvidenceException {@code jws} or {@code call} if it is malformed; {@code call:agent} if
   *     the ring has no such agent; {@code call:signature}, {@code call:revoked}
   */
  public static AgentCall authentic(String text, Ring ring) {
    Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
    AgentCall call = Json.read("call", jws.payload().toByteArray(), AgentCall.class);
    Ring.Agent agent =
        ring.agent(call.agent())
            .orElseThrow(
                () -> new EvidenceException("call:agent", "no agent '" + call.agent() + "'"));
    jws.verify("RS256", agent.serial(), agent::verify, "call:signature");
    if (ring.revokes(agent)) {
      throw new EvidenceException("call:revoked", agent.name() + " is revoked");
    }
    return call;
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("call", detail);
    }
  }
}
