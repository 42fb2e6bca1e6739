package io.countersign.admin.internal.hosts.rehearsal;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.cures.UnlockAdvice;
import io.countersign.client.internal.Deadline;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.CardProof;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.internal.rehearsal.ShareProof;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.protocol.thresholdrsa.ModularPower;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.wire.AgentProtocol;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One run of a rehearsal. The record decides who is asked and verifies each answer; the
 * coordinator's status can only explain a failure. Parties are asked side by side.
 */
public final class Rehearsal {
  private static final Duration POLL = Duration.ofMillis(100);

  /**
   * A question, and the finding that an answer leads to.
   *
   * @param once true for a person, for whom the rehearsal does not wait
   */
  private record Task(Question question, boolean once, Function<Answer, Finding> judge) {}

  /** One party's remaining tasks, and the deadline of the first. */
  private static final class Queue {
    private final Deque<Task> tasks;
    private Deadline deadline;

    Queue(List<Task> tasks, Duration timeout) {
      this.deadline = Deadline.after(timeout);
      this.tasks = new ArrayDeque<>(tasks);
    }
  }

  private final Session session;
  private final Ring ring;
  private final List<Ring.KeySet> keys;
  private final StatusView status;
  private final LocksView locks;
  private final ModularPower power = Engines.best().publicPower();
  private final List<Finding> findings = new ArrayList<>();

  /**
   * Prepares a rehearsal under the current record.
   *
   * @param key empty for all keys
   */
  public static Rehearsal of(Session session, String key) throws InterruptedException {
    RecordSync.refresh(session);
    List<Ring.KeySet> keys =
        key.isEmpty()
            ? session.ring().keys().stream().filter(one -> !one.deleted()).toList()
            : List.of(session.key(key));
    if (keys.get(0).deleted()) {
      throw new AdminException(Reason.LOCAL, "key " + key + " is deleted: name another");
    }
    return new Rehearsal(session, keys);
  }

  private Rehearsal(Session session, List<Ring.KeySet> keys) throws InterruptedException {
    this.session = session;
    this.ring = session.ring().snapshot();
    this.keys = keys;
    this.status = session.api().status();
    this.locks =
        keys.stream().anyMatch(key -> session.ring().policy().custody().isLocked(key.name()))
            ? session.api().locks()
            : new LocksView(List.of());
  }

  /**
   * Asks every device and card of the keys.
   *
   * @param timeout the time that a node has for each answer
   */
  public List<Finding> run(Duration timeout) throws IOException, InterruptedException {
    List<String> devices =
        keys.stream()
            .flatMap(key -> key.record().devices().stream())
            .map(KeyRecord.Device::name)
            .distinct()
            .filter(device -> !ring.revokes(device))
            .toList();
    List<Queue> queues = new ArrayList<>();
    devices.forEach(device -> queues.add(new Queue(shares(device), timeout)));
    Round round = new Round(session.config().folder().resolve("rehearsal.seed"));
    for (String agent : approvers(devices)) {
      if (ring.policy().delegations().role(agent).isPresent()) {
        findings.add(
            new Finding(
                "role",
                agent,
                "",
                Answer.LOCKED,
                "not proved: only a holder's decision opens its key"));
        continue;
      }
      boolean person = isPerson(agent);
      Octets seed = person ? round.seed(Instant.now()) : Round.random();
      queues.add(new Queue(List.of(card(agent, person, seed)), timeout));
    }
    do {
      for (Queue queue : queues) {
        advance(queue, timeout);
      }
      queues.removeIf(queue -> queue.tasks.isEmpty());
    } while (!queues.isEmpty() && Deadline.never().pause(POLL));
    if (findings.stream()
        .noneMatch(
            one -> one.kind().equals(Finding.PERSON) && one.state().equals(Answer.PENDING))) {
      round.end();
    }
    findings.sort(
        Comparator.comparing(Finding::kind)
            .thenComparing(Finding::name)
            .thenComparing(Finding::share));
    return List.copyOf(findings);
  }

  private void advance(Queue queue, Duration timeout) throws InterruptedException {
    Task task = queue.tasks.element();
    Optional<String> away = away(task.question());
    if (away.isEmpty()) {
      Answer answer = session.api().rehearse(task.question());
      if (task.once() || !answer.state().equals(Answer.PENDING)) {
        findings.add(queue.tasks.remove().judge().apply(answer));
        queue.deadline = Deadline.after(timeout);
        return;
      }
      if (!queue.deadline.hasPassed()) {
        return;
      }
    }
    String why = away.orElse("no answer in time: it is down or busy");
    queue.tasks.forEach(
        left -> findings.add(left.judge().apply(left.question().unproved(Answer.FAILED, why))));
    queue.tasks.clear();
  }

  /** Returns the reason why asking is pointless, if there is one. */
  private Optional<String> away(Question question) {
    String name = question.party();
    if (question.asksCard()
        && ring.agent(name).orElseThrow().notAfter() < Instant.now().getEpochSecond()) {
      return Optional.of("it has expired, which countersign ring renew --all mends");
    }
    return question.asksCard()
        ? status.agents().stream()
            .filter(agent -> agent.name().equals(name) && !isPerson(name))
            .filter(agent -> List.of("down", "halted", "locked").contains(agent.state()))
            .map(agent -> "it is " + agent.state() + " at node " + agent.node())
            .findFirst()
        : status.devices().stream()
            .filter(device -> device.name().equals(name))
            .filter(device -> List.of("down", "halted").contains(device.state()))
            .map(device -> "it is " + device.state())
            .findFirst();
  }

  private List<String> approvers(List<String> devices) {
    return devices.stream()
        .flatMap(device -> ring.agentsOf(device).stream())
        .filter(agent -> !ring.revokes(agent))
        .filter(agent -> keys.stream().anyMatch(key -> agent.keys().contains(key.name())))
        .flatMap(agent -> Stream.concat(Stream.of(agent.name()), holders(agent.name())))
        .distinct()
        .toList();
  }

  private Stream<String> holders(String role) {
    return ring.policy().delegations().role(role).stream()
        .flatMap(one -> one.holders().stream())
        .filter(holder -> !ring.revokes(holder));
  }

  private boolean isPerson(String name) {
    return ring.policy().kind(name) == AgentKind.PERSON
        || status.agents().stream()
            .anyMatch(one ->
                one.name().equals(name) && one.policy().equals(AgentProtocol.AgentState.ASK));
  }

  private List<Task> shares(String device) {
    List<Task> tasks = new ArrayList<>();
    for (Ring.KeySet key : keys.stream().filter(one -> one.indexOf(device).isPresent()).toList()) {
      for (PublicRecord record : key.families().values()) {
        Question question =
            new Question(
                device, Round.random(), record.keyId().octets(), Octets.EMPTY, Octets.EMPTY);
        ShareProof proof = new ShareProof(ring, record, question);
        tasks.add(new Task(question, false, answer -> judge(key, proof, answer)));
      }
    }
    return tasks;
  }

  private Finding judge(Ring.KeySet key, ShareProof proof, Answer answer) {
    String device = proof.question().party();
    String unlock = ring.policy().custody().unlock(key.name());
    String state = answer.state();
    String text;
    if (state.equals(Answer.PROVED)) {
      boolean valid = proof.isProvedBy(answer, key.indexOf(device).orElseThrow(), power);
      int rows = proof.record().phf().size();
      state = valid ? state : Finding.WRONG;
      text =
          valid
              ? Plural.count(rows, "row")
              : "the proof does not verify: distrust this device and the coordinator, and run"
                  + " countersign audit verify";
    } else if (state.equals(Answer.LOCKED) && unlock.equals(Custody.Storage.REQUEST)) {
      text = "not proved: its approvers open it only for a request or a resharing";
    } else if (state.equals(Answer.LOCKED) && unlock.equals(Custody.Storage.ARMING)) {
      state = Answer.PENDING;
      text = "locked: " + unlockStep(key.name(), device) + ", then rehearse again";
    } else {
      state = Answer.FAILED;
      text =
          (answer.detail().isEmpty() ? "it is still locked" : answer.detail())
              + "; keep the device running, and follow the steps of countersign status, or of countersign doctor on its machine";
    }
    String share = key.name() + "/" + proof.record().family().label();
    return new Finding("device", device, share, state, text);
  }

  private String unlockStep(String key, String device) {
    return locks.shares().stream()
        .filter(lock -> lock.key().equals(key) && lock.device().equals(device) && lock.need() > 0)
        .findFirst()
        .map(lock -> UnlockAdvice.of(ring, lock))
        .orElseGet(() -> UnlockAdvice.byRecord(ring, key, device));
  }

  private Task card(String agent, boolean person, Octets seed) {
    CardProof proof = new CardProof(ring, agent, seed);
    return new Task(proof.question(), person, answer -> judge(proof, person, answer));
  }

  private static Finding judge(CardProof proof, boolean person, Answer answer) {
    String state = answer.state();
    String text;
    if (state.equals(Answer.PROVED) && proof.isProvedBy(answer)) {
      text = proof.testsAgreement() ? "signature key and agreement key" : "signature key";
    } else if (state.equals(Answer.PROVED)) {
      state = Finding.WRONG;
      text = "the signature does not verify: check the card and the coordinator";
    } else if (state.equals(Answer.PENDING)) {
      text = "has not answered: ask them to run countersign ring rehearse --card FILE";
    } else {
      state = Answer.FAILED;
      text =
          answer.detail()
              + (person ? "; " : "; run countersign doctor on its node, and ")
              + "if the card is lost, run countersign member replace-card";
    }
    String kind = person ? Finding.PERSON : "machine";
    return new Finding(kind, proof.question().party(), "", state, text);
  }
}
