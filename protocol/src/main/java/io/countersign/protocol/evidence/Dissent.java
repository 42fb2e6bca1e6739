package io.countersign.protocol.evidence;

/**
 * An agent's refusal of a request, or withdrawal of their approval. It is signed and stored like an
 * approval.
 *
 * @param v version, 1
 * @param request id of the request, 64 hex digits
 * @param device name of the device at which the agent is registered
 * @param digest hash of the document, lower-case hex
 * @param agent name of the agent
 * @param act {@code refuse} or {@code withdraw}
 * @param reason free text; may be empty for a withdrawal
 * @param issued epoch seconds
 */
public record Dissent(
    int v,
    String request,
    String device,
    String digest,
    String agent,
    String act,
    String reason,
    long issued) {
  public static final String TYPE = "countersign-dissent+jws";
  public static final int VERSION = 1;

  public static final String REFUSE = "refuse";
  public static final String WITHDRAW = "withdraw";

  /** Maximum length of the reason, in characters. */
  public static final int MAX_REASON = 256;

  public Dissent {
    check(v == VERSION, "version " + v + ", this program knows " + VERSION);
    check(Hex.spells(request, 32), "request id must be 32 bytes in lower-case hex");
    Name.require("device", device);
    check(Hex.spells(digest, 1, 64), "digest must be lower-case hex");
    Name.require("agent", agent);
    check(act.equals(REFUSE) || act.equals(WITHDRAW), "act must be refuse or withdraw");
    check(
        reason.length() <= MAX_REASON && reason.codePoints().noneMatch(Name::isControl),
        "a reason has at most " + MAX_REASON + " characters, none of them a control character");
    check(
        !reason.isBlank() || act.equals(WITHDRAW),
        "a refusal needs a reason, which the requester will see");
    check(issued > 0 && issued <= SigningRequest.LAST_SECOND, "issued must be a time");
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("dissent", detail);
    }
  }
}
