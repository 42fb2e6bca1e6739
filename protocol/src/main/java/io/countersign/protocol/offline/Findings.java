package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Signature;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The verified facts in an evidence file.
 *
 * @param ring name of the ring
 * @param genesis the ring's fingerprint: SHA-256 of the payload of record 0
 * @param ringRecord number of the configuration record current at signing
 * @param requestId 32 bytes
 * @param request the signing request
 * @param mode {@code parallel} or {@code serial}
 * @param devices in signing order
 * @param coordinator the coordinator that logged the handout
 * @param at the time of the handout, by that coordinator's clock
 * @param signature the RSA signature combined from the partial signatures; null for an unwrap
 *     request, and for one with a seal
 */
public record Findings(
    String ring,
    Octets genesis,
    long ringRecord,
    Octets requestId,
    SigningRequest request,
    String mode,
    List<Device> devices,
    String coordinator,
    Instant at,
    @Nullable Signature signature) {
  public Findings {
    devices = List.copyOf(devices);
  }

  /** Returns false if the devices encrypted their values, so that only the approval is proved. */
  public boolean hasSignature() {
    return signature != null;
  }

  /**
   * @throws EvidenceException {@code evidence:unwrap} for an unwrap request, {@code
   *     evidence:sealed} for one with a seal
   */
  @Override
  public Signature signature() {
    if (signature == null) {
      throw unsigned(request);
    }
    return signature;
  }

  static EvidenceException unsigned(SigningRequest request) {
    if (request.hasSeal()) {
      return new EvidenceException(
          "evidence:sealed",
          "this signature was sealed to its requester, so its evidence proves only the approval: check that in the console, or with 'countersign audit minutes'");
    }
    return new EvidenceException(
        "evidence:unwrap",
        "this is the evidence of an unwrap request, which has no signature: check it without a"
            + " document, in the console or with 'countersign audit evidence'");
  }

  /** A signing device and the agents who approved the request for it. */
  public record Device(String name, List<String> approved) {
    public Device {
      approved = List.copyOf(approved);
    }
  }
}
