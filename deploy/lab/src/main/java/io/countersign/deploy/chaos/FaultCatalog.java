package io.countersign.deploy.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiConsumer;

/**
 * The requested fault kinds that this machine supports, with their injectors and their duration.
 */
final class FaultCatalog {
  private static final int LEAST_MILLIS = 1000;
  private static final int MOST_MILLIS = 6000;

  private final Map<String, FaultInjector> possible = new LinkedHashMap<>();
  private final List<String> wanted;
  private final Optional<Duration> lasting;
  private final BiConsumer<String, String> skipped;

  /**
   * Creates an empty catalog.
   *
   * @param lasting the duration of each fault; empty for a random one to six seconds
   * @param skipped receives each unsupported kind and the reason
   */
  FaultCatalog(
      List<String> wanted, Optional<Duration> lasting, BiConsumer<String, String> skipped) {
    this.wanted = List.copyOf(wanted);
    this.lasting = lasting;
    this.skipped = skipped;
  }

  /**
   * Adds those of the given kinds that were requested.
   *
   * @param whyNot the reason, if this machine does not support them
   */
  void add(Optional<String> whyNot, Map<String, FaultInjector> kinds) {
    for (String kind : wanted) {
      FaultInjector harm = kinds.get(kind);
      if (harm != null && whyNot.isPresent()) {
        skipped.accept(kind, whyNot.get());
      } else if (harm != null) {
        possible.put(kind, harm);
      }
    }
  }

  /** Returns the duration of the next fault. */
  Duration lasts(Random random) {
    int millis = LEAST_MILLIS + random.nextInt(MOST_MILLIS - LEAST_MILLIS);
    return lasting.orElse(Duration.ofMillis(millis));
  }

  List<String> kinds() {
    return new ArrayList<>(possible.keySet());
  }

  boolean has(String kind) {
    return possible.containsKey(kind);
  }

  /**
   * Returns the injector for a kind.
   *
   * @throws IllegalArgumentException if the kind is not available
   */
  FaultInjector of(String kind) {
    FaultInjector harm = possible.get(kind);
    if (harm == null) {
      throw new IllegalArgumentException("no fault of kind " + kind);
    }
    return harm;
  }
}
