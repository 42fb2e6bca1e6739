package io.countersign.admin.internal.session;

import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.client.ClientException;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.internal.CoordinatorState;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord.PartyEntry;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.CertificateEncodingException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A coordinator's answers. Every node and approver is up, unless it has another state. */
public final class FakeRing implements LiveRing {
  public final List<DeviceToken> tokens = new ArrayList<>();

  public final Map<String, String> states = new HashMap<>();

  /** The states of those members of the coordinators' group that run, but are not ready. */
  public final Map<String, String> members = new HashMap<>();

  /** False if the coordinators share a database. */
  public boolean hasGroup;

  public String serving = TestRing.COORDINATOR;

  /** The HTTP status of every answer, or 0 for none. */
  public int http = 200;

  public String halted = "";

  public final List<String> tooOld = new ArrayList<>();

  /** The time that the next status is under way. */
  public Duration delay = Duration.ZERO;

  private final TestPeople people;
  private final FakeTicker ticker;
  private final Ring known;
  private final Ring latest;
  private final List<String> unfetched = new ArrayList<>();

  public FakeRing(TestRing made, Ring start, FakeTicker ticker) {
    this.people = new TestPeople(made);
    this.ticker = ticker;
    this.known = start.snapshot();
    this.latest = start.snapshot();
  }

  /** Passes a record, which the code under test has yet to fetch, and returns its text. */
  public String pass(UnaryOperator<RingChange> change) {
    String text = people.take(latest, change.apply(RingChange.of(latest)));
    unfetched.add(text);
    return text;
  }

  /** Returns the entry of a new node. */
  public static PartyEntry party(String name, Role role, String address) {
    try {
      String tls = Octets.of(TestRing.freshCertificate(name).getEncoded()).hex();
      return new PartyEntry(name, role.label(), address, freshKey(), freshKey(), tls, "", false);
    } catch (CertificateEncodingException e) {
      throw new AssertionError(e);
    }
  }

  private static String freshKey() {
    return Octets.of(AgreementKey.fresh().spki()).hex();
  }

  @Override
  public Ring ring() {
    return known;
  }

  @Override
  public StatusView status() throws InterruptedException {
    requireAnswer();
    StatusView status = status(latest, states, ticker.seconds()).halted(halted);
    Duration taken = delay;
    delay = Duration.ZERO;
    ticker.sleep(taken);
    return status;
  }

  public static StatusView status(Ring ring, Map<String, String> states, long time) {
    List<String> shares = ring.keys().stream().map(key -> key.name() + "/add").toList();
    List<StatusView.DeviceView> devices =
        ring.parties(Role.DEVICE).stream()
            .map(Ring.Party::name)
            .map(name ->
                new StatusView.DeviceView(
                    name,
                    states.getOrDefault(name, "up"),
                    "",
                    states.containsKey(name) ? List.of() : shares,
                    "",
                    true,
                    0,
                    "",
                    0,
                    0,
                    0,
                    0,
                    List.of(),
                    List.of()))
            .toList();
    List<StatusView.AgentView> agents =
        devices.stream()
            .flatMap(device -> ring.agentsOf(device.name()).stream())
            .map(one ->
                new StatusView.AgentView(
                    one.name(),
                    one.device(),
                    one.node(),
                    states.getOrDefault(one.name(), states.getOrDefault(one.node(), "up")),
                    "",
                    "",
                    List.copyOf(one.keys())))
            .toList();
    return new StatusView(
        "", ring.sequence(), "", "", time, devices, agents, List.of(), 0, List.of());
  }

  @Override
  public Map<String, CoordinatorState> coordinators() {
    return latest.inForce(Role.COORDINATOR).stream()
        .map(Ring.Party::name)
        .collect(
            Collectors.toMap(
                name -> name,
                name ->
                    states.containsKey(name)
                        ? CoordinatorState.UNREACHABLE
                        : name.equals(serving)
                            ? CoordinatorState.SERVING
                            : CoordinatorState.STANDBY));
  }

  @Override
  public CoordinatorReport group() {
    if (!hasGroup) {
      return CoordinatorReport.withoutGroup(serving, CoordinatorReport.DATABASE);
    }
    List<Member> all = new ArrayList<>();
    for (Ring.Party one : latest.inForce(Role.COORDINATOR)) {
      String running = members.getOrDefault(one.name(), Member.READY);
      all.add(
          new Member(one.name(), states.containsKey(one.name()) ? Member.SILENT : running, 0, ""));
    }
    return new CoordinatorReport(
        CoordinatorReport.VERSION, serving, CoordinatorReport.GROUP, /* forming= */ false, all);
  }

  @Override
  public List<String> tooOld() {
    return tooOld;
  }

  @Override
  public List<DeviceToken> deviceTokens() {
    requireAnswer();
    return tokens;
  }

  @Override
  public void fetch() {
    requireAnswer();
    refresh();
  }

  @Override
  public void refresh() {
    if (http == 200) {
      unfetched.forEach(text -> known.take(known.next(text)));
      unfetched.clear();
    }
  }

  private void requireAnswer() {
    if (http != 200) {
      throw ApiException.of(new ClientException("test", http, "HTTP " + http));
    }
  }

  @Override
  public void close() {}
}
