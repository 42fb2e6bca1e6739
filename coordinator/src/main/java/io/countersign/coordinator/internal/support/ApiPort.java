package io.countersign.coordinator.internal.support;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import io.countersign.web.internal.ConnectionThrottle;

/**
 * Holds the one {@link ConnectionThrottle} of a coordinator's API port. The listener limits callers
 * with it, and the ring's health findings read from it whether the port is flooded.
 */
public record ApiPort(ConnectionThrottle throttle) implements Extension {
  private static final ConnectionThrottle.Rate RATE = new ConnectionThrottle.Rate(5, 64, 4);
  private static final Id ID = new Id();

  public static ApiPort get(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  private static final class Id extends AbstractExtensionId<ApiPort> {
    @Override
    public ApiPort createExtension(ExtendedActorSystem system) {
      return new ApiPort(new ConnectionThrottle(RATE, System::nanoTime));
    }
  }
}
