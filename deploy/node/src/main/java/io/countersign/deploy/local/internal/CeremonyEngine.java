package io.countersign.deploy.local.internal;

import io.countersign.deploy.config.ConfigException;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;

/**
 * Chooses the engine for a ceremony, the procedure that makes a ring's keys and gives each device
 * its share. An engine is the implementation of the arithmetic on secret shares: OpenSSL, Conscrypt
 * or plain Java. The default, {@code auto}, accepts only OpenSSL, which runs in constant time.
 *
 * <p>A running device takes its engine from {@code node.conf}. A ceremony's processes may have no
 * such file yet, so they ask here before they make a key. A new device gets the same setting in
 * that file.
 */
public final class CeremonyEngine {
  /** Overrides the variable, in this process and in those that it starts for a ceremony. */
  public static final String PROPERTY = "countersign.engine";

  private static final String VARIABLE = "COUNTERSIGN_ENGINE";

  private CeremonyEngine() {}

  /** Returns a value of {@code device.engine}. */
  static String setting() {
    String named = System.getProperty(PROPERTY, System.getenv().getOrDefault(VARIABLE, ""));
    return named.isEmpty() ? "auto" : named;
  }

  /** Names the setting that is in force, as a user writes it. */
  private static String source() {
    return System.getProperty(PROPERTY) == null ? VARIABLE : "-D" + PROPERTY;
  }

  /** Accepts whichever engine this host has. Only for a ring whose keys are thrown away. */
  public static void acceptAny() {
    System.setProperty(PROPERTY, Engines.best().name());
  }

  /**
   * @throws ConfigException if the engine is unknown, or not usable on this host
   */
  public static SecretArithmetic require() {
    try {
      return Engines.named(setting());
    } catch (IllegalArgumentException e) {
      throw new ConfigException(source() + ": " + e.getMessage());
    } catch (IllegalStateException e) {
      throw new ConfigException(
          "%s. Fix that, or set %s=%s%s"
              .formatted(
                  e.getMessage(),
                  source(),
                  Engines.best().name(),
                  Engines.best().constantTime()
                      ? ""
                      : " to accept that timing can leak the shares"));
    }
  }
}
