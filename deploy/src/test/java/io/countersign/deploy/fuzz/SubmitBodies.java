package io.countersign.deploy.fuzz;

import io.countersign.coordinator.http.internal.routes.ApiBodies;
import io.countersign.protocol.evidence.EvidenceException;
import java.util.List;

/** Fuzzes the body of {@code POST /v1/requests}. */
final class SubmitBodies implements Entry {
  @Override
  public Form form() {
    return Form.JSON;
  }

  @Override
  public List<byte[]> samples() {
    String content = Scene.base64(Scene.DOCUMENT);
    String jws = Scene.REQUEST.jws().text();
    return List.of(Scene.utf8("{\"request\":\"" + jws + "\",\"content\":\"" + content + "\"}"));
  }

  @Override
  public boolean take(byte[] octets) {
    try {
      ApiBodies.submit(octets, Scene.RING, Scene.NOW);
      return true;
    } catch (EvidenceException refused) {
      return false;
    }
  }
}
