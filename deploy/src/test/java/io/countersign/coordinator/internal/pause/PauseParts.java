package io.countersign.coordinator.internal.pause;

import akka.actor.ExtendedActorSystem;
import io.countersign.deploy.fuzz.Part;
import java.util.List;

/** Fuzzes the journal's events about pauses. */
public final class PauseParts {
  private PauseParts() {}

  public static Part events(ExtendedActorSystem system) {
    return Part.events(
        new PauseSerializer(system),
        List.of(
            new PauseEvent.Paused("a.b.c"),
            new PauseEvent.Consented("a.b.c", List.of("d.e.f")),
            new PauseEvent.Resumed("a.b.c", List.of("ab"))));
  }
}
