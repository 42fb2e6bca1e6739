package io.countersign.coordinator.internal.status;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.coordinator.internal.health.HealthBoard;
import java.util.function.Supplier;

/**
 * An Akka extension through which the HTTP API reads the parties' signs of life, which the
 * coordinator's probes have found. Thread-safe.
 */
public final class SignWatch implements Extension {
  private static final ExtensionId<SignWatch> ID =
      new ExtensionId<>() {
        @Override
        public SignWatch createExtension(ActorSystem<?> system) {
          return new SignWatch();
        }
      };

  private volatile Supplier<SignsOfLife> source = () -> SignsOfLife.NONE;

  private SignWatch() {}

  public static SignWatch get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public void follow(StatusViews views, HealthBoard board) {
    source = () -> views.signs(board);
  }

  public SignsOfLife signs() {
    return source.get();
  }
}
