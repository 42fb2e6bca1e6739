package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Remarks;
import java.net.http.HttpRequest;
import java.util.List;

/** A note's effect on a request: which stored one it resumes, and which coordinators take it. */
final class Notes {
  private record Announced(int coordinator) {}

  private Notes() {}

  /** Tells whether a call with this note continues a stored request. One without a note does. */
  static boolean resumes(String note, SigningRequest stored) {
    return note.isEmpty() || note.equals(stored.note());
  }

  /** Tells whether a request has a note. A malformed request is left to the coordinator. */
  static boolean isIn(String signedRequest) {
    try {
      return !SignedRequest.again(signedRequest).note().isEmpty();
    } catch (EvidenceException malformed) {
      return false;
    }
  }

  /**
   * Requires that each coordinator that answers could take over a request with a note. The serving
   * one checks the other nodes itself.
   */
  static void requireReaders(List<CoordinatorConnection> coordinators) throws InterruptedException {
    for (CoordinatorConnection connection : coordinators) {
      if (isOld(connection)) {
        throw unreadableBy(connection.coordinator());
      }
    }
  }

  private static boolean isOld(CoordinatorConnection connection) throws InterruptedException {
    try {
      byte[] body =
          connection.send("/v1/formats", CoordinatorConnection.ANSWER, HttpRequest.Builder::GET);
      return Json.readIgnoringUnknown("api", body, Announced.class).coordinator() < Remarks.READERS;
    } catch (ClientException unknown) {
      return false;
    }
  }

  static ClientException unreadableBy(String coordinator) {
    return MandateSupport.refusal(
        String.valueOf(Remarks.unreadableBy(coordinator, "note").getMessage()));
  }
}
