package io.countersign.coordinator.http.internal.routes;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the request bodies that are arriving, so that no caller takes every slot. Thread-safe. */
final class UploadSlots {
  private static final int PER_CARD = 2;

  private final int total;
  private final Map<String, Integer> arriving = new HashMap<>();

  private record Bucket(String name, int limit) {}

  UploadSlots(int total) {
    this.total = total;
  }

  /**
   * Takes a slot for a requester, and returns what frees it.
   *
   * @throws Problem {@code busy}
   */
  Runnable forRequester(String name, int share) {
    return take(List.of(new Bucket("all callers", total), new Bucket("requester " + name, share)));
  }

  /**
   * Takes a slot for a card without a certificate, and returns what frees it.
   *
   * @param share the limit for all such cards together
   * @throws Problem {@code busy}
   */
  Runnable forCard(String name, int share) {
    return take(
        List.of(
            new Bucket("all callers", total),
            new Bucket("all cards", share),
            new Bucket("card " + name, PER_CARD)));
  }

  private synchronized Runnable take(List<Bucket> buckets) {
    for (Bucket bucket : buckets) {
      int count = arriving.getOrDefault(bucket.name(), 0);
      if (count >= bucket.limit()) {
        throw Problem.busy(
            "the bodies of " + count + " requests are arriving already from " + bucket.name(),
            Duration.ofSeconds(1));
      }
    }
    buckets.forEach(bucket -> arriving.merge(bucket.name(), 1, Integer::sum));
    return () -> free(buckets);
  }

  private synchronized void free(List<Bucket> buckets) {
    for (Bucket bucket : buckets) {
      arriving.computeIfPresent(bucket.name(), (name, count) -> count > 1 ? count - 1 : null);
    }
  }
}
