package io.countersign.assessment.internal;

import io.countersign.assessment.internal.facts.Facts;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.ClockOffset;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.testing.TestRing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What a coordinator would report of a ring in which all is well, until a test says otherwise. */
public final class TestReports {
  private final Ring ring;
  private final Map<String, String> states = new HashMap<>();
  private final Map<String, DeviceCondition> conditions = new HashMap<>();
  private final Map<List<String>, LocksView.Share> locks = new HashMap<>();
  private final List<CustodyView.Order> orders = new ArrayList<>();
  private final Map<String, String> builds = new HashMap<>();
  private final List<String> unread = new ArrayList<>();
  private final List<BlockedRequest> blockedRequests = new ArrayList<>();
  private final List<LiveGrant> grants = new ArrayList<>();
  private String coordinator = "hub";
  private Optional<SignsOfLife> signs = Optional.empty();

  public TestReports(Ring ring) {
    this.ring = ring;
  }

  /** Sets the state of devices or approvers. */
  public TestReports state(String state, String... names) {
    Stream.of(names).forEach(name -> states.put(name, state));
    return this;
  }

  public TestReports condition(DeviceCondition condition, String... devices) {
    Stream.of(devices).forEach(device -> conditions.put(device, condition));
    return condition == DeviceCondition.RESTORE_UNCONFIRMED
            || condition == DeviceCondition.SHARE_NOT_STORED
        ? this
        : state("no-shares", devices);
  }

  /** Reports a lock of the main key that needs two of these cards. */
  public TestReports lock(String device, String state, String problem, String... cards) {
    locks.put(
        List.of(TestRing.MAIN, device),
        new LocksView.Share(TestRing.MAIN, device, state, 2, List.of(cards), problem));
    return this;
  }

  /** Has all parties assessed, with this evidence. */
  public TestReports signs(List<SignOfLife> all) {
    signs = Optional.of(new SignsOfLife(all));
    return this;
  }

  /** Adds the devices' tokens to the signs. */
  public TestReports tokens(List<DeviceToken> all) {
    signs = signs.map(known -> new SignsOfLife(known.signs(), all));
    return this;
  }

  /** Adds a clock that is so many seconds ahead of the coordinator's. */
  public TestReports clock(String name, long aheadSeconds) {
    signs = Optional.of(signs.orElse(SignsOfLife.NONE).with(new ClockOffset(name, aheadSeconds)));
    return this;
  }

  public TestReports build(String build, String... nodes) {
    Stream.of(nodes).forEach(node -> builds.put(node, build));
    return this;
  }

  public TestReports from(String name) {
    coordinator = name;
    return this;
  }

  public TestReports blockedRequest(BlockedRequest request) {
    blockedRequests.add(request);
    return this;
  }

  public TestReports grant(String key) {
    grants.add(new LiveGrant("id", "pipeline", key, 0, 10, 0));
    return this;
  }

  TestReports unread(String what) {
    unread.add(what);
    return this;
  }

  TestReports blocked(String device, String reason) {
    return blocked(device, reason, "waits");
  }

  public TestReports blocked(String device, String reason, String text) {
    return order(TestRing.MAIN, List.of(new CustodyView.Wait(device, reason, "")), text);
  }

  TestReports underWay() {
    return order(TestRing.MAIN, List.of(), "preparing");
  }

  TestReports order(String key, List<CustodyView.Wait> waits, String text) {
    orders.add(
        new CustodyView.Order(
            "id",
            key,
            "ordered",
            2,
            List.of(),
            CustodyView.PREPARING,
            0,
            List.of(),
            2,
            waits,
            !waits.isEmpty(),
            List.of(),
            text));
    return this;
  }

  public Facts facts() {
    List<StatusView.DeviceView> devices =
        ring.parties(Role.DEVICE).stream().map(party -> device(party.name())).toList();
    List<StatusView.AgentView> agents =
        devices.stream()
            .flatMap(one -> ring.agentsOf(one.name()).stream())
            .map(this::agent)
            .toList();
    StatusView status =
        new StatusView(
            "test", ring.sequence(), coordinator, "", 0, devices, agents, List.of(), 0, List.of());
    LocksView all = new LocksView(List.copyOf(locks.values()));
    return new Facts(
        ring,
        Instant.EPOCH,
        Optional.of(
            new Facts.Reports(
                status,
                all,
                orders,
                List.of(),
                "",
                signs,
                unread,
                builds,
                new NotableRequests(grants, List.of(), blockedRequests))),
        List.of());
  }

  private StatusView.DeviceView device(String name) {
    String state = ring.revokes(name) ? "revoked" : states.getOrDefault(name, "up");
    List<String> shares =
        state.equals("up")
            ? ring.keysOf(name).stream()
                .flatMap(
                    key -> key.families().keySet().stream().map(f -> key.name() + "/" + f.label()))
                .toList()
            : List.of();
    List<StatusView.AlarmView> alarms =
        Stream.ofNullable(conditions.get(name))
            .map(one -> new StatusView.AlarmView(one.label(), "notice", 1))
            .toList();
    return new StatusView.DeviceView(
        name,
        state,
        "",
        shares,
        "",
        true,
        0,
        "",
        0,
        0,
        0,
        state.equals("down") ? -1 : 0,
        List.of(),
        alarms);
  }

  private StatusView.AgentView agent(Ring.Agent agent) {
    String state = ring.revokes(agent) ? "revoked" : states.getOrDefault(agent.name(), "up");
    return new StatusView.AgentView(
        agent.name(), agent.device(), agent.node(), state, "", "", List.copyOf(agent.keys()));
  }
}
