package io.countersign.service.internal.admin;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.policy.DualControl;
import io.countersign.service.internal.policy.KeyQuery;
import io.countersign.service.internal.policy.Policy;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;

/** The imports of keys. An approval covers one wrapped key, as one numbered import into a label. */
final class Imports {
  private final Supplier<Policy> policy;
  private final KeyActs keys;

  Imports(Supplier<Policy> policy, KeyActs keys) {
    this.policy = policy;
    this.keys = keys;
  }

  synchronized Calls.Key put(Calls.Import given, String by) {
    if (!policy.get().labels().containsKey(given.label())) {
      throw new ServiceException(
          404,
          "not-found",
          "the policy has no such label: see 'countersign service policy --show'");
    }
    long earlier =
        keys.list(new KeyQuery(Map.of())).keys().stream()
            .filter(key -> key.imported() && key.label().equals(given.label()))
            .count();
    // The plain hash of the file lets approvers compare it with the supplier's.
    String entry =
        given.label()
            + " import "
            + (earlier + 1)
            + " "
            + Octets.of(given.jwe().getBytes(StandardCharsets.UTF_8)).sha256().hex();
    if (!policy.get().dualControl().allows(DualControl.Subject.IMPORTS, entry)) {
      throw ServiceException.denied(
          "the ring has not approved this import: add \"%s\" to 'imports' in the policy's dual-control, and repeat it"
              .formatted(entry));
    }
    return keys.put(given, by);
  }
}
