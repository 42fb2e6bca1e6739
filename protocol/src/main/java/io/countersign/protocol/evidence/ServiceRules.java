package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingSuccession.require;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The rules for a record's {@link Services}. They keep domains apart, keep services away from the
 * admin key, and forbid the return of an older policy.
 */
final class ServiceRules {

  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
  private static final Pattern PUBLIC_KEY = Pattern.compile("[0-9a-f]{64,4096}");

  private ServiceRules() {}

  /** Checks one record on its own. */
  static void check(RingView ring) {
    Services services = ring.policy.services();
    requireNames("domain", services.domains(), Services.Domain::name);
    requireNames("service", services.nodes(), Services.Node::name);
    requireNames("engine", services.engines(), Services.Engine::name);
    Set<String> unwrapKeys = new HashSet<>();
    for (Services.Domain domain : services.domains()) {
      checkDomain(ring, domain);
      require(
          unwrapKeys.add(domain.unwrapKey()),
          "two domains have the unwrap key " + domain.unwrapKey() + ": give each its own");
    }
    for (Ring.Party party : ring.parties.values()) {
      require(
          party.role() != Role.SERVICE || services.domainOf(party.name()).isPresent(),
          "the service " + party.name() + " needs a domain");
    }
    Map<String, Boolean> testKeys = new HashMap<>();
    services.nodes().forEach(node -> checkNode(ring, node, testKeys));
    Set<String> fingerprints = new HashSet<>();
    for (Services.Engine engine : services.engines()) {
      checkEngine(services, engine);
      require(
          fingerprints.add(engine.fingerprint()),
          "the engine %s has the fingerprint of another, and no engine is enrolled twice"
              .formatted(engine.name()));
    }
    services.exports().forEach(export -> checkExport(services, export));
  }

  /** Checks a record and what it changes. */
  static void check(RingView before, RingView next) {
    check(next);
    Services was = before.policy.services();
    Services is = next.policy.services();
    was.domains().forEach(domain -> checkChange(domain, is.domain(domain.name())));
    for (Services.Node node : was.nodes()) {
      require(
          is.nodes().contains(node), "it moves the service " + node.name() + " from its domain");
    }
    for (Services.Engine old : was.engines()) {

      require(
          is.engines().contains(old) || is.engines().contains(old.removedNow()),
          "it changes the engine %s, which can only be removed, and only for good"
              .formatted(old.name()));
    }
  }

  private static void checkChange(Services.Domain was, Optional<Services.Domain> next) {
    String name = was.name();
    require(next.isPresent(), "it drops the domain " + name);
    Services.Domain is = next.orElseThrow();
    require(is.test() == was.test(), "the domain " + name + " never changes between live and test");
    require(
        is.unwrapKey().equals(was.unwrapKey()),
        "it gives the domain " + name + " another unwrap key, which could not open its root key");
    require(
        is.equals(was) || is.policySerial() > was.policySerial(),
        "the policy of %s has serial %d, and a new one needs a higher serial, not %d"
            .formatted(name, was.policySerial(), is.policySerial()));
  }

  private static void checkDomain(RingView ring, Services.Domain domain) {
    require(
        unwraps(ring, domain.unwrapKey()),
        "the domain %s needs a key of purpose unwrap, and '%s' is not one"
            .formatted(domain.name(), Name.printable(domain.unwrapKey())));
    require(
        domain.policyHash().isEmpty()
            ? domain.policySerial() == 0
            : domain.policySerial() > 0 && HASH.matcher(domain.policyHash()).matches(),
        "the policy of " + domain.name() + " needs a SHA-256 hash and a positive serial");
  }

  /**
   * @param testKeys for each ring key seen so far, whether a test domain uses it
   */
  private static void checkNode(RingView ring, Services.Node node, Map<String, Boolean> testKeys) {
    String name = node.name();
    require(ring.hasRole(name, Role.SERVICE), "the ring has no service " + name);
    Services.Domain domain = domain(ring.policy.services(), node.domain());
    require(
        ring.revokes(name) || !Objects.requireNonNull(ring.keys.get(domain.unwrapKey())).deleted(),
        "without the key %s, the service %s could never open its data keys again: revoke the service first"
            .formatted(domain.unwrapKey(), name));
    Optional<AccessPolicy.Requester> rights = ring.policy.requester(name);
    require(
        rights.isPresent(), "the service " + name + " needs a list of the keys that it may use");
    for (String key : rights.orElseThrow().keys()) {
      require(!key.equals(RingRecord.SWA), "the service " + name + " may never use the admin key");
      require(
          key.equals(domain.unwrapKey()) || !unwraps(ring, key),
          "the service %s may use no unwrap key but that of its domain, %s"
              .formatted(name, domain.unwrapKey()));
      require(
          ring.revokes(name) || testKeys.computeIfAbsent(key, k -> domain.test()) == domain.test(),
          "a live and a test domain would share the key " + key + ": give each its own");
    }
  }

  private static void checkEngine(Services services, Services.Engine engine) {
    domain(services, engine.domain());
    require(
        List.of(Services.Engine.SOFTWARE, Services.Engine.PKCS11).contains(engine.kind()),
        "the engine " + engine.name() + " must be of kind software or pkcs11");
    require(
        HASH.matcher(engine.fingerprint()).matches(),
        "the fingerprint of %s must be 64 hex digits".formatted(engine.name()));
  }

  private static void checkExport(Services services, Services.Export export) {
    domain(services, export.domain());
    require(
        LABEL.matcher(export.label()).matches() && export.version() > 0,
        "an export needs a label of 1 to 64 letters, digits, '.', '_' and '-', and a version from 1");
    require(
        PUBLIC_KEY.matcher(export.recipient()).matches()
            && export.recipient().length() % 2 == 0
            && export.until() > 0
            && export.until() <= SigningRequest.LAST_SECOND,
        "the export of " + export.label() + " needs a recipient's public key and an end");
  }

  private static Services.Domain domain(Services services, String name) {
    Optional<Services.Domain> domain = services.domain(name);
    require(domain.isPresent(), "the ring has no domain '" + Name.printable(name) + "'");
    return domain.orElseThrow();
  }

  private static boolean unwraps(RingView ring, String name) {
    Ring.KeySet key = ring.keys.get(name);
    return key != null && key.record().unwraps();
  }

  private static <T> void requireNames(String what, List<T> entries, Function<T, String> name) {
    Set<String> seen = new HashSet<>();
    for (T entry : entries) {
      String one = Name.require(what, name.apply(entry));
      require(seen.add(one), "the " + what + " " + one + " is listed twice");
    }
  }
}
