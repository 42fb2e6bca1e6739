package io.countersign.client.internal;

import java.util.concurrent.Semaphore;

/**
 * Limits a batch's calls with a long body. More at once would exceed the requester's quotas of
 * uploads and bytes, and be turned away as busy. Thread-safe.
 */
final class Uploads {
  private static final int AT_ONCE = 8;

  private final Semaphore places = new Semaphore(AT_ONCE, /* fair= */ true);

  /** Makes a body and sends it. A waiting upload thus takes no memory. */
  @FunctionalInterface
  interface Upload<T> {
    T send() throws InterruptedException;
  }

  <T> T inTurn(Upload<T> upload) throws InterruptedException {
    places.acquire();
    try {
      return upload.send();
    } finally {
      places.release();
    }
  }
}
