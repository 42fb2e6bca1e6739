package io.countersign.acme.internal.setup;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.member.Handover;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.changes.policy.CardEnrolment;
import io.countersign.admin.internal.hosts.MachineOffer;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.hosts.SiteMachines;
import io.countersign.deploy.config.ValidatorFile;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives each device of a local ring a validator for the trial's ACME key. A ring of machines has an
 * approvers' node for each device already. A ring of people gets such nodes, with machines that
 * approve for that key alone. Each step can be repeated.
 */
public record TrialValidators(RingHome here) {
  private static final String SETTINGS =
"""
# Lets this node validate ACME challenges: see docs/sign/acme.md.
version = 1
networks = ["127.0.0.0/8"]
http-port = 5002
tls-port = 5443
# Needed for dns-01, and for names that are not under localhost.
# resolver = "127.0.0.1:8053"
""";

  /** Adds an approvers' node for each device, which the ring's supervisor then starts. */
  public ChangeResult addNodes(RingUpdater updater) throws IOException, InterruptedException {
    List<JoinRequest> requests = new ArrayList<>();
    for (Ring.Party device : updater.ring().inForce(Role.DEVICE)) {
      requests.add(
          Handover.localRequest(updater.ring(), here.home(), nodeOf(device.name()), Role.AGENTS));
    }
    Handover.LOCAL.prepare(
        updater, here.home(), requests, List.of(), here.home(), NodeSettings.NONE);
    return updater.apply(
        ring -> PartyChanges.addNodes(ring, requests, List.of()),
        "each device has an approvers' node");
  }

  /** Makes the cards of the machines that the ring lacks, and adds those machines to a change. */
  public RingChange addMachines(RingChange change, Ring ring) throws IOException {
    Ring.KeySet key = ring.key(AcmeChange.KEY).orElseThrow();
    Instant until = CardEnrolment.until(Clock.systemUTC().instant(), CardEnrolment.VALIDITY);
    for (String device : key.record().quorums().keySet()) {
      RingFolder.NodeFolder node = here.node(nodeOf(device));
      for (String jws :
          new SiteMachines(device, node)
              .hostCards(MachineOffer.Duty.VALIDATOR, ring.quorum(key, device))) {
        EnrolmentFile card = new EnrolmentFile(jws, Enrolment.verified(jws));
        if (ring.agent(card.name()).isEmpty()) {
          AcmeChange.addValidator(
              change, card, device, node.name(), key.record().purposes().names(), until);
        }
      }
      if (writeSettingsIfMissing(node)) {
        here.restart(node.name()); // It reads its list of cards only when it starts.
      }
    }
    return change;
  }

  /** Gives every approvers' node the trial's settings, unless it has its own. */
  public void configureAll() throws IOException {
    for (String name : here.folder().nodeNames()) {
      if (here.node(name).role().filter(Role.AGENTS::equals).isPresent()) {
        writeSettingsIfMissing(here.node(name));
      }
    }
  }

  private static String nodeOf(String device) {
    return device + "-validator";
  }

  /** Returns true if the node had no settings. */
  private static boolean writeSettingsIfMissing(RingFolder.NodeFolder node) throws IOException {
    Path file = node.path().resolve(ValidatorFile.NAME);
    if (Files.exists(file)) {
      return false;
    }
    PrivateFiles.create(file, SETTINGS);
    return true;
  }
}
