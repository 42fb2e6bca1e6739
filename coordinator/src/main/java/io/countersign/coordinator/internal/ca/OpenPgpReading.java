package io.countersign.coordinator.internal.ca;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import io.countersign.protocol.evidence.EvidenceException;

/**
 * An Akka extension through which the node gives its coordinator a parser of OpenPGP certificates,
 * which this module lacks. Thread-safe.
 */
public final class OpenPgpReading implements akka.actor.Extension {
  private static final Id ID = new Id();

  private volatile OpenPgpStore.Reader reader =
      copies -> {
        throw new EvidenceException(OpenPgpStore.CHECK, "this coordinator runs without OpenPGP");
      };

  private OpenPgpReading() {}

  public static OpenPgpReading get(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  public void use(OpenPgpStore.Reader given) {
    reader = given;
  }

  public OpenPgpStore.Reader reader() {
    return reader;
  }

  private static final class Id extends AbstractExtensionId<OpenPgpReading> {
    @Override
    public OpenPgpReading createExtension(ExtendedActorSystem system) {
      return new OpenPgpReading();
    }
  }
}
