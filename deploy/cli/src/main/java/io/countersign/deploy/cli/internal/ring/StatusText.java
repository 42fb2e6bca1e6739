package io.countersign.deploy.cli.internal.ring;

import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.status.Margin;
import io.countersign.coordinator.internal.status.PolicyDetails;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.KeyType;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Formats a ring's status as text. */
final class StatusText {
  private static final long MEBI = 1024 * 1024;

  private StatusText() {}

  /**
   * @param excluded true for a device whose build the record does not name
   */
  static List<String> lines(
      StatusView status, Ring ring, List<CustodyView.Order> orders, Predicate<String> excluded) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "ring %s, record %d, coordinator %s%s"
            .formatted(
                status.ring(),
                status.record(),
                status.coordinator(),
                status.halted().isEmpty() ? "" : " halted: " + status.halted()));
    lines.add("devices");
    status
        .devices()
        .forEach(device -> lines.add("  " + device(device, excluded.test(device.name()))));
    lines.add("agents");
    boolean detailed = PolicyDetails.exist(ring);
    if (detailed) {
      approvers(status.agents()).forEach(line -> lines.add("  " + line));
    } else {
      status.agents().forEach(agent -> lines.add("  " + agent(agent)));
    }
    lines.add("keys");
    List<Margin> margins = Margin.of(status, ring);
    for (StatusView.KeyView key : status.keys()) {
      lines.add(
          "  %-8s %-8s %-8s  %d-of-%d  %s%s"
              .formatted(
                  key.name(),
                  key.purpose(),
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
          .forEach(
              margin ->
                  lines.add(
                      "           epoch %d, margin %d: %s"
                          .formatted(margin.epoch(), margin.spare(), margin.text())));
      orders.stream()
          .filter(order -> order.key().equals(key.name()))
          .forEach(
              order ->
                  lines.add(
                      "           resharing (%s): %s".formatted(order.cause(), order.text())));
    }
    lines.add("requests (%d open)".formatted(status.open()));
    status.requests().forEach(request -> lines.add("  " + request(request)));
    return lines;
  }

  /** Formats a request as one line. */
  static String request(RequestView request) {
    String why =
        !request.reason().isEmpty()
            ? request.reason()
            : request.missing().isEmpty() ? "signers " + request.signers() : request.missing();
    return "%s  %s  %s  key %s  %s: %s"
        .formatted(
            request.id().substring(0, Math.min(16, request.id().length())),
            request.name(),
            request.mode(),
            request.key(),
            request.state(),
            why);
  }

  private static String device(StatusView.DeviceView device, boolean excluded) {
    if (device.state().equals("no-shares")) {
      String why =
          excluded
              ? "the record does not name its build: run 'countersign node update' on its machine"
              : "disarmed by its guard, or damaged: see its run/node.log";
      return "%-10s no-shares (%s)%s".formatted(device.name(), why, alarms(device));
    }
    if (!device.state().equals("up")) {
      return "%-10s %s%s".formatted(device.name(), device.state(), because(device.reason()));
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
        .map(
            out ->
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
