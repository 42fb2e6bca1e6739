package io.countersign.service.internal.node;

import io.countersign.protocol.evidence.Ring;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.assessment.ServiceFacts;
import io.countersign.service.internal.policy.Policy;
import java.util.function.Function;

/**
 * The controls of a running service. Its methods write the audit entries of their acts, check no
 * rights, and refuse with a {@link ServiceException}. Thread-safe.
 */
public interface LifeCycle {
  Status status();

  /** Returns the facts as last gathered. */
  ServiceFacts facts();

  /** Reads the store first, which may wait for a database. */
  ServiceFacts survey();

  /** Asks the ring for the root key, and returns at once. {@link #status} shows the progress. */
  void unseal(String by);

  /** Wipes the keys. Running calls fail, and tokens are refused until the next unsealing. */
  void seal(String by);

  /** Serves applications again. It needs an unsealed service, as do the next two. */
  void start(String by);

  /** Refuses applications at once, and withholds the results of running calls. */
  void stop(String by);

  /** Refuses new calls of applications, and stops when the running ones have ended. */
  void quiesce(String by);

  /** Returns the verified configuration, which follows new records. */
  Ring ring();

  /** Returns the policy that the current record names. */
  Policy policy();

  /** Runs an operator's action. That needs an unsealed service, but not a running one. */
  <T> T withKeys(Function<Unsealed, T> action);

  /** Admits an application's call. */
  Admission admit();

  /** An application's call, for which {@link #quiesce} waits until it is closed. */
  interface Admission extends AutoCloseable {
    Unsealed unsealed();

    /** Refuses if the service was sealed or stopped meanwhile. Call it before a result leaves. */
    void confirm();

    /** Idempotent. */
    @Override
    void close();
  }
}
