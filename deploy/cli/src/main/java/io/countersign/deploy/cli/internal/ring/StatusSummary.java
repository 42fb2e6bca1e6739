package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.internal.hosts.ring.CopyTrust;
import io.countersign.admin.internal.hosts.ring.RingStatus;
import io.countersign.assessment.internal.LiveGrant;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.SiteLoss;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.internal.pause.Pause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats a ring's status for one screen, however large the ring is. */
final class StatusSummary {
  private static final int KEYS_SHOWN = 8;
  private static final int REQUESTS_SHOWN = 3;

  private StatusSummary() {}

  static List<String> lines(RingStatus found) {
    StatusView status = found.status();
    List<String> lines = new ArrayList<>();
    lines.add(row("devices", devices(status)));
    lines.add(row("approvers", approvers(status)));
    lines.addAll(rows("keys", keys(found)));
    lines.add(row("backups", backups(found)));
    lines.addAll(rows("receipts", CopyTrust.lines(found.copyTrusts())));
    lines.addAll(rows("tokens", tokens(found)));
    lines.addAll(rows("nodes", otherNodes(found)));
    lines.addAll(rows("sites", SiteLoss.lines(found.assessment().sites())));
    lines.addAll(rows("alarms", alarms(status)));
    lines.addAll(rows("requests", requests(status)));
    lines.addAll(rows("grants", grants(found.grants())));
    return lines;
  }

  private static String row(String label, String text) {
    return "%-10s %s".formatted(label, text);
  }

  private static List<String> rows(String label, List<String> texts) {
    return IntStream.range(0, texts.size())
        .mapToObj(i -> row(i == 0 ? label : "", texts.get(i)))
        .toList();
  }

  private static <T> String grouped(
      Stream<T> all, Function<T, String> by, Function<T, String> name) {
    Map<String, Set<String>> groups = new LinkedHashMap<>();
    all.forEach(one ->
        groups.computeIfAbsent(by.apply(one), k -> new LinkedHashSet<>()).add(name.apply(one)));
    return groups.entrySet().stream()
        .map(group -> group.getKey() + ": " + Wording.list(group.getValue()))
        .collect(Collectors.joining("; "));
  }

  private static String devices(StatusView status) {
    return grouped(
        status.devices().stream().filter(device -> !device.state().equals("revoked")),
        StatusView.DeviceView::state,
        StatusView.DeviceView::name);
  }

  private static List<String> tokens(RingStatus found) {
    if (found.deviceTokens().isEmpty()) {
      return List.of();
    }
    Map<String, String> states = new HashMap<>();
    found.deviceTokens().forEach(token -> states.put(token.device(), token.state()));
    return List.of(
        grouped(
                found.status().devices().stream()
                    .filter(device -> !device.state().equals("revoked")),
                device ->
                    states.getOrDefault(
                        device.name(),
                        device.state().equals(SignOfLife.DOWN) ? DeviceToken.UNKNOWN : "none"),
                StatusView.DeviceView::name)
            + " (as the devices report)");
  }

  /** Only those that are not up, since they have no row of their own. */
  private static List<String> otherNodes(RingStatus found) {
    String text =
        grouped(
            found.assessment().parties().stream()
                .filter(party -> party.runs() && !party.role().equals(Role.DEVICE.label()))
                .filter(party -> !party.is(SignOfLife.UP) && !party.is(SignOfLife.UNASKED)),
            PartyState::state,
            PartyState::name);
    return text.isEmpty() ? List.of() : List.of(text);
  }

  private static String approvers(StatusView status) {
    return grouped(
        status.agents().stream().filter(agent -> !agent.state().equals("revoked")),
        agent ->
            !agent.state().equals("up")
                ? agent.state()
                : agent.node().isEmpty() ? "people" : "machines",
        StatusView.AgentView::name);
  }

  /** Those with the least margin come first if not all fit. */
  private static List<String> keys(RingStatus found) {
    Map<String, Margin> margins = new HashMap<>();
    found.assessment().margins().forEach(margin -> margins.put(margin.key(), margin));
    List<StatusView.KeyView> keys =
        new ArrayList<>(
            found.status().keys().stream().filter(k -> !k.text().equals("deleted")).toList());
    if (keys.size() > KEYS_SHOWN) {
      keys.sort(
          Comparator.comparing(
              key -> Optional.ofNullable(margins.get(key.name())).map(Margin::spare).orElse(0)));
    }
    List<String> lines = new ArrayList<>();
    List<StatusView.KeyView> shown = keys.subList(0, Math.min(KEYS_SHOWN, keys.size()));
    for (StatusView.KeyView key : shown) {
      Custody custody = found.ring().policy().custody();
      lines.add(
          "%s %s %-8s %d-of-%d  %s%s%s%s"
              .formatted(
                  StatusText.column(key, shown, StatusView.KeyView::name, 10),
                  StatusText.column(
                      key,
                      shown,
                      one -> one.name().equals(RingRecord.SWA) ? "admin key" : one.purpose(),
                      9),
                  KeyType.describe(key.bits()),
                  key.threshold(),
                  key.of(),
                  margins.containsKey(key.name())
                      ? StatusText.margin(margins.get(key.name()))
                      : "margin unknown",
                  custody.isLocked(key.name()) ? ", unlock " + custody.unlock(key.name()) : "",
                  key.imported() ? ", imported" : "",
                  isPaused(found, key.name()) ? ", PAUSED" : ""));
    }
    if (keys.size() > KEYS_SHOWN) {
      lines.add("and " + (keys.size() - KEYS_SHOWN) + " more");
    }
    return lines;
  }

  private static boolean isPaused(RingStatus found, String key) {
    return !key.equals(RingRecord.SWA)
        && found.pauses().stream()
            .anyMatch(one ->
                one.scope().equals(Pause.RING)
                    || (one.scope().equals(Pause.KEY) && one.name().equals(key)));
  }

  private static String backups(RingStatus found) {
    Set<String> best =
        CopyState.best(found.ring()).stream().map(CopyState::id).collect(Collectors.toSet());
    return best.isEmpty()
        ? "none"
        : grouped(
            found.copies().stream().filter(copy -> best.contains(copy.id())),
            CopyState::state,
            copy ->
                copy.party()
                    + (copy.kind().equals(Custody.Copy.BACKUP) ? "" : " (" + copy.kind() + ")"));
  }

  /** Notices are routine, and some stand for a finding. */
  private static List<String> alarms(StatusView status) {
    String raised =
        grouped(
            status.devices().stream()
                .flatMap(device ->
                    device.alarms().stream()
                        .filter(alarm -> !alarm.severity().equals("notice"))
                        .map(alarm -> Map.entry(alarm.event(), device.name()))),
            Map.Entry::getKey,
            Map.Entry::getValue);
    return raised.isEmpty() ? List.of() : List.of(raised);
  }

  private static List<String> grants(List<LiveGrant> all) {
    List<String> lines = new ArrayList<>();
    all.stream().limit(REQUESTS_SHOWN).map(LiveGrant::line).forEach(lines::add);
    if (all.size() > REQUESTS_SHOWN) {
      lines.add("and " + (all.size() - REQUESTS_SHOWN) + " more: see countersign status --all");
    }
    return lines;
  }

  private static List<String> requests(StatusView status) {
    return Stream.concat(
            Stream.of(
                status.open() == StatusView.UNKNOWN
                    ? "unknown: the coordinator has not read all of its journal"
                    : status.open() + " open"),
            status.requests().stream()
                .filter(request -> !request.over())
                .limit(REQUESTS_SHOWN)
                .map(StatusText::request))
        .toList();
  }
}
