package io.countersign.deploy.node;

import akka.actor.ClassicActorSystemProvider;
import io.countersign.coordinator.internal.ca.OpenPgpReading;

/** Gives a test's coordinator the OpenPGP parser that a real node gives it. */
public final class OpenPgpReaders {
  private OpenPgpReaders() {}

  public static void install(ClassicActorSystemProvider system) {
    OpenPgpReading.get(system).use(new OpenPgpEntries());
  }
}
