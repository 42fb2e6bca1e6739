package io.countersign.deploy.fuzz;

import io.countersign.coordinator.Admission;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Optional;

/** Fuzzes the payload of a validly signed request. */
final class Requests implements Entry {
  @Override
  public Form form() {
    return Form.JSON;
  }

  @Override
  public List<byte[]> samples() {
    return List.of(
        Scene.REQUEST.jws().payload().toByteArray(),
        Scene.request("serial").jws().payload().toByteArray());
  }

  @Override
  public boolean take(byte[] octets) {
    try {
      String text = Scene.byRequester(SigningRequest.TYPE, octets);
      Admission.check(text, Optional.of(Octets.of(Scene.DOCUMENT)), Scene.RING, Scene.NOW);
      return true;
    } catch (EvidenceException refused) {
      return false;
    }
  }
}
