package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.security.Provider;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Holds one engine, which is loaded and self-tested on first use and then cached. */
final class EngineSlot {
  /** The result of loading an engine: the engine and its description, or null and the reason. */
  record Attempt(@Nullable SecretArithmetic engine, String reason) {}

  private final String name;
  private final Supplier<Attempt> maker;
  private @Nullable Attempt outcome;

  EngineSlot(String name, Supplier<Attempt> maker) {
    this.name = name;
    this.maker = maker;
  }

  String name() {
    return name;
  }

  Optional<SecretArithmetic> engine() {
    return Optional.ofNullable(outcome().engine());
  }

  synchronized boolean isTried() {
    return outcome != null;
  }

  EngineReport report() {
    Attempt known = outcome();
    return new EngineReport(name, known.engine() != null, known.reason());
  }

  private synchronized Attempt outcome() {
    if (outcome == null) {
      Attempt made = maker.get();
      SecretArithmetic engine = made.engine();
      outcome =
          engine == null
              ? made
              : new EngineSelfTest(engine)
                  .failure()
                  .map(failure -> new Attempt(null, failure))
                  .orElse(made);
    }
    return outcome;
  }

  static Attempt openssl() {
    if (!Libcrypto.usable()) {
      return new Attempt(null, Libcrypto.description());
    }
    return LibcryptoCiphers.BOUND
        ? new Attempt(new OpensslEngine(), Libcrypto.description())
        : new Attempt(null, Libcrypto.description() + " lacks functions for ciphers and digests");
  }

  static Attempt java() {
    return new Attempt(new JavaEngine(), "BigInteger of Java " + Runtime.version().feature());
  }

  static Attempt conscrypt() {
    Optional<Provider> provider = FastProvider.forVerification();
    return provider
        .map(found -> new Attempt(new ConscryptEngine(found), FastProvider.reason()))
        .orElseGet(() -> new Attempt(null, FastProvider.reason()));
  }
}
