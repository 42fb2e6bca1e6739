package io.countersign.agent.internal.held;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The rules that the current record sets for a held key. */
final class HeldKeyRules {
  private static final int MAX_STATEMENTS = 32;

  private HeldKeyRules() {}

  /** Returns true if a record has revoked the card or replaced it. */
  static boolean hasEnded(Ring ring, StoredKey key) {
    return ring.hasListed(key.publicKey())
        && ring.agent(key.name())
            .filter(agent -> agent.serial().equals(key.serial()) && !agent.revoked())
            .isEmpty();
  }

  /** Returns the current card of a person whose key the record lets a node hold. */
  static Ring.Agent requireHeldAt(Ring ring, String name, String node) {
    return ring.agent(name)
        .filter(agent -> !ring.revokes(agent) && !ring.revokes(node))
        .filter(agent -> ring.policy().delegations().nodesOf(name).contains(node))
        .orElseThrow(() ->
            new EvidenceException(
                "held:record",
                "record %d does not let %s hold the key of %s: wait until one that does is in force"
                    .formatted(ring.sequence(), Name.printable(node), Name.printable(name))));
  }

  /**
   * Checks that the quorum of one of the person's devices consents to unlocking, without the
   * person. The quorum is that of the admin key, or else the highest of the device.
   *
   * @return the approvers who consent
   */
  static Set<String> requireQuorum(
      Ring ring, String node, KeyState locked, List<String> statements, Instant now) {
    Set<String> signers = new TreeSet<>();
    for (String text : statements.stream().limit(MAX_STATEMENTS).toList()) {
      UnlockStatement given = UnlockStatement.verified(text, ring, now);
      String genesis = ring.genesis().hex();
      if (!given.equals(
          new UnlockStatement(
              given.v(), genesis, node, locked.serial(), locked.counter(), given.agent()))) {
        throw new EvidenceException(
            "held:unlock",
            "the consent of " + given.agent() + " is for another lock: ask for a new one");
      }
      signers.add(given.agent());
    }
    signers.remove(locked.name());
    List<String> wanted = new ArrayList<>();
    for (Ring.Agent seat : ring.registrations(locked.name())) {
      String device = seat.device();
      if (ring.revokes(device)) {
        continue;
      }
      int need = quorum(ring, device);
      long given = signers.stream().filter(name -> ring.agent(name, device).isPresent()).count();
      if (given >= need) {
        return signers;
      }
      wanted.add("%s has %d of %d".formatted(device, given, need));
    }
    throw new EvidenceException(
        "held:unlock",
        ("unlocking needs the quorum of a device that %s serves, without %s (%s). Collect more"
                + " consents, or replace the card with 'countersign member replace-card'")
            .formatted(locked.name(), locked.name(), String.join(", ", wanted)));
  }

  private static int quorum(Ring ring, String device) {
    List<Ring.KeySet> keys =
        ring.swa().indexOf(device).isPresent() ? List.of(ring.swa()) : ring.keysOf(device);
    return keys.stream().mapToInt(key -> ring.quorum(key, device)).max().orElse(Integer.MAX_VALUE);
  }
}
