package io.countersign.protocol.evidence;

import io.countersign.protocol.thresholdrsa.DerivedSalt;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SessionId;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;

/**
 * The coordinator's choices for one attempt. Devices, coordinators and offline verifiers each
 * derive the rest of the session header from the request and the key metadata, and never accept it
 * from another party.
 *
 * @param attempt counts from 1 per request
 * @param keyId id of the sharing's public record
 * @param epoch of that public record
 * @param row of the perfect hash family, from 0; {@code Enc.NONE} if the sharing has no rows
 * @param signers device indices in the key, strictly ascending
 */
public record AttemptPlan(
    int attempt, SigningMode mode, KeyId keyId, int epoch, int row, List<Integer> signers) {
  public AttemptPlan {
    signers = List.copyOf(signers);
  }

  /**
   * Returns the order in which serial signing visits the signers. It rotates by request and
   * attempt, because the first hop is the most expensive. Devices use it to precompute, but accept
   * any order.
   *
   * @param signers ascending
   * @param requestId SHA-256 of the request's payload
   */
  public static List<Integer> order(List<Integer> signers, Octets requestId, int attempt) {
    List<Integer> order = new ArrayList<>(signers);
    byte[] id = requestId.toByteArray();
    Collections.rotate(order, Byte.toUnsignedInt(id[id.length - 1]) + attempt);
    return List.copyOf(order);
  }

  /**
   * Derives the session header that devices vote for and sign under.
   *
   * @param key the key, in which the signers are indices from 1 to n
   * @param requestId SHA-256 of the request's payload
   */
  public SessionHeader header(Ring.KeySet key, SigningRequest request, Octets requestId) {
    return header(key, request, requestId, OptionalInt.empty());
  }

  /**
   * Derives the session header of a request that may be made under a grant. The session id then
   * covers the slot, so votes count only together with votes for the same slot.
   *
   * @param grantSlot the request's slot in a grant, from 0; empty for any other request
   */
  public SessionHeader header(
      Ring.KeySet key, SigningRequest request, Octets requestId, OptionalInt grantSlot) {
    SignatureAlgorithm algorithm = request.algorithm();
    SessionId sessionId =
        SessionId.derive(
            key.recordId(),
            requestId,
            key.record().purpose(),
            algorithm,
            mode,
            row,
            signers,
            signers.stream().map(i -> Octets.ofHex(key.device(i).identity()).sha256()).toList(),
            attempt);
    if (grantSlot.isPresent()) {
      Enc bound =
          new Enc()
              .text("countersign/grant-session")
              .octets(sessionId.octets())
              .number(grantSlot.getAsInt());
      sessionId = new SessionId(bound.sha256());
    }
    Octets salt =
        DerivedSalt.derive(
            key.modulus(),
            key.publicExponent().intValueExact(),
            requestId,
            request.dochash(),
            algorithm);
    return new SessionHeader(
        keyId, epoch, sessionId, algorithm, request.dochash(), salt, mode, row, signers);
  }
}
