package io.countersign.deploy.fuzz;

import io.countersign.coordinator.http.internal.routes.ApiBodies;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SigningRequest;
import java.util.List;

/** Fuzzes submitted approvals. */
final class Approvals implements Entry {
  private static final String AGENT = "agent-1-1";
  private static final String DEVICE = "device-1";

  @Override
  public Form form() {
    return Form.JSON;
  }

  @Override
  public List<byte[]> samples() {
    SigningRequest asked = Scene.REQUEST.request();
    Approval approval =
        new Approval(
            Approval.VERSION,
            Scene.REQUEST.id().hex(),
            DEVICE,
            Scene.RING.party(DEVICE).orElseThrow().serial(),
            asked.digest(),
            asked.key(),
            asked.purpose(),
            AGENT,
            asked.notBefore(),
            asked.notAfter());
    String serial = Scene.RING.agent(AGENT).orElseThrow().serial();
    String signed =
        SignedApproval.sign(approval, serial, Scene.MEMORY.cardSigner(AGENT)).jws().text();
    return List.of(Scene.utf8("{\"evidence\":\"" + signed + "\"}"), Json.write(approval));
  }

  /** Parses the input as a request body with evidence, or as the evidence's payload. */
  @Override
  public boolean take(byte[] octets) {
    try {
      boolean body = octets.length > 3 && octets[2] == 'e' && octets[3] == 'v';
      String text =
          body
              ? ApiBodies.decision(octets)
              : Scene.unsigned("RS256", Approval.TYPE, "00".repeat(16), octets);
      SignedApproval.verified(
          text, Scene.REQUEST, Scene.RING, Scene.RING.party(DEVICE).orElseThrow(), Scene.NOW);
      return true;
    } catch (EvidenceException refused) {
      return false;
    }
  }
}
