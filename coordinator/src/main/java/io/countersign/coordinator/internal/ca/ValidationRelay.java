package io.countersign.coordinator.internal.ca;

import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.AgentProtocol.ValidatorAnswered;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Passes an ACME server's question to the validators of a key, and collects their answers. It reads
 * neither, and stores nothing. Thread-safe.
 */
public final class ValidationRelay {
  /** Longer than a validator takes, and less than a client waits for an answer. */
  private static final Duration TIMEOUT = Duration.ofSeconds(12);

  /** How long the others have once enough validators agree. Spare ones outlast a device's loss. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final int MAX_OPEN = 256;

  /** A validator's answer; see {@link ValidatorAnswered}. */
  public record Report(String node, Octets statement, String error, String detail) {}

  private record Round(
      AcmeTerms terms,
      Set<String> asked,
      Map<String, Report> reports,
      CompletableFuture<List<Report>> result) {
    void end() {
      result.complete(List.copyOf(reports.values()));
    }
  }

  private final Consumer<SecureChannel.Message> channel;
  private final Supplier<Health> health;
  private final BiConsumer<Duration, Runnable> after;
  private final Map<Long, Round> open = new ConcurrentHashMap<>();

  /** Starts at the time, so that a reply to an earlier process matches no round. */
  private final AtomicLong ids = new AtomicLong(System.nanoTime());

  ValidationRelay(
      Consumer<SecureChannel.Message> channel,
      Supplier<Health> health,
      BiConsumer<Duration, Runnable> after) {
    this.channel = channel;
    this.health = health;
    this.after = after;
  }

  /** Returns the answers that come in time; none if too many questions are open. */
  CompletionStage<List<Report>> ask(AcmeTerms terms, Octets question) {
    Health known = health.get();
    Set<String> nodes =
        terms.validators().stream()
            .filter(node -> known.node(node).filter(Health.Node::reachable).isPresent())
            .collect(Collectors.toSet());
    if (nodes.isEmpty() || open.size() >= MAX_OPEN) {
      return CompletableFuture.completedFuture(List.of());
    }
    long id = ids.incrementAndGet();
    Round round = new Round(terms, nodes, new ConcurrentSkipListMap<>(), new CompletableFuture<>());
    open.put(id, round);
    nodes.forEach(node ->
        channel.accept(
            new SecureChannel.Send(
                node, new AgentProtocol.AskValidator(id, terms.key().name(), question))));
    after.accept(TIMEOUT, round::end);
    return round.result().whenComplete((reports, failure) -> open.remove(id));
  }

  /** Takes a node's message, and returns false if it is no validator's. */
  public boolean take(String node, WireMessage message) {
    if (!(message instanceof ValidatorAnswered answer)) {
      return false;
    }
    Round round = open.get(answer.id());
    if (round == null
        || !round.asked().contains(node)
        || round
                .reports()
                .putIfAbsent(
                    node, new Report(node, answer.statement(), answer.error(), answer.detail()))
            != null) {
      return true;
    }
    if (round.reports().size() == round.asked().size()) {
      round.end();
    } else if (couldSign(round)) {
      after.accept(GRACE, round::end);
    }
    return true;
  }

  /** Returns the devices whose validators agree. */
  public static List<String> devices(AcmeTerms terms, Collection<Report> reports) {
    return terms.devicesServedBy(
        reports.stream().filter(report -> report.error().isEmpty()).map(Report::node).toList());
  }

  private boolean couldSign(Round round) {
    return devices(round.terms(), round.reports().values()).stream()
            .filter(device -> !health.get().lost(device))
            .count()
        >= round.terms().key().record().threshold();
  }
}
