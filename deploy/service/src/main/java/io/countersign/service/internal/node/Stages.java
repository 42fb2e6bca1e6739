package io.countersign.service.internal.node;

import io.countersign.protocol.log.LogEntry;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.assessment.State;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transitions between the {@link State}s, and the count of running calls. Each act is logged
 * before it takes effect, except sealing, which must not wait for a disk. Thread-safe.
 *
 * @param <K> the keys that an unsealed service holds
 */
final class Stages<K> {
  private static final Logger LOG = LoggerFactory.getLogger(Stages.class);

  private final Consumer<LogEntry> log;
  private final Consumer<K> wipe;

  /** Held while an act is logged. Calls and sealing never wait for it. */
  private final Object acting = new Object();

  private State state = State.SEALED;
  private String reason = "the service has started";
  private boolean revoked;
  private String request = "";
  private String code = Status.NONE;
  private @Nullable Attempt attempt;
  private @Nullable K keys;
  private int calls;

  /**
   * A consistent view.
   *
   * @param reason why the service is sealed, or what its unsealing waits for
   */
  record View(
      State state, String reason, String request, int calls, String code, boolean revoked) {}

  Stages(Consumer<LogEntry> log, Consumer<K> wipe) {
    this.log = log;
    this.wipe = wipe;
  }

  synchronized View view() {
    return new View(state, reason, request, calls, code, revoked);
  }

  /** Begins to unseal. Returns nothing if the service is not sealed. */
  Optional<Attempt> unseal(String by) {
    synchronized (acting) {
      if (view().state() != State.SEALED) {
        return Optional.empty();
      }
      log.accept(LogEntry.of("unseal-asked", Map.of("by", by)));
      synchronized (this) {
        enter(State.UNSEALING, "preparing the request");
        attempt = new Attempt();
        return Optional.of(attempt);
      }
    }
  }

  /** One attempt to unseal. Sealing ends it, and from then on it has no effect. */
  final class Attempt {
    @SuppressWarnings("ReferenceEquality")
    boolean isCurrent() {
      synchronized (Stages.this) {
        return attempt == this;
      }
    }

    void waits(String id, String forWhat) {
      synchronized (Stages.this) {
        if (isCurrent()) {
          request = id;
          reason = forWhat;
        }
      }
    }

    /** Takes the keys, and wipes them if the attempt has ended. */
    void succeeds(K opened) {
      synchronized (Stages.this) {
        if (isCurrent()) {
          enter(State.RUNNING, "");
          keys = opened;
          LOG.info("the service is unsealed");
          return;
        }
      }
      wipe.accept(opened);
    }

    void fails(String why) {
      fails(Status.UNSEAL_FAILED, why);
    }

    void fails(String failure, String why) {
      synchronized (Stages.this) {
        if (!isCurrent()) {
          return;
        }
        enter(State.SEALED, "unsealing failed: " + why);
        code = failure;
      }
      noteSealed("unsealing failed: " + why);
    }
  }

  /** Seals a service whose requests the ring refuses, so that unsealing it would not help. */
  void sealRevoked() {
    synchronized (this) {
      revoked = true;
    }
    seal("a coordinator reports that the ring has revoked or replaced this service");
  }

  private void enter(State next, String why) {
    state = next;
    reason = why;
    code = Status.NONE;
    request = "";
    attempt = null;
  }

  void seal(String why) {
    K held;
    synchronized (this) {
      if (state == State.SEALED) {
        return;
      }
      enter(State.SEALED, why);
      held = keys;
      keys = null;
    }
    if (held != null) {
      wipe.accept(held);
    }
    noteSealed(why);
  }

  private void noteSealed(String why) {
    LOG.warn("the service is sealed: {}", why);
    try {
      log.accept(LogEntry.of("service-sealed", Map.of("reason", why)));
    } catch (ServiceException e) {
      LOG.error("the audit log lacks this sealing: {}", e.detail());
    }
  }

  /** Moves an unsealed service to RUNNING, QUIESCING or STOPPED. */
  void move(State next, String by) {
    synchronized (acting) {
      var _ = keys();
      log.accept(LogEntry.of("service-" + next.label(), Map.of("by", by)));
      synchronized (this) {
        if (state.isUnsealed() && !(next == State.QUIESCING && state == State.STOPPED)) {
          state = next;
          stopIfDrained();
        }
      }
    }
  }

  private void stopIfDrained() {
    if (state == State.QUIESCING && calls == 0) {
      state = State.STOPPED;
    }
  }

  synchronized Optional<K> findKeys() {
    return Optional.ofNullable(keys);
  }

  synchronized K keys() {
    return findKeys().orElseThrow(this::unavailable);
  }

  /** Admits an application's call, which must end with {@link #leave}. */
  synchronized K admit() {
    if (state != State.RUNNING) {
      throw unavailable();
    }
    calls++;
    return keys();
  }

  /** Checks that the service was neither sealed nor stopped while a call used these keys. */
  @SuppressWarnings("ReferenceEquality")
  synchronized void confirm(K used) {
    if (keys != used || state == State.STOPPED) {
      throw unavailable();
    }
  }

  synchronized void leave() {
    calls--;
    stopIfDrained();
  }

  private ServiceException unavailable() {
    return switch (state) {
      case RUNNING ->
          new ServiceException(503, "sealed", "the service was sealed during the call: try again");
      case SEALED, UNSEALING ->
          new ServiceException(
              503,
              "sealed",
              "the service is %s (%s): see 'countersign service status'"
                  .formatted(state.label(), reason));
      case QUIESCING, STOPPED ->
          new ServiceException(
              503,
              "stopped",
              "the service is %s: run 'countersign service start'".formatted(state.label()));
    };
  }
}
