package io.countersign.client.ca;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.client.ClientException;
import io.countersign.client.ca.internal.CrlAnswer;
import io.countersign.client.ca.internal.DeviceCrls;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.Causes;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The certificates, newest CRL and chain that the coordinator keeps for one key. Each is verified
 * with the key, so a coordinator can withhold one but not invent one.
 */
final class CaDatabase {
  private static final int NOT_FOUND = 404;
  private static final int PAGE = 500;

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

  Optional<Issuer> findIssuer() throws InterruptedException {
    Optional<JsonNode> answer = get("chain");
    if (answer.isEmpty()) {
      return Optional.empty();
    }
    try {
      List<X509Certificate> chain = new ArrayList<>();
      answer.get().path("chain").forEach(one -> chain.add(Der.foreignCertificate(decoded(one))));
      return Optional.of(Issuer.of(key, chain));
    } catch (IllegalArgumentException e) {
      throw invalid("a chain (" + Causes.of(e) + ")");
    }
  }

  /**
   * @throws IllegalArgumentException if the key has no CA certificate
   */
  Issuer issuer() throws InterruptedException {
    Optional<Issuer> issuer = findIssuer();
    if (issuer.isEmpty()) {
      requireNoLostIssuer();
      throw new IllegalArgumentException(
          "key %s is not a CA yet: run 'countersign ca init', or 'ca csr' and 'ca import'"
              .formatted(key.name()));
    }
    return issuer.get();
  }

  /**
   * Call this only for a key without a CA certificate.
   *
   * @throws IllegalArgumentException if devices know CRLs of the key that the database has lost
   */
  void requireNoLostIssuer() throws InterruptedException {
    Optional<String> behind;
    try {
      behind = atDevices().finding();
    } catch (ClientException unanswered) {
      return; // As for a key that signs no CRLs, or from a coordinator of release 0.2.0.
    }
    if (behind.isPresent()) {
      throw new IllegalArgumentException(
          "key %1$s has been a CA, and its certificate is lost: %2$s. A new root would not cover what it has issued. Run 'countersign ca import --key %1$s CHAIN' with its published certificate and those of its issuers, then 'countersign ca crl --recover --key %1$s'"
              .formatted(key.name(), behind.get()));
    }
  }

  void store(Issuer issuer) throws InterruptedException {
    List<String> chain =
        issuer.chain().stream().map(Der::of).map(Base64.getEncoder()::encodeToString).toList();
    ring.post(path("chain"), Map.of("chain", chain));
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
    } catch (ClientException e) {
      throw e.status() == NOT_FOUND
          ? new ClientException(
              e.code(), NOT_FOUND, "the coordinator cannot ask the devices for CRLs: upgrade it")
          : e;
    }
  }

  Optional<X509Certificate> certificate(BigInteger serial) throws InterruptedException {
    Optional<X509Certificate> found =
        get("certificates/" + serial.toString(16)).map(this::verified);
    if (found.isPresent() && !found.get().getSerialNumber().equals(serial)) {
      throw invalid("a certificate with another serial number");
    }
    return found;
  }

  void forEachCertificate(Consumer<X509Certificate> action) throws InterruptedException {
    Set<BigInteger> seen = new HashSet<>();
    String query = "certificates?limit=" + PAGE;
    String after = "";
    while (true) {
      JsonNode page = get(query + after).orElseGet(MissingNode::getInstance);
      for (JsonNode entry : page.path("certificates")) {
        X509Certificate certificate = verified(entry);
        if (!seen.add(certificate.getSerialNumber())) {
          throw invalid("a list that repeats a certificate");
        }
        action.accept(certificate);
      }
      if (!page.hasNonNull("next")) {
        return;
      }
      String next = page.path("next").asText();
      if (page.path("certificates").isEmpty() || !next.matches("-?[0-9a-f]{1,128}")) {
        throw invalid("a list that does not end");
      }
      after = "&after=" + next;
    }
  }

  /** Returns those of the serial numbers that no stored certificate has. */
  Set<BigInteger> unknown(Set<BigInteger> serials) throws InterruptedException {
    Set<BigInteger> unknown = new HashSet<>(serials);
    if (serials.size() > PAGE / 10) {
      forEachCertificate(certificate -> unknown.remove(certificate.getSerialNumber()));
      return unknown;
    }
    for (BigInteger serial : serials) {
      if (certificate(serial).isPresent()) {
        unknown.remove(serial);
      }
    }
    return unknown;
  }

  private X509Certificate verified(JsonNode entry) {
    byte[] der = decoded(entry.path("certificate"));
    if (!key.signed(der)) {
      throw invalid("a certificate");
    }
    try {
      return Der.certificate(der);
    } catch (IllegalArgumentException e) {
      throw invalid("a malformed certificate");
    }
  }

  private Optional<JsonNode> get(String resource) throws InterruptedException {
    try {
      return fetch(resource).map(json -> Json.readIgnoringUnknown("api", json, ObjectNode.class));
    } catch (EvidenceException e) {
      throw invalid("an answer");
    }
  }

  /**
   * Tells a missing entry from a missing database, which have one code: a database always has its
   * list.
   */
  private boolean exists() throws InterruptedException {
    if (!found) {
      try {
        byte[] unused = ring.get(path("certificates?limit=1"));
        found = true;
      } catch (ClientException e) {
        if (e.status() != NOT_FOUND) {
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
          "the coordinator keeps no CA database for key %s (%s): upgrade it"
              .formatted(key.name(), e.getMessage()));
    }
  }

  private String path(String resource) {
    return "/v1/keys/" + key.name() + "/" + resource;
  }

  private byte[] decoded(JsonNode base64) {
    try {
      return Base64.getDecoder().decode(base64.asText());
    } catch (IllegalArgumentException e) {
      throw invalid("an answer");
    }
  }

  private ClientException invalid(String what) {
    return new ClientException(
        "bad-signature",
        200,
        "the coordinator returned %s that is not valid for key %s: check its audit log and storage"
            .formatted(what, key.name()));
  }
}
