package io.countersign.deploy.ceremony.internal;

import io.countersign.deploy.config.internal.Sites;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** What the loss and the theft of one site would mean for a planned ring. */
public record SiteRisks(Plan plan) {

  /** Returns one paragraph for all sites with the same consequences. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    paragraphs("IF %s IS LOST", this::loss, lines);
    paragraphs("IF %s IS STOLEN", this::theft, lines);
    return lines;
  }

  private void paragraphs(String heading, Function<String, List<String>> of, List<String> lines) {
    grouped(Sites.names(plan), of, site -> site)
        .forEach((consequences, sites) -> {
          lines.add(heading.formatted(String.join(" OR ", sites)));
          consequences.forEach(one -> lines.add("  " + one));
        });
  }

  private List<String> loss(String site) {
    List<String> lines = keys(key -> lostShare(key, site));
    int coordinators = plan.seats(Role.COORDINATOR).size();
    int left = coordinators - count(site, Role.COORDINATOR);
    if (left == 0) {
      lines.add("coordinator: nothing is signed until it is restored from its backup, or replaced");
    } else if (left < coordinators) {
      lines.add(
          "coordinator: %d of %d remain, and %s"
              .formatted(
                  left,
                  coordinators,
                  2 * left > coordinators
                      ? "one of them serves"
                      : "NONE SERVES without a majority"));
    }
    int sources = plan.seats(Role.HEARTBEAT).size() - count(site, Role.HEARTBEAT);
    lines.add(
        "heartbeats: sources left %d, needed %d; %s"
            .formatted(
                sources,
                plan.guard().need(),
                sources >= plan.guard().need() ? "the other devices stay armed" : silence()));
    return lines;
  }

  private String silence() {
    Duration erase = Duration.ofMillis(plan.guard().eraseAfterMillis());
    return "ALL DEVICES DISARM after "
        + disarmAfter()
        + (erase.equals(HeartbeatPolicy.NEVER)
            ? ""
            : ", AND ERASE THEIR SHARES after " + Durations.text(erase));
  }

  private static String lostShare(PlanKey key, String site) {
    if (!key.devices().contains(site)) {
      return "not affected";
    }
    int spare = key.devices().size() - 1 - key.threshold();
    if (spare < 0) {
      return "CANNOT SIGN, and only a backup of the device brings that back";
    }
    return "can still sign, with " + (spare == 0 ? "no device" : spare) + " to spare";
  }

  private List<String> theft(String site) {
    List<String> lines = keys(key -> stolenShare(key, site));
    if (count(site, Role.COORDINATOR) > 0) {
      lines.add("coordinator: the thief reads requests and their documents, but can approve none");
    }
    lines.add(
        count(site, Role.HEARTBEAT) >= plan.guard().need()
            ? "heartbeats: THE DEVICE STAYS ARMED, because its own site's source is enough"
            : "heartbeats: cut off from the other sites, the device disarms after "
                + disarmAfter());
    return lines;
  }

  private String stolenShare(PlanKey key, String site) {
    if (!key.devices().contains(site)) {
      return "not affected";
    }
    return "the thief has 1 of the %d shares that it takes to sign%s"
        .formatted(
            key.threshold(),
            plan.access().policy().custody().isLocked(key.name())
                ? ", locked by people's cards"
                : "; replace the device before another is stolen");
  }

  private String disarmAfter() {
    return Durations.text(Duration.ofMillis(plan.guard().disarmAfterMillis()));
  }

  private List<String> keys(Function<PlanKey, String> fate) {
    List<String> lines = new ArrayList<>();
    grouped(plan.keys(), fate, PlanKey::name)
        .forEach((text, keys) ->
            lines.add(
                Plural.form(keys.size(), "key ", "keys ") + String.join(", ", keys) + ": " + text));
    return lines;
  }

  private int count(String site, Role role) {
    return (int) Sites.seats(plan, site).stream().filter(seat -> seat.kind() == role).count();
  }

  private static <T, K> Map<K, List<String>> grouped(
      List<T> all, Function<T, K> by, Function<T, String> name) {
    Map<K, List<String>> groups = new LinkedHashMap<>();
    all.forEach(one ->
        groups.computeIfAbsent(by.apply(one), key -> new ArrayList<>()).add(name.apply(one)));
    return groups;
  }
}
