package io.countersign.client.internal.format;

import io.countersign.client.FormatException;
import io.countersign.client.RingKey;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a format needs besides its input. Both halves of a signing get equal options.
 *
 * @param chain the key's certificate and then its issuers; empty if none was given
 * @param time the signing time, in whole seconds
 * @param parameters the format's own options, by their names on the command line without dashes
 */
public record FormatOptions(
    RingKey key,
    SignatureAlgorithm algorithm,
    List<X509Certificate> chain,
    Instant time,
    Map<String, String> parameters) {
  /** The name under which a format lists the chain among its parameters. */
  public static final String CERTIFICATE = "certificate";

  /** The parameter that names a time-stamp authority. It is used only after the signing. */
  public static final String TIMESTAMP_URL = "timestamp-url";

  /**
   * @throws FormatException if the first certificate is for another key
   */
  public FormatOptions {
    chain = List.copyOf(chain);
    parameters = Map.copyOf(parameters);
    time = Instant.ofEpochSecond(time.getEpochSecond());
    if (!chain.isEmpty()
        && !(chain.get(0).getPublicKey() instanceof RSAPublicKey certified
            && certified.getModulus().equals(key.publicKey().getModulus())
            && certified.getPublicExponent().equals(key.publicKey().getPublicExponent()))) {
      throw new FormatException(
          "the first certificate is not for the key %s: give that key's certificate, then its issuers"
              .formatted(key.name()));
    }
  }

  public Optional<String> parameter(String name) {
    return Optional.ofNullable(parameters.get(name));
  }

  /** Returns a copy with another signing time. */
  public FormatOptions at(Instant other) {
    return new FormatOptions(key, algorithm, chain, other, parameters);
  }

  /** Refuses PSS on behalf of a format that forbids it. */
  public void refusePss(String format) {
    if (algorithm.isPss()) {
      throw new FormatException(format + " does not allow PSS: leave --scheme out");
    }
  }
}
