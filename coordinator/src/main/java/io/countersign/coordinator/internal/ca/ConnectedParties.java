package io.countersign.coordinator.internal.ca;

import io.countersign.coordinator.internal.ca.CaService.Work;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.x509.CopyMessage;
import io.countersign.protocol.internal.x509.CopyMessage.CopiesKept;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/**
 * Connects a {@link CopyExchange} to the devices, CA database and audit log of a running
 * coordinator.
 */
record ConnectedParties(DeviceCalls calls, CaThreads threads, ChainAudit audit)
    implements CopyParties {
  @Override
  public CompletionStage<CopiesKept> call(String device, LongFunction<CopyMessage> message) {
    return calls.copies(device, message).thenApplyAsync(reply -> reply, threads.reader());
  }

  @Override
  public <T> CompletionStage<T> lookUp(Work<T> work) {
    return threads.lookUp(work);
  }

  @Override
  public <T> CompletionStage<T> search(Work<T> work) {
    return threads.compare(work);
  }

  @Override
  public <T> CompletionStage<T> write(Work<T> work) {
    return threads.write(work);
  }

  @Override
  public void auditChain(Ring.KeySet key, KeyChain chain, String from) throws IOException {
    audit.imported(key, chain, from);
  }

  @Override
  public void after(Duration pause, Runnable task) {
    calls.after(pause, task);
  }
}
