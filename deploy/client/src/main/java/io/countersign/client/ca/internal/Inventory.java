package io.countersign.client.ca.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.client.ClientException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.inventory.CertificateFacts;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.x509.CertificateParser;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Searches the certificates that the coordinator keeps for one key. Each is verified with the key
 * and tested against the search, so a coordinator can withhold one but not add one.
 */
public final class Inventory {
  private static final int PAGE = 500;

  /** Keeps a URL below 2 KiB. */
  private static final int SERIAL_CHARACTERS = 1500;

  /** The coordinator holds each call for some seconds while it builds its index. */
  private static final int ATTEMPTS = 15;

  private final Source source;
  private final String key;
  private final PublicKey publicKey;
  private final List<String> purposes;

  /** The resources below a key in the coordinator's API. */
  @FunctionalInterface
  public interface Source {
    /** Returns empty if the key has a database that lacks the resource. */
    Optional<byte[]> get(String resource) throws InterruptedException;
  }

  /** A certificate that the key signed, in DER or as SSH encodes it. */
  public record Found(CertificateFacts facts, Octets encoded) {}

  /**
   * @param next the start of the next page; empty on the last
   */
  public record Page(List<Found> certificates, String next) {}

  public Inventory(Source source, String key, PublicKey publicKey, List<String> purposes) {
    this.source = source;
    this.key = key;
    this.publicKey = publicKey;
    this.purposes = List.copyOf(purposes);
  }

  /**
   * @throws IllegalArgumentException if the key does not issue such certificates
   */
  public void requirePurpose(CertificateType type) {
    if (!purposes.contains(type.label())) {
      throw new IllegalArgumentException(
          "key %s does not have the purpose %s, only %s: %s"
              .formatted(
                  key,
                  type.label(),
                  String.join(", ", purposes),
                  purposes.contains(CertificateType.SSH.label())
                      ? "add --ssh"
                      : "name a CA key, or see 'countersign key purposes'"));
    }
  }

  /** Passes each match to the action, once. */
  public void forEach(CertificateQuery query, Consumer<Found> action) throws InterruptedException {
    Set<Octets> passed = new HashSet<>();
    Consumer<Found> matching =
        found -> {
          if (query.matches(found.facts()) && passed.add(found.encoded().sha256())) {
            action.accept(found);
          }
        };
    for (String condition : conditions(query)) {
      readPages(search(query, condition), query.type(), matching);
    }
  }

  /**
   * Returns the matches in one page of the coordinator.
   *
   * @param query with a few serial numbers, and at most one value of each other kind
   */
  public Page page(CertificateQuery query, String after, int limit) throws InterruptedException {
    Page page = readPage(search(query, conditions(query).get(0)), query.type(), after, limit);
    return new Page(
        page.certificates().stream().filter(one -> query.matches(one.facts())).toList(),
        page.next());
  }

  private static String search(CertificateQuery query, String condition) {
    return "inventory?type=" + query.type().label() + times(query) + condition + "&";
  }

  public List<Found> find(CertificateQuery query) throws InterruptedException {
    List<Found> found = new ArrayList<>();
    forEach(query, found::add);
    return found;
  }

  /** Returns those of the serial numbers that a stored certificate has. */
  public Set<BigInteger> known(CertificateType type, Collection<BigInteger> serials)
      throws InterruptedException {
    return among(serials, CertificateQuery.all(type));
  }

  /** Returns those of the serial numbers whose X.509 certificate had expired at a time. */
  public Set<BigInteger> expired(Collection<BigInteger> serials, Instant time)
      throws InterruptedException {
    return among(serials, CertificateQuery.all(CertificateType.X509).expiredAt(time));
  }

  private Set<BigInteger> among(Collection<BigInteger> serials, CertificateQuery query)
      throws InterruptedException {
    Set<BigInteger> found = new HashSet<>();
    if (!serials.isEmpty()) {
      forEach(query.withSerials(serials), one -> found.add(one.facts().serial()));
    }
    return found;
  }

  /** Returns the X.509 certificate with a serial number. */
  public Optional<Found> certificate(BigInteger serial) throws InterruptedException {
    Optional<Found> found =
        get("certificates/" + serial.toString(16)).map(one -> verified(one, CertificateType.X509));
    if (found.isPresent() && !found.get().facts().serial().equals(serial)) {
      throw invalid(key, "a certificate with another serial number");
    }
    return found;
  }

  public X509Certificate x509(Found found) {
    try {
      return CertificateParser.parse(found.encoded().toByteArray());
    } catch (CertificateException e) {
      throw invalid(key, "a malformed certificate");
    }
  }

  private static String times(CertificateQuery query) {
    return (query.expiresAfter() == Long.MIN_VALUE ? "" : "&expiresAfter=" + query.expiresAfter())
        + (query.expiresBefore() == Long.MAX_VALUE
            ? ""
            : "&expiresBefore=" + query.expiresBefore());
  }

  /** Returns the parameters of searches that together cover a query. */
  private static List<String> conditions(CertificateQuery query) {
    return Stream.of(
            serialLists(query.serials()),
            query.subjectKeys().stream().map(hash -> "&subjectKey=" + hash.hex()).toList(),
            query.keyIds().stream().map(id -> "&keyId=" + encoded(id)).toList(),
            query.names().stream().map(name -> "&name=" + encoded(name)).toList())
        .filter(list -> !list.isEmpty())
        .findFirst()
        .orElse(List.of(""));
  }

  private static List<String> serialLists(Set<BigInteger> serials) {
    List<StringJoiner> lists = new ArrayList<>();
    for (BigInteger serial : serials) {
      if (lists.isEmpty() || lists.get(lists.size() - 1).length() > SERIAL_CHARACTERS) {
        lists.add(new StringJoiner(",", "&serial=", ""));
      }
      lists.get(lists.size() - 1).add(serial.toString(16));
    }
    return lists.stream().map(StringJoiner::toString).toList();
  }

  private static String encoded(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private void readPages(String list, CertificateType type, Consumer<Found> action)
      throws InterruptedException {
    Set<Octets> seen = new HashSet<>();
    String after = "";
    while (true) {
      Page page = readPage(list, type, after, PAGE);
      for (Found found : page.certificates()) {
        if (!seen.add(found.encoded().sha256())) {
          throw invalid(key, "a list that repeats a certificate");
        }
        action.accept(found);
      }
      after = page.next();
      if (after.isEmpty()) {
        return;
      }
    }
  }

  private Page readPage(String list, CertificateType type, String after, int limit)
      throws InterruptedException {
    return get(list + "limit=" + limit + (after.isEmpty() ? "" : "&after=" + after))
        .map(page -> verifiedPage(page, type))
        .orElseThrow(() -> invalid(key, "an answer"));
  }

  private Page verifiedPage(JsonNode page, CertificateType type) {
    List<Found> found = new ArrayList<>();
    page.path("certificates").forEach(entry -> found.add(verified(entry, type)));
    if (!page.hasNonNull("next")) {
      return new Page(found, "");
    }
    String next = page.path("next").asText();
    if (found.isEmpty() || !next.matches("[0-9a-z]{1,140}")) {
      throw invalid(key, "a list that does not end");
    }
    return new Page(found, next);
  }

  private Found verified(JsonNode entry, CertificateType type) {
    try {
      byte[] bytes = Base64.getDecoder().decode(entry.path("certificate").asText());
      Optional<Octets> rebuilt =
          type == CertificateType.SSH
              ? Signatures.rebuiltSsh(publicKey, Octets.of(bytes))
              : Signatures.rebuilt(publicKey, bytes);
      Octets encoded = rebuilt.orElseThrow(() -> invalid(key, "a certificate"));
      return new Found(type.facts(encoded), encoded);
    } catch (IllegalArgumentException e) {
      throw invalid(key, "a malformed certificate");
    }
  }

  private Optional<JsonNode> get(String resource) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return source
            .get(resource)
            .map(json -> Json.readIgnoringUnknown("api", json, ObjectNode.class));
      } catch (EvidenceException e) {
        throw invalid(key, "an answer");
      } catch (ClientException e) {
        if (!isIndexing(e) || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Returns true for the answer of a coordinator whose index is not ready. */
  public static boolean isIndexing(ClientException answer) {
    return answer.code().equals("busy");
  }

  /** Returns the failure for an answer that does not verify. */
  public static ClientException invalid(String key, String what) {
    return new ClientException(
        "bad-signature",
        200,
        "the coordinator returned %s that is not valid for key %s: check its audit log and storage"
            .formatted(what, key));
  }
}
