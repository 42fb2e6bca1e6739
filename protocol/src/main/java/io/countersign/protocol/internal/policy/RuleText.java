package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.util.List;

/** Describes {@link MachineRule#rebuilt} in words, so that all listings of a rule agree. */
public final class RuleText {
  private RuleText() {}

  /** Returns the purposes that the rule names, or to which a demanded build limits it. */
  public static List<String> purposes(MachineRule rule) {
    return rule.rebuilt() && rule.purposes().isEmpty() ? Rebuilders.PURPOSES : rule.purposes();
  }

  /** Returns the clause that ends the description of a rebuilder's rule; empty for other rules. */
  public static String build(MachineRule rule) {
    return rule.rebuilt() ? "; only files that its own site has built" : "";
  }
}
