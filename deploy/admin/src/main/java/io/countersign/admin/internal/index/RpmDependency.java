package io.countersign.admin.internal.index;

import java.util.Map;

/**
 * A dependency as {@code primary.xml} states it.
 *
 * @param kind such as {@code requires}
 * @param comparison such as {@code GE}; empty for any version
 * @param version {@code EPOCH:VERSION[-RELEASE]}; empty without a comparison
 * @param early true if it must be met before the package's scripts run
 */
record RpmDependency(String kind, String name, String comparison, String version, boolean early) {
  private static final Map<String, String> SIGNS =
      Map.of("LT", "<", "LE", "<=", "EQ", "=", "GE", ">=", "GT", ">");

  /**
   * Returns it as a spec file has it, such as {@code requires base >= 1.0}. Not safe to display.
   */
  String describe() {
    String range =
        SIGNS.getOrDefault(comparison, comparison) + " " + version.replaceFirst("^0:", "");
    return (kind + (early ? "(pre) " : " ") + name + " " + range).strip();
  }
}
