package io.countersign.admin.internal.licences;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.session.Session;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.licence.Trust;
import java.util.List;

/**
 * A choice among a ring's keys of purpose {@code licence}.
 *
 * @param name one key, or empty for all
 */
public record LicenceKeys(String name) {
  /** Returns the named key, or else all of them. */
  private List<Ring.KeySet> all(Session session) {
    List<Ring.KeySet> keys =
        (name.isEmpty() ? session.ring().keys() : List.of(session.key(name)))
            .stream()
                .filter(key -> !key.deleted() && key.record().purposes().contains(Purposes.LICENCE))
                .toList();
    if (keys.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "ring %s has no key %sof purpose licence: add one with 'countersign key add releases --purpose licence'"
              .formatted(session.ring().name(), name.isEmpty() ? "" : name + " "));
    }
    return keys;
  }

  public Ring.KeySet one(Session session) {
    List<Ring.KeySet> keys = all(session);
    if (keys.size() > 1) {
      throw new AdminException(
          Reason.LOCAL,
          "the ring has several keys of purpose licence: choose one of %s with --key"
              .formatted(keys.stream().map(Ring.KeySet::name).toList()));
    }
    return keys.get(0);
  }

  /** Returns a trust file with these keys, for the named products or else for all. */
  public Trust trust(Session session, List<String> products) {
    String ring = session.ring().name();
    return Terms.checked(() ->
        new Trust(
            all(session).stream()
                .map(one -> new Trust.Issuer(one.publicKey(), ring, products))
                .toList(),
            List.of()));
  }
}
