package io.countersign.protocol.evidence.internal.key;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Relates the mode of a request to the mode in its session headers. They differ for a reshared key,
 * which has no multiplicative shares: its serial mode is the additive chain, in which the devices
 * are visited in turn and each computes as in parallel mode.
 */
public final class SigningModes {
  private SigningModes() {}

  /** Returns the mode in the session headers of an attempt that runs in the given mode. */
  public static SigningMode ofHeader(Ring.KeySet key, SigningMode mode) {
    return key.sharing(mode).isPresent() ? mode : SigningMode.PARALLEL;
  }

  /** Returns parallel mode if both request and key allow it, otherwise serial if they allow it. */
  public static Optional<SigningMode> choose(Ring.KeySet key, SigningRequest request) {
    return allowed(key, request).findFirst();
  }

  /**
   * Returns the mode that a session header stands for: serial if only the additive chain justifies
   * a parallel header, otherwise the header's own. The caller still checks that it is allowed.
   */
  public static SigningMode ofAttempt(Ring.KeySet key, SigningRequest request, SigningMode header) {
    return allowed(key, request)
        .filter(mode -> ofHeader(key, mode) == header)
        .findFirst()
        .orElse(header);
  }

  private static Stream<SigningMode> allowed(Ring.KeySet key, SigningRequest request) {
    // A program may have listed every algorithm for an RSA key.
    return Stream.of(SigningMode.PARALLEL, SigningMode.SERIAL)
        .filter(mode -> KeyType.of(request.algorithm()) == KeyType.of(key))
        .filter(mode ->
            request.mode().equals(SigningRequest.MODE_ANY) || request.mode().equals(mode.label()))
        .filter(mode ->
            key.record()
                .algorithms()
                .getOrDefault(mode.label(), List.of())
                .contains(request.alg()));
  }
}
