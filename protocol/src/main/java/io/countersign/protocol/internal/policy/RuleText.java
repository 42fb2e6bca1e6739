package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.util.List;

/** The words that every listing of a machine's rule uses for {@link MachineRule#rebuilt}. */
public final class RuleText {
  private RuleText() {}

  /** Returns the purposes that the rule names, or to which a demanded build limits it. */
  public static List<String> purposes(MachineRule rule) {
    return rule.rebuilt() && rule.purposes().isEmpty() ? Rebuilders.PURPOSES : rule.purposes();
  }

  /** Returns the last clause of its description, or nothing. */
  public static String build(MachineRule rule) {
    return rule.rebuilt() ? "; only files that its own site has built" : "";
  }
}
