package io.countersign.coordinator.internal.notice;

import io.countersign.assessment.internal.PauseView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.DueRefresh;
import io.countersign.protocol.internal.io.DaemonThreads;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes calls to a listener on a thread of its own, so that a slow or failing listener delays no
 * request. Calls beyond a bounded queue are dropped with a warning. Thread-safe.
 */
public final class QueuedListener implements ApprovalListener {
  private static final Logger LOG = LoggerFactory.getLogger(QueuedListener.class);
  private static final int QUEUED_MAX = 20_000;

  private final ApprovalListener listener;

  /** Its thread ends when idle, so it needs no shutdown. */
  private final Executor executor =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(QUEUED_MAX),
          QueuedListener::thread,
          (call, pool) -> LOG.warn("a notification is dropped: {} are waiting", QUEUED_MAX));

  public QueuedListener(ApprovalListener listener) {
    this.listener = listener;
  }

  @Override
  public void waiting(AnnouncedRequest request, Announcement announcement) {
    executor.execute(() -> listener.waiting(request, announcement));
  }

  @Override
  public void refused(AnnouncedRequest request, AnnouncedRefusal refusal, Set<String> people) {
    executor.execute(() -> listener.refused(request, refusal, people));
  }

  @Override
  public void ended(AnnouncedRequest request, String state, String reason) {
    executor.execute(() -> listener.ended(request, state, reason));
  }

  @Override
  public void pauseChanged(Ring ring, PauseView pause) {
    executor.execute(() -> listener.pauseChanged(ring, pause));
  }

  @Override
  public void devicePauseChanged(Ring ring, String device, boolean paused) {
    executor.execute(() -> listener.devicePauseChanged(ring, device, paused));
  }

  @Override
  public void refreshDue(Ring ring, DueRefresh due, Instant now) {
    executor.execute(() -> listener.refreshDue(ring, due, now));
  }

  private static Thread thread(Runnable work) {
    Thread thread = DaemonThreads.create("approval-listener", work);
    thread.setUncaughtExceptionHandler(
        (failed, cause) -> LOG.error("a notification failed", cause));
    return thread;
  }
}
