package io.countersign.admin.internal.incidents.lookup;

import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Runs {@code request download} for an approver who calls with their card: fetches, verifies and
 * writes a signature and its evidence, the file that proves who requested, approved and signed.
 */
public record CardDownload(String id, SignedRequests.Proof proof) {
  /** Finds a signed request by its id or a unique prefix, and verifies its evidence. */
  public static CardDownload of(SignedRequests requests, String typed) throws InterruptedException {
    String id = requests.resolve(typed);
    return new CardDownload(id, requests.prove(id));
  }

  public String name() {
    return proof.report().findings().request().name();
  }

  /**
   * Writes the signature, and the evidence if the target asks for it.
   *
   * @param document the file that the request must be for
   * @param state the state from which the evidence starts, in place of record 0
   */
  public void write(Optional<String> document, SignatureOutput target, Optional<Ring> state)
      throws IOException, InterruptedException {
    EvidenceFile file = proof.file();
    if (document.isPresent()) {
      Subject subject = EvidenceFiles.subject(EvidenceFiles.document(document.get()));
      var _ =
          EvidenceFiles.checked(
              () -> EvidenceCheck.combine(file, proof.report().findings().genesis(), subject));
    }
    List<String> records =
        state
            .map(from -> EvidenceFiles.checked(() -> TrustAnchor.shorten(file.records(), from)))
            .orElse(file.records());
    target.signature().write(proof.signature());
    if (target.evidence().isPresent()) {
      target.evidence().get().writePrivately(Octets.of(file.withRecords(records).octets()));
    }
  }
}
