package io.countersign.deploy.ceremony;

import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.SafePrimeSearch;
import io.countersign.protocol.thresholdrsa.SafePrimes;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The dealer's source of primes: searches for safe primes on all processors and reports progress,
 * or reads an imported key.
 */
public final class PrimeSearch implements SeatWorker.PrimeSource {
  private static final long SAY_EVERY = 5_000;

  private final Consumer<String> say;

  /**
   * @param say receives progress messages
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
    return SafePrimeSearch.generate(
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
