package io.countersign.deploy.fuzz;

import io.countersign.protocol.evidence.AgentCall;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedDissent;
import java.util.List;

/** Fuzzes approvers' refusals and withdrawals, and the signed calls that carry them. */
@SuppressWarnings("ShortCircuitBoolean") // Both readers must run.
final class Dissents implements Entry {
  @Override
  public Form form() {
    return Form.JSON;
  }

  @Override
  public List<byte[]> samples() {
    Dissent dissent =
        new Dissent(
            Dissent.VERSION,
            Scene.REQUEST.id().hex(),
            "device-1",
            Scene.REQUEST.request().digest(),
            "agent-1-1",
            Dissent.REFUSE,
            "no",
            Scene.NOW.getEpochSecond());
    return List.of(Json.write(dissent));
  }

  /** Parses the input up to the signature check, which only the real card could pass. */
  @Override
  public boolean take(byte[] octets) {
    String serial = Scene.RING.agent("agent-1-1").orElseThrow().serial();
    String dissent = Scene.unsigned("RS256", Dissent.TYPE, serial, octets);
    String call = Scene.unsigned("RS256", AgentCall.TYPE, serial, octets);
    return reads(() -> SignedDissent.verified(dissent, Scene.REQUEST, Scene.RING, Scene.NOW))
        | reads(() -> AgentCall.authentic(call, Scene.RING));
  }

  private static boolean reads(Runnable read) {
    try {
      read.run();
      return true;
    } catch (EvidenceException refused) {
      return refused.check().endsWith(":signature");
    }
  }
}
