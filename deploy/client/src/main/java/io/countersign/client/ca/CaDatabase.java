package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.ca.internal.DeviceCrls;
import io.countersign.client.ca.internal.Inventory;
import io.countersign.client.internal.CrlAnswer;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.text.Causes;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The certificates, newest CRL and chain that the coordinator keeps for one key. Each is verified
 * with the key, so a coordinator can withhold one but not invent one. For the chain, see {@link
 * StoredChain}.
 */
final class CaDatabase {
  private static final int NOT_FOUND = 404;

  private final CaRing ring;
  private final CaKey key;
  private volatile boolean found;

  CaDatabase(CaRing ring, CaKey key) {
    this.ring = ring;
    this.key = key;
  }

  CaKey key() {
    return key;
  }

  StoredChain chain() {
    return new StoredChain(ring, key);
  }

  Optional<Issuer> findIssuer() throws InterruptedException {
    StoredChain stored = chain();
    Optional<KeyChain> last = stored.last();
    Optional<KeyChain> answer = chainAt("chain");
    if (answer.isPresent() && !stored.accept(last, answer.get())) {
      // A restored coordinator takes the later chain back from the devices.
      var _ = compared();
      answer = chainAt("chain");
      if (answer.isPresent() && !stored.accept(last, answer.get())) {
        throw stored.swapped();
      }
    }
    return answer.map(this::issuerOf);
  }

  Optional<Issuer> formerIssuer(int back) throws InterruptedException {
    return chainAt("former-chain?back=" + back).map(this::issuerOf);
  }

  /** Returns a chain of the key, in order. */
  private Optional<KeyChain> chainAt(String resource) throws InterruptedException {
    try {
      return fetch(resource)
          .map(json -> Json.readIgnoringUnknown("api", json, KeyChain.Body.class).toChain())
          .map(one -> new KeyChain(StoredChain.encoded(issuerOf(one).chain()), one.approval()));
    } catch (EvidenceException | IllegalArgumentException e) {
      throw invalid("a chain (" + Causes.of(e) + ")");
    }
  }

  private Issuer issuerOf(KeyChain chain) {
    return Issuer.of(
        key,
        chain.certificates().stream()
            .map(der -> Der.foreignCertificate(der.toByteArray()))
            .toList());
  }

  /**
   * @throws IllegalArgumentException if the key has no CA certificate
   */
  Issuer issuer() throws InterruptedException {
    Optional<Issuer> issuer = findIssuer();
    if (issuer.isPresent()) {
      return issuer.get();
    }
    Optional<DeviceCrls> known = compared();
    issuer = findIssuer(); // The comparison may have brought it back.
    if (issuer.isPresent()) {
      return issuer.get();
    }
    known.ifPresent(this::requireNoLostIssuer);
    throw new IllegalArgumentException(
        "key %s is not a CA yet: run 'countersign ca init', or 'ca csr' and 'ca import'"
            .formatted(key.name()));
  }

  /** Has the database compared with the devices; empty if the coordinator does not answer. */
  Optional<DeviceCrls> compared() throws InterruptedException {
    try {
      return Optional.of(atDevices());
    } catch (ClientException unanswered) {
      return Optional.empty();
    }
  }

  /**
   * Call this only for a key without a CA certificate.
   *
   * @throws IllegalArgumentException if the devices know that it had one, or may know
   */
  void requireNoLostIssuer(DeviceCrls known) {
    Optional<String> doubt = known.copies().doubt();
    if (doubt.isPresent()) {
      throw new IllegalArgumentException(
          "key %s may have a CA certificate at the devices: %s. Try again when 'countersign status' no longer says so"
              .formatted(key.name(), doubt.get()));
    }
    Optional<String> behind = known.finding();
    if (behind.isEmpty() && !known.copies().chainAt().isEmpty()) {
      throw new IllegalArgumentException(
          "key %1$s has been a CA, and too few devices have its certificate (%2$s): start the others, or run 'countersign ca import --key %1$s CHAIN' with the published one"
              .formatted(key.name(), String.join(", ", known.copies().chainAt())));
    }
    if (behind.isPresent()) {
      throw new IllegalArgumentException(
          "key %1$s has been a CA, and its certificate is lost: %2$s. A new root would not cover what it has issued. Run 'countersign ca import --key %1$s CHAIN' with its published certificate and those of its issuers, then 'countersign ca crl --recover --key %1$s'"
              .formatted(key.name(), behind.get()));
    }
  }

  Optional<RevocationList> newestCrl() throws InterruptedException {
    return fetch("crl")
        .map(answer -> CrlAnswer.read(answer).toByteArray())
        .map(der -> RevocationList.verified(key, der).orElseThrow(() -> invalid("a CRL")));
  }

  /** Returns the devices' claims, which cannot be verified. */
  DeviceCrls atDevices() throws InterruptedException {
    try {
      return DeviceCrls.read(ring.get(path(DeviceCrls.RESOURCE)));
    } catch (IllegalArgumentException e) {
      throw invalid("a list of revocations (" + Causes.of(e) + ")");
    }
  }

  Inventory inventory() {
    List<String> purposes =
        ring.keys().stream()
            .filter(one -> one.name().equals(key.name()))
            .flatMap(one -> one.purposes().stream())
            .toList();
    return new Inventory(this::fetch, key.name(), key.publicKey(), purposes);
  }

  Optional<X509Certificate> certificate(BigInteger serial) throws InterruptedException {
    Inventory inventory = inventory();
    return inventory.certificate(serial).map(inventory::x509);
  }

  /** Returns those of the serial numbers that no stored certificate has. */
  Set<BigInteger> unknown(Set<BigInteger> serials) throws InterruptedException {
    Set<BigInteger> unknown = new HashSet<>(serials);
    unknown.removeAll(inventory().known(CertificateType.X509, serials));
    return unknown;
  }

  /**
   * Tells a missing entry from a missing database, which have one code: a database always has its
   * list.
   */
  private boolean exists() throws InterruptedException {
    if (!found) {
      try {
        var _ = ring.get(path("certificates?limit=1"));
        found = true;
      } catch (ClientException e) {
        found = Inventory.isIndexing(e);
        if (!found && e.status() != NOT_FOUND) {
          throw e;
        }
      }
    }
    return found;
  }

  private Optional<byte[]> fetch(String resource) throws InterruptedException {
    try {
      return Optional.of(ring.get(path(resource)));
    } catch (ClientException e) {
      if (e.status() != NOT_FOUND) {
        throw e;
      }
      if (exists()) {
        return Optional.empty();
      }
      throw new ClientException(
          e.code(),
          NOT_FOUND,
          "the coordinator keeps no CA database for key %s (%s): see 'countersign status'"
              .formatted(key.name(), e.getMessage()));
    }
  }

  private String path(String resource) {
    return "/v1/keys/" + key.name() + "/" + resource;
  }

  private ClientException invalid(String what) {
    return Inventory.invalid(key.name(), what);
  }
}
