package io.countersign.deploy.cli.internal.release;

import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import java.util.List;
import picocli.CommandLine.Option;

/** Chooses among a ring's keys of purpose {@code licence}. */
final class LicenceKeyOption {
  @Option(
      names = "--key",
      paramLabel = "NAME",
      description = "Name of the key of purpose licence, if the ring has several.")
  private String name = "";

  /** Returns the named key, or else all of them. */
  List<Ring.KeySet> all(Session session) {
    List<Ring.KeySet> keys =
        (name.isEmpty() ? session.ring().keys() : List.of(session.key(name)))
            .stream()
                .filter(key -> !key.deleted() && key.record().purposes().contains(Purposes.LICENCE))
                .toList();
    if (keys.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "ring %s has no key %sof purpose licence: add one with 'countersign admin add-key releases --purpose licence'"
              .formatted(session.ring().name(), name.isEmpty() ? "" : name + " "));
    }
    return keys;
  }

  Ring.KeySet one(Session session) {
    List<Ring.KeySet> keys = all(session);
    if (keys.size() > 1) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "the ring has several keys of purpose licence: choose one of %s with --key"
              .formatted(keys.stream().map(Ring.KeySet::name).toList()));
    }
    return keys.get(0);
  }
}
