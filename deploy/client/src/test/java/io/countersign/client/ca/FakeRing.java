package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.ca.internal.ChainMemory;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.chain.ChainTrust;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A ring in memory with the keys ca and sub. Its database has pages of one certificate. */
final class FakeRing implements CaRing {
  static final Map<String, LocalSigner> SIGNERS =
      Map.of("ca", LocalSigner.MAIN, "sub", new LocalSigner(2));

  /** Answers by path. */
  final TreeMap<String, Object> stored = new TreeMap<>();

  boolean hasDatabase = true;

  /** Serial numbers, in hexadecimal, whose entries the database cannot read. */
  final List<String> damaged = new ArrayList<>();

  final List<String> asked = new ArrayList<>();
  final List<String> cancelled = new ArrayList<>();
  final List<String> requestKeys = new ArrayList<>();
  boolean approving = true;
  Optional<Path> directory = Optional.empty();
  ChainMemory memory = new ChainMemory(Optional.empty());

  /** The names of the keys that were deleted. */
  final List<String> deleted = new ArrayList<>();

  AccessPolicy.Limits limits = new AccessPolicy.Limits("ca", List.of(), List.of(), Map.of());

  /** Runs before the next submission, which is then refused as overtaken. */
  Runnable overtaker;

  private final Map<String, List<Answer>> answers = new HashMap<>();

  @Override
  public List<SigningKey> keys() {
    return SIGNERS.entrySet().stream()
        .filter(one -> !deleted.contains(one.getKey()))
        .map(one ->
            new SigningKey(
                one.getKey(),
                one.getValue().key().publicKey(),
                List.of("x509", "crl", "ocsp", "csr"),
                Instant.EPOCH))
        .toList();
  }

  @Override
  public ChainTrust trust() {
    return new ChainTrust(
        SIGNERS.values().stream().<PublicKey>map(one -> one.key().publicKey()).toList());
  }

  @Override
  public ChainMemory memory() {
    return memory;
  }

  @Override
  public Optional<Path> directory() {
    return directory;
  }

  @Override
  public AccessPolicy.Limits limits(String key) {
    return limits;
  }

  @Override
  public boolean hasPeople() {
    return true;
  }

  @Override
  public byte[] get(String path) {
    asked.add(path);
    if (!hasDatabase) {
      throw new ClientException("not-found", 404, "no such path");
    }
    if (damaged.stream().anyMatch(path::contains)) {
      throw new ClientException("refused", 422, "ca:damaged: the entry is damaged");
    }
    if (path.contains("?")) { // Every search is answered with all certificates.

      String prefix =
          path.substring(0, path.indexOf('?')).replace("inventory", "certificates") + "/";
      String next =
          stored.higherKey(prefix + (path.contains("after=") ? path.replaceAll(".*=", "") : ""));
      return Json.write(
          next == null || !next.startsWith(prefix)
              ? Map.of("certificates", List.of())
              : Map.of(
                  "certificates",
                  List.of(stored.get(next)),
                  "next",
                  next.substring(prefix.length())));
    }
    if (!stored.containsKey(path)) {
      throw new ClientException("not-found", 404, "the CA database has no such thing");
    }
    return Json.write(stored.get(path));
  }

  @Override
  public void post(String path, Object body) {
    stored.put(path, body);
  }

  @Override
  public String request(String key, List<ToBeSigned> items, SigningOptions options) {
    requestKeys.add(key);
    return Integer.toString(requestKeys.size() - 1);
  }

  @Override
  public String id(String key, PendingFile frozen, Path file) {
    return frozen.request();
  }

  @Override
  public List<Answer> run(
      String id,
      List<ToBeSigned> items,
      SigningOptions options,
      Duration wait,
      Consumer<Answer> seen) {
    if (overtaker != null) {
      Runnable other = overtaker;
      overtaker = null;
      other.run();
      throw new ClientException("refused", 422, "ca:crl-order: not the next CRL");
    }
    if (status(id).filter(Answer::isSigned).isEmpty()) {
      String key = requestKeys.get(Integer.parseInt(id));
      answers.put(
          id,
          approving
              ? items.stream().map(item -> answer(id, "signed", sign(key, item))).toList()
              : List.of(answer(id, "collecting", Octets.EMPTY)));
    }
    return answers.get(id);
  }

  private Octets sign(String key, ToBeSigned item) {
    Octets signature = SIGNERS.get(key).sign(item);
    if (item.purpose().equals("admin")) {
      return signature;
    }
    byte[] der = Der.signed(item.content().orElseThrow().toByteArray(), signature.toByteArray());
    if (item.purpose().equals("crl")) {
      stored.put("/v1/keys/" + key + "/crl", Map.of("crl", der));
    } else if (item.purpose().equals("x509")) {
      X509Certificate certificate = Der.certificate(der);
      stored.put(
          "/v1/keys/" + key + "/certificates/" + certificate.getSerialNumber().toString(16),
          Map.of("certificate", der));
    }
    return signature;
  }

  private static Answer answer(String id, String state, Octets signature) {
    return new Answer(new RequestStatus(id, state, "", "", true), signature, Octets.EMPTY);
  }

  @Override
  public Optional<Answer> status(String id) {
    return Optional.ofNullable(answers.get(id)).map(all -> all.get(0));
  }

  @Override
  public void cancel(String id) {
    cancelled.add(id);
  }
}
