package io.countersign.deploy.ceremony;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What one party has to be told, in its order and for good: every connection reads it from the
 * first message on, so whoever comes back misses nothing and nobody keeps count of what arrived.
 * Thread: safe for concurrent use.
 */
final class Mailbox {
  private final List<String> messages = new ArrayList<>();

  synchronized void add(String message) {
    messages.add(message);
    notifyAll();
  }

  /**
   * Waits for a message.
   *
   * @param number counts from 0
   * @param patience how long at most
   * @return empty if it did not come
   */
  synchronized Optional<String> await(int number, Duration patience) throws InterruptedException {
    long end = System.nanoTime() + patience.toNanos();
    while (number >= messages.size()) {
      long left = end - System.nanoTime();
      if (left <= 0) {
        return Optional.empty();
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    return Optional.of(messages.get(number));
  }
}
