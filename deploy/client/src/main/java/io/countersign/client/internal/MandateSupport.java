package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.form.Feature;
import java.net.http.HttpRequest;

/** The check that every coordinator can take over a batch or grant from the shared journal. */
final class MandateSupport {
  static final int REFUSED = 422;
  private static final int NOT_FOUND = 404;

  private record Announced(int coordinator) {}

  private MandateSupport() {}

  /**
   * Asks each coordinator that answers. The serving one checks the other nodes itself.
   *
   * @throws ClientException if one is too old
   */
  static void require(RingAccess access) throws InterruptedException {
    if (Feature.MANDATES.in(access.ring().formatVersion())) {
      return;
    }
    for (CoordinatorConnection connection : access.coordinators().connections()) {
      if (isOld(connection)) {
        throw refusal(
            "batches and grants need a newer Countersign on "
                + connection.coordinator()
                + ": upgrade it, or sign each file by itself");
      }
    }
  }

  private static boolean isOld(CoordinatorConnection connection) throws InterruptedException {
    try {
      byte[] body =
          connection.send("/v1/formats", CoordinatorConnection.ANSWER, HttpRequest.Builder::GET);
      return Json.readIgnoringUnknown("api", body, Announced.class).coordinator()
          < AccessPolicy.RECORD_VERSION;
    } catch (ClientException e) {
      // The first release has no such route, whether it serves or stands by.
      return e.status() == NOT_FOUND || e.code().equals("standby");
    }
  }

  /** Returns the failure that a coordinator gives for a request that the ring's rules refuse. */
  static ClientException refusal(String detail) {
    return new ClientException("refused", REFUSED, detail);
  }
}
