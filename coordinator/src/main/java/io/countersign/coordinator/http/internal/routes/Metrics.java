package io.countersign.coordinator.http.internal.routes;

import io.countersign.assessment.internal.facts.CoordinatorMargin;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.assessment.internal.facts.SiteLoss;
import io.countersign.coordinator.CountsView;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.web.internal.Reply;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Renders the ring's status in the Prometheus text format; see {@code docs/reference/api.md}. */
final class Metrics {
  private static final PrometheusTextFormatWriter WRITER = PrometheusTextFormatWriter.create();

  /** {@code text/plain} of that format's version. */
  static final String CONTENT_TYPE = WRITER.getContentType();

  private Metrics() {}

  static byte[] text(StatusView status, CountsView counts, List<MetricSnapshot> more) {
    return text(snapshots(status, counts, more));
  }

  /** Returns the metrics of the keys that need the configuration record. */
  static List<MetricSnapshot> ofKeys(List<Margin> margins, Facts.Reports reports, Ring ring) {
    StatusView status = reports.status();
    Function<Margin, Labels> key = margin -> Labels.of("key", margin.key());
    Instant now = Instant.ofEpochSecond(status.time());
    return List.of(
        gauge(
            "countersign_key_approver_margin",
            "Approvers of a key that a device can still lose; negative if it has no quorum.",
            Margin.ofApprovers(status, reports.locks(), ring),
            one -> Labels.of("key", one.key(), "device", one.device()),
            Margin.Approvers::spare),
        gauge(
            "countersign_key_approvers_indispensable",
            "Approvers whose loss alone would stop a key that has devices to spare.",
            margins,
            key,
            margin -> margin.needed().size()),
        gauge(
            "countersign_key_margin",
            "Devices that a key can still lose; negative if it cannot sign.",
            margins,
            key,
            Margin::spare),
        gauge("countersign_key_epoch", "Epoch of a key's shares.", margins, key, Margin::epoch),
        gauge(
            "countersign_key_resharing",
            "1 while a resharing of a key is ordered or due.",
            margins,
            key,
            margin -> ReshareOrder.pending(ring, margin.key(), now).isPresent() ? 1 : 0));
  }

  /** Returns the losses that the ring can bear. What is unknown has no sample. */
  static List<MetricSnapshot> ofLosses(CoordinatorMargin coordinators, List<SiteLoss> sites) {
    return List.of(
        gauge(
            "countersign_coordinator_margin",
            "Coordinators that could serve, beyond a majority; only if they replicate the journal.",
            coordinators.report().isGroup() ? List.of(coordinators) : List.of(),
            all -> Labels.EMPTY,
            CoordinatorMargin::spare),
        gauge(
            "countersign_site_indispensable",
            "1 if the loss of a site would now stop the ring or a key.",
            sites.stream().filter(one -> !one.is(SiteLoss.UNKNOWN)).toList(),
            one -> Labels.of("site", one.site()),
            one -> one.is(SiteLoss.STOPS) ? 1 : 0));
  }

  /** Returns whether each party's best backup and standby could be restored. */
  static List<MetricSnapshot> ofCopies(List<CopyState> best) {
    return List.of(
        gauge(
            "countersign_copy_restorable",
            "1 if a party has a current copy of this kind that enough cards in force open.",
            best,
            copy -> Labels.of("party", copy.party(), "kind", copy.kind()),
            copy -> copy.restorable() ? 1 : 0));
  }

  static List<MetricSnapshot> ofPromises(List<String> devices) {
    return List.of(
        gauge(
            "countersign_record_promised_devices",
            "Devices that gave a partial signature for a next record, and sign no other.",
            List.of(devices),
            one -> Labels.EMPTY,
            List::size));
  }

  /** Returns the limits of the given guards. */
  static List<MetricSnapshot> ofGuards(List<GuardPolicy> guards) {
    // The label is that of countersign_device_heartbeat_seconds, with which these are compared.
    Function<GuardPolicy, Labels> node = guard -> Labels.of("node", guard.device());
    return List.of(
        gauge(
            "countersign_device_disarm_after_seconds",
            "Silence after which a guarded device disarms.",
            guards,
            node,
            guard -> guard.disarmAfterMillis() / 1e3),
        gauge(
            "countersign_device_erase_after_seconds",
            "Silence after which a device erases its shares; absent if it never does.",
            guards.stream().filter(guard -> guard.heartbeat().erases()).toList(),
            node,
            guard -> guard.eraseAfterMillis() / 1e3));
  }

  /** Returns the single metric that a standby reports. */
  static byte[] standby() {
    return text(MetricSnapshots.of(serving(false)));
  }

  static Reply response(byte[] text) {
    return Reply.ok(CONTENT_TYPE, text);
  }

  private static GaugeSnapshot serving(boolean serves) {
    return flag(
        "countersign_coordinator_serving",
        "1 if this coordinator serves the ring, 0 if it stands by.",
        serves);
  }

  static GaugeSnapshot flag(String name, String help, boolean value) {
    return gauge(name, help, List.of(value ? 1 : 0), each -> Labels.EMPTY, each -> each);
  }

  private static byte[] text(MetricSnapshots snapshots) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      WRITER.write(out, snapshots);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  private static MetricSnapshots snapshots(
      StatusView status, CountsView counts, List<MetricSnapshot> more) {
    List<StatusView.DeviceView> devices = status.devices();
    List<MetricSnapshot> all = new ArrayList<>(more);
    all.add(serving(true));
    all.add(
        flag(
            "countersign_coordinator_halted",
            "1 while this coordinator cannot write its audit log.",
            !status.halted().isEmpty()));
    all.add(
        gauge(
            "countersign_ring_record",
            "Number of the coordinator's current configuration record.",
            List.of(status),
            view -> Labels.of("ring", view.ring()),
            StatusView::record));
    all.add(
        gauge(
            "countersign_requests_open",
            "Open requests.",
            status.open() == StatusView.UNKNOWN ? List.<StatusView>of() : List.of(status),
            view -> Labels.EMPTY,
            StatusView::open));
    all.add(
        gauge(
            "countersign_device_state",
            "1 for the state in which a device is.",
            devices,
            device -> device(device).add("state", device.state()),
            device -> 1));
    all.add(
        gauge(
            "countersign_device_last_answer_seconds",
            "Seconds since a device answered last, -0.001 if it never did.",
            devices,
            Metrics::device,
            device -> device.lastAnswerMillis() / 1e3));
    all.add(
        gauge(
            "countersign_device_log_records",
            "Entries in a device's audit log.",
            devices,
            Metrics::device,
            StatusView.DeviceView::logRecords));
    all.add(
        gauge(
            "countersign_device_computations",
            "Computations that a device is doing or has queued.",
            devices,
            Metrics::device,
            StatusView.DeviceView::inFlight));
    all.add(
        gauge(
            "countersign_device_resident_bytes",
            "Resident memory of a device's process.",
            devices,
            Metrics::device,
            StatusView.DeviceView::residentBytes));
    all.add(
        gauge(
            "countersign_device_locked_out",
            "Senders whom a device has locked out.",
            devices,
            Metrics::device,
            device -> device.lockedOut().size()));
    all.add(alarms(devices));
    all.add(
        gauge(
            "countersign_agent_up",
            "1 if an agent can be asked.",
            eachOnce(status.agents()),
            agent ->
                Labels.of(
                    "agent", agent.name(), "device", agent.node().isEmpty() ? "" : agent.device()),
            agent -> agent.state().equals("up") ? 1 : 0));
    all.add(
        gauge(
            "countersign_key_devices_usable",
            "Devices that could sign with a key now.",
            status.keys(),
            key -> Labels.of("key", key.name()),
            StatusView.KeyView::usable));
    all.add(
        gauge(
            "countersign_key_devices_needed",
            "Devices that a signature with a key needs.",
            status.keys(),
            key -> Labels.of("key", key.name()),
            StatusView.KeyView::threshold));
    all.addAll(CountMetrics.of(counts));
    return new MetricSnapshots(all);
  }

  /** Returns one entry per approver, although a person may serve several devices. */
  private static Collection<StatusView.AgentView> eachOnce(List<StatusView.AgentView> agents) {
    Map<String, StatusView.AgentView> byName = new LinkedHashMap<>();
    agents.forEach(agent ->
        byName.merge(agent.name(), agent, (one, other) -> one.state().equals("up") ? one : other));
    return byName.values();
  }

  private static Labels device(StatusView.DeviceView device) {
    return Labels.of("device", device.name());
  }

  private static CounterSnapshot alarms(List<StatusView.DeviceView> devices) {
    CounterSnapshot.Builder counter =
        CounterSnapshot.builder()
            .name("countersign_device_alarms")
            .help("Alarms that a device raised since its process began.");
    for (StatusView.DeviceView device : devices) {
      // Merges duplicates: a device may report any labels, and a repeated set would fail the
      // scrape.
      Map<Labels, Long> counts = new LinkedHashMap<>();
      for (StatusView.AlarmView alarm : device.alarms()) {
        Labels labels =
            device(device).add("event", alarm.event()).add("severity", alarm.severity());
        counts.merge(labels, alarm.count(), Math::max);
      }
      counts.forEach((labels, count) ->
          counter.dataPoint(
              CounterSnapshot.CounterDataPointSnapshot.builder()
                  .labels(labels)
                  .value((double) count)
                  .build()));
    }
    return counter.build();
  }

  static <T> GaugeSnapshot gauge(
      String name,
      String help,
      Collection<T> of,
      Function<T, Labels> labels,
      ToDoubleFunction<T> value) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
    of.forEach(each ->
        gauge.dataPoint(
            GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(labels.apply(each))
                .value(value.applyAsDouble(each))
                .build()));
    return gauge.build();
  }
}
