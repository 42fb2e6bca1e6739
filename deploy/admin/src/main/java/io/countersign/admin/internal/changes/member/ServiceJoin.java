package io.countersign.admin.internal.changes.member;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.KeyDealing;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.key.KeyAddition;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.evidence.internal.form.Feature;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Adds services to a ring in one record, with their domain and, on a local ring, its unwrap key.
 */
final class ServiceJoin {
  private final RingUpdater updater;
  private final ServiceSettings settings;
  private final List<JoinRequest> services;
  private final boolean guards;
  private Optional<KeyDealing> dealing = Optional.empty();
  private Optional<Outcome> dealt = Optional.empty();

  /**
   * @param requests those of other roles are ignored
   * @param guards false if no service is to get a guard
   */
  ServiceJoin(
      RingUpdater updater, ServiceSettings settings, List<JoinRequest> requests, boolean guards) {
    this.updater = updater;
    this.settings = settings;
    this.services = requests.stream().filter(one -> one.role() == Role.SERVICE).toList();
    this.guards = guards;
  }

  private List<JoinRequest> newcomers() {
    return services.stream().filter(one -> updater.ring().party(one.name()).isEmpty()).toList();
  }

  /**
   * Makes sure that the domain will have its unwrap key.
   *
   * @param home the home directory of a local ring, whose devices can be given a missing key
   */
  void provideUnwrapKey(Optional<Path> home) throws IOException, InterruptedException {
    if (newcomers().isEmpty()) {
      return;
    }
    updater.requireVersion(Feature.POLICY.version());
    Ring ring = updater.ring();
    String key = settings.domain(ring).unwrapKey();
    var _ = settings.keys(ring); // A wrong --key is refused before any dealing.
    if (home.isPresent() && ring.key(key).isEmpty()) {
      dealing = Optional.of(KeyDealing.ofPurpose(updater, home.get(), key, Purposes.UNWRAP));
      dealt = Optional.of(dealing.get().deal(transcript -> {}));
    } else {
      settings.requireUnwrapKey(ring);
    }
  }

  /** Returns what an administrator should know before the change. */
  List<String> warnings() {
    Ring ring = updater.ring();
    List<String> lines = new ArrayList<>();
    for (JoinRequest request : newcomers()) {
      Services.Domain domain = settings.domain(ring);
      if (ring.servicesOf(domain.name()).size() + newcomers().size() > 1) {
        lines.add(
            "%s shares the keys of the domain %s only if all its services use one PostgreSQL database (--database-url)."
                .formatted(request.name(), domain.name()));
      }
      if (ServiceSettings.model(ring).isPresent() && !isGuarded(request)) {
        lines.add(request.name() + " gets no guard, so it stays unsealed when heartbeats stop.");
      }
    }
    return lines;
  }

  private boolean isGuarded(JoinRequest request) {
    return guards && !request.api().isEmpty();
  }

  /** Completes a change that adds the services' party entries. */
  RingChange addTo(RingChange change, Ring ring) {
    dealt.ifPresent(made ->
        KeyAddition.addLocking(change, made, settings.domain(ring).unwrapKey(), updater.session())
            .forEach(updater::progress));
    services.forEach(one -> settings.addTo(change, ring, one.name(), isGuarded(one)));
    return change;
  }

  /** Returns the result, after removing what a repeated command would not need. */
  ChangeResult endWith(ChangeResult result) throws IOException {
    return dealing.isPresent() ? dealing.get().endWith(result) : result;
  }
}
