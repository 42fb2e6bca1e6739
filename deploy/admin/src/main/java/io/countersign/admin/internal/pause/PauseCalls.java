package io.countersign.admin.internal.pause;

import io.countersign.coordinator.internal.pause.PauseView;
import io.countersign.deploy.client.Inbox;
import java.util.List;

/** The coordinator's routes for pauses, as {@link Inbox} has them. */
interface PauseCalls {
  List<PauseView> list() throws InterruptedException;

  List<PauseView> pause(String signed) throws InterruptedException;

  List<PauseView> resume(String signed) throws InterruptedException;

  static PauseCalls of(Inbox inbox) {
    return new PauseCalls() {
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
