package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.PerfectHashFamily;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The part of {@link PlanCheck} that looks at one key: size, modes, devices and quorums. */
final class PlanKeyCheck {

  private final Map<String, Role> roles;
  private final List<Plan.Agent> agents;
  private final Consumer<String> problems;

  /**
   * Prepares the check.
   *
   * @param roles the roles of the plan's parties, by name
   * @param problems receives each problem found
   */
  PlanKeyCheck(Map<String, Role> roles, List<Plan.Agent> agents, Consumer<String> problems) {
    this.roles = roles;
    this.agents = agents;
    this.problems = problems;
  }

  void key(PlanKey key) {
    String named = "key " + Name.printable(key.name()) + ": ";
    try {
      if (key.purposes().contains(Purposes.UNWRAP)) {
        require(
            !key.existed(), named + "a key of purpose unwrap must be new: leave out the import");
        require(
            key.algorithms().containsKey(SigningMode.PARALLEL.label()),
            named + "a key of purpose unwrap needs mode parallel");
      }
    } catch (IllegalArgumentException e) {
      problems.accept(named + e.getMessage());
    }
    require(
        key.type().sizes().contains(key.bits()),
        named
            + switch (key.type()) {
              case RSA -> key.bits() + " bits, want one of 2048, 3072, 4096";
              case ED25519 -> "an Ed25519 key takes no bits";
            });
    require(
        key.hasDealer() || key.lead().isEmpty(),
        named + "a new Ed25519 key takes no lead: its devices generate it together");
    require(!key.algorithms().isEmpty(), named + "no signing mode");
    existing(named, key);
    require(
        key.lead().isEmpty() || roles.get(key.lead()) == Role.DEVICE,
        named + "lead is '" + Name.printable(key.lead()) + "', want the name of a device");
    try {
      new Threshold(key.threshold(), key.devices().size());
      family(named, key);
    } catch (IllegalArgumentException e) {
      problems.accept(named + e.getMessage());
    }
    try {
      key.algorithms().forEach((mode, labels) -> mode(named, mode, labels));
      swa(named, key);
      key.type()
          .objection(key.purposes(), key.algorithms())
          .ifPresent(why -> problems.accept(named + why));
    } catch (IllegalArgumentException e) {
      problems.accept(named + e.getMessage());
    }
    require(new HashSet<>(key.devices()).size() == key.devices().size(), named + "a device twice");
    require(
        key.quorums().keySet().equals(Set.copyOf(key.devices())),
        named + "quorums must name exactly its devices");
    key.devices().forEach(device -> quorum(named, key, device));
  }

  /**
   * Checks the family and modes against the number of devices; families with rows support only a
   * few.
   */
  private void family(String named, PlanKey key) {
    boolean few = key.devices().size() <= PerfectHashFamily.DEVICES_MAX;
    String most = " works with at most " + PerfectHashFamily.DEVICES_MAX + " devices: ";
    require(
        Set.of("", Family.ADD.label(), Family.POLY.label(), Family.FROST.label())
            .contains(key.family()),
        named + "family '" + Name.printable(key.family()) + "', want add or poly");
    require(
        few || !key.family().equals(Family.ADD.label()),
        named + "family add" + most + "leave the family out, or use poly");
    require(
        few || !key.algorithms().containsKey(SigningMode.SERIAL.label()),
        named + "mode serial" + most + "leave it out, or use fewer devices");
  }

  /**
   * Checks an import. The admin key cannot be imported, since anyone with a copy would control the
   * ring alone.
   */
  private void existing(String named, PlanKey key) {
    require(
        !key.existed() || !key.name().equals(RingRecord.SWA),
        named + "it must be new, a key that existed cannot be imported as " + RingRecord.SWA);
    require(
        !key.existed() || !key.existing().file().isEmpty(),
        named + "a passphrase and no key to import: name its file");
  }

  private void mode(String named, String mode, List<String> labels) {
    SigningMode.fromLabel(mode);
    require(!labels.isEmpty(), named + "mode " + mode + " allows no algorithm");
    labels.forEach(SignatureAlgorithm::fromLabel);
  }

  private void swa(String named, PlanKey key) {
    if (key.name().equals(RingRecord.SWA)) {
      String algorithm = key.type().inPlaceOf(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256).label();
      require(key.purpose().equals("admin"), named + "its purpose must be admin");
      require(
          key.algorithms().keySet().equals(Set.of(SigningMode.PARALLEL.label())),
          named + "it signs in mode parallel, and in no other");
      require(
          key.algorithms().values().stream().allMatch(labels -> labels.contains(algorithm)),
          named + "it must be allowed " + algorithm + ", with which records are signed");
    }
  }

  /**
   * Checks a device's quorum: never a single person, and never more than its eligible approvers.
   */
  private void quorum(String named, PlanKey key, String device) {
    require(
        roles.get(device) == Role.DEVICE,
        named + "'" + Name.printable(device) + "' is not a device of the plan");
    long entitled =
        agents.stream()
            .filter(agent -> agent.device().equals(device) && agent.keys().contains(key.name()))
            .count();
    int need = key.quorums().getOrDefault(device, 0);
    require(
        need >= KeyRecord.MIN_QUORUM,
        "%s%s asks %d agents, never below %d: one person alone could sign"
            .formatted(named, Name.printable(device), need, KeyRecord.MIN_QUORUM));
    require(
        need <= KeyRecord.MAX_QUORUM,
        "%s%s asks %d agents, at most %d: it reads no more approvals with one request"
            .formatted(named, Name.printable(device), need, KeyRecord.MAX_QUORUM));
    require(
        need <= entitled,
        "%s%s asks %d agents and has %d who may approve for it: register more there, or ask fewer"
            .formatted(named, Name.printable(device), need, entitled));
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      problems.accept(otherwise);
    }
  }
}
