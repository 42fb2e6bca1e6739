package io.countersign.admin.internal.approving.builds;

import io.countersign.admin.internal.approving.unlock.Unlocking;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.ApproverChanges;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.hosts.MachineOffer;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.Outcome;
import io.countersign.coordinator.internal.survival.Survival;
import io.countersign.coordinator.internal.survival.SurvivalEvidence;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the ring change that makes a key's machine approvers rebuilders: its present machines, and
 * those that sites offer. A rebuilder approves only files that its own site has built too.
 *
 * @param keepPeople false if people and roles lose their right for the key
 * @param until the end of new cards
 */
public record RebuilderChange(String key, List<Offered> offers, boolean keepPeople, Instant until) {
  /** The new machines of one site. */
  public record Offered(String site, String node, List<EnrolmentFile> cards) {
    public static Offered read(Path file, Ring ring) throws IOException {
      MachineOffer offer = MachineOffer.read(MachineOffer.Duty.REBUILDER, file, ring);
      return new Offered(offer.site(), offer.node(ring).name(), offer.cards());
    }
  }

  /**
   * Makes the change. If only people can open the key's locks, that takes two records: they keep
   * the key until they have unlocked it once for the machines' cards.
   */
  public ChangeResult apply(RingUpdater updater) throws IOException, InterruptedException {
    if (!keepPeople && strandsLocks(updater.session())) {
      updater.progress(
          "people's cards lock key %s, so they approve three requests: to add the machines, to unlock the key for them, and to give it up. Repeat this command after each"
              .formatted(key));
      ChangeResult added =
          updater.apply(
              new RebuilderChange(key, offers, /* keepPeople= */ true, until)::of,
              "key " + key + " has its machines, and still its people");
      if (!added.isDone()) {
        return added;
      }
      Outcome unlocked = unlockForMachines(updater);
      if (unlocked != Outcome.DONE) {
        return updater.run(() -> updater.endWith(unlocked));
      }
    }
    return updater.apply(
        this::of, "the machines of key " + key + " approve only what their site has built");
  }

  /** Waits for the people to unlock the key, and for its locks to include the machines. */
  private Outcome unlockForMachines(RingUpdater updater) throws IOException, InterruptedException {
    Session session = updater.session();
    Outcome outcome =
        strandsLocks(session)
            ? new Unlocking(session, key).run(updater.note(), updater.timeout()).outcome()
            : Outcome.DONE;
    return outcome == Outcome.DONE && strandsLocks(session) ? Outcome.PENDING : outcome;
  }

  /** Returns true if the change would leave a lock of the key that nobody can open. */
  private boolean strandsLocks(Session session) throws InterruptedException {
    Ring ring = session.ring();
    RingChange change = of(ring);
    return ring.policy().custody().isLocked(key)
        && !change.changesNothing()
        && !Survival.stranded(
                ring,
                change.configuration(Instant.now()),
                key,
                SurvivalEvidence.of(session.api().status(), session.api().locks()))
            .isEmpty();
  }

  /** Returns the change, without the parts that the ring already has. */
  public RingChange of(Ring ring) {
    Names.key(ring, key);
    KeyRecord record = ring.key(key).orElseThrow().record();
    if (Rebuilders.PURPOSES.stream().noneMatch(record.purposes()::contains)) {
      throw Names.mistake(
          "key " + key + " signs no files: name a key with the purpose document, cms or jws");
    }
    RingChange change = RingChange.of(ring);
    Map<String, RingRecord.AgentEntry> machines = new LinkedHashMap<>();
    for (RingRecord.AgentEntry agent : Roster.of(ring.configuration()).able(key)) {
      if (ring.policy().kind(agent.name()) == AgentKind.MACHINE) {
        machines.put(agent.name(), agent);
        change.policy(policy -> withRebuilderRule(policy, agent.name(), ""));
      } else if (!keepPeople) {
        change.put(withKeys(agent, agent.keys().stream().filter(other -> !other.equals(key))));
      }
    }
    for (Offered offer : offers) {
      if (!record.quorums().containsKey(offer.site())) {
        throw Names.mistake(
            "%s has no share of key %s: leave its file out".formatted(offer.site(), key));
      }
      for (EnrolmentFile card : offer.cards()) {
        RingRecord.AgentEntry agent = registration(ring, offer, card);
        if (machines.putIfAbsent(card.name(), agent) == null) {
          change
              .put(withKeys(agent, Stream.concat(agent.keys().stream(), Stream.of(key))))
              .policy(policy -> withRebuilderRule(policy, card.name(), card.jws()));
        }
      }
    }
    requireEnough(ring.configuration(), record, List.copyOf(machines.values()));
    return change;
  }

  private void requireEnough(
      Configuration content, KeyRecord record, List<RingRecord.AgentEntry> machines) {
    Roster roster = Roster.of(content);
    List<String> lacking =
        roster.devices(record).stream()
            .filter(device -> roster.at(device, machines) < content.quorum(record, device))
            .toList();
    if (keepPeople ? machines.isEmpty() : !lacking.isEmpty()) {
      throw Names.mistake(
          "key %s has too few machines at %s: name each site's file from 'countersign node configure NODE --builds DIR', or add machines with 'countersign member add'"
              .formatted(key, Names.listed(lacking)));
    }
  }

  private RingRecord.AgentEntry registration(Ring ring, Offered offer, EnrolmentFile card) {
    if (ring.agent(card.name()).isEmpty()) {
      return new RingRecord.AgentEntry(
          card.name(),
          offer.site(),
          offer.node(),
          card.enrolment().userKey(),
          until.getEpochSecond(),
          false,
          List.of());
    }
    return ring.record().agents().stream()
        .filter(known ->
            known.name().equals(card.name())
                && !known.revoked()
                && ApproverChanges.isEnrolled(ring, card))
        .findFirst()
        .orElseThrow(() ->
            Names.mistake(
                "the ring has revoked %s, or lists another card: see 'countersign member replace-card'; its .enrol file is in keys/ of its node"
                    .formatted(card.name())));
  }

  private static RingRecord.AgentEntry withKeys(RingRecord.AgentEntry agent, Stream<String> keys) {
    return new RingRecord.AgentEntry(
        agent.name(),
        agent.device(),
        agent.node(),
        agent.userKey(),
        agent.notAfter(),
        false,
        keys.distinct().toList());
  }

  /**
   * Returns the policy with a rebuilder's rule added to a machine. The rule copies the limits of
   * any earlier rule for the key, so the machine gains no rights by it.
   *
   * @param enrolment empty for a machine that the ring has
   */
  private AccessPolicy withRebuilderRule(AccessPolicy policy, String name, String enrolment) {
    if (Rebuilders.isRebuilder(policy, name, key)) {
      return policy;
    }
    AccessPolicy.Machine machine =
        policy
            .machine(name)
            .orElseGet(() ->
                new AccessPolicy.Machine(
                    name, enrolment.isEmpty() ? unrestricted(policy) : List.of(), enrolment));
    List<MachineRule> present =
        machine.rules().stream().filter(rule -> rule.allowsKey(key)).toList();
    MachineRule added =
        present.isEmpty()
            ? new MachineRule(List.of(), List.of(key), List.of(), List.of(), 0, true)
            : present.stream()
                .flatMap(rule -> narrowed(rule).stream())
                .findFirst()
                .orElseThrow(() ->
                    Names.mistake(
                        "no rule of %s allows a file for key %s: change that with 'countersign member rules'"
                            .formatted(name, key)));
    return policy.with(
        new AccessPolicy.Machine(
            name,
            Stream.concat(machine.rules().stream(), Stream.of(added)).toList(),
            machine.enrolment()));
  }

  private Optional<MachineRule> narrowed(MachineRule rule) {
    List<String> purposes = rule.purposes().stream().filter(Rebuilders.PURPOSES::contains).toList();
    return purposes.isEmpty() && !rule.purposes().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new MachineRule(
                rule.requesters(), List.of(key), purposes, rule.names(), rule.perHour(), true));
  }

  /**
   * Returns explicit rules equal to having none, so that a machine's first rule does not restrict
   * its other keys.
   */
  private static List<MachineRule> unrestricted(AccessPolicy policy) {
    return policy.people().isEmpty() ? TrialRules.WITH_GRANTS : TrialRules.EVERYTHING;
  }
}
