package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.x509.CopyMessage;
import io.countersign.protocol.internal.x509.CopyMessage.CopiesKept;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/**
 * The access that a {@link CopyExchange} has to devices, the CA database, the audit log and a
 * timer.
 */
interface CopyParties {
  CompletionStage<CopiesKept> call(String device, LongFunction<CopyMessage> message);

  <T> CompletionStage<T> lookUp(CaService.Work<T> work);

  /** As {@link #lookUp}, for work that takes long. */
  <T> CompletionStage<T> search(CaService.Work<T> work);

  <T> CompletionStage<T> write(CaService.Work<T> work);

  /** Logs that a chain is about to be stored. It blocks. */
  void auditChain(Ring.KeySet key, KeyChain chain, String from) throws IOException;

  void after(Duration pause, Runnable task);
}
