package io.countersign.client.internal.format;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A signature as a file holds it, unverified and from any signer.
 *
 * @param value for RSA a number, which may lack leading zeros
 * @param message the signed bytes, if known. Only Ed25519 needs them: an RSA value reveals its key
 * @param parameters the options with which {@link SignatureFormat#verify} accepts the signature
 */
public record FoundSignature(
    Octets value, Optional<Octets> message, Map<String, String> parameters) {
  public FoundSignature(Octets value, Optional<Octets> message) {
    this(value, message, Map.of());
  }

  /** Converts signatures that come with their input. An empty input counts as unknown. */
  public static List<FoundSignature> ofEnclosed(List<WithEvidence.SignedBytes> all) {
    return all.stream()
        .map(one ->
            new FoundSignature(
                one.signature(), Optional.of(one.input()).filter(input -> input.length() > 0)))
        .toList();
  }

  public static List<FoundSignature> ofRebuilt(List<RebuiltInput.Signed> all) {
    return all.stream().map(one -> new FoundSignature(one.value(), one.input().content())).toList();
  }
}
