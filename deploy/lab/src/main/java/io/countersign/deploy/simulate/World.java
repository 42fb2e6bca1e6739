package io.countersign.deploy.simulate;

import akka.actor.typed.ActorSystem;
import java.util.Random;

/** The context shared by all parts of one simulation run. */
record World(
    long seed, Timeline timeline, Trace trace, FixtureRing known, ActorSystem<Void> actors) {

  /**
   * Returns a separate random stream for each purpose, so that an extra draw for one purpose does
   * not change the others.
   */
  static Random random(long seed, String purpose) {
    return new Random(seed * 0x9e3779b97f4a7c15L + purpose.hashCode());
  }

  Random random(String purpose) {
    return random(seed, purpose);
  }
}
