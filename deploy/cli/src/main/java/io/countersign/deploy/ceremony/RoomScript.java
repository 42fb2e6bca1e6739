package io.countersign.deploy.ceremony;

import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanGuard;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The numbered script for the room: who does what, and what is compared aloud. */
public final class RoomScript {
  /** Where the people of a real ceremony have the plan that {@code ceremony plan} wrote. */
  private static final String FILE = "ring.plan";

  private final Plan plan;
  private final List<String> lines = new ArrayList<>();
  private int step;

  private RoomScript(Plan plan) {
    this.plan = plan;
  }

  /**
   * The script, without ends of lines.
   *
   * @param written whether the plan is a file that people have; else its id means nothing to them
   */
  public static List<String> of(Plan plan, boolean written) {
    RoomScript script = new RoomScript(plan);
    script.header();
    script.steps(written);
    return script.lines;
  }

  private void header() {
    lines.add("RING " + plan.ring());
    for (PlanKey key : plan.keys()) {
      lines.add(
          "  key %s: RSA-%d for %s, any %d of %s; mode %s; agents needed: %s%s%s%s"
              .formatted(
                  key.name(),
                  key.bits(),
                  key.purposes(),
                  key.threshold(),
                  String.join(", ", key.devices()),
                  String.join(" and ", key.algorithms().keySet()),
                  quorums(key),
                  "; dealt by " + plan.leadOf(key),
                  key.digestOnly() && key.purposes().contains(Purposes.DOCUMENT)
                      ? "; SIGNS ANY BYTES, ALSO BY DIGEST"
                      : "",
                  key.existed() ? existed(key) : ""));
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
      if (seat.kind() != Role.DEVICE) {
        lines.add("  " + seat.role() + " " + seat.name() + at(seat.address()));
      }
    }
    if (plan.addsKeys()) {
      lines.add(
          "  FURTHER KEYS for the ring after its record %d, %s"
              .formatted(plan.before().sequence(), plan.before().hash()));
      lines.add("");
      return;
    }
    lines.add(
        plan.guard().equals(PlanGuard.NONE)
            ? "  NO GUARD: its devices sign and keep their shares whatever they hear"
            : "  guard: %d sources must be heard; silence of %s disarms, %s"
                .formatted(
                    plan.guard().need(),
                    Durations.text(Duration.ofMillis(plan.guard().disarmAfterMillis())),
                    erasing(Duration.ofMillis(plan.guard().eraseAfterMillis()))));
    make("devices", plan.manufacturers(), Plan.Manufacturer::devices);
    make("cards", plan.manufacturers(), Plan.Manufacturer::cards);
    lines.add("");
  }

  private static String erasing(Duration after) {
    return after.equals(HeartbeatPolicy.NEVER)
        ? "and never erases"
        : "and " + Durations.text(after) + " of it while a device runs erase its shares for good";
  }

  private String existed(PlanKey key) {
    return "; EXISTS ALREADY, IN %s AT %s: WHOEVER KEEPS A COPY SIGNS ALONE"
        .formatted(key.existing().file(), plan.leadOf(key));
  }

  /** M20, M5 */
  private void make(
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
            ? "  NOBODY CERTIFIES THE %s: guard the places where their keys are made"
                .formatted(things.toUpperCase(Locale.ROOT))
            : "  %s must be made by: %s".formatted(things, approved));
  }

  private static String agent(Plan.Agent agent) {
    return "%s (card in %s, for %s)"
        .formatted(
            agent.name(),
            agent.node(),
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

  private void steps(boolean written) {
    if (written) {
      step("EVERYBODY runs: countersign ceremony plan " + FILE);
      more("and reads aloud the plan's words. Who has other words says stop:");
      words(plan.id());
    } else {
      step("WHO PREPARES runs: countersign ceremony plan FILE --output " + FILE);
      more(
          "and gives "
              + FILE
              + " to everybody. All read it with: countersign ceremony plan "
              + FILE);
    }
    step("AT THE TABLE (any machine that all reach; it learns no secret):");
    more("countersign ceremony table " + FILE + " --listen 0.0.0.0:7400");
    step("AT EACH PARTY, on its own machine, with its own person:");
    for (Plan.Seat seat : plan.seats()) {
      more("countersign join " + FILE + " --seat " + seat.name() + " --table TABLE:7400");
    }
    step("EVERYBODY sees the roster: parties, their keys, the hash of the software, 16 words.");
    more(lead() + " reads the words aloud; each checks them on his own screen, then types yes.");
    more("Who sees other words, or a party he does not know, types no: the ceremony ends.");
    step(
        "NOBODY does anything. %s finds primes, which takes minutes, deals, and erases."
            .formatted(String.join(", then ", plan.leads())));
    if (plan.addsKeys()) {
      furtherKeys();
      return;
    }
    more("The devices check their shares, then sign all certificates together.");
    step(
        "EACH SCREEN says that its party is installed, and the hash of the ring's record: compare"
            + " it.");
    step("AUDITORS take the transcript from the table and run, offline:");
    more("countersign ceremony verify TRANSCRIPT");
    step("WHO DECIDES HIMSELF takes his card and its PIN, keys/AGENT.p12 and keys/AGENT.pin, away");
    more(
        "from his agents' node, whose node.conf then says of him: { agent = AGENT, policy = ask }");
    more(
        "A card that stays there says yes to everything it is asked, changes of the ring included.");
    step("EACH PARTY starts its node: countersign node run --conf .../nodes/NAME/node.conf");
    lines.add("");
    lines.add(
        "Who wants to end it before step "
            + (step - 3)
            + " runs at the table: countersign ceremony abort");
    lines.add("All on one machine instead: countersign ceremony run FILE --home DIR");
  }

  /** M26 */
  private void furtherKeys() {
    more("The devices check their shares and keep them. They run on meanwhile.");
    step("AUDITORS take the transcript from the table and run, offline:");
    more("countersign ceremony verify TRANSCRIPT");
    step("A REQUESTER asks the people of the swa key for the ring's next record, with the keys:");
    more("countersign admin add-key TRANSCRIPT");
    lines.add("");
    lines.add("Before that the keys sign nothing, and nothing else has changed.");
  }

  private String lead() {
    return "THE PERSON OF " + plan.lead();
  }

  private void words(String hex) {
    List<String> words = HashWords.of(Octets.ofHex(hex));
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
