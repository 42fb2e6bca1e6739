package io.countersign.admin.internal.session;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.client.internal.RingAccess;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.internal.policy.SigningRule;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The part of a session that signing files needs, which a CI job has too. */
public interface SigningSession extends AutoCloseable {
  String MAIN_KEY = "main";

  Ring ring();

  RingAccess access();

  Listener listener();

  /** Returns the directory for pending requests whose output is not a file. */
  Path folder();

  /** Fetches the evidence of a signed request, unverified. */
  byte[] evidence(String id) throws InterruptedException;

  EvidenceFetcher evidenceFetcher();

  /** Returns the whole id of one of this requester's requests. */
  String requestId(String typed) throws InterruptedException;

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
        .orElseThrow(() ->
            new AdminException(
                Reason.LOCAL,
                "ring "
                    + ring().name()
                    + " has no key '"
                    + name
                    + "'; it has "
                    + ring().keys().stream().map(Ring.KeySet::name).toList()));
  }

  /** Returns the key to sign with if none is named: main, or else the only document key. */
  default String defaultKey() {
    List<String> documents =
        ring().keys().stream()
            .filter(key -> key.record().purposes().contains(Purposes.DOCUMENT))
            .map(Ring.KeySet::name)
            .toList();
    return ring().key(MAIN_KEY).isEmpty() && documents.size() == 1 ? documents.get(0) : MAIN_KEY;
  }

  /** Returns the only key that is limited to a format's group, unless main takes that format. */
  default String defaultKey(FormatGroup group) {
    return defaultKey(ring(), group).orElseGet(this::defaultKey);
  }

  /** Returns the only key that is limited to a group, or nothing if main takes that group. */
  static Optional<String> defaultKey(Ring ring, FormatGroup group) {
    Function<String, Optional<FormatGroup>> limit =
        key -> FileLimits.of(ring.policy().limits(key)).map(FileLimits::group);
    List<String> keys =
        ring.keys().stream().filter(key -> !key.deleted()).map(Ring.KeySet::name).toList();
    List<String> fitting =
        keys.stream().filter(key -> limit.apply(key).equals(Optional.of(group))).toList();
    boolean mainFits = keys.contains(MAIN_KEY) && limit.apply(MAIN_KEY).orElse(group) == group;
    return mainFits || fitting.size() != 1 ? Optional.empty() : Optional.of(fitting.get(0));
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
