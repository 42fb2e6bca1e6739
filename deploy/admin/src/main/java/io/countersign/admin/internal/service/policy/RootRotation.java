package io.countersign.admin.internal.service.policy;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.service.ServiceHealth;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
    updater.requireVersion(DomainRoots.READER_VERSION);
    return updater.apply(
        ring -> EngineChanges.put(ring, DomainRoots.rotation(domain, version)),
        List.of(
            "The services of "
                + domain.name()
                + " seal themselves, and serve nothing until they are unsealed."),
        "the root key of %s has version %d: unseal its services, back up their store, and run this with --finish"
            .formatted(domain.name(), version));
  }

  /**
   * Retires all versions but the current one, unless a service says that this may lose data.
   *
   * @param trust the certificates of services on other machines
   * @param losing the domain whose data may be lost, or empty
   */
  public static ChangeResult finish(
      RingUpdater updater, String domainName, @Nullable Path trust, String losing)
      throws IOException, InterruptedException {
    Services.Domain domain = Names.domain(updater.ring(), domainName);
    int version = DomainRoots.version(updater.ring().services(), domain);
    if (version == 1) {
      throw Names.refused("the root key of " + domain.name() + " was never rotated: omit --finish");
    }
    List<String> risks =
        DomainRoots.minVersion(updater.ring().services(), domain) < version
            ? risks(updater, domain, trust, version)
            : List.of();
    if (!risks.isEmpty()) {
      List<String> lines = new ArrayList<>(risks);
      lines.add(0, "this may lose data of domain %s for good".formatted(domain.name()));
      if (!losing.equals(domain.name())) {
        throw Names.refused(
            String.join(". ", lines) + ". To accept the loss, add --lose-data " + domain.name());
      }
      lines.forEach(updater::progress);
    }
    return updater.apply(
        ring -> EngineChanges.put(ring, DomainRoots.retirement(domain, version)),
        List.of(
            "Data keys from before the rotation then exist only in the store and its backups. This cannot be undone.",
            "If the store was ever lost or restored, it may lack keys of data that nobody has read since. Such a signature or MAC then no longer verifies, and such a ciphertext opens only with 'retired-roots = all' for its label in the policy."),
        "the root keys of %s before version %d are retired".formatted(domain.name(), version));
  }

  private static List<String> risks(
      RingUpdater updater, Services.Domain domain, @Nullable Path trust, int version)
      throws InterruptedException {
    List<Ring.Party> services = updater.ring().servicesOf(domain.name());
    if (services.isEmpty()) {
      return List.of("It has no service that could tell: add one, and unseal it");
    }
    List<String> risks = new ArrayList<>();
    for (Ring.Party service : services) {
      ServiceHealth.beforeFinish(updater.folder(), service.name(), trust, version)
          .forEach(risk -> risks.add("The " + risk.subject() + ": " + risk.sentence()));
    }
    return List.copyOf(risks);
  }
}
