package io.countersign.protocol.evidence;

import io.countersign.protocol.thresholdrsa.DerivedSalt;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SessionId;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What somebody has to say of an attempt; everything else of its header follows from the request
 * and the key's record, and is taken from nobody (A1, A7). Devices, coordinators and whoever checks
 * a signature offline derive it here.
 *
 * @param attempt counts from 1 within the request
 * @param keyId of the public record that is signed with
 * @param epoch of that record
 * @param row of the perfect hash family, from 0; {@code Enc.NONE} where there are no rows
 * @param signers device indices in the key, strictly ascending
 */
public record AttemptPlan(
    int attempt, SigningMode mode, KeyId keyId, int epoch, int row, List<Integer> signers) {
  public AttemptPlan {
    signers = List.copyOf(signers);
  }

  /**
   * The order in which a serial chain visits signers. Requests, and the attempts of one, begin at
   * different ones, since the first hop is the dearest. Devices use it to work ahead, and accept
   * any other (CRYPTO.md 3.3).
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
   * The header that is voted for and signed under.
   *
   * @param key the key set; the signers are indices of 1 to n in it
   * @param requestId SHA-256 of the request's payload
   */
  public SessionHeader header(Ring.KeySet key, SigningRequest request, Octets requestId) {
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
            attempt); // A1
    Octets salt =
        DerivedSalt.derive(
            key.modulus(),
            key.publicExponent().intValueExact(),
            requestId,
            request.dochash(),
            algorithm); // A7
    return new SessionHeader(
        keyId, epoch, sessionId, algorithm, request.dochash(), salt, mode, row, signers);
  }
}
