package io.countersign.agent.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The request to touch a token. PKCS#11 does not say that a token waits for that, so a slow
 * operation is taken as the sign.
 *
 * @param later runs a task once an operation counts as slow
 */
record TouchPrompt(Consumer<String> say, Executor later) {
  static TouchPrompt to(Consumer<String> say) {
    return new TouchPrompt(say, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
  }

  byte[] during(Supplier<byte[]> operation) {
    AtomicBoolean waiting = new AtomicBoolean(true);
    later.execute(
        () -> {
          if (waiting.get()) {
            say.accept("touch your key if it blinks");
          }
        });
    try {
      return operation.get();
    } finally {
      waiting.set(false);
    }
  }
}
