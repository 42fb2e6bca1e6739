package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.AccessPolicy.put;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of an {@link AccessPolicy} that governs the crypto service. A service node is a party
 * with {@link Role#SERVICE}. Its {@link AccessPolicy.Requester} entry lists the ring keys that it
 * may use, including the unwrap key of its domain.
 *
 * <p>Domains, nodes and engines are never dropped from their lists, so that nothing moves between
 * domains. {@link ServiceRules} has the rules.
 */
public record Services(
    List<Domain> domains, List<Node> nodes, List<Engine> engines, List<Export> exports) {

  public static final Services NONE = new Services(List.of(), List.of(), List.of(), List.of());

  public Services {
    domains = List.copyOf(domains);
    nodes = List.copyOf(nodes);
    engines = List.copyOf(engines);
    exports = List.copyOf(exports);
  }

  /**
   * Services that share one root key and one policy. Only the policy ever changes.
   *
   * @param test true for a test domain, false for a live one
   * @param unwrapKey name of the ring key that protects the root key
   * @param policyHash SHA-256 of the policy file in hex; empty until a policy is set
   * @param policySerial the serial that the policy file states, which only grows; 0 without one
   */
  public record Domain(
      String name, boolean test, String unwrapKey, String policyHash, long policySerial) {

    /** Returns a copy with another policy. */
    public Domain withPolicy(String hash, long serial) {
      return new Domain(name, test, unwrapKey, hash, serial);
    }
  }

  /** The domain of a service node. */
  public record Node(String name, String domain) {}

  /**
   * A crypto engine that the services of a domain may use.
   *
   * @param kind {@link #SOFTWARE} or {@link #PKCS11}
   * @param fingerprint the check value of its key-encrypting key: 32 bytes in hex
   * @param removed true if it must no longer be used; this is permanent
   */
  public record Engine(
      String name, String domain, String kind, String fingerprint, boolean removed) {
    public static final String SOFTWARE = "software";
    public static final String PKCS11 = "pkcs11";

    /** Returns a copy that is removed. */
    public Engine removedNow() {
      return new Engine(name, domain, kind, fingerprint, true);
    }
  }

  /**
   * The permission to export one version of a data key to one recipient.
   *
   * @param version the key's version, from 1
   * @param recipient the recipient's public key: SubjectPublicKeyInfo in hex
   * @param until the end of the permission, in seconds since the epoch
   */
  public record Export(String domain, String label, int version, String recipient, long until) {}

  public Optional<Domain> domain(String name) {
    return domains.stream().filter(entry -> entry.name().equals(name)).findFirst();
  }

  /** Returns the domain of a service node, even a revoked one; empty for any other party. */
  public Optional<Domain> domainOf(String node) {
    return nodes.stream()
        .filter(entry -> entry.name().equals(node))
        .findFirst()
        .flatMap(entry -> domain(entry.domain()));
  }

  /** Returns an engine, even a removed one. */
  public Optional<Engine> engine(String name) {
    return engines.stream().filter(entry -> entry.name().equals(name)).findFirst();
  }

  /** Returns the engines of a domain that were not removed. */
  public List<Engine> enginesOf(String domain) {
    return engines.stream().filter(e -> e.domain().equals(domain) && !e.removed()).toList();
  }

  /** Returns the export permissions of a domain, including expired ones. */
  public List<Export> exportsOf(String domain) {
    return exports.stream().filter(entry -> entry.domain().equals(domain)).toList();
  }

  /** Returns a copy in which the entry replaces the one of the same name, or is appended. */
  public Services with(Domain entry) {
    return new Services(put(domains, entry, Domain::name), nodes, engines, exports);
  }

  /** See {@link #with(Domain)}. */
  public Services with(Node entry) {
    return new Services(domains, put(nodes, entry, Node::name), engines, exports);
  }

  /** See {@link #with(Domain)}. */
  public Services with(Engine entry) {
    return new Services(domains, nodes, put(engines, entry, Engine::name), exports);
  }

  /** Returns a copy with another export permission, without those that ended before {@code now}. */
  public Services with(Export entry, long now) {
    Stream<Export> valid = exports.stream().filter(old -> old.until() >= now);
    return new Services(
        domains, nodes, engines, Stream.concat(valid, Stream.of(entry)).distinct().toList());
  }
}
