package io.countersign.assessment.internal;

import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Repair;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.LockState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A seeded ring with mishaps. It learns what signs by making real requests and approvals, and
 * checking them with the devices' rules. It uses no code of the assessment.
 */
public final class GeneratedRing {
  public static final TestRing MADE = TestRing.of(2, 3, 2, 2);
  public static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");
  static final List<String> KEYS = List.of(TestRing.MAIN, RingRecord.SWA);
  static final List<String> HUMANS = List.of("ada", "bo", "cy", "dee");
  private static final String MAIN = TestRing.MAIN;
  private static final String ROLE = "desk";
  private static final List<String> REQUESTERS = List.of(TestRing.REQUESTER, TestRing.VISITOR);

  public final Ring ring = MADE.freshRing();
  public final TestPeople people = new TestPeople(MADE);
  private final TestDelegation delegation = new TestDelegation(people, ring);
  private final TestReports reports = new TestReports(ring);
  private final Random random;
  private final Instant now = Instant.now();
  private final Set<String> away = new HashSet<>();
  private final Set<String> pausedDevices = new HashSet<>();
  private final List<Pause> pauses = new ArrayList<>();
  private final Map<String, List<String>> locks = new HashMap<>();
  private final Map<String, String> certificates = new HashMap<>();

  public GeneratedRing(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    RingChange founding = people.handOver(ring, "ada", "bo", "cy");
    people.add(founding, "dee", chance(2) ? DEVICES : List.of(any(DEVICES)));
    people.take(ring, founding);
    people.upgrade(ring, 6);
    if (chance(2)) {
      attempt(delegation.addRole(change(), ROLE, DEVICES, any(HUMANS)));
    }
    for (String key : KEYS) {
      var settings = new AccessPolicy.Key(key, Map.of(), chance(4), false, false, false);
      attempt(change().policy(policy -> policy.with(settings)));
    }
    for (String name : REQUESTERS) {
      var rights =
          new AccessPolicy.Requester(
              name, chance(5) ? "" : any(HUMANS), chance(2) ? KEYS : List.of(any(KEYS)));
      attempt(change().policy(policy -> policy.with(rights)));
    }
    if (chance(3)) {
      String mode = any(List.of(Custody.Storage.REQUEST, Custody.Storage.ARMING));
      attempt(change().custody(custody -> custody.withUnlock(MAIN, mode)));
    }
    for (int leavers = random.nextInt(3); leavers > 0; leavers--) {
      attempt(change().revoke(any(present())));
    }
    List<String> two = new ArrayList<>(present());
    Collections.shuffle(two, random);
    certificates.put(two.get(0), delegation.plain(two.get(0), two.get(1), now.plusSeconds(86_400)));
  }

  /** Closes the locks, and perhaps stops a device, loses a card or pauses something. */
  public GeneratedRing withMishaps() {
    if (ring.policy().custody().isLocked(MAIN)) {
      String newcomer = any(HUMANS);
      for (String device : DEVICES) {
        List<String> cards = new ArrayList<>(Keepers.of(ring, MAIN, device).names());
        String problem = cards.size() > 2 && cards.remove(newcomer) ? "for earlier cards" : "";
        locks.put(device, cards);
        reports.lock(device, LockState.LOCKED, problem, cards.toArray(String[]::new));
      }
    }
    for (String device : DEVICES) {
      if (chance(10)) {
        away.add(device);
        reports.state("down", device);
      } else if (chance(10)) {
        pausedDevices.add(device);
        reports.condition(DeviceCondition.PAUSED, device).state("up", device);
      }
    }
    if (chance(4)) {
      String name = any(present());
      away.add(name);
      reports.state("expired", name);
    }
    if (chance(4)) {
      String scope = any(List.of(Pause.KEY, Pause.REQUESTER, Pause.REQUESTER, Pause.RING));
      String name = Map.of(Pause.KEY, MAIN, Pause.RING, "").getOrDefault(scope, any(REQUESTERS));
      pauses.add(
          new Pause(1, ring.genesis().hex(), "ada", true, scope, name, "", 1, "11".repeat(16)));
    }
    return this;
  }

  public List<String> present() {
    return HUMANS.stream().filter(name -> !ring.revokes(ring.agent(name).orElseThrow())).toList();
  }

  public RingChange change() {
    return RingChange.of(ring);
  }

  /** Applies a change, and returns false if the rules for records forbid it. */
  public boolean attempt(RingChange change) {
    try {
      people.take(ring, change);
      return true;
    } catch (EvidenceException forbidden) {
      return false;
    }
  }

  public <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  public Assessment assessment() {
    return Assessment.of(
        reports.facts().withPauses(pauses.stream().map(GeneratedRing::view).toList()));
  }

  private static PauseView view(Pause pause) {
    return new PauseView(
        "",
        "",
        pause.person(),
        pause.scope(),
        pause.name(),
        "",
        1,
        PauseView.STOPPED,
        List.of(),
        List.of(),
        RingRecord.SWA,
        HUMANS,
        List.of(),
        List.of());
  }

  /** Returns the most devices beyond the threshold that would sign any one request. */
  public int trueMargin(String key) {
    return requests(key, key.equals(MAIN) ? Purposes.DOCUMENT : Purposes.ADMIN)
            .mapToInt(request -> (int) DEVICES.stream().filter(one -> signs(one, request)).count())
            .max()
            .orElse(0)
        - 2;
  }

  private boolean signs(String device, SignedRequest signed) {
    SigningRequest request = signed.request();
    Repair repair = Repair.of(ring, request, null);
    if (away.contains(device)
        || (pausedDevices.contains(device) && repair == Repair.NONE)
        || pauses.stream().anyMatch(pause -> pause.stops(request, repair))
        || !hasQuorum(device, signed, name -> true)) {
      return false;
    }
    List<String> cards = locks.get(device);
    return cards == null
        || !request.key().equals(MAIN)
        || (UnlockDocument.takesAnswers(ring, request)
                ? Stream.of(signed)
                : requests(MAIN, Purposes.UNLOCK))
            .anyMatch(opening -> hasQuorum(device, opening, cards::contains));
  }

  private boolean hasQuorum(String device, SignedRequest signed, Predicate<String> asked) {
    List<String> approvals =
        ring.agentsOf(device).stream()
            .filter(agent -> !ring.revokes(agent) && asked.test(agent.name()))
            .flatMap(agent -> approvals(agent.name(), device, signed))
            .filter(approval -> Collections.disjoint(approval.names(), away))
            .map(approval -> approval.jws().text())
            .toList();
    Quorum quorum = Quorum.of(ring, signed.request(), device);
    return quorum.counting(approvals, signed, now, why -> {}).size() >= quorum.need();
  }

  /** Returns all approvals in one name: by its own card, by a delegate, or by a role's holder. */
  private Stream<SignedApproval> approvals(String name, String device, SignedRequest signed) {
    Stream<Via> proofs =
        Stream.concat(
            Stream.ofNullable(certificates.get(name))
                .map(certificate -> delegation.via(Statement.APPROVE, name, certificate, signed)),
            ring.policy().delegations().role(name).stream()
                .flatMap(role -> role.holders().stream())
                .map(holder -> delegation.via(Statement.APPROVE, name, "", signed, holder)));
    return Stream.concat(
        Stream.of(people.approve(ring, name, device, signed, "")),
        proofs.map(via -> delegation.approve(name, device, signed, "", via)));
  }

  /** Has every requester and person ask, and returns the requests that a device would take. */
  private Stream<SignedRequest> requests(String key, String purpose) {
    return Stream.concat(REQUESTERS.stream(), present().stream())
        .filter(name -> !away.contains(name))
        .map(name -> request(name, key, purpose))
        .filter(this::isTaken);
  }

  private SignedRequest request(String name, String key, String purpose) {
    long second = now.getEpochSecond();
    SigningRequest request =
        new SigningRequest(
            1,
            key,
            purpose,
            "RSASSA-PKCS1-v1_5-SHA256",
            "any",
            "ab".repeat(32),
            1,
            "file",
            "content",
            name,
            second,
            second + 3600,
            "cd".repeat(16));
    return REQUESTERS.contains(name)
        ? SignedRequest.sign(
            request, MADE.identity(name).publicKey().serial(), MADE.identity(name)::sign)
        : people.request(ring, name, request);
  }

  private boolean isTaken(SignedRequest request) {
    try {
      SignedRequest.verified(request.jws().text(), ring).requireRequesterIn(ring);
      return true;
    } catch (EvidenceException refused) {
      return false;
    }
  }
}
