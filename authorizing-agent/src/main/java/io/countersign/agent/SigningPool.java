package io.countersign.agent;

import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import io.countersign.protocol.internal.io.DaemonThreads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * A small thread pool with a bounded queue, on which cards sign so that they block no actor.
 * Thread-safe.
 */
final class SigningPool implements AutoCloseable {
  private final Executor executor;
  private final Runnable end;

  /** Uses an executor that the caller shuts down. */
  SigningPool(Executor others) {
    executor = others;
    end = () -> {};
  }

  /**
   * Starts its own threads.
   *
   * @param most the most signatures and other tasks that may wait
   */
  SigningPool(int threads, int most) {
    AtomicInteger count = new AtomicInteger();
    ThreadPoolExecutor own =
        new ThreadPoolExecutor(
            threads,
            threads,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(most),
            task -> {
              return DaemonThreads.create("card-" + count.incrementAndGet(), task);
            });
    executor = own;
    end = own::shutdownNow;
  }

  /**
   * Has a card sign an approval.
   *
   * @return the JWS; fails if the card fails or the queue is full
   */
  CompletionStage<String> sign(ApproverCard card, Ring.Agent agent, Effect.SignWithCard sign) {
    Jws.Signer signer = bytes -> signAndVerify(card, agent, bytes);
    return run(() ->
        sign.after()
            .map(after ->
                ApprovalV2.of(sign.approval(), AgentKind.MACHINE, after, Via.NONE)
                    .withComment(sign.comment()))
            .map(payload -> sign.seen().map(payload::withSeen).orElse(payload))
            .map(payload -> payload.sign(agent.serial(), signer))
            .orElseGet(() -> SignedApproval.sign(sign.approval(), agent.serial(), signer))
            .jws()
            .text());
  }

  /** Runs an operation of a card. The result fails if the card fails or the queue is full. */
  <T> CompletionStage<T> run(Supplier<T> operation) {
    try {
      return CompletableFuture.supplyAsync(operation, executor);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Runs a short task after the operations that wait now, or at once if the queue is full. */
  void runLast(Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException full) {
      task.run();
    }
  }

  /** Keeps a faulty signature from leaving the node, since it can reveal the key's primes. */
  private static byte[] signAndVerify(ApproverCard card, Ring.Agent agent, byte[] message) {
    byte[] signature = card.sign(message.clone());
    if (!agent.verify(message, signature)) {
      throw new IllegalStateException("the card's signature does not verify");
    }
    return signature;
  }

  @Override
  public void close() {
    end.run();
  }
}
