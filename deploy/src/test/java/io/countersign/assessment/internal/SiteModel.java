package io.countersign.assessment.internal;

import io.countersign.admin.internal.backup.Ticket;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.coordinator.CustodyView;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.RenewalReport;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.LockState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The disks, tokens and backups of a ring of sites, and what its nodes do by themselves. The
 * records are real. It uses no code of the assessment, so it can judge that code's advice.
 */
public final class SiteModel {
  enum Token {
    NONE,
    WORKS,
    LOST
  }

  enum Store {
    WORKS,
    FULL,
    UNREACHABLE
  }

  /** A backup's file, which has the shares of the record at which it was sealed. */
  record Backup(Custody.Copy copy, Ring sealedAt, List<String> lock, String tag) {
    List<String> custodians() {
      return copy.custodians().stream()
          .map(Custody.Custodian::name)
          .filter(people(sealedAt)::contains)
          .toList();
    }
  }

  public static final class Node {
    final String name;
    final String host;
    boolean runs = true;
    boolean hasFiles = true;
    boolean isNew;

    /** False for one of several coordinators that has lost its id in their group. */
    boolean votes = true;

    GroupModel.Fault fault = GroupModel.Fault.NONE;
    Token token = Token.NONE;

    /** How a lost token shows. */
    TokenProblem problem = TokenProblem.ABSENT;

    /** The cards that open its share of the main key; none if that is not locked. */
    List<String> lock = List.of();

    Optional<Backup> onHost = Optional.empty();
    Optional<Backup> inStore = Optional.empty();
    Optional<Backup> onMedia = Optional.empty();

    /** A restore that no record lists yet. */
    public Optional<Ticket> ticket = Optional.empty();

    private String lastReceipt = "";
    private int receipts;

    Node(String name, String host) {
      this.name = name;
      this.host = host;
    }

    boolean opensFiles() {
      return hasFiles && token != Token.LOST;
    }

    Stream<Backup> backups() {
      return Stream.of(onHost, inStore, onMedia).flatMap(Optional::stream);
    }
  }

  /** Many cases pass through the same states. */
  private static final Map<List<Object>, Assessment> ASSESSED = new ConcurrentHashMap<>();

  final SiteRecords records;
  final GroupModel group = new GroupModel(this);
  final Set<String> renewingHosts = new HashSet<>();

  /** Every file that was ever written, since anybody may have kept one. */
  final List<Backup> written = new ArrayList<>();

  Ring ring;
  Store store = Store.WORKS;
  boolean paused;

  /** True while people keep the main key's locks open for its resharing. */
  boolean held;

  private final Map<String, Node> nodes = new HashMap<>();
  private CopyReceipts receipts = CopyReceipts.NONE;

  SiteModel(SiteRecords records, boolean locked) {
    this.records = records;
    ring = records.founded();
    devices().forEach(device -> device.token = Token.WORKS);
    if (locked) {
      change(
          "lock",
          was ->
              RingChange.of(was)
                  .custody(all -> all.withUnlock(TestRing.MAIN, Custody.Storage.REQUEST)));
      devices().forEach(device -> device.lock = people(ring));
    }
  }

  static List<String> people(Ring ring) {
    return ring.policy().people().stream()
        .map(AccessPolicy.Person::name)
        .filter(name -> !ring.revokes(ring.agent(name).orElseThrow()))
        .toList();
  }

  public Node node(String name) {
    return nodes.computeIfAbsent(
        name,
        same -> new Node(name, ring.party(name).orElseThrow().address().replaceFirst(":.*", "")));
  }

  List<Node> devices() {
    return ring.inForce(Role.DEVICE).stream().map(one -> node(one.name())).toList();
  }

  List<Node> nodes() {
    return Stream.of(Role.DEVICE, Role.HEARTBEAT, Role.COORDINATOR)
        .flatMap(role -> ring.inForce(role).stream())
        .map(one -> node(one.name()))
        .toList();
  }

  List<Node> neighbours(String name) {
    return nodes().stream().filter(one -> one.host.equals(node(name).host)).toList();
  }

  List<Node> holders(String key) {
    return devices().stream()
        .filter(one -> ring.key(key).orElseThrow().indexOf(one.name).isPresent())
        .toList();
  }

  boolean answers() {
    return group.serving().isPresent();
  }

  public void change(String label, Function<Ring, RingChange> draft) {
    ring = records.change(ring, label, draft);
  }

  boolean hasShare(Backup file, String key) {
    return ring.key(key).orElseThrow().indexOf(file.copy().party()).isPresent()
        && KeyEpochs.epoch(file.sealedAt().key(key).orElseThrow())
            == KeyEpochs.epoch(ring.key(key).orElseThrow());
  }

  boolean restores(Backup file) {
    return ring.policy().custody().copy(file.copy().id()).isPresent()
        && ring.keysOf(file.copy().party()).stream().allMatch(key -> hasShare(file, key.name()));
  }

  /** Returns true if a threshold of shares is in memory, on disks that open, or in backups. */
  boolean canBeSaved(String key) {
    return holders(key).stream()
            .filter(one -> one.runs || one.opensFiles() || one.backups().anyMatch(this::restores))
            .count()
        >= 2;
  }

  boolean signs(String key) {
    return answers()
        && holders(key).stream()
                .filter(one -> one.runs && (one.ticket.isEmpty() || key.equals(RingRecord.SWA)))
                .count()
            >= 2;
  }

  boolean hasOldLock(Node node) {
    return !node.lock.isEmpty() && !node.lock.equals(people(ring));
  }

  boolean isLocked(String key) {
    return ring.policy().custody().isLocked(key);
  }

  Backup seal(Node node, Custody.Copy copy) {
    Backup file = new Backup(copy, ring, node.lock, records.tag(ring, copy));
    written.add(file);
    return file;
  }

  void confirm(Node node, Custody.Copy copy, String text) {
    if (answers() && !node.lastReceipt.equals(copy.id() + text)) {
      node.lastReceipt = copy.id() + text;
      Instant now = records.time(ring.sequence()).plusSeconds(++node.receipts);
      receipts = records.withReceipt(receipts, ring, copy, text, now);
    }
  }

  /** Lets the nodes finish the resharings and renew the backups that they can. */
  void settle() {
    group.settle();
    for (Custody.Reshare order : ring.policy().custody().reshares()) {
      if (signs(RingRecord.SWA) && waits(order).isEmpty()) {
        ring = records.commit(ring, order.key());
        if (isLocked(order.key())) {
          holders(order.key()).forEach(one -> one.lock = people(ring));
          held = false;
        }
      }
    }
    for (String site : ring.policy().custody().leaving()) {
      if (ring.keysOf(site).isEmpty()) {
        retire(site);
      }
    }
    for (Node node : nodes()) {
      if (renewingHosts.contains(node.host)
          && node.runs
          && node.opensFiles()
          && node.ticket.isEmpty()
          && !hasOldLock(node)) {
        RenewingBackups.of(ring, node.name).ifPresent(copy -> renew(node, copy));
      }
    }
  }

  void retire(String site) {
    if (!ring.revokes(site)) {
      change(
          "retire " + site,
          was -> RingChange.of(was).retire(site).revoke(site + RingSites.SOURCE_SUFFIX));
    }
  }

  private void renew(Node node, Custody.Copy copy) {
    if (node.onHost.filter(file -> file.sealedAt().sequence() == ring.sequence()).isEmpty()) {
      node.onHost = Optional.of(seal(node, copy));
    }
    if (store == Store.WORKS) {
      node.inStore = node.onHost;
    }
    Set<RenewalReport.Condition> conditions =
        switch (store) {
          case WORKS -> Set.of();
          case FULL -> Set.of(RenewalReport.Condition.STORE_FULL);
          case UNREACHABLE -> Set.of(RenewalReport.Condition.STORE_UNREACHABLE);
        };
    confirm(
        node,
        copy,
        new RenewalReport(
                node.onHost.orElseThrow().tag(),
                conditions,
                node.inStore.map(file -> "file" + file.tag()).orElse(""))
            .text());
  }

  /** Returns what holds up a resharing. One of 2 among 3 needs all its new holders. */
  List<CustodyView.Wait> waits(Custody.Reshare order) {
    List<CustodyView.Wait> waits = new ArrayList<>();
    Stream.concat(
            order.devices().stream().map(one -> node(one.device())),
            signs(order.key()) ? Stream.empty() : holders(order.key()).stream())
        .distinct()
        .filter(one -> !one.runs || one.ticket.isPresent())
        .forEach(
            one -> waits.add(new CustodyView.Wait(one.name, one.runs ? "refused" : "down", "")));
    if (waits.isEmpty() && isLocked(order.key()) && !held) {
      holders(order.key()).stream()
          .filter(one -> one.runs)
          .forEach(one -> waits.add(new CustodyView.Wait(one.name, "locked", "")));
    }
    return waits;
  }

  /** Returns what {@code status} prints. */
  public Assessment status() {
    List<?> states =
        nodes().stream()
            .map(one ->
                List.of(
                    one.runs, one.token, one.problem, one.lock, one.ticket, one.votes, one.fault))
            .toList();
    return ASSESSED.computeIfAbsent(
        List.of(ring.hash(), receipts.texts(), states, paused, held), same -> assess());
  }

  private Assessment assess() {
    List<DeviceToken> tokens =
        devices().stream().filter(one -> one.token != Token.NONE).map(SiteModel::token).toList();
    if (!answers()) {
      return Assessment.ofCoordinators(
          new TokensAndBackups(
              ring, tokens.stream().map(DeviceToken::outdated).toList(), Optional.of(receipts)),
          new SignsOfLife(
              signs().stream().filter(one -> group.members().contains(node(one.name()))).toList()),
          group.report());
    }
    TestReports reports =
        new TestReports(ring)
            .from(group.serving().orElseThrow().name)
            .signs(signs())
            .tokens(tokens);
    devices().forEach(device -> report(device, reports));
    ring.policy()
        .custody()
        .reshares()
        .forEach(order -> reports.order(order.key(), waits(order), "waits"));
    PauseView pause =
        new PauseView(
            "",
            "",
            "ada",
            Pause.RING,
            "",
            "",
            1,
            PauseView.STOPPED,
            List.of(),
            List.of(),
            RingRecord.SWA,
            people(ring),
            List.of(),
            List.of());
    Assessment all =
        Assessment.of(
            new Facts(
                    ring,
                    records.time(ring.sequence()).plusSeconds(200),
                    reports.facts().reports(),
                    List.of())
                .with(receipts)
                .with(group.report())
                .withPauses(paused ? List.of(pause) : List.of()));
    // The certificates of test rings are short-lived.
    return new Assessment(
        all.margins(),
        all.findings().stream().filter(one -> !one.has(FindingCause.EXPIRY)).toList(),
        all.parties(),
        all.sites());
  }

  private List<SignOfLife> signs() {
    return ring.parties().stream()
        .map(one ->
            new SignOfLife(
                one.name(), node(one.name()).runs ? SignOfLife.UP : SignOfLife.DOWN, 0, ""))
        .toList();
  }

  private void report(Node device, TestReports reports) {
    if (!device.runs) {
      reports.state(SignOfLife.DOWN, device.name);
      return;
    }
    device.ticket.ifPresent(
        open -> reports.condition(DeviceCondition.RESTORE_UNCONFIRMED, device.name));
    if (!device.lock.isEmpty()) {
      reports.lock(
          device.name,
          LockState.LOCKED,
          hasOldLock(device) ? "for earlier cards" : "",
          device.lock.stream().filter(people(ring)::contains).toArray(String[]::new));
    }
  }

  private static DeviceToken token(Node device) {
    String state =
        device.token == Token.WORKS ? DeviceToken.WORKS : DeviceToken.label(device.problem);
    return new DeviceToken(
        device.name,
        device.runs ? state : DeviceToken.UNKNOWN,
        "HSM of " + device.name,
        device.name);
  }
}
