package io.countersign.admin.internal.servicepolicy;

import io.countersign.admin.internal.change.ChangeResult;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.policy.Names;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import java.io.IOException;
import java.util.List;

/**
 * The two records of a rotation of a domain's root key. Either can be repeated until it is done.
 */
public final class RootRotation {
  private RootRotation() {}

  /** Makes the next version current. It refuses while an earlier rotation is unfinished. */
  public static ChangeResult begin(RingUpdater updater, String domainName)
      throws IOException, InterruptedException {
    Services.Domain domain = Names.domain(updater.ring(), domainName);
    int version = DomainRoots.minVersion(updater.ring().services(), domain) + 1;
    int current = DomainRoots.version(updater.ring().services(), domain);
    if (current >= version
        && updater
            .beforeLastDraft()
            .filter(before -> DomainRoots.version(before.policy().services(), domain) < current)
            .isEmpty()) {
      throw Names.refused(
          "nothing was rotated, because the rotation of %1$s to version %2$d is unfinished: unseal its services, back them up, run this with --finish, and then rotate again"
              .formatted(domain.name(), current));
    }
    updater.requireVersion(DomainRoots.READER_VERSION, "earlier releases cannot rotate a root key");
    return updater.apply(
        ring -> EngineChanges.put(ring, DomainRoots.rotation(domain, version)),
        List.of(
            "The services of "
                + domain.name()
                + " seal themselves, and serve nothing until they are unsealed."),
        "the root key of %s has version %d: unseal its services, back up their store, and run this with --finish"
            .formatted(domain.name(), version));
  }

  /** Retires all versions but the current one. */
  public static ChangeResult finish(RingUpdater updater, String domainName)
      throws IOException, InterruptedException {
    Services.Domain domain = Names.domain(updater.ring(), domainName);
    int version = DomainRoots.version(updater.ring().services(), domain);
    if (version == 1) {
      throw Names.refused("the root key of " + domain.name() + " was never rotated: omit --finish");
    }
    return updater.apply(
        ring -> EngineChanges.put(ring, DomainRoots.retirement(domain, version)),
        List.of(
            "Data keys from before the rotation then exist only in the store and its backups. Unseal and back up first: this cannot be undone.",
            "If the store was ever lost or restored, it may lack keys of data that nobody has read since. Such a signature or MAC then no longer verifies, and such a ciphertext opens only with 'retired-roots = all' for its label in the policy."),
        "the root keys of %s before version %d are retired".formatted(domain.name(), version));
  }
}
