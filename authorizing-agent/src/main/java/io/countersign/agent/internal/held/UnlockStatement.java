package io.countersign.agent.internal.held;

import io.countersign.agent.ApproverCard;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import java.time.Instant;
import java.util.List;

/**
 * An approver's consent to unlock another person's held key. It serves once, because unlocking
 * advances the counter.
 *
 * @param ring hash of record 0, in hex
 * @param serial serial of the locked card
 * @param counter the locked key's counter at that node
 * @param agent the approver who consents
 */
public record UnlockStatement(
    int v, String ring, String node, String serial, long counter, String agent) {
  public static final String TYPE = "countersign-card-unlock+jws";
  public static final int VERSION = 1;
  private static final int MAX_CHARS = 4096;

  /** The message of {@link HeldCall#UNLOCK}. */
  record All(List<String> statements) {}

  public UnlockStatement {
    if (v != VERSION) {
      throw new EvidenceException(HeldAnswer.REFUSED, "unlock statement of version " + v);
    }
    Name.require("agent", agent);
  }

  /** Returns the compact JWS. */
  public String sign(ApproverCard card) {
    return Jws.sign("RS256", TYPE, card.serial(), Json.write(this), card::sign).text();
  }

  /** Verifies that a current card of the ring signed the statement. */
  static UnlockStatement verified(String text, Ring ring, Instant now) {
    Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
    UnlockStatement statement =
        Json.read(HeldAnswer.REFUSED, jws.payload().toByteArray(), UnlockStatement.class);
    Ring.Agent signer =
        ring.agent(statement.agent())
            .filter(agent -> !ring.revokes(agent) && now.getEpochSecond() <= agent.notAfter())
            .orElseThrow(() ->
                new EvidenceException(
                    HeldAnswer.REFUSED, statement.agent() + " has no valid card in this ring"));
    jws.verify("RS256", signer.serial(), signer::verify, HeldAnswer.REFUSED);
    return statement;
  }
}
