package io.countersign.coordinator.http.internal;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;

/** Holds the {@link Allowance} of a coordinator's API, for its listener and its findings. */
public record ApiPort(Allowance allowance) implements Extension {
  private static final Allowance.Rate RATE = new Allowance.Rate(5, 64, 4);
  private static final Id ID = new Id();

  public static ApiPort get(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  private static final class Id extends AbstractExtensionId<ApiPort> {
    @Override
    public ApiPort createExtension(ExtendedActorSystem system) {
      return new ApiPort(new Allowance(RATE, System::nanoTime));
    }
  }
}
