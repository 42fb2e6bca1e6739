package io.countersign.admin.internal.changes.member;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The domain and ring keys of a new service, and their record entries. Empty means the default.
 *
 * @param test true for a domain that shares nothing with a live one
 * @param keys the ring keys that it may ask to sign
 */
public record ServiceSettings(String domain, boolean test, String unwrapKey, List<String> keys) {

  /** Returns the settings for a service of the default live domain. */
  static ServiceSettings withKeys(List<String> keys) {
    return new ServiceSettings("", false, "", keys);
  }

  boolean isGiven() {
    return !domain.isEmpty() || test || !unwrapKey.isEmpty() || !keys.isEmpty();
  }

  /** Returns the domain as the ring has it, or as it is to be created. */
  Services.Domain domain(Ring ring) {
    String name = !domain.isEmpty() ? domain : test ? "test" : "main";
    Optional<Services.Domain> known = ring.services().domain(name);
    if (known.isEmpty()) {
      String key = unwrapKey.isEmpty() ? "unwrap-" + name : unwrapKey;
      if (!Name.isValid(name) || !Name.isValid(key)) {
        throw new AdminException(
            Reason.LOCAL,
            "the names of a domain and its unwrap key have 1 to 32 of a-z, 0-9 and '-', got '%s' and '%s'"
                .formatted(Name.printable(name), Name.printable(key)));
      }
      return new Services.Domain(name, test, key, "", 0);
    }
    if (test && !known.get().test()) {
      throw new AdminException(
          Reason.REFUSED, name + " is a live domain, and stays one: choose another --domain");
    }
    if (!unwrapKey.isEmpty() && !unwrapKey.equals(known.get().unwrapKey())) {
      throw new AdminException(
          Reason.REFUSED,
          "the domain %s keeps its unwrap key %s: leave out --unwrap-key"
              .formatted(name, known.get().unwrapKey()));
    }
    return known.get();
  }

  /** Returns the ring keys of a new service, including the unwrap key. */
  List<String> keys(Ring ring) {
    Services.Domain joined = domain(ring);
    Stream<String> signing =
        keys.isEmpty()
            ? ring.servicesOf(joined.name()).stream()
                .limit(1)
                .flatMap(other -> ring.policy().requester(other.name()).stream())
                .flatMap(rights -> rights.keys().stream())
            : keys.stream().map(key -> known(ring, key.strip()));
    return Stream.concat(signing, Stream.of(joined.unwrapKey())).distinct().sorted().toList();
  }

  private static String known(Ring ring, String key) {
    if (!hasKey(ring, key)) {
      throw new AdminException(
          Reason.LOCAL,
          "ring %s has no key '%s': see 'countersign member list'"
              .formatted(ring.name(), Name.printable(key)));
    }
    return key;
  }

  static boolean hasKey(Ring ring, String key) {
    return ring.key(key).filter(one -> !one.deleted()).isPresent();
  }

  /** Refuses unless the ring has the domain's unwrap key. */
  public void requireUnwrapKey(Ring ring) {
    String key = domain(ring).unwrapKey();
    if (ring.key(key).filter(one -> !one.deleted() && one.record().unwraps()).isEmpty()) {
      throw new AdminException(
          Reason.REFUSED,
          "the ring has no key %s of purpose unwrap: add it with 'countersign key add %1$s --purpose unwrap', or name another with --unwrap-key"
              .formatted(key));
    }
  }

  /**
   * Gives a service that a change adds its domain and rights.
   *
   * @param guarded true if it is to depend on the heartbeat sources, as the devices do
   */
  public void addTo(RingChange change, Ring ring, String service, boolean guarded) {
    if (ring.party(service).isPresent()) {
      String has = ring.services().domainOf(service).orElseThrow().name();
      if (!domain.isEmpty() && !domain.equals(has)) {
        throw new AdminException(
            Reason.REFUSED,
            service + " stays in the domain " + has + ": add a service with another name");
      }
      return;
    }
    Services.Domain joined = domain(ring);
    change.policy(policy ->
        policy
            .with(new AccessPolicy.Requester(service, "", keys(ring)))
            .services(all -> all.with(joined).with(new Services.Node(service, joined.name()))));
    if (ring.services().domain(joined.name()).isEmpty()) {
      change.policy(policy -> policy.services(all -> all.with(DomainRoots.entry(joined))));
    }
    if (guarded) {
      model(ring).ifPresent(like -> change.guard(guard(service, like)));
    }
  }

  /** Returns the guard from which a service takes its heartbeat sources and limit. */
  static Optional<GuardPolicy> model(Ring ring) {
    return ring.record().guards().stream().filter(one -> !ring.revokes(one.device())).findFirst();
  }

  private static GuardPolicy guard(String service, GuardPolicy like) {
    return GuardPolicy.of(
        service,
        new HeartbeatPolicy(
            like.need(), like.sources(), like.heartbeat().disarmAfter(), HeartbeatPolicy.NEVER));
  }
}
