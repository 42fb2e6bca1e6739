package io.countersign.service.internal.node;

import io.countersign.protocol.evidence.Ring;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.policy.Policy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The {@link LifeCycle} of a node: its stages, its policy, and sealing on silence. */
final class Controls implements LifeCycle {
  /** After a longer pause of the process, a call checks the heartbeats itself. */
  private static final long STALE_NANOS = Duration.ofMillis(500).toNanos();

  private final String node;
  private final Ring ring;
  private final Stages<Unsealed> stages;
  private final PolicyInForce policy;
  private final Supplier<Optional<String>> silence;
  private final Supplier<Optional<String>> halted;
  private final Supplier<Optional<String>> unsaved;
  private final RecordAge age;
  private final Consumer<Stages<Unsealed>.Attempt> unsealer;
  private volatile long watched = System.nanoTime();

  /**
   * @param silence gives the reason why the service must be sealed, if any
   * @param halted gives the reason why the audit log takes no entries, if any
   * @param unsaved gives a warning about keys that no backup has, if any
   * @param unsealer carries out an attempt on another thread
   */
  Controls(
      String node,
      Ring ring,
      Stages<Unsealed> stages,
      PolicyInForce policy,
      Supplier<Optional<String>> silence,
      Supplier<Optional<String>> halted,
      Supplier<Optional<String>> unsaved,
      RecordAge age,
      Consumer<Stages<Unsealed>.Attempt> unsealer) {
    this.node = node;
    this.ring = ring;
    this.stages = stages;
    this.policy = policy;
    this.silence = silence;
    this.halted = halted;
    this.unsaved = unsaved;
    this.age = age;
    this.unsealer = unsealer;
  }

  /** Seals the service if its heartbeats have stopped. Call it several times a second. */
  void watch() {
    long now = System.nanoTime();
    Optional<String> why = silence.get();
    if (why.isPresent() && stages.findKeys().isPresent()) {
      stages.seal(why.get());
    }
    watched = now;
  }

  private void watchIfStale() {
    if (System.nanoTime() - watched > STALE_NANOS) {
      watch();
    }
  }

  @Override
  public Status status() {
    Stages.View view = stages.view();
    Optional<Policy> inForce = policy.find();
    Optional<String> obstacle = obstacle(view, inForce.isPresent());
    return new Status(
        node,
        ring.services().domainOf(node).orElseThrow().name(),
        view.state().label(),
        obstacle.isEmpty(),
        obstacle.or(age::warning).or(unsaved).orElse(""),
        view.request(),
        ring.sequence(),
        inForce.map(Policy::serial).orElse(0L),
        view.calls(),
        view.code());
  }

  /** Returns why applications are not served. */
  private Optional<String> obstacle(Stages.View view, boolean hasPolicy) {
    if (view.state() != State.RUNNING) {
      return Optional.of(view.reason());
    }
    if (!hasPolicy) {
      return Optional.of(policy.whyNone());
    }
    return halted.get().map(why -> why + ": free some space, or repair the disk").or(age::refusal);
  }

  @Override
  public void unseal(String by) {
    stages.unseal(by).ifPresent(unsealer);
  }

  @Override
  public void seal(String by) {
    stages.seal("by " + by);
  }

  @Override
  public void start(String by) {
    stages.move(State.RUNNING, by);
  }

  @Override
  public void stop(String by) {
    stages.move(State.STOPPED, by);
  }

  @Override
  public void quiesce(String by) {
    stages.move(State.QUIESCING, by);
  }

  @Override
  public Ring ring() {
    return ring;
  }

  @Override
  public Policy policy() {
    return policy.require();
  }

  @Override
  public <T> T withKeys(Function<Unsealed, T> action) {
    watchIfStale();
    return action.apply(stages.keys());
  }

  @Override
  public Admission admit() {
    watchIfStale();
    Optional<String> unconfirmed = age.refusal();
    if (unconfirmed.isPresent() && stages.view().state() == State.RUNNING) {
      throw new ServiceException(503, "no-policy", unconfirmed.get());
    }
    Unsealed unsealed = stages.admit();
    AtomicBoolean closed = new AtomicBoolean();
    return new Admission() {
      @Override
      public Unsealed unsealed() {
        return unsealed;
      }

      @Override
      public void confirm() {
        watchIfStale();
        stages.confirm(unsealed);
      }

      @Override
      public void close() {
        if (!closed.getAndSet(true)) {
          stages.leave();
        }
      }
    };
  }
}
