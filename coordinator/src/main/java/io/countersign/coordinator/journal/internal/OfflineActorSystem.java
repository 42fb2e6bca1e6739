package io.countersign.coordinator.journal.internal;

import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import com.typesafe.config.ConfigFactory;

/**
 * A silent, local actor system for reading a journal outside a coordinator. Akka's Jackson
 * serializer cannot be created without one.
 */
public final class OfflineActorSystem implements AutoCloseable {
  private final ActorSystem system =
      ActorSystem.create(
          "archive", ConfigFactory.parseString("akka { loglevel = OFF, stdout-loglevel = OFF }"));

  public ExtendedActorSystem get() {
    return (ExtendedActorSystem) system;
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
