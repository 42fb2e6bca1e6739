package io.countersign.agent;

import io.countersign.agent.internal.Validator;
import io.countersign.agent.internal.Validator.Finding;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.wire.AgentProtocol;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/** Runs the validator of an {@link AgentNode} outside its actor, and logs what it found (I7). */
final class ValidatorPool implements AutoCloseable {
  static final int AT_ONCE = 64;

  private final Validator validator;
  private final Ring ring;
  private final GroupCommitter log;
  private final Semaphore places = new Semaphore(AT_ONCE);
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.factory("validator"));

  ValidatorPool(Validator validator, Ring ring, GroupCommitter log) {
    this.validator = validator;
    this.ring = ring;
    this.log = log;
  }

  ApprovalPolicy gate(ApprovalPolicy policy) {
    return new AcmeGate(policy, validator);
  }

  /** Returns a stage that fails only if the audit log does. */
  CompletionStage<AgentProtocol> answer(AgentProtocol.AskValidator ask) {
    return find(ask)
        .thenApply(found ->
            new AgentProtocol.ValidatorAnswered(
                ask.id(), found.statement(), found.error(), found.detail()));
  }

  private CompletionStage<Finding> find(AgentProtocol.AskValidator ask) {
    Optional<AcmeTerms> terms = AcmeTerms.of(ring, ask.key());
    if (terms.isEmpty() || !places.tryAcquire()) {
      return CompletableFuture.completedFuture(
          Finding.failed(
              Validator.UNAVAILABLE,
              terms.isEmpty() ? "its record has no such ACME key" : "it is busy: try again"));
    }
    return CompletableFuture.supplyAsync(
            () -> validator.answer(terms.get(), ask.question()), threads)
        .exceptionally(failure -> Finding.failed(Validator.UNAVAILABLE, Printable.cause(failure)))
        .thenCompose(found ->
            found.logged().isEmpty()
                ? CompletableFuture.completedFuture(found)
                : log.submit(List.of(LogEntry.of("acme-validated", found.logged())))
                    .thenApply(written -> found))
        .whenComplete((found, failure) -> places.release());
  }

  @Override
  public void close() {
    threads.shutdown();
  }
}
