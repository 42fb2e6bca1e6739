package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.evidence.MachineRule;
import java.util.ArrayList;
import java.util.List;

/** Reads the rules by which a machine approves, from a ring file or a file of their own. */
final class MachineRulesReader {
  private MachineRulesReader() {}

  /** Reads the list {@code rules} of an object. */
  static List<MachineRule> read(HoconFields owner, ProblemList problems) {
    List<MachineRule> rules = new ArrayList<>();
    for (HoconFields rule : owner.objects("rules")) {
      int perHour = rule.has("per-hour") ? rule.number("per-hour") : 0;
      if (rule.has("per-hour") && perHour < 1) {
        problems.add("per-hour must be at least 1: leave it out for no limit");
      }
      rules.add(
          new MachineRule(
              list(rule, "requesters", problems),
              list(rule, "keys", problems),
              list(rule, "purposes", problems),
              list(rule, "names", problems),
              perHour,
              rule.flag("rebuilt", false)));
      rule.close();
    }
    return rules;
  }

  /** Refuses an empty list: it reads as "none", but in a rule it would match everything. */
  private static List<String> list(HoconFields rule, String key, ProblemList problems) {
    if (!rule.has(key)) {
      return List.of();
    }
    List<String> values = rule.texts(key);
    if (values.isEmpty()) {
      problems.add(key + " of a rule must list at least one value: leave it out to allow any");
    }
    return values;
  }
}
