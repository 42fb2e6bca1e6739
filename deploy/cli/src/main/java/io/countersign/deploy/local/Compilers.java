package io.countersign.deploy.local;

import io.countersign.protocol.evidence.Role;
import java.util.List;

/**
 * How much Java compiles in the nodes of a local ring: the more, the slower they start and the less
 * a signature costs in the end (deploy/docs/costs.md). Named as on the command line.
 */
public enum Compilers {
  /** The quick one alone, and hardly inlining: for a ring that lives a minute. */
  brief,
  /** The quick one alone. */
  quick,
  /**
   * Coordinators and devices also have the optimizing one, sooner and with less effort than by
   * default.
   */
  both;

  /**
   * Java's options for a node. BigInteger is nine times slower with the quick compiler (DESIGN.md
   * "Decided now" 9): where that is the engine, Java decides.
   *
   * @param engine name of the one in use
   */
  List<String> options(Role role, String engine) {
    if (engine.equals("java")) {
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
    return List.of(
        "-XX:TieredStopAtLevel=1",
        this == brief ? "-XX:C1MaxInlineSize=6" : "-XX:C1InlineStackLimit=20");
  }
}
