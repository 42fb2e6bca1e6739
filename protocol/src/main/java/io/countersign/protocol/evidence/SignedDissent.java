package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.Renewal;
import java.time.Instant;

/**
 * A dissent together with the octets that the agent's card signed. An instance made by {@link
 * #verified} was signed by a registered, unexpired, unrevoked agent of exactly that device, of
 * exactly that request. An expired card counts for a {@link Renewal} only.
 */
public record SignedDissent(Jws jws, Dissent dissent) {
  public static final int MAX_CHARS = 4 * 1024;

  /** Signs with a card's RSA user key. */
  public static SignedDissent sign(Dissent dissent, String agentSerial, Jws.Signer card) {
    return new SignedDissent(
        Jws.sign("RS256", Dissent.TYPE, agentSerial, Json.write(dissent), card), dissent);
  }

  /**
   * Parses and verifies for one request.
   *
   * @throws EvidenceException {@code jws}, {@code dissent} if it cannot be read; {@code
   *     dissent:request} if it is of another request; {@code dissent:agent} if the signer is not a
   *     registered agent of that device; {@code dissent:signature}; {@code dissent:revoked}; {@code
   *     dissent:expired} if his card has expired, {@code dissent:clock} if it is of the future
   */
  public static SignedDissent verified(String text, SignedRequest request, Ring ring, Instant now) {
    Jws jws = Jws.parse(text, Dissent.TYPE, MAX_CHARS);
    Dissent dissent = Json.read("dissent", jws.payload().toByteArray(), Dissent.class);
    check(
        dissent.request().equals(request.id().hex())
            && dissent.digest().equals(request.request().digest()),
        "dissent:request",
        "is of request " + dissent.request() + ", not of " + request.id().hex());
    Ring.Agent agent =
        ring.agent(dissent.agent())
            .filter(a -> a.device().equals(dissent.device()))
            .orElseThrow(
                () ->
                    new EvidenceException(
                        "dissent:agent",
                        "'"
                            + dissent.agent()
                            + "' is not a registered agent of "
                            + dissent.device()));
    jws.verify("RS256", agent.serial(), agent::verify, "dissent:signature");
    check(!ring.revokes(agent), "dissent:revoked", agent.name() + " is revoked");
    long seconds = now.getEpochSecond();
    check(
        seconds <= Renewal.cardEnd(agent, request.request()),
        "dissent:expired",
        "the card of " + agent.name() + " has expired");
    check(
        dissent.issued() <= seconds + SignedRequest.CLOCK_SKEW_SECONDS,
        "dissent:clock",
        "says that it was signed at "
            + Instant.ofEpochSecond(dissent.issued())
            + ": set the clock");
    return new SignedDissent(jws, dissent);
  }

  private static void check(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }
}
