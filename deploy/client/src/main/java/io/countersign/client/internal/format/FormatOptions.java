package io.countersign.client.internal.format;

import io.countersign.client.FormatException;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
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
    SigningKey key,
    SignatureAlgorithm algorithm,
    List<X509Certificate> chain,
    Instant time,
    Map<String, String> parameters) {
  /** The name under which a format lists the chain among its parameters. */
  public static final String CERTIFICATE = "certificate";

  /** The parameter that names a time-stamp authority. Its value may hold a password. */
  public static final String TIMESTAMP_URL = "timestamp-url";

  /**
   * @throws FormatException if no certificate is for the key
   */
  public FormatOptions {
    algorithm = key.type().inPlaceOf(algorithm);
    chain = Chains.startingAt(key, chain);
    parameters = Map.copyOf(parameters);
    time = Instant.ofEpochSecond(time.getEpochSecond());
  }

  public Optional<String> parameter(String name) {
    return Optional.ofNullable(parameters.get(name));
  }

  /** Returns the signer's terms, with these parameters of the subject. */
  public Terms terms(Map<String, String> stated) {
    return new Terms(key.publicKey(), algorithm, stated, Optional.empty());
  }

  /** Returns a copy with another signing time. */
  public FormatOptions at(Instant other) {
    return new FormatOptions(key, algorithm, chain, other, parameters);
  }

  /** Returns a copy that names no time-stamp authority. */
  public FormatOptions withoutTimestamp() {
    Map<String, String> rest = new HashMap<>(parameters);
    rest.remove(TIMESTAMP_URL);
    return new FormatOptions(key, algorithm, chain, time, rest);
  }

  /** Refuses a certificate of the key or of an issuer that is not valid at the signing time. */
  public void requireCurrentCertificate() {
    new SignerChain(chain).requireValidAt(time);
  }

  /** Refuses an Ed25519 key on behalf of a format that needs RSA. */
  public void requireRsa(String format, String remedy) {
    if (key.type() != KeyType.RSA) {
      throw new FormatException(
          "the format %s needs an RSA key, and %s is Ed25519: %s"
              .formatted(format, key.name(), remedy));
    }
  }

  /** Refuses PSS on behalf of a format that forbids it. */
  public void refusePss(String format) {
    if (algorithm.isPss()) {
      throw new FormatException(format + " does not allow PSS: leave --scheme out");
    }
  }
}
