package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.util.List;
import java.util.Optional;

/** The engines for secret arithmetic, best first. Each is self-tested on first use. */
public final class Engines {
  private static final List<EngineSlot> SLOTS =
      List.of(
          new EngineSlot(OpensslEngine.NAME, EngineSlot::openssl),
          new EngineSlot(ConscryptEngine.NAME, EngineSlot::conscrypt),
          new EngineSlot(JavaEngine.NAME, EngineSlot::java));

  private Engines() {}

  /** Returns the first usable engine. Its timing may leak, so a device calls {@link #named}. */
  public static SecretArithmetic best() {
    return SLOTS.stream()
        .flatMap(slot -> slot.engine().stream())
        .findFirst()
        .orElseThrow(
            () -> new IllegalStateException("no engine passed its self-test: " + report()));
  }

  /**
   * Returns the engine that a setting names. {@code auto} is the constant-time one, or none.
   *
   * @throws IllegalArgumentException if there is none
   * @throws IllegalStateException with the reason, if it is not usable on this host
   */
  public static SecretArithmetic named(String setting) {
    String name = setting.equals("auto") ? OpensslEngine.NAME : setting;
    EngineSlot slot =
        SLOTS.stream()
            .filter(candidate -> candidate.name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "engine must be one of "
                        + SLOTS.stream().map(EngineSlot::name).toList()
                        + ", got \""
                        + name
                        + "\""));
    Optional<SecretArithmetic> engine = slot.engine();
    return engine.orElseThrow(() ->
        new IllegalStateException(
            "engine " + name + " is not usable here: " + slot.report().reason()));
  }

  /** All usable engines, best first. */
  public static List<SecretArithmetic> available() {
    return SLOTS.stream().flatMap(slot -> slot.engine().stream()).toList();
  }

  /** Reports on the engines that have been tried so far, best first, without loading any other. */
  public static List<EngineReport> tried() {
    return SLOTS.stream().filter(EngineSlot::isTried).map(EngineSlot::report).toList();
  }

  /** Tries all engines and reports on each, best first. */
  public static List<EngineReport> report() {
    return SLOTS.stream().map(EngineSlot::report).toList();
  }
}
