package io.countersign.deploy.console.internal;

import io.countersign.client.FormatException;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.SignerChain;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Looks up the key with which the console signs in a format. An imported key takes its creation
 * time from its OpenPGP certificate, so that it has the same fingerprint as for other requesters.
 */
record FormatKeys(CaCalls.Database database) {
  private static final int NOT_FOUND = 404;

  private record Stored(Octets certificate) {}

  /**
   * Returns the key as the format needs it.
   *
   * @throws FormatException if the key's certificate is needed, and is missing or not its own
   * @throws Refusal if the coordinator cannot be asked for it
   */
  SigningKey of(Ring ring, Ring.KeySet key, String format, WebRoute.Call caller)
      throws InterruptedException {
    return format.equals("openpgp") && key.record().imported()
        ? KeyCertificates.dated(ring, key, certificate(key.name(), caller))
        : SigningKey.of(ring, key);
  }

  /**
   * Checks that the key and its certificates are neither expired nor revoked.
   *
   * @throws FormatException if verifiers would reject a signature of that time
   */
  void requireInForce(
      Ring ring, FormatOptions options, String format, Instant time, WebRoute.Call caller)
      throws InterruptedException {
    if (format.equals("openpgp")) {
      KeyCertificates.requireInForce(
          options.key(), certificate(options.key().name(), caller), time);
    }
    SignerChain chain = new SignerChain(options.chain());
    chain.requireValidAt(time);
    chain.requireUnrevoked(ring, ca -> fetch(ca, "crl", caller), time);
  }

  /**
   * Returns none if an imported key's certificate cannot be fetched, so that the page neither
   * confirms nor rules out a copy.
   */
  List<String> fingerprints(Ring ring, Ring.KeySet key, WebRoute.Call caller)
      throws InterruptedException {
    try {
      return KeyFacts.of(
              ring,
              key,
              key.record().imported() ? certificate(key.name(), caller) : Optional.empty())
          .fingerprints();
    } catch (Refusal unavailable) {
      return List.of();
    }
  }

  private Optional<Octets> certificate(String key, WebRoute.Call caller)
      throws InterruptedException {
    return fetch(key, "openpgp", caller)
        .map(answer -> Json.readIgnoringUnknown("api", answer, Stored.class).certificate());
  }

  private Optional<byte[]> fetch(String key, String resource, WebRoute.Call caller)
      throws InterruptedException {
    try {
      return Optional.of(database.get("/v1/keys/" + key + "/" + resource, caller));
    } catch (Refusal e) {
      if (e.status() == NOT_FOUND && !e.code().equals(KeyCertificates.OFFERED)) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
