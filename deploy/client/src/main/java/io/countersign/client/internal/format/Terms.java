package io.countersign.client.internal.format;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.PublicKey;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;

/**
 * The inputs, besides the file, from which {@link SignatureFormat#derive} computes the bytes to
 * sign. An approver takes them from the request, to compute the same bytes from their own copy.
 *
 * @param parameters as in a request's subject, so they are untrusted
 * @param enclosed the signed bytes, if a request encloses them. The signer has none
 */
public record Terms(
    PublicKey key,
    SignatureAlgorithm algorithm,
    Map<String, String> parameters,
    Optional<Octets> enclosed) {
  /** The parameter for the signing time. */
  public static final String TIME = "time";

  /** The parameter for the key's OpenPGP fingerprint. */
  public static final String FINGERPRINT = "fingerprint";

  /**
   * Thrown if the format can make no bytes under these terms. A file is then neither confirmed nor
   * ruled out.
   */
  public static final class Unusable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Unusable(String why) {
      super(why);
    }
  }

  public Terms {
    parameters = Map.copyOf(parameters);
  }

  /** Returns a copy with other parameters. */
  public Terms with(Map<String, String> other) {
    return new Terms(key, algorithm, other, enclosed);
  }

  /** Returns the enclosed bytes, or none. */
  public byte[] bytes() {
    return enclosed.orElse(Octets.EMPTY).toByteArray();
  }

  public Optional<String> parameter(String name) {
    return Optional.ofNullable(parameters.get(name));
  }

  /** Returns a parameter, or throws {@link Unusable}. */
  public String require(String name) {
    return parameter(name).orElseThrow(() -> invalid(name));
  }

  /** Returns a parameter that matches a regular expression, or throws {@link Unusable}. */
  public String require(String name, String form) {
    return parameter(name).filter(value -> value.matches(form)).orElseThrow(() -> invalid(name));
  }

  /** Returns the signing time, in whole seconds, or throws {@link Unusable}. */
  public Instant time() {
    try {
      return Instant.parse(require(TIME, "(19|[2-9]\\d)\\d\\d-[-0-9T:]{14}Z"));
    } catch (DateTimeParseException e) {
      throw invalid(TIME);
    }
  }

  private static Unusable invalid(String name) {
    return new Unusable("the request states no valid " + name);
  }
}
