package io.countersign.deploy.cli.internal.policy;

import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.host.HeldKeyNodes;
import io.countersign.admin.internal.host.RingHome;
import io.countersign.admin.internal.policy.ApproverChanges;
import io.countersign.admin.internal.policy.Names;
import io.countersign.agent.internal.delegation.DeskClient;
import io.countersign.client.ClientException;
import io.countersign.deploy.cli.internal.card.HeldOptions;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.internal.Delegating;
import io.countersign.deploy.client.internal.HeldAt;
import io.countersign.deploy.client.internal.Invitation;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign admin add-role}: enrols a role key, or changes its holders. */
@Command(
    name = "add-role",
    description = {
      "Add a role that any of its holders can use, or set its holders.",
      "An agents' node generates and holds the role's key. For a role that exists, give only"
          + " --holders. See docs/delegation.md.",
      "Example: countersign admin add-role release-desk --holders ben,cy --held-at vault",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class AddRoleCommand implements Callable<Integer> {
  private static final Duration VALIDITY = Duration.ofDays(825);

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();
  @Mixin private HeldOptions held = new HeldOptions();

  @Parameters(paramLabel = "ROLE", description = "The role's name.")
  private String name = "";

  @Option(
      names = "--holders",
      required = true,
      split = ",",
      paramLabel = "PERSON",
      description = "All people who hold the role.")
  private List<String> holders = new ArrayList<>();

  @Option(
      names = "--held-at",
      paramLabel = "NODE",
      description =
          "The agents' node for the key (default: the invitation's, or the ring's only one).")
  private Optional<String> node = Optional.empty();

  @Option(
      names = "--device",
      paramLabel = "DEVICE",
      split = ",",
      description = "The devices to serve (default: all of its keys).")
  private List<String> devices = new ArrayList<>();

  @Option(
      names = "--key",
      paramLabel = "KEY",
      split = ",",
      description = "The keys to approve for (default: all except the admin key).")
  private List<String> keys = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!Name.isValid(name)) {
      throw Names.mistake(
          "a role's name has 1 to 32 of a-z, 0-9 and '-', got '" + Name.printable(name) + "'");
    }
    try (RingUpdater updater = change.open(options)) {
      List<String> people = people(updater.ring());
      RingChange made = change(updater, people);
      made.policy(
          policy -> policy.delegations(all -> all.with(new Delegations.Role(name, people))));
      return options.report(
          updater.apply(current -> made, Names.listed(people) + " can act as " + name));
    }
  }

  private RingChange change(RingUpdater updater, List<String> people)
      throws IOException, InterruptedException {
    if (updater.ring().agent(name).isEmpty()) {
      try {
        return created(updater.ring(), people);
      } catch (ClientException refused) {
        // The record of an earlier run may just have been applied, and the node then knows the
        // name.
        updater.fetch();
        if (updater.ring().agent(name).isEmpty()) {
          throw refused;
        }
      }
    }
    return existing(updater, people);
  }

  private List<String> people(Ring ring) {
    try {
      return holders.stream()
          .map(String::strip)
          .distinct()
          .map(one -> DelegationCertificate.Delegate.of(ring, one).name())
          .toList();
    } catch (EvidenceException e) {
      throw Names.mistake("--holders: " + e.getMessage());
    }
  }

  private RingChange existing(RingUpdater updater, List<String> people) {
    Ring ring = updater.ring();
    Delegations.Role role =
        ring.policy()
            .delegations()
            .role(Names.approver(ring, name).name())
            .orElseThrow(
                () -> Names.refused(name + " is an approver, not a role: choose another name"));
    if (!role.holders().containsAll(people)) {
      Console.say(
          "once the record is active, one of %s must use the role, or run 'countersign card share-role %s'"
              .formatted(Names.listed(role.holders()), name));
    }
    ApproverChanges changes = new ApproverChanges(ring);
    return (devices.isEmpty() && keys.isEmpty()
            ? changes
            : changes.rights(name, post(devices, keys)))
        .change();
  }

  private RingChange created(Ring ring, List<String> people)
      throws IOException, InterruptedException {
    List<String> rights =
        keys.isEmpty()
            ? Names.activeKeys(ring).stream().filter(key -> !key.equals(RingRecord.SWA)).toList()
            : Names.keys(ring, keys);
    if (rights.isEmpty()) {
      throw Names.mistake(
          "the ring has only the admin key: name it with --key if the role is to approve for it");
    }
    List<String> served =
        devices.isEmpty()
            ? Names.devices(ring, List.of("all")).stream()
                .filter(one -> !Names.heldBy(ring, one, rights).isEmpty())
                .toList()
            : Names.devices(ring, devices);
    Instant until = Clock.systemUTC().instant().plus(VALIDITY).truncatedTo(ChronoUnit.DAYS);
    return new ApproverChanges(ring)
        .add(List.of(enrolment(ring, people)), post(served, rights), until)
        .change();
  }

  private static ApproverChanges.Post post(List<String> devices, List<String> keys) {
    return new ApproverChanges.Post(
        devices, keys, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Uses the invitation only if the node has no key from an earlier run of this command. */
  private EnrolmentFile enrolment(Ring ring, List<String> people)
      throws IOException, InterruptedException {
    String host = Names.party(ring, Role.AGENTS, node.orElseGet(() -> defaultNode(ring)));
    HeldKeyNodes local =
        new HeldKeyNodes(new RingHome(options.home(), options.ring(), Console::say));
    HeldAt named =
        held.file().isEmpty() && local.has(host)
            ? local.serving(host)
            : held.invitation(options, host, name).at();
    DeskClient desk = Delegating.desk(ring, HeldAt.of(ring, host, named.address()));
    Optional<String> jws = desk.role(name, people, named.address(), "");
    if (jws.isEmpty()) {
      jws = desk.role(name, people, named.address(), held.invitation(options, host, name).code());
    }
    Enrolment enrolment = Enrolment.verified(jws.orElse(""));
    if (!enrolment.name().equals(name) || !enrolment.heldAt().equals(host)) {
      throw new EvidenceException(
          "enrolment", "node " + host + " answered with another key than that of " + name);
    }
    return new EnrolmentFile(jws.orElseThrow(), enrolment);
  }

  private String defaultNode(Ring ring) {
    if (held.file().isPresent()) {
      return Invitation.read(held.file().get()).at().node();
    }
    List<String> all = ring.inForce(Role.AGENTS).stream().map(Ring.Party::name).toList();
    if (all.size() != 1) {
      throw Names.mistake(
          "name an agents' node for the role's key with --held-at; the ring has %s, and 'countersign admin add-node' adds one"
              .formatted(Names.listed(all)));
    }
    return all.get(0);
  }
}
