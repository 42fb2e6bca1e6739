package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.facts.CoordinatorMargin;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.assessment.internal.facts.SiteLoss;
import io.countersign.assessment.internal.findings.FindingMetric;
import io.countersign.coordinator.CountsView;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.TokenView;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.testing.MonitoringFiles;
import io.countersign.protocol.testing.TestRing;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests the rendering of a status as Prometheus metrics. */
class MetricsTest {
  private static final CountsView COUNTS =
      new CountsView(
          5,
          Map.of("signed", 3L),
          4,
          1,
          9,
          Map.of("request:expired", 2L),
          List.of(new CountsView.Culprit("basalt", "proof:c", 1)),
          Collections.nCopies(CountsView.BOUNDS.size() + 1, 1L),
          12.5,
          6,
          0,
          List.of(
              new CountsView.NodeAges("amber", "device", 120, 9_000, 700),
              new CountsView.NodeAges("agents-amber", "agents", 80, -1, -1)),
          Map.of("desk", 1_795_254_000L),
          Map.of("ada", 1_795_254_001L),
          List.of(new CountsView.SourceAge("amber", "pulse", 1500)));

  private static StatusView.DeviceView device(
      String name, String state, StatusView.AlarmView... alarms) {
    return new StatusView.DeviceView(
        name,
        state,
        "",
        List.of("main/add"),
        "openssl",
        true,
        12,
        "ab",
        3,
        64,
        1_000_000,
        120,
        List.of(new StatusView.LockedOutView("coordinator-2", 1, 500)),
        List.of(alarms));
  }

  private static List<String> lines(StatusView.DeviceView... devices) {
    return text(status(devices), List.of()).lines().toList();
  }

  private static String text(StatusView status, List<MetricSnapshot> more) {
    return new String(Metrics.text(status, COUNTS, more), StandardCharsets.UTF_8);
  }

  private static StatusView status(StatusView.DeviceView... devices) {
    return new StatusView(
        "local",
        4,
        "coordinator",
        "",
        1,
        List.of(devices),
        List.of(
            new StatusView.AgentView(
                "ada", "amber", "agents-amber", "up", "", "auto", List.of("main")),
            new StatusView.AgentView(
                "alan", "amber", "agents-amber", "locked", "", "", List.of("main"))),
        List.of(new StatusView.KeyView("main", "document", 3072, 3, 5, 4, false, "devices 4 of 5")),
        7,
        List.of());
  }

  /** Returns the scrape of a halted coordinator whose ring has one of everything. */
  private static String everything() {
    Ring ring = TestRing.of(2, 3, 2, 2).ring();
    HeartbeatPolicy erasing =
        new HeartbeatPolicy(1, List.of("pulse"), Duration.ofSeconds(30), Duration.ofDays(3));
    HeartbeatPolicy keeping =
        new HeartbeatPolicy(1, List.of("pulse"), Duration.ofSeconds(10), HeartbeatPolicy.NEVER);
    StatusView status =
        status(device("amber", "up", new StatusView.AlarmView("locked-out", "warning", 1)))
            .halted("the disk is full");
    Facts.Reports reports =
        new Facts.Reports(status, new LocksView(List.of()), List.of(), List.of());
    List<MetricSnapshot> more =
        new ArrayList<>(Metrics.ofKeys(Margin.of(status, ring), reports, ring));
    more.add(
        FindingMetric.of(
            List.of(Finding.of(FindingCause.KEY_LOST, "key main", Finding.State.LOST, ""))));
    more.addAll(
        Metrics.ofGuards(
            List.of(GuardPolicy.of("device-1", erasing), GuardPolicy.of("device-2", keeping))));
    more.addAll(
        ExpiryMetrics.ofCa(
            new ExpiryMetrics.CaDates(Map.of("ca", 9L), Map.of("ca", 1L), Map.of("ca", 2L))));
    more.addAll(
        Metrics.ofCopies(
            List.of(
                new CopyState(
                    "id", "amber", "backup", 2, List.of(), CopyState.STALE, "", List.of()))));
    more.addAll(Metrics.ofPromises(List.of()));
    more.addAll(
        Metrics.ofLosses(
            new CoordinatorMargin(
                List.of(), CoordinatorReport.withoutGroup("hub", CoordinatorReport.GROUP)),
            List.of(new SiteLoss("fra", SiteLoss.STOPS, ""))));
    more.add(FindingMetric.ofPauses(List.of(pause())));
    more.addAll(ExpiryMetrics.ofTokens(List.of(new TokenView("graphs", "desk", "", "read", 1, 5))));
    more.addAll(
        ExpiryMetrics.ofDelegations(
            List.of(delegation(DelegationView.ACTIVE), delegation(DelegationView.REVOKED))));
    return text(status, more);
  }

  private static PauseView pause() {
    List<String> none = List.of();
    return new PauseView(
        "id",
        "",
        "ada",
        "key",
        "main",
        "theft",
        1,
        PauseView.STOPPED,
        none,
        none,
        "swa",
        none,
        none,
        List.of());
  }

  private static DelegationView delegation(String state) {
    return new DelegationView(
        state, "plain", "ada", List.of("ben"), 1, 0, 7, List.of(), 0, state, "", "");
  }

  @Test
  void exposesEveryMetricAndLabelOfTheShippedAlertsAndDashboard() throws IOException {
    String scrape = everything();
    Predicate<String> own = name -> !name.matches("countersign_(service|acme|publisher)_.*");

    assertThat(MonitoringFiles.missingFrom(scrape, own)).isEmpty();
    assertThat(MonitoringFiles.missingFrom(scrape.replace("key_margin", "margin"), own))
        .contains("countersign_key_margin");
    assertThat(MonitoringFiles.missingFrom(scrape.replace("severity=", "level="), own))
        .contains("severity of countersign_device_alarms_total");
    assertThat(MonitoringFiles.missingFrom(scrape.replace("party=", "name="), own))
        .anyMatch(missing -> missing.startsWith("party in "));
  }

  @Test
  void showsTheLimitsOfGuardsAndOnlyTheEndsThatLieAhead() {
    assertThat(everything().lines())
        .contains(
            "countersign_coordinator_halted 1.0",
            "countersign_copy_restorable{kind=\"backup\",party=\"amber\"} 0.0",
            "countersign_source_silence_seconds{node=\"amber\",source=\"pulse\"} 1.5",
            "countersign_device_disarm_after_seconds{node=\"device-2\"} 10.0",
            "countersign_device_erase_after_seconds{node=\"device-1\"} 259200.0",
            "countersign_key_approver_margin{device=\"device-1\",key=\"main\"} -2.0",
            "countersign_crl_next_update_seconds{key=\"ca\"} 2.0",
            "countersign_delegation_not_after_seconds{id=\"active\",principal=\"ada\"} 7.0")
        .noneMatch(line -> line.contains("erase_after_seconds{node=\"device-2"))
        .noneMatch(line -> line.contains("id=\"revoked"));
  }

  @Test
  void showsWhatOperatorsWatch() {
    assertThat(
            lines(
                device("amber", "up", new StatusView.AlarmView("missing-beats", "critical", 2)),
                device("basalt", "down")))
        .contains(
            "countersign_ring_record{ring=\"local\"} 4.0",
            "countersign_requests_open 7.0",
            "countersign_device_state{device=\"amber\",state=\"up\"} 1.0",
            "countersign_device_state{device=\"basalt\",state=\"down\"} 1.0",
            "countersign_device_last_answer_seconds{device=\"amber\"} 0.12",
            "countersign_device_log_records{device=\"amber\"} 12.0",
            "countersign_device_computations{device=\"amber\"} 3.0",
            "countersign_device_locked_out{device=\"amber\"} 1.0",
            "# TYPE countersign_device_alarms_total counter",
            "countersign_device_alarms_total{device=\"amber\",event=\"missing-beats\",severity=\"critical\"}"
                + " 2.0",
            "countersign_agent_up{agent=\"ada\",device=\"amber\"} 1.0",
            "countersign_agent_up{agent=\"alan\",device=\"amber\"} 0.0",
            "countersign_key_devices_usable{key=\"main\"} 4.0",
            "countersign_key_devices_needed{key=\"main\"} 3.0",
            "countersign_requests_accepted_total 5.0",
            "countersign_requests_ended_total{state=\"signed\"} 3.0",
            "countersign_attempts_failed_total 1.0",
            "countersign_refusals_total{check=\"request:expired\"} 2.0",
            "countersign_culprits_total{check=\"proof:c\",device=\"basalt\"} 1.0",
            "countersign_request_signed_seconds_bucket{le=\"0.25\"} 2",
            "countersign_request_signed_seconds_sum 12.5",
            "countersign_requests_waiting{queue=\"attempts\"} 6.0",
            "countersign_node_last_answer_seconds{node=\"amber\",role=\"device\"} 0.12",
            "countersign_node_last_answer_seconds{node=\"agents-amber\",role=\"agents\"} 0.08",
            "countersign_node_log_head_seconds{node=\"amber\",role=\"device\"} 9.0",
            "countersign_certificate_not_after_seconds{party=\"desk\"} 1.795254E9",
            "countersign_card_not_after_seconds{agent=\"ada\"} 1.795254001E9",
            "countersign_device_heartbeat_seconds{node=\"amber\",role=\"device\"} 0.7")
        .noneMatch(line -> line.contains("agents-amber") && line.contains("_log_head_"));
  }

  @Test
  void whatADeviceSaysForgesNoLineAndWhatItSaysTwiceBreaksNothing() {
    StatusView.AlarmView forged = new StatusView.AlarmView("a\"} 1\ncountersign_x 9", "\\", 1);
    List<String> lines = lines(device("amber", "up", forged, forged));
    assertThat(lines).noneMatch(line -> line.startsWith("countersign_x"));
    assertThat(lines).anyMatch(line -> line.startsWith("countersign_device_alarms_total{"));
  }
}
