package io.countersign.admin.internal.session;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.client.internal.RingAccess;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.policy.SigningRule;
import java.nio.file.Path;

/** The part of a session that signing files needs, which a CI job has too. */
public interface SigningSession extends AutoCloseable {
  Ring ring();

  RingAccess access();

  Listener listener();

  /** Returns the directory for pending requests whose output is not a file. */
  Path folder();

  /** Fetches the evidence of a signed request, unverified. */
  byte[] evidence(String id) throws InterruptedException;

  /** Returns a new reporter of one request's progress to the listener. */
  default RequestProgress requestProgress() {
    return new RequestProgress(listener()::progress);
  }

  /**
   * Returns the ring's key with that name.
   *
   * @throws AdminException if there is none
   */
  default Ring.KeySet key(String name) {
    return ring()
        .key(name)
        .orElseThrow(
            () ->
                new AdminException(
                    Reason.LOCAL,
                    "ring "
                        + ring().name()
                        + " has no key '"
                        + name
                        + "'; it has "
                        + ring().keys().stream().map(Ring.KeySet::name).toList()));
  }

  /** As {@link #key}, for a key that is to sign. */
  default Ring.KeySet signingKey(String name) {
    Ring.KeySet key = key(name);
    if (key.record().unwraps()) {
      throw new AdminException(Reason.REFUSED, SigningRule.neverSigns(name));
    }
    return key;
  }

  @Override
  void close();
}
