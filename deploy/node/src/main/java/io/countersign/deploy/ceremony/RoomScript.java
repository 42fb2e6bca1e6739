package io.countersign.deploy.ceremony;

import io.countersign.deploy.ceremony.internal.FirewallRules;
import io.countersign.deploy.ceremony.internal.JoinLines;
import io.countersign.deploy.ceremony.internal.SiteRisks;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.ceremony.PlanGuard;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.PlanSigners;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The numbered runbook of a ceremony: who runs which command, and which fingerprints are compared
 * aloud.
 */
public final class RoomScript {
  private final Plan plan;
  private final PlanAccess access;
  private final List<String> lines = new ArrayList<>();
  private final boolean hasSites;
  private int step;

  private RoomScript(Plan plan) {
    this.plan = plan;
    this.access = plan.access();
    this.hasSites = !Sites.names(plan).isEmpty();
  }

  /**
   * Returns the lines of the runbook of a plan in a named file.
   *
   * @param written true if the plan is a shared file; only then is its fingerprint worth comparing
   * @param sites those of the ring to which the plan adds keys
   */
  public static List<String> of(Plan plan, boolean written, String file, List<String> sites) {
    RoomScript script = new RoomScript(plan);
    script.header();
    script.sites();
    script.steps(written, file, sites);
    return script.lines;
  }

  /** Returns what everybody reviews when the table itself has made the plan. */
  public static List<String> review(Plan plan) {
    RoomScript script = new RoomScript(plan);
    script.header();
    script.sites();
    script.enrolments();
    return script.lines;
  }

  /** Returns the first part of the runbook, which describes the ring. */
  public static List<String> summary(Plan plan) {
    RoomScript script = new RoomScript(plan);
    script.header();
    return script.lines;
  }

  /** Returns a warning for each party that could sign alone, and for machines without limits. */
  public static List<String> warnings(Plan plan) {
    List<String> warnings = new ArrayList<>(PlanSigners.alone(plan));
    if (!plan.addsKeys() && TrialRules.approveEverything(plan.access().policy())) {
      warnings.add(
          "this ring's cards are made on nodes and APPROVE EVERYTHING, including"
              + " changes to the ring. For people and rules, see docs/setup/ceremony.md");
    }
    return warnings.stream().map("warning: "::concat).toList();
  }

  private void header() {
    lines.add("RING " + plan.ring());
    for (PlanKey key : plan.keys()) {
      lines.add(
          "  key %s: %s for %s, any %d of %s; mode %s; agents needed: %s%s%s%s"
              .formatted(
                  key.name(),
                  KeyType.describe(key.bits()),
                  key.purposes(),
                  key.threshold(),
                  String.join(", ", key.devices()),
                  String.join(" and ", key.algorithms().keySet()),
                  quorums(key),
                  key.hasDealer() ? "; dealt by " + plan.leadOf(key) : "; no dealer",
                  key.digestOnly()
                          && key.purposes().contains(Purposes.DOCUMENT)
                          && !FileLimits.areIn(access.policy().limits(key.name()))
                      ? "; signs any bytes, also by digest"
                      : "",
                  key.existed() ? existed(key) : ""));
      lines.add("    " + PlanSigners.of(plan, key).text());
      PolicyLines.hourlyBound(plan, key, access.policy()).ifPresent(one -> lines.add("    " + one));
      access
          .policy()
          .key(key.name())
          .map(PolicyLines::settings)
          .ifPresent(one -> lines.add("    " + one));
    }
    for (Plan.Seat device : plan.seats(Role.DEVICE)) {
      lines.add(
          "  device %s at %s; its agents: %s"
              .formatted(
                  device.name(),
                  device.address(),
                  plan.agentsOf(device.name()).stream()
                      .map(RoomScript::agent)
                      .collect(Collectors.joining(", "))));
    }
    for (Plan.Seat seat : plan.seats()) {
      if (seat.kind() != Role.DEVICE && access.policy().requester(seat.name()).isEmpty()) {
        lines.add("  " + seat.role() + " " + seat.name() + at(seat.address()));
      }
    }
    PolicyLines.of(access.policy()).forEach(line -> lines.add("  " + line));
    warnings(plan).forEach(line -> lines.add("  " + line));
    if (plan.addsKeys()) {
      lines.add(
          "  FURTHER KEYS for the ring after its record %d, %s"
              .formatted(plan.before().sequence(), plan.before().hash()));
      lines.add("");
      return;
    }
    lines.add(
        plan.guard().equals(PlanGuard.NONE)
            ? "  NO GUARD: its devices sign and keep their shares without needing heartbeats"
            : "  guard: %d sources must be heard; silence of %s disarms, %s"
                .formatted(
                    plan.guard().need(),
                    Durations.text(Duration.ofMillis(plan.guard().disarmAfterMillis())),
                    erasing(Duration.ofMillis(plan.guard().eraseAfterMillis()))));
    manufacturers("devices", plan.manufacturers(), Plan.Manufacturer::devices);
    manufacturers("cards", plan.manufacturers(), Plan.Manufacturer::cards);
    lines.add("");
  }

  private void sites() {
    if (hasSites) {
      lines.addAll(new SiteRisks(plan).lines());
      lines.add("");
      lines.addAll(new FirewallRules(plan).lines());
      lines.add("");
    }
  }

  private static String erasing(Duration after) {
    return after.equals(HeartbeatPolicy.NEVER)
        ? "and never erases"
        : "and "
            + Durations.text(after)
            + " of silence while a device runs erases its shares for good";
  }

  private String existed(PlanKey key) {
    return "; EXISTS ALREADY, IN %s AT %s: WHOEVER KEEPS A COPY SIGNS ALONE"
        .formatted(key.existing().file(), plan.leadOf(key));
  }

  /** Adds the line that lists the approved manufacturers of devices or of cards. */
  private void manufacturers(
      String things,
      List<Plan.Manufacturer> manufacturers,
      Function<Plan.Manufacturer, List<String>> models) {
    String approved =
        manufacturers.stream()
            .filter(one -> !models.apply(one).isEmpty())
            .map(one -> one.name() + " (" + String.join(", ", models.apply(one)) + ")")
            .collect(Collectors.joining("; "));
    lines.add(
        approved.isEmpty()
            ? "  nobody certifies the %s: secure the machines on which their keys are generated"
                .formatted(things)
            : "  %s must be made by: %s".formatted(things, approved));
  }

  private static String agent(Plan.Agent agent) {
    return "%s (%s, for %s)"
        .formatted(
            agent.name(),
            agent.node().isEmpty() ? "person" : "card in " + agent.node(),
            agent.keys().isEmpty() ? "no key" : String.join(" and ", agent.keys()));
  }

  private static String at(String address) {
    return address.isEmpty() ? "" : " at " + address;
  }

  private static String quorums(PlanKey key) {
    List<Integer> different = key.quorums().values().stream().distinct().toList();
    return different.size() == 1
        ? different.get(0) + " at each"
        : key.quorums().entrySet().stream()
            .map(one -> one.getValue() + " at " + one.getKey())
            .collect(Collectors.joining(", "));
  }

  private void steps(boolean written, String file, List<String> sites) {
    if (written) {
      step(
          "EVERYBODY reviews the plan, with 'countersign ring ceremony plan "
              + file
              + "' or on paper,");
      more("and reads the plan's fingerprint aloud. Anyone who sees different words says stop:");
      words(Octets.ofHex(plan.id()));
    } else if (!hasSites) {
      step("THE ORGANIZER runs: countersign ring ceremony plan FILE --output " + file);
      more("and gives everybody the script that it prints, which has the plan's HASH.");
    }
    enrolments();
    step("AT THE TABLE (the relay: any machine that all parties reach; it learns no secret):");
    List<Plan.Seat> atTable = hasSites ? plan.seats(Role.REQUESTER).subList(0, 1) : List.of();
    more(
        "countersign ring ceremony table "
            + (hasSites && !written ? "FILE" : file)
            + (hasSites ? " --seat " + atTable.get(0).name() : " --listen 0.0.0.0:7400")
            + card());
    step("AT EACH PARTY, on its own machine, its operator runs:");
    String hash = written ? plan.id() : "HASH";
    List<String> joins =
        plan.addsKeys()
            ? JoinLines.ofDevices(plan, hash, "TABLE:7400", sites)
            : JoinLines.of(plan, hash, "TABLE:7400", atTable);
    joins.forEach(this::more);
    step("EVERYBODY sees the roster: parties, their keys, the hash of the software, 16 words.");
    more(
        lead()
            + " reads the words aloud; everyone checks them on their own screen, then types yes.");
    more("Anyone who sees different words or an unknown party types no, which ends the ceremony.");
    step(
        plan.leads().isEmpty()
            ? "EVERYBODY waits. The devices generate the keys together."
            : "EVERYBODY waits. %s generates primes, which takes minutes, deals the shares, and erases the key."
                .formatted(String.join(", then ", plan.leads())));
    if (plan.addsKeys()) {
      furtherKeys();
      return;
    }
    more("The devices check their shares, then sign all certificates together.");
    step(
        "EACH SCREEN shows that its party is installed, and the hash of the configuration record:"
            + " compare it.");
    int installed = step;
    step("AUDITORS take the transcript from the table and run, offline:");
    more("countersign ring ceremony verify TRANSCRIPT");
    if (TrialRules.approveEverything(access.policy())) {
      step(
          "EACH APPROVER who decides in person removes their card and PIN, keys/AGENT.p12 and"
              + " keys/AGENT.pin,");
      more(
          "from their approvers' node, and sets in its node.conf: { agent = AGENT, policy = ask }");
      more("A card left on the node approves every request, including changes to the ring.");
    } else if (!access.policy().people().isEmpty()) {
      step(
          "EACH PERSON takes " + plan.ring() + ".connection and their certificate from the table.");
    }
    if (Sites.elsewhere(plan).stream().anyMatch(seat -> seat.kind() != Role.REQUESTER)) {
      step(
          (hasSites ? "EACH PARTY OUTSIDE THE SITES" : "EACH PARTY")
              + " starts its node with the command that join has printed.");
    }
    lines.add("");
    lines.add(
        "To cancel before step "
            + installed
            + ", run at the table: countersign ring ceremony abort");
    if (!hasSites) {
      lines.add(
          "All on one machine instead: countersign ring ceremony run FILE --home DIR" + card());
    }
  }

  /** Adds the step in which the holders of cards confirm their enrolments. */
  private void enrolments() {
    Map<String, Enrolment> cards = new LinkedHashMap<>();
    access.people().forEach(card -> cards.put(card.name(), card));
    access
        .administratorCard()
        .ifPresent(card ->
            cards.put(
                "%s, temporary administrator for %s"
                    .formatted(
                        card.name(), Durations.text(Duration.ofSeconds(access.temporarySeconds()))),
                card));
    if (!cards.isEmpty()) {
      step("EACH PERSON reads their card's words aloud, from: countersign card show --card CARD");
      more("Everybody checks them here. Anyone who hears different words says stop.");
      cards.forEach((who, card) -> {
        more(who + ":");
        words(card.fingerprint());
      });
    }
  }

  private String card() {
    return access.administrator().isEmpty() ? "" : " --card ADMINISTRATOR-CARD";
  }

  /** Adds the closing steps of a ceremony that adds keys. */
  private void furtherKeys() {
    more("The devices check and store their shares. They keep running meanwhile.");
    step("AUDITORS take the transcript from the table and run, offline:");
    more("countersign ring ceremony verify TRANSCRIPT");
    step("A REQUESTER asks the approvers of the admin key (swa) to add the keys to the ring:");
    more("countersign key add TRANSCRIPT");
    lines.add("");
    lines.add("Until then the new keys cannot sign, and the ring is unchanged.");
  }

  private String lead() {
    return "THE PERSON OF " + plan.lead();
  }

  private void words(Octets hash) {
    List<String> words = HashWords.of(hash);
    for (int i = 0; i < words.size(); i += 8) {
      more("   " + String.join(" ", words.subList(i, Math.min(words.size(), i + 8))));
    }
  }

  private void step(String text) {
    lines.add("%2d. %s".formatted(++step, text));
  }

  private void more(String text) {
    lines.add("    " + text);
  }
}
