package io.countersign.protocol.evidence.internal.delegation;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.CardSignature;

/** The checks that the objects of this package share. */
final class Checks {
  private Checks() {}

  /** Returns the card of an unrevoked person who is not a role. */
  static Ring.Agent human(Ring ring, String name) {
    require(
        ring.policy().person(name).isPresent(),
        "delegation:person",
        name + " is not a person of this ring");
    require(
        ring.policy().delegations().role(name).isEmpty(),
        "delegation:person",
        name + " is a role, and only people delegate or are delegates");
    Ring.Agent agent = ring.agent(name).orElseThrow();
    require(!ring.revokes(agent), "delegation:revoked", name + " is revoked");
    return agent;
  }

  /** Requires that a {@link #human} still has the card with this serial. */
  static Ring.Agent card(Ring ring, String name, String serial) {
    Ring.Agent agent = human(ring, name);
    require(
        agent.serial().equals(serial),
        "delegation:card",
        "the card of " + name + " is not the one named, or was replaced: delegate or sign again");
    return agent;
  }

  /** Requires the signature of a {@link #human}'s current card. */
  static void signedBy(Jws jws, Ring ring, String name) {
    Ring.Agent agent = card(ring, name, jws.keyId());
    jws.verify("RS256", agent.serial(), agent::verify, "delegation:signature");
    CardSignature.require(jws, ring, name);
  }

  static void ofRing(Ring ring, String genesis) {
    require(ring.genesis().hex().equals(genesis), "delegation:ring", "is for another ring");
  }

  static void form(boolean holds, String detail) {
    require(holds, "delegation", detail);
  }

  static void require(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }
}
