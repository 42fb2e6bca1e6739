package io.countersign.admin.internal.changes.key;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.Signatures;
import io.countersign.admin.internal.session.Session;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.limits.LimitTerms;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.List;

/**
 * A change of what a key may sign. The key signs its own {@link KeyRevision}, and the admin key
 * then signs a record that contains it.
 *
 * @param digestOnly false if a document key is to sign only content that its devices inspect
 */
public record PurposeChange(String name, Purposes purposes, boolean digestOnly) {
  public ChangeResult apply(RingUpdater updater) throws IOException, InterruptedException {
    Session session = updater.session();
    Ring.KeySet key = session.key(name);
    KeyRevision revision = revision(key);
    String done = "key " + name + " is for " + describe(revision.record());
    if (!revision.changesKey()) {
      return updater.apply(RingChange::of, done);
    }
    requireFitsLimits(updater.ring().policy().limits(name), purposes);
    updater.requireVersion(revision.record().v());
    updater.confirm(
        List.of(
            "Key %s is for %s. It will be for %s."
                .formatted(name, describe(key.record()), describe(revision.record())),
            "Open requests that it no longer allows will be refused."));
    Signatures signatures = updater.signatures();
    try {
      Octets signature =
          signatures.obtain(
              signatures.agreement(
                  name, revision.title(), revision.unsigned().octets(), revision.algorithm()));
      return updater.apply(ring -> RingChange.of(ring).reviseKey(revision, signature), done);
    } catch (Signatures.Unsigned e) {
      return updater.result(e);
    }
  }

  /** Refuses before the key's approvers are asked what the record would be refused for. */
  private static void requireFitsLimits(AccessPolicy.Limits limits, Purposes purposes) {
    if (!limits.isEmpty()) {
      LimitTerms.problem(limits, purposes.names())
          .ifPresent(problem -> {
            throw new AdminException(Reason.REFUSED, problem);
          });
    }
  }

  private KeyRevision revision(Ring.KeySet key) {
    try {
      return KeyRevision.of(key, purposes, digestOnly);
    } catch (EvidenceException e) {
      throw new AdminException(Reason.REFUSED, String.valueOf(e.getMessage()));
    }
  }

  private static String describe(KeyRecord key) {
    if (!key.purposes().contains(Purposes.DOCUMENT)) {
      return key.purposes().toString();
    }
    return key.purposes()
        + (key.signsAnything()
            ? " (any bytes, so also certificates and tokens)"
            : " (restricted to content that its devices inspect)");
  }
}
