package io.countersign.admin.internal.incidents.pause;

import io.countersign.assessment.internal.PauseView;
import io.countersign.coordinator.internal.pause.HeldRequests;
import io.countersign.deploy.client.Inbox;
import java.util.List;
import java.util.Optional;

/** The coordinator's routes for pauses, as {@link Inbox} has them. */
interface PauseCalls {
  List<PauseView> list() throws InterruptedException;

  List<PauseView> pause(String signed) throws InterruptedException;

  List<PauseView> resume(String signed) throws InterruptedException;

  HeldRequests held(Optional<String> pause) throws InterruptedException;

  static PauseCalls of(Inbox inbox) {
    return new PauseCalls() {
      @Override
      public HeldRequests held(Optional<String> pause) throws InterruptedException {
        return inbox.held(pause);
      }

      @Override
      public List<PauseView> list() throws InterruptedException {
        return inbox.pauses();
      }

      @Override
      public List<PauseView> pause(String signed) throws InterruptedException {
        return inbox.pause(signed);
      }

      @Override
      public List<PauseView> resume(String signed) throws InterruptedException {
        return inbox.resume(signed);
      }
    };
  }
}
