package io.countersign.protocol.evidence;

import java.time.Instant;

/**
 * One call of a person to a coordinator, signed by his card (M6): it names the coordinator, what is
 * asked and the challenge that the coordinator gave, so it is of use to nobody else, for nothing
 * else, and once.
 *
 * @param v version, 1
 * @param ring hash of the ring's record number 0, 64 hex digits
 * @param coordinator name of the coordinator that is called
 * @param agent name of the caller
 * @param challenge what the coordinator gave last, 32 hex digits
 * @param nonce 16 octets in hex, drawn by the caller
 * @param method {@code GET} or {@code POST}
 * @param target path and query, such as {@code /v1/inbox}
 * @param evidence SHA-256 of the evidence that is sent along, 64 hex digits; empty if there is none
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

  /** Longest text of a signed call, in characters. */
  public static final int MAX_CHARS = 4 * 1024;

  private static final int MAX_TARGET = 512;

  public AgentCall {
    check(v == VERSION, "version " + v + ", this program knows " + VERSION);
    check(Hex.spells(ring, 32), "ring must be 32 octets in lower-case hex");
    Name.require("coordinator", coordinator);
    Name.require("agent", agent);
    check(Hex.spells(challenge, 16), "challenge must be 16 octets in lower-case hex");
    check(Hex.spells(nonce, 16), "nonce must be 16 octets in lower-case hex");
    check(method.equals("GET") || method.equals("POST"), "method must be GET or POST");
    check(
        target.startsWith("/") && target.length() <= MAX_TARGET,
        "target must be a path of at most " + MAX_TARGET + " characters");
    check(
        evidence.isEmpty() || Hex.spells(evidence, 32),
        "evidence must be 32 octets in lower-case hex, or nothing");
  }

  /** The compact JWS that the caller sends. */
  public String sign(String agentSerial, Jws.Signer card) {
    return Jws.sign("RS256", TYPE, agentSerial, Json.write(this), card).text();
  }

  /**
   * A call that a registered agent signed whose card counts now. That it is meant for the reader,
   * and new, he checks himself.
   *
   * @throws EvidenceException {@code jws}, {@code call} if it cannot be read; {@code call:agent} if
   *     the ring has no such agent; {@code call:signature}, {@code call:revoked}, {@code
   *     call:expired}
   */
  public static AgentCall verified(String text, Ring ring, Instant now) {
    AgentCall call = authentic(text, ring);
    requireUnexpired(ring.agent(call.agent()).orElseThrow(), now);
    return call;
  }

  /**
   * Like {@link #verified}, but the card may have expired: such a card may still see and decide a
   * renewal, and the caller must limit it to that.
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

  private static void requireUnexpired(Ring.Agent agent, Instant now) {
    if (now.getEpochSecond() > agent.notAfter()) {
      throw new EvidenceException(
          "call:expired",
          "the card of "
              + agent.name()
              + " expired at "
              + Instant.ofEpochSecond(agent.notAfter())
              + " and counts only for a renewal: ask for one with 'countersign admin renew --all'");
    }
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("call", detail);
    }
  }
}
