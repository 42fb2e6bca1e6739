package io.countersign.deploy.testkit;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.testkit.RingTestKit.Step;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops the nodes, and carries their messages. None is delivered while a thread holds
 * this object's lock, which no actor takes.
 */
final class Network {
  private static final Map<Class<?>, Step> STEPS =
      Map.ofEntries(
          Map.entry(AgentProtocol.AskApproval.class, Step.APPROVE),
          Map.entry(AgentProtocol.Approved.class, Step.APPROVED),
          Map.entry(DeviceProtocol.Prepare.class, Step.VOTE),
          Map.entry(DeviceProtocol.Voted.class, Step.VOTED),
          Map.entry(DeviceProtocol.SignPartially.class, Step.SIGN),
          Map.entry(DeviceProtocol.SignHop.class, Step.SIGN),
          Map.entry(DeviceProtocol.PartiallySigned.class, Step.SIGNED),
          Map.entry(DeviceProtocol.HopSigned.class, Step.SIGNED));

  private record Trigger(Step step, Consumer<String> action, CompletableFuture<String> done) {}

  private static final class Node {
    final EnvelopeOpener wiretap;

    /**
     * The node's incarnation, which grows at each start and stop. Messages of an earlier one are
     * dropped.
     */
    volatile int life;

    volatile boolean cut;
    @Nullable RunningNode<?> running;

    Node(EnvelopeOpener wiretap) {
      this.wiretap = wiretap;
    }
  }

  /**
   * Delivers messages on one thread, which ends when idle. It is not one of Akka's, because a
   * test's actions block.
   */
  private final Executor carrier =
      new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

  private final ActorSystem<?> system;
  private final NodeBehaviors behaviors;
  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final List<Trigger> triggers = new ArrayList<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private @Nullable ActorRef<CoordinatorCommand> coordinator;

  Network(ActorSystem<?> system, RingKeys keys, NodeBehaviors behaviors) {
    this.system = system;
    this.behaviors = behaviors;
    Set<Role> senders = Set.of(Role.COORDINATOR, Role.DEVICE, Role.AGENTS);
    FixtureRing known = keys.fixture();
    for (String name : keys.nodes()) {
      nodes.put(
          name,
          new Node(
              new EnvelopeOpener(
                  name, known.ring(), senders, known.agreement(name), Clock.systemUTC())));
    }
  }

  private Node node(String name) {
    Node node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException(
          "the ring has no node " + name + ": use one of " + nodes.keySet());
    }
    return node;
  }

  synchronized void stop(String name) {
    Node node = node(name);
    if (node.running != null) {
      node.running.stop();
      node.running = null;
      node.life++;
    }
  }

  synchronized void cut(String name) {
    node(name).cut = true;
  }

  synchronized void bringBack(String name) {
    Node node = node(name);
    node.cut = false;
    if (node.running == null) {
      try {
        node.running = start(name, ++node.life);
      } catch (IOException e) {
        throw new UncheckedIOException(name + " cannot start: " + e.getMessage(), e);
      }
    }
  }

  private RunningNode<?> start(String name, int life) throws IOException {
    Outbox outbox = (to, envelope) -> send(name, life, to, envelope);
    Consumer<String> failed = cause -> failures.add(name + " failed: " + cause);
    String actor = name + "-life-" + life;
    if (!name.equals(RingKeys.COORDINATOR)) {
      return new RunningNode<>(
          system, actor, behaviors.member(name, outbox), envelope -> envelope, failed);
    }
    var started =
        new RunningNode<>(
            system,
            actor,
            behaviors.coordinator(outbox),
            CoordinatorCommand.FromNetwork::new,
            failed);
    coordinator = started.actor();
    return started;
  }

  /** Returns the coordinator, unless it is stopped. */
  synchronized Optional<ActorRef<CoordinatorCommand>> coordinator() {
    return node(RingKeys.COORDINATOR).running == null
        ? Optional.empty()
        : Optional.ofNullable(coordinator);
  }

  synchronized Future<String> at(Step step, Consumer<String> action) {
    var trigger = new Trigger(step, action, new CompletableFuture<>());
    triggers.add(trigger);
    return trigger.done();
  }

  /** Returns the nodes and actions that failed, and the actions that still wait. */
  synchronized List<String> problems() {
    List<String> all = new ArrayList<>(failures);
    triggers.forEach(trigger -> all.add("the action at " + trigger.step() + " never ran"));
    return all;
  }

  private void send(String from, int life, String to, SealedEnvelope envelope) {
    Node sender = node(from);
    Node receiver = node(to);
    int receiversLife = receiver.life;
    BooleanSupplier linked =
        () -> sender.life == life && receiver.life == receiversLife && !sender.cut && !receiver.cut;
    if (linked.getAsBoolean()) {
      carrier.execute(() -> carry(from, to, envelope, linked));
    }
  }

  private synchronized void carry(
      String from, String to, SealedEnvelope envelope, BooleanSupplier linked) {
    RunningNode<?> receiver = node(to).running;
    if (receiver == null || !linked.getAsBoolean()) {
      return;
    }
    Step step = STEPS.get(node(to).wiretap.open(envelope).message().getClass());
    triggers.stream()
        .filter(trigger -> trigger.step() == step)
        .findFirst()
        .ifPresent(trigger -> fire(trigger, to.equals(RingKeys.COORDINATOR) ? from : to));
    if (linked.getAsBoolean()) {
      receiver.deliver(envelope);
    }
  }

  private void fire(Trigger trigger, String node) {
    triggers.remove(trigger);
    try {
      trigger.action().accept(node);
      trigger.done().complete(node);
    } catch (RuntimeException | AssertionError e) {
      failures.add("the action at " + trigger.step() + " failed: " + e);
      trigger.done().completeExceptionally(e);
    }
  }
}
