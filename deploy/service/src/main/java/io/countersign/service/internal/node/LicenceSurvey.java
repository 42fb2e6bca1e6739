package io.countersign.service.internal.node;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.service.internal.assessment.ServiceFacts;
import io.countersign.service.internal.keys.KeyException;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.link.Catalogue;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StorageException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches which of a crypto service's published statements, such as licences to install a package,
 * expire soon or have expired. So a health check never waits for the storage. Thread-safe.
 */
final class LicenceSurvey {
  private static final Logger LOG = LoggerFactory.getLogger(LicenceSurvey.class);

  private volatile List<ServiceFacts.Ending> ending = List.of();

  List<ServiceFacts.Ending> ending() {
    return ending;
  }

  /** Reads the store. A sealed service or a failure keeps the last result. */
  void run(Optional<KeyServer> keys, Optional<Policy> policy, Instant now) {
    if (keys.isEmpty() || policy.isEmpty()) {
      return;
    }
    try {
      Storage rows = keys.get().rows(Catalogue.OWNER);
      ending =
          policy.get().products().stream()
              .flatMap(product -> Catalogue.ending(rows, product.name(), now).stream())
              .map(one -> new ServiceFacts.Ending(one, one.until() <= now.getEpochSecond()))
              .toList();
    } catch (StorageException | KeyException | EvidenceException e) {
      LOG.warn("cannot read the published releases: {}", e.getMessage());
    }
  }
}
