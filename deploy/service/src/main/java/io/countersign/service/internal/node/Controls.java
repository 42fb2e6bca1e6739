package io.countersign.service.internal.node;

import io.countersign.coordinator.Admission;
import io.countersign.protocol.evidence.Ring;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.assessment.ServiceAssessment;
import io.countersign.service.internal.assessment.ServiceFacts;
import io.countersign.service.internal.assessment.State;
import io.countersign.service.internal.policy.Policy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/** The {@link LifeCycle} of a node: its stages, its policy, and sealing on silence. */
final class Controls implements LifeCycle {
  /** After a longer pause of the process, a call checks the heartbeats itself. */
  private static final long STALE_NANOS = Duration.ofMillis(500).toNanos();

  private final Ring ring;
  private final Stages<Unsealed> stages;
  private final FactSource facts;
  private final Consumer<Stages<Unsealed>.Attempt> unsealer;
  private final Runnable survey;
  private volatile long watched = System.nanoTime();

  /**
   * @param unsealer carries out an attempt on another thread
   * @param survey brings the facts about the store up to date
   */
  Controls(
      Ring ring,
      Stages<Unsealed> stages,
      FactSource facts,
      Consumer<Stages<Unsealed>.Attempt> unsealer,
      Runnable survey) {
    this.ring = ring;
    this.stages = stages;
    this.facts = facts;
    this.unsealer = unsealer;
    this.survey = survey;
  }

  /** Seals the service if its heartbeats have stopped. Call it several times a second. */
  void watch() {
    long now = System.nanoTime();
    Optional<String> why = facts.silence().get();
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
    ServiceAssessment found = ServiceAssessment.of(facts.of(view, /* withDualControl= */ false));
    return new Status(
        facts.node(),
        ring.services().domainOf(facts.node()).orElseThrow().name(),
        view.state().label(),
        found.obstacle().isEmpty(),
        found.reason(),
        view.request(),
        ring.sequence(),
        facts.policy().find().map(Policy::serial).orElse(0L),
        view.calls(),
        view.code());
  }

  @Override
  public ServiceFacts facts() {
    return facts.of(stages.view(), /* withDualControl= */ true);
  }

  @Override
  public ServiceFacts survey() {
    survey.run();
    return facts();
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
    return facts.policy().require();
  }

  @Override
  public <T> T withKeys(Function<Unsealed, T> action) {
    watchIfStale();
    return action.apply(stages.keys());
  }

  @Override
  public Admission admit() {
    watchIfStale();
    if (facts.age().isOverdue() && stages.view().state() == State.RUNNING) {
      throw new ServiceException(503, "no-policy", status().reason());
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
