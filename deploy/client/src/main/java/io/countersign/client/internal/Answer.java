package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningResult;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.PublicKey;
import java.util.Base64;
import java.util.Optional;

/**
 * The coordinator's description of a request.
 *
 * @param signature unverified, and empty unless the request is signed
 * @param json the whole answer
 * @param slice for an entry of a batch that was asked for in a slice, its place there
 */
public record Answer(RequestStatus status, Octets signature, Octets json, Optional<InSlice> slice) {
  /** The id of a slice's order, and an entry's slot in the batch. */
  public record InSlice(String order, int slot) {}

  public Answer(RequestStatus status, Octets signature, Octets json) {
    this(status, signature, json, Optional.empty());
  }

  private record Fields(
      String id,
      String state,
      String missing,
      String reason,
      boolean canSucceed,
      String signature) {}

  public static Answer of(byte[] json) {
    Fields read = Json.readIgnoringUnknown("api", json, Fields.class);
    return new Answer(
        new RequestStatus(
            read.id(), read.state(), read.missing(), read.reason(), read.canSucceed()),
        decoded(read.signature()),
        Octets.of(json));
  }

  private static Octets decoded(String base64) {
    try {
      return Octets.of(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException notBase64) {
      return Octets.EMPTY; // The empty signature verifies under no key.
    }
  }

  public boolean isSigned() {
    return status.state().equals("signed");
  }

  /** Returns true if the request has ended without its signatures. */
  public boolean hasFailed() {
    return status.state().equals("refused") || status.state().equals("expired");
  }

  /**
   * Returns the status, with the verified signature if the request is signed.
   *
   * @throws ClientException with code {@code bad-signature} if it does not verify
   */
  public SigningResult verified(PublicKey key, ToBeSigned toBeSigned) {
    if (isSigned() && !toBeSigned.isSignedBy(key, signature)) {
      throw badSignature();
    }
    return new SigningResult(status, isSigned() ? Optional.of(signature) : Optional.empty());
  }

  static ClientException badSignature() {
    return new ClientException(
        "bad-signature",
        200,
        "the coordinator returned a signature that does not verify: check its audit log");
  }
}
