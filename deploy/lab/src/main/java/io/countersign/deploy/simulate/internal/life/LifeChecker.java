package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.runtime.Timeline;
import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.QuorumWatch;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.log.LogRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that no signature of a {@link Life} lacks its quorum or is outside its key's limits (I2),
 * that no record undoes a revocation (I3), and that no old share is destroyed too early (I9). It
 * compares the devices' durable log entries with what people really signed. It reads the records as
 * plain lists, and shares no validation code with the nodes.
 */
final class LifeChecker implements QuorumWatch {
  /** The most time between a decision and the date of its log entry. */
  private static final long LOG_DELAY_SECONDS = 2;

  private static final String RESUMED = "resumed)";

  private final Trace trace;
  private final Timeline timeline;
  private final PauseChecker pauses;
  private final List<Ring> rings = new ArrayList<>();
  private final Map<String, Given> given = new HashMap<>();
  private final Map<String, Integer> recordOf = new HashMap<>();
  private final Map<String, Integer> newestOf = new HashMap<>();
  private final Map<String, LogRecord> votes = new HashMap<>();

  /** One key {@code device digest} for each vote, unless its request only resumed a record. */
  private final Set<String> voted = new HashSet<>();

  /** One key {@code device id} for each revocation of a delegation that a device has logged. */
  private final Set<String> revoked = new HashSet<>();

  /** The ids of the requests that are outside their key's limits. */
  private final Set<String> forbidden = new HashSet<>();

  /** The digests of the records for which a device has used its share, by their number. */
  private final Map<Long, Set<String>> promised = new HashMap<>();

  /**
   * An approval that somebody signed, whether or not anyone accepted it.
   *
   * @param card serial of the card of the person or role in whose name it was given
   * @param personsCard serial of the card of the person who decided
   */
  record Given(
      String request, String device, People.Actor actor, String card, String personsCard) {}

  LifeChecker(World world) {
    this.trace = world.trace();
    this.timeline = world.timeline();
    this.pauses = new PauseChecker(trace);
    rings.add(world.known().ring());
  }

  PauseChecker pauses() {
    return pauses;
  }

  void signs(String approval, Given what) {
    given.put(approval, what);
  }

  /** Notes a request for which no device may use its share, whoever approves. */
  void forbid(Errand errand) {
    forbidden.add(errand.id().hex());
  }

  /** Returns everything that people have approved. */
  List<Given> given() {
    return List.copyOf(given.values());
  }

  /** Returns the approvals that people have signed for a request. */
  List<String> approvalsOf(Errand errand) {
    return given.entrySet().stream()
        .filter(one -> one.getValue().request().equals(errand.id().hex()))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /** Called with the ring under each new record. */
  void learn(Ring next) {
    Set<String> undone = revocations(rings.get(rings.size() - 1));
    undone.removeAll(revocations(next));
    if (!undone.isEmpty()) {
      trace.broken("I3", "record " + next.sequence(), "undoes the revocation of " + undone);
    }
    rings.add(next);
  }

  private static Set<String> revocations(Ring ring) {
    Set<String> all = new TreeSet<>(ring.policy().delegations().revoked());
    ring.record().parties().stream()
        .filter(RingRecord.PartyEntry::revoked)
        .forEach(party -> all.add(party.name()));
    ring.record().agents().stream()
        .filter(RingRecord.AgentEntry::revoked)
        .forEach(agent -> all.add(agent.name() + " at " + agent.device()));
    return all;
  }

  /** Called when a device is put back to an older copy, which may lack signed revocations. */
  void restored(String device) {
    revoked.removeIf(key -> key.startsWith(device + " "));
    pauses.restored(device);
  }

  /** Returns the digests of the records of this number that a device has partially signed. */
  Set<String> promised(long number) {
    return promised.getOrDefault(number, Set.of());
  }

  @Override
  public void logged(String node, String line) {
    int at = line.indexOf("\"kind\":\"") + 8;
    switch (line.substring(at, line.indexOf('"', at))) {
      case "device-started" -> {
        String hash = LogRecord.ofLine(line).text("ring");
        applies(node, rings.stream().map(ring -> ring.hash().hex()).toList().indexOf(hash));
      }
      case "node-record-taken" -> applies(node, (int) LogRecord.ofLine(line).number("sequence"));
      case "revocation" -> revoked.add(node + " " + LogRecord.ofLine(line).text("certificate"));
      case "pause" -> pauses.logged(node, LogRecord.ofLine(line).text("pause"));
      case "vote" -> {
        LogRecord vote = LogRecord.ofLine(line);
        votes.put(node + " " + vote.text("header"), vote);
        SigningRequest request = SignedRequest.again(vote.text("signed"));
        if (!request.name().endsWith(RESUMED)) {
          voted.add(node + " " + request.digest());
        }
      }
      case "node-share-destroyed" -> destroys(node, LogRecord.ofLine(line));
      case "release", "hop-start" -> handedOut(node, LogRecord.ofLine(line));
      default -> {}
    }
  }

  private void applies(String node, int record) {
    recordOf.put(node, record);
  }

  /** Called when a record is on a node's disk. */
  void kept(String node, int record) {
    newestOf.merge(node, record, Math::max);
  }

  /** Until most holders have a commit, another record of its number could still take effect. */
  private void destroys(String device, LogRecord entry) {
    Ring ring = rings.get(recordOf.getOrDefault(device, 0));
    Ring.KeySet key = ring.key(entry.text("key")).orElseThrow();
    long record =
        rings.stream()
            .takeWhile(
                one -> KeyEpochs.epoch(one.key(key.name()).orElseThrow()) < KeyEpochs.epoch(key))
            .count();
    List<String> holders =
        key.record().devices().stream()
            .map(KeyRecord.Device::name)
            .filter(name -> !ring.revokes(name))
            .toList();
    List<String> applied =
        holders.stream().filter(name -> newestOf.getOrDefault(name, 0) >= record).toList();
    if (entry.text("reason").equals("replaced") && 2 * applied.size() <= holders.size()) {
      trace.broken(
          "I9", device, "destroys an old share while only " + applied + " have record " + record);
    }
  }

  private void handedOut(String device, LogRecord handout) {
    LogRecord vote = votes.get(device + " " + handout.text("header"));
    if (vote == null) {
      trace.broken("I7", device, "uses its share before its vote is durable");
      return;
    }
    SigningRequest request = SignedRequest.again(vote.text("signed"));
    List<String> ids =
        handout.has("entries") ? handout.texts("entries") : List.of(vote.request().orElseThrow());
    if (!Collections.disjoint(ids, forbidden)) {
      trace.broken("I2", device, "signs " + request.name() + " against the limits of its key");
    }
    if (vote.has("ringRecord")) {
      promised
          .computeIfAbsent(vote.number("ringRecord"), number -> new HashSet<>())
          .add(request.digest());
    }
    if (request.key().equals(RingRecord.SWA)
        && request.name().startsWith("automatic-")
        && !request.requester().equals(Client.NAME)) {
      return; // ReshareChecker judges what such a record does.
    }
    String approved =
        vote.has("mandate")
            ? Jws.parse(vote.text("mandate"), SigningRequest.TYPE, Jws.MAX_CHARS)
                .payloadSha256()
                .hex()
            : vote.request().orElseThrow();
    List<Given> approvals =
        vote.texts("approvals").stream()
            .filter(given::containsKey)
            .map(given::get)
            .filter(one -> one.request().equals(approved) && one.device().equals(device))
            .toList();
    boolean renews =
        request.key().equals(RingRecord.SWA)
            && request.name().startsWith("renewal-")
            && voted.contains(device + " " + request.digest());
    // A write that began before a jump in time is dated after it.
    long decided = handout.at().minus(timeline.justSkipped()).getEpochSecond() - LOG_DELAY_SECONDS;
    long at = renews ? 0 : decided;
    int record = recordOf.getOrDefault(device, 0);
    int threshold = rings.get(record).key(request.key()).orElseThrow().record().threshold();
    pauses.handedOut(device, handout.text("header"), request, threshold);
    if (rings.stream()
        .skip(record)
        .noneMatch(ring -> isQuorum(ring, request.key(), device, approvals, at))) {
      trace.broken(
          "I2",
          device,
          "signs %s on the approvals of %s, which are no quorum under record %d"
              .formatted(request.name(), approvals.stream().map(Given::actor).toList(), record));
    }
  }

  private boolean isQuorum(Ring ring, String key, String device, List<Given> approvals, long at) {
    Set<String> counted = new HashSet<>();
    int count = 0;
    for (Given one : approvals) {
      List<String> names = List.of(one.actor().principal(), one.actor().person());
      if (counts(ring, key, one, at) && Collections.disjoint(counted, names)) {
        counted.addAll(names);
        count++;
      }
    }
    return count >= Founding.QUORUM && ring.key(key).orElseThrow().indexOf(device).isPresent();
  }

  private boolean counts(Ring ring, String key, Given one, long at) {
    People.Actor actor = one.actor();
    boolean entitled =
        ring.agent(actor.principal(), one.device())
            .filter(agent -> isValid(agent, one.card(), at) && agent.keys().contains(key))
            .isPresent();
    boolean present =
        ring.agent(actor.person())
            .filter(agent -> isValid(agent, one.personsCard(), at))
            .isPresent();
    if (actor.certificate().isEmpty()) {
      List<String> holders =
          ring.policy()
              .delegations()
              .role(actor.principal())
              .map(Delegations.Role::holders)
              .orElse(List.of(actor.principal()));
      return entitled && present && holders.contains(actor.person());
    }
    DelegationCertificate terms = DelegationCertificate.read(actor.certificate());
    return entitled
        && present
        && terms.card().equals(one.card())
        && terms.keys().contains(key)
        && at <= terms.until()
        && !ring.policy().delegations().revoked().contains(terms.id())
        && !revoked.contains(one.device() + " " + terms.id());
  }

  private static boolean isValid(Ring.Agent agent, String card, long at) {
    return !agent.revoked() && agent.serial().equals(card) && at <= agent.notAfter();
  }
}
