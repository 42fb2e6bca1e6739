package io.countersign.deploy.ceremony;

import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.SafePrimes;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Searches safe primes on all processors, and tells how it goes; reads keys that existed. */
public final class PrimeSearch implements SeatWorker.PrimeSource {
  private static final long SAY_EVERY = 5_000;

  private final Consumer<String> say;

  /**
   * @param say is told how it goes, one sentence at a time
   */
  public PrimeSearch(Consumer<String> say) {
    this.say = say;
  }

  @Override
  public ImportedKey read(PlanKey.Existing existing) throws IOException {
    say.accept("reading the key that existed before, " + existing.file());
    return ExistingKey.read(existing);
  }

  @Override
  public SafePrimes find(String key, int bits, SecureRandom random) throws InterruptedException {
    say.accept("searching the primes of key " + key + ", RSA-" + bits);
    SecretArithmetic engine = Engines.best();
    AtomicLong said = new AtomicLong();
    return SafePrimes.generate(
        bits,
        engine::powPublic,
        random,
        Runtime.getRuntime().availableProcessors(),
        tested -> {
          long step = tested / SAY_EVERY;
          if (step > 0 && said.getAndSet(step) < step) {
            say.accept("  " + tested + " candidates tested for key " + key);
          }
        });
  }
}
