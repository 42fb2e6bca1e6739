package io.countersign.service.internal.policy;

import com.typesafe.config.Config;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.internal.Hocon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Reads and validates a policy. Every method throws a {@link ConfigException} if it is invalid. */
public final class PolicyReader {
  /** The most sentences that the rules may spell out. */
  private static final int MOST_RULES = 20_000;

  private static final Duration SHORTEST_TOKEN = Duration.ofSeconds(1);
  private static final Duration LONGEST_SESSION = Duration.ofDays(30);

  private PolicyReader() {}

  /** Returns the text that the record's hash covers: no byte-order mark, and LF line ends. */
  public static String text(Path file) {
    Findings findings = new Findings();
    String text = Hocon.text(file, findings::add).orElse("");
    findings.throwIfAny(file.toString());
    return text;
  }

  public static Policy parse(String text) {
    return parse(text, "the policy");
  }

  /**
   * @param origin names the text in messages
   */
  public static Policy parse(String text, String origin) {
    Findings findings = new Findings();
    PlainSyntax.checkCharacters(text, findings);
    findings.throwIfAny(origin);
    Config config = Hocon.parse(text, origin, findings::add);
    findings.throwIfAny(origin);
    PlainSyntax.checkKeys(text, findings);
    findings.throwIfAny(origin);

    Block file = new Block(config.root(), 1, findings);
    file.require("domain", "serial", "rules");
    String domain = file.name("domain").orElse("");
    String serial = file.text("serial").orElse("1");
    if (!serial.matches("[1-9][0-9]{0,14}")) {
      file.problem("serial", "serial must be a whole number from 1, of up to 15 digits");
    }
    Definitions defined = new Definitions(file);
    List<Rule> rules = rules(file, defined);
    Map<Role, Callers> roles = roles(file.block("roles"), defined);
    LogonRules logon = logon(file.block("logon"), defined, Workload.read(file));
    DualControl control = DualControl.read(file.block("dual-control"), defined);
    Map<String, Product> products = ProductReader.read(file, defined);
    // Signed policies have this setting. It has no effect, since every call needs its data.
    var _ = file.flag("require-data", true);
    file.close();
    findings.throwIfAny(origin);
    Consistency.check(rules, findings);
    findings.throwIfAny(origin);
    return new Policy(
        domain, Long.parseLong(serial), defined.labels(), rules, roles, logon, control, products);
  }

  private static List<Rule> rules(Block file, Definitions defined) {
    List<Rule> rules = new ArrayList<>();
    for (Block entry : file.blocks("rules")) {
      rules.addAll(new RuleReader(entry, defined).read());
      if (rules.size() > MOST_RULES) {
        file.problem("rules", "the rules allow over " + MOST_RULES + " sentences: add a domain");
        break;
      }
    }
    return rules;
  }

  private static LogonRules logon(
      Block block, Definitions defined, Map<String, Workload> workloads) {
    Duration token =
        block.duration("token-lifetime", Duration.ofHours(1), LogonRules.LONGEST_TOKEN);
    Duration session =
        block.duration("session-lifetime", LogonRules.LONGEST_TOKEN, LONGEST_SESSION);
    if (token.compareTo(SHORTEST_TOKEN) < 0 || token.compareTo(session) > 0) {
      block.problem("token-lifetime", "token-lifetime must be from 1 second to session-lifetime");
    }
    String key = "replay-protection";
    Callers proving = defined.callers(block, key, block.texts(key));
    block.close();
    return new LogonRules(token, session, proving, workloads);
  }

  private static Map<Role, Callers> roles(Block block, Definitions defined) {
    Map<Role, Callers> roles = new EnumMap<>(Role.class);
    for (Role role : Role.values()) {
      roles.put(role, defined.callers(block, role.toString(), block.texts(role.toString())));
    }
    block.close();
    return roles;
  }
}
