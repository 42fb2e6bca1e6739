package io.countersign.deploy.simulate.internal.site;

import io.countersign.deploy.simulate.internal.runtime.Timeline;
import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * The simulated network. It delays, drops, duplicates and reorders messages, and its links can be
 * cut in one direction or both.
 */
public final class Network {
  private static final Set<Class<? extends WireMessage>> UNTRACED =
      Set.of(
          DeviceProtocol.Probe.class,
          DeviceProtocol.DeviceState.class,
          DeviceProtocol.Heads.class,
          DeviceProtocol.HeadTold.class,
          DeviceProtocol.AskLocks.class,
          DeviceProtocol.Locks.class,
          AgentProtocol.AgentProbe.class,
          AgentProtocol.AgentState.class,
          AgentProtocol.AgentHeads.class,
          AgentProtocol.AgentHeadTold.class);

  /** A man in the middle that sees every message. */
  @FunctionalInterface
  public interface Interceptor {
    /**
     * Inspects a message in transit.
     *
     * @return true to suppress its delivery
     */
    boolean takes(String from, String to, WireMessage message);

    /** Called when a node starts or restarts. */
    default void starts(String node) {}
  }

  private static final Duration CALM = Duration.ofMillis(5);

  private final Timeline timeline;
  private final Trace trace;
  private final Random random;
  private final Eavesdropper eavesdropper;
  private final InvariantChecker checker;
  private final Map<String, Node> nodes = new TreeMap<>();
  private final Set<String> cut = new HashSet<>();
  private double lost;
  private double doubled;
  private long slowestNanos = CALM.toNanos();
  private boolean ordered = true;
  private Interceptor interceptor = (from, to, message) -> false;

  /** The arrival time of the last message on each link. */
  private final Map<String, Long> latest = new HashMap<>();

  Network(
      Timeline timeline,
      Trace trace,
      Random random,
      Eavesdropper eavesdropper,
      InvariantChecker checker) {
    this.timeline = timeline;
    this.trace = trace;
    this.random = random;
    this.eavesdropper = eavesdropper;
    this.checker = checker;
  }

  public void add(Node node) {
    nodes.put(node.name(), node);
  }

  /** Routes all messages through an interceptor. */
  public void pass(Interceptor through) {
    interceptor = through;
  }

  /** Makes delivery fast, ordered and exactly once, except on cut links. */
  public void calm() {
    degrade(0, 0, CALM);
    ordered = true;
  }

  /**
   * Makes delivery unreliable and unordered.
   *
   * @param loss the fraction of messages dropped
   * @param doubles the fraction of messages duplicated
   * @param slowest the maximum delay
   */
  public void degrade(double loss, double doubles, Duration slowest) {
    lost = loss;
    doubled = doubles;
    slowestNanos = slowest.toNanos();
    ordered = false;
  }

  /** Cuts a link in one direction. */
  public void cut(String from, String to) {
    cut.add(from + ">" + to);
  }

  /** Restores a link in one direction. */
  public void restoreLink(String from, String to) {
    cut.remove(from + ">" + to);
  }

  /** Restores all links. */
  public void heal() {
    cut.clear();
  }

  /** Tells the interceptor that a node has started. */
  void starts(Node node) {
    interceptor.starts(node.name());
  }

  /** Sends a node's message, after showing it to the invariant checker and the interceptor. */
  void send(Node from, String to, SealedEnvelope envelope) {
    WireMessage message = eavesdropper.hear(from, to, envelope);
    checker.left(from.name(), to, message);
    if (!interceptor.takes(from.name(), to, message)) {
      carry(from.name(), to, message, envelope);
    }
  }

  /** Schedules a message's delivery, bypassing the interceptor and the checks on the sender. */
  public void carry(String from, String to, WireMessage message, SealedEnvelope envelope) {
    int copies = copies(from, to);
    if (!UNTRACED.contains(message.getClass())) {
      String what = message.getClass().getSimpleName() + refusal(message) + " to " + to;
      trace.say(from, copies == 0 ? what + ", lost" : what);
    }
    for (int i = 0; i < copies; i++) {
      timeline.after(delay(from + ">" + to), () -> arrive(from, to, message, envelope));
    }
  }

  private int copies(String from, String to) {
    boolean fails = random.nextDouble() < lost;
    boolean twice = random.nextDouble() < doubled;
    if (fails || cut.contains(from + ">" + to)) {
      return 0;
    }
    return twice ? 2 : 1;
  }

  private long delay(String link) {
    double part = random.nextDouble();
    long delay = (long) (part * part * part * slowestNanos);
    if (!ordered) {
      return delay;
    }
    long at = Math.max(timeline.nanos() + delay, latest.getOrDefault(link, 0L) + 1);
    latest.put(link, at);
    return at - timeline.nanos();
  }

  private void arrive(String from, String to, WireMessage message, SealedEnvelope envelope) {
    Node node = nodes.get(to);
    if (node != null && node.isUp()) {
      trace.mix(to.hashCode());
      checker.arrives(to, from, message);
      node.deliver(envelope);
    }
  }

  /** Sends a heartbeat datagram. */
  void beat(String from, String to, byte[] datagram) {
    Duration issued = timeline.now();
    for (int i = copies(from, to); i > 0; i--) {
      timeline.after(
          delay(from + ">" + to),
          () -> {
            if (nodes.get(to) instanceof DeviceNode device && device.beat(datagram)) {
              checker.beats(to, from, issued);
            }
          });
    }
  }

  private static String refusal(WireMessage message) {
    if (message instanceof DeviceProtocol.Reshare carrier
        && ReshareMessage.of(carrier) instanceof ReshareMessage.Declined declined) {
      return " (" + declined.refusal().check() + ")";
    }
    return message instanceof DeviceProtocol.Refused m ? " (" + m.refusal().check() + ")" : "";
  }
}
