package io.countersign.deploy.local;

import io.countersign.protocol.evidence.Role;
import java.util.List;

/**
 * JIT compiler settings for the nodes of a local ring. More compilation slows startup and lowers
 * the steady-state cost of a signature; see {@code docs/operate/performance.md}. The constants are
 * spelled as on the command line.
 */
public enum Compilers {
  /** C1 only, late and with little inlining: for a ring that runs for about a minute. */
  brief,
  /** C1 only. */
  quick,
  /**
   * C1 and, for coordinators and devices, C2 with lower thresholds and less inlining than by
   * default.
   */
  both;

  /** Most methods that reach the default thresholds while a JVM starts are hardly used again. */
  static final List<String> LEAST =
      List.of("-XX:TieredStopAtLevel=1", "-XX:C1MaxInlineSize=6", "-XX:CompileThresholdScaling=5");

  /**
   * Returns the JVM options for a node. BigInteger is nine times slower under C1, so the {@code
   * java} engine keeps the JVM's defaults. So does a service, whose calls are all Java code.
   * Heartbeat sources and satellites do too little to repay any tuning for speed.
   *
   * @param engine name of the arithmetic engine in use
   */
  List<String> options(Role role, String engine) {
    if (engine.equals("java") || role == Role.SERVICE) {
      return List.of();
    }
    if (this == both && (role == Role.COORDINATOR || role == Role.DEVICE)) {
      return List.of(
          "-XX:Tier4InvocationThreshold=1500",
          "-XX:Tier4MinInvocationThreshold=400",
          "-XX:Tier4CompileThreshold=5000",
          "-XX:Tier4LoadFeedback=1000",
          "-XX:MaxInlineLevel=6",
          "-XX:FreqInlineSize=100",
          "-XX:InlineSmallCode=1000");
    }
    return this == brief || role == Role.HEARTBEAT || role == Role.SATELLITE
        ? LEAST
        : List.of("-XX:TieredStopAtLevel=1", "-XX:C1InlineStackLimit=20");
  }
}
