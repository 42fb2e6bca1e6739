package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.hosts.ring.CopyTrust;
import io.countersign.admin.internal.hosts.ring.RingStatus;
import io.countersign.admin.internal.session.DelegationText;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.LiveGrant;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.SiteLoss;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.request.GrantUses;
import io.countersign.coordinator.internal.status.PolicyDetails;
import io.countersign.deploy.cli.internal.unlock.LockText;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats a ring's status with all details. */
final class StatusText {
  private static final long MEBI = 1024 * 1024;

  private StatusText() {}

  static String heading(RingStatus found) {
    StatusView status = found.status();
    String verdict =
        switch (found.assessment().findings().stream()
            .map(Finding::state)
            .findFirst()
            .orElse(Finding.State.ADVICE)) {
          case ADVICE -> "good";
          case UNKNOWN -> "something is UNKNOWN";
          case NEEDS_STEP -> "NEEDS A STEP";
          case LOST -> "something is LOST";
        };
    return "ring %s, record %d, coordinator %s: %s"
        .formatted(status.ring(), status.record(), status.coordinator(), verdict);
  }

  static List<String> lines(RingStatus found) {
    List<String> lines = new ArrayList<>(partiesAndKeys(found));
    Software software = found.ring().software();
    if (!software.builds().isEmpty()) {
      section(lines, "software", found.running().lines(software));
    }
    section(lines, "parties", parties(found.assessment().parties()));
    section(
        lines,
        "tokens, as the devices report them",
        found.deviceTokens().stream()
            .map(one -> "%-10s %s  %s".formatted(one.device(), one.state(), one.description()))
            .toList());
    section(lines, "sites", SiteLoss.lines(found.assessment().sites()));
    section(lines, "locks", LockText.lines(found.locks(), found.ring()));
    section(lines, "delegations", found.delegations().stream().map(DelegationText::line).toList());
    section(lines, "grants", found.grants().stream().map(LiveGrant::line).toList());
    section(lines, "copies", found.copies().stream().map(Copies::line).toList());
    section(lines, "receipts", CopyTrust.lines(found.copyTrusts()));
    Map<Boolean, List<String>> ended =
        found.status().requests().stream()
            .collect(
                Collectors.partitioningBy(
                    RequestView::over,
                    Collectors.mapping(StatusText::request, Collectors.toList())));
    section(
        lines,
        found.status().open() == StatusView.UNKNOWN
            ? "your open requests, of an unknown number in the ring"
            : "your open requests, of %d in the ring".formatted(found.status().open()),
        ended.getOrDefault(false, List.of()));
    section(lines, "your ended requests", ended.getOrDefault(true, List.of()));
    return lines;
  }

  /** Returns a row's cell, as wide as the widest of its column. */
  static <T> String column(T row, List<T> rows, Function<T, String> cell, int least) {
    int width = rows.stream().map(cell).mapToInt(String::length).reduce(least, Math::max);
    String text = cell.apply(row);
    return text + " ".repeat(width - text.length());
  }

  static String margin(Margin margin) {
    if (!margin.obstacle().isEmpty()) {
      return "cannot sign";
    }
    int spare = margin.spare();
    return spare >= 0
        ? "margin " + spare
        : "short of %d device%s".formatted(-spare, spare == -1 ? "" : "s");
  }

  private static List<String> parties(List<PartyState> all) {
    return all.stream()
        .map(party ->
            "%s %s %s %s%s"
                .formatted(
                    column(party, all, PartyState::name, 10),
                    column(party, all, PartyState::role, 0),
                    column(party, all, PartyState::state, 0),
                    evidence(party),
                    because(party.detail())))
        .toList();
  }

  private static String evidence(PartyState party) {
    boolean used = party.is(SignOfLife.UNASKED) && !party.runs();
    if (party.evidenceMillis() < 0) {
      return used ? "not used since the coordinator started" : "no evidence";
    }
    return (used ? "used " : "heard ")
        + Durations.approximate(Duration.ofMillis(party.evidenceMillis()))
        + " ago";
  }

  private static void section(List<String> lines, String title, List<String> rows) {
    if (!rows.isEmpty()) {
      lines.add(title);
      rows.forEach(row -> lines.add("  " + row));
    }
  }

  private static List<String> partiesAndKeys(RingStatus found) {
    StatusView status = found.status();
    Ring ring = found.ring();
    List<String> lines = new ArrayList<>();
    section(lines, "devices", status.devices().stream().map(StatusText::device).toList());
    // The registrations at a revoked device would list its people twice.
    List<StatusView.AgentView> agents =
        status.agents().stream().filter(agent -> !ring.revokes(agent.device())).toList();
    lines.add("approvers");
    boolean detailed = PolicyDetails.exist(ring);
    if (detailed) {
      approvers(agents).forEach(line -> lines.add("  " + line));
    } else {
      agents.forEach(agent -> lines.add("  " + agent(agent)));
    }
    lines.add("keys");
    List<Margin> margins = found.assessment().margins();
    for (StatusView.KeyView key : status.keys()) {
      lines.add(
          "  %s %s %-8s  %d-of-%d  %s%s"
              .formatted(
                  column(key, status.keys(), StatusView.KeyView::name, 8),
                  column(key, status.keys(), StatusView.KeyView::purpose, 8),
                  KeyType.describe(key.bits()),
                  key.threshold(),
                  key.of(),
                  key.text(),
                  key.imported() ? "  imported: existed whole once" : ""));
      ring.key(key.name())
          .filter(known -> detailed && !known.deleted())
          .ifPresent(known -> lines.add("           " + approvals(known, ring)));
      margins.stream()
          .filter(margin -> margin.key().equals(key.name()))
          .forEach(margin ->
              lines.add(
                  "           epoch %d, %s: %s"
                      .formatted(margin.epoch(), margin(margin), margin.text())));
      found.orders().stream()
          .filter(order -> order.key().equals(key.name()))
          .forEach(order ->
              lines.add("           resharing (%s): %s".formatted(order.cause(), order.text())));
    }

    return lines;
  }

  /** Formats a request as one line. */
  static String request(RequestView request) {
    String why =
        !request.reason().isEmpty()
            ? request.reason()
            : request.missing().isEmpty() ? progress(request) : request.missing();
    return "%s  %s  %s  key %s  %s: %s"
        .formatted(
            request.id().substring(0, Math.min(16, request.id().length())),
            NamedFile.plain(request.name()),
            request.mode(),
            request.key(),
            request.state(),
            GrantUses.isUse(request) ? why + "; " + GrantUses.UNSEEN : why);
  }

  /** Returns the signers, or else the approvals: a batch or grant has no signers. */
  private static String progress(RequestView request) {
    return request.signers().isEmpty() && !GrantUses.isUse(request)
        ? request.people().text()
        : "signers " + request.signers();
  }

  private static String device(StatusView.DeviceView device) {
    if (!device.state().equals("up")) {
      return "%-10s %s%s%s"
          .formatted(device.name(), device.state(), because(device.reason()), alarms(device));
    }
    return "%-10s up    keys %s  engine %s%s  log %d  busy %d of %d  %d MiB%s%s"
        .formatted(
            device.name(),
            device.keys(),
            device.engine(),
            device.eraseGuarantee() ? "" : " (no erase guarantee)",
            device.logRecords(),
            device.inFlight(),
            device.capacity(),
            device.residentBytes() / MEBI,
            lockedOut(device),
            alarms(device));
  }

  private static String lockedOut(StatusView.DeviceView device) {
    return device.lockedOut().stream()
        .map(out ->
            "  locks out %s for %s (lock-out %d)"
                .formatted(
                    out.sender(),
                    Durations.approximate(Duration.ofMillis(out.leftMillis())),
                    out.times()))
        .collect(Collectors.joining());
  }

  private static String alarms(StatusView.DeviceView device) {
    return device.alarms().stream()
        .map(
            alarm -> "  alarm %s (%s) %d".formatted(alarm.event(), alarm.severity(), alarm.count()))
        .collect(Collectors.joining());
  }

  private static String agent(StatusView.AgentView agent) {
    return "%-10s at %-10s %s%s %s  for %s"
        .formatted(
            agent.name(),
            agent.device(),
            agent.state(),
            because(agent.reason()),
            agent.policy(),
            agent.keys().isEmpty() ? "no key" : String.join(", ", agent.keys()));
  }

  /** Returns one line per approver, or several if a person's rights differ between devices. */
  private static List<String> approvers(List<StatusView.AgentView> agents) {
    Map<List<Object>, List<StatusView.AgentView>> alike = new LinkedHashMap<>();
    for (StatusView.AgentView agent : agents) {
      alike
          .computeIfAbsent(
              List.of(agent.name(), agent.state(), agent.keys()), same -> new ArrayList<>())
          .add(agent);
    }
    return alike.values().stream().map(StatusText::approver).toList();
  }

  private static String approver(List<StatusView.AgentView> registrations) {
    StatusView.AgentView agent = registrations.get(0);
    AgentKind kind = PolicyDetails.kind(agent.node());
    String state =
        kind == AgentKind.PERSON
            ? agent.state().equals("up") ? "enrolled" : agent.state()
            : (agent.state() + because(agent.reason()) + " " + agent.policy()).strip();
    return "%-10s %-7s at %s  %s  for %s"
        .formatted(
            agent.name(),
            kind.label(),
            registrations.stream()
                .map(StatusView.AgentView::device)
                .collect(Collectors.joining(", ")),
            state,
            agent.keys().isEmpty() ? "no key" : String.join(", ", agent.keys()));
  }

  private static String approvals(Ring.KeySet key, Ring ring) {
    PolicyDetails.Settings settings = PolicyDetails.settings(key.name(), ring);
    return PolicyDetails.quorums(key, ring).entrySet().stream()
            .map(quorum -> quorum.getValue() + " at " + quorum.getKey())
            .collect(Collectors.joining(", ", "approvals: ", ""))
        + (settings.veto() ? "; veto" : "")
        + (settings.chained() ? "; chained" : "")
        + (settings.selfApproval() ? "; self-approval" : "")
        + (settings.ownerConsent() ? "; owner consent" : "");
  }

  private static String because(String reason) {
    return reason.isEmpty() ? "" : ": " + reason;
  }
}
