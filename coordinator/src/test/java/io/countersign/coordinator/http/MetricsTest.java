package io.countersign.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.CountsView;
import io.countersign.coordinator.StatusView;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
          Map.of("ada", 1_795_254_001L));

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
    StatusView status =
        new StatusView(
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
            List.of(
                new StatusView.KeyView("main", "document", 3072, 3, 5, 4, false, "devices 4 of 5")),
            7,
            List.of());
    return new String(Metrics.text(status, COUNTS, List.of()), StandardCharsets.UTF_8)
        .lines()
        .toList();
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
