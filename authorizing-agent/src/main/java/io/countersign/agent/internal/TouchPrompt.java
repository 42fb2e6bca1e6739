package io.countersign.agent.internal;

import java.security.ProviderException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The request to touch a token. PKCS#11 does not say that a token waits for that, so a slow
 * operation is taken as the sign.
 *
 * @param later runs a task once an operation counts as slow
 */
record TouchPrompt(Consumer<String> say, Executor later) {
  /** A return code reaches us only as a message, by its name or its number. */
  private static final Pattern FUNCTION_FAILED = Pattern.compile("CKR_FUNCTION_FAILED|\\b0x6\\b");

  static TouchPrompt to(Consumer<String> say) {
    return new TouchPrompt(say, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
  }

  byte[] during(Supplier<byte[]> operation) {
    AtomicBoolean waiting = new AtomicBoolean(true);
    later.execute(() -> {
      if (waiting.get()) {
        say.accept("touch your key if it blinks");
      }
    });
    try {
      return operation.get();
    } catch (ProviderException e) {
      if (!FUNCTION_FAILED.matcher(String.valueOf(e.getMessage())).find()) {
        throw e;
      }
      // This is how YKCS11 reports a missed touch in ECDH. Elsewhere it gives the code below.
      ProviderException untouched = new ProviderException("CKR_USER_NOT_LOGGED_IN");
      untouched.addSuppressed(e);
      throw untouched;
    } finally {
      waiting.set(false);
    }
  }
}
