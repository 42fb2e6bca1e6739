package io.countersign.deploy.ceremony;

import io.countersign.agent.Card;
import io.countersign.deploy.local.NewParty;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.testing.InsecureCards;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Gives every agent of a ceremony an insecure card, which saves generating a 3072-bit key. */
final class BroughtCards {
  private static final String PIN = "a-pin-that-everybody-knows";

  private BroughtCards() {}

  /** Call it after the ceremony has begun, and before the seats are taken. */
  static void give(CeremonyFolder ceremony, Plan plan) {
    try {
      for (Plan.Seat seat : plan.seats()) {
        for (Plan.Agent agent : plan.agentsAt(seat.name())) {
          Path brought = PrivateFiles.folder(NewParty.brought(ceremony.making(seat.name())));
          String name = agent.name();
          Card.create(
              brought.resolve(name + ".p12"), name, PIN.toCharArray(), InsecureCards.next());
          PrivateFiles.create(
              brought.resolve(name + ".pin"), PIN.getBytes(StandardCharsets.US_ASCII));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
