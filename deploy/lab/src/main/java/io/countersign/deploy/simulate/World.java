package io.countersign.deploy.simulate;

import akka.actor.typed.ActorSystem;
import java.util.Random;

/** What all parts of one simulated ring share. */
record World(long seed, Timeline timeline, Trace trace, KnownRing known, ActorSystem<Void> actors) {

  /** Numbers for one purpose, so that one more number drawn for another changes nothing here. */
  static Random random(long seed, String purpose) {
    return new Random(seed * 0x9e3779b97f4a7c15L + purpose.hashCode());
  }

  Random random(String purpose) {
    return random(seed, purpose);
  }
}
