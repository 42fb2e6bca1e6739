package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.Admission;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import java.time.Instant;

/** Bodies of {@code /v1} as the routes read them, without HTTP. */
public final class ApiBodies {
  private ApiBodies() {}

  /**
   * {@code POST /v1/requests}.
   *
   * @throws EvidenceException what a client is answered with
   */
  public static void submit(byte[] body, Ring ring, Instant now) {
    SubmitBody read = Json.read("body", body, SubmitBody.class);
    try {
      Admission.check(read.request(), read.content(), ring, now);
    } catch (EvidenceException e) {
      Problem.refused(e, Admission.idOf(read.request()));
      throw e;
    }
  }

  /** The evidence of {@code POST /v1/inbox/ID/approval} and {@code /dissent}. */
  public static String decision(byte[] body) {
    return Json.read("body", body, InboxRoutes.EvidenceBody.class).evidence();
  }
}
