package io.countersign.coordinator.internal.token;

import akka.actor.ExtendedActorSystem;
import io.countersign.deploy.fuzz.Part;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/** Fuzzes the journal's events about API tokens. */
public final class TokenParts {
  private TokenParts() {}

  public static Part events(ExtendedActorSystem system) {
    Octets some = Octets.of(new byte[32]);
    return Part.events(
        new TokenSerializer(system),
        List.of(
            new TokenEvent.Made("build", "ci", some, some, "sign", 1, 2),
            new TokenEvent.Ended("build", "ci", 2)));
  }
}
