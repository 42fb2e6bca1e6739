package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.RingAccess;
import io.countersign.coordinator.http.internal.routes.ApiServer;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Signs batches with the real client, through the API, on a ring of real nodes in one process. */
@Tag("slow")
class BatchRangesIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int ENTRIES = 40;
  private static final AtomicInteger RANGES = new AtomicInteger();

  private static ServedRing ring;
  private static RingAccess access;
  private static volatile boolean knowsRanges;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    ring = new ServedRing(folder, BatchRangesIT::counting);
    access = ring.access;
  }

  private static ApiServer.Handler counting(ApiServer.Handler api) {
    return request -> {
      if (!request.path().endsWith("/range")) {
        return api.answer(request);
      }
      RANGES.incrementAndGet();
      // Another path makes the coordinator refuse the whole call.
      return api.answer(
          knowsRanges ? request : ServedRing.redirected(request, "/v1/requests/other"));
    };
  }

  @AfterAll
  static void end() {
    ring.close();
  }

  @ParameterizedTest
  @CsvSource({"true, 2", "false, 1"})
  void everyEntryIsSigned(boolean known, int rangeCalls) throws Exception {
    knowsRanges = known;
    RANGES.set(0);
    List<ToBeSigned> items = IntStream.range(0, ENTRIES).mapToObj(BatchRangesIT::item).toList();
    SignedRequest batch = Batches.request(access, TestRing.MAIN, items, SigningOptions.DEFAULT);

    Batches.Result result = Batches.run(access, batch, items, TIMEOUT, seen -> {});

    var key = access.keySet(TestRing.MAIN).publicKey();
    for (int slot = 0; slot < ENTRIES; slot++) {
      assertThat(items.get(slot).isSignedBy(key, result.uses().get(slot).orElseThrow().signature()))
          .as("entry %d", slot)
          .isTrue();
    }
    assertThat(RANGES).hasValue(rangeCalls);
  }

  /** Returns an entry. The fourth is too long for a range. */
  private static ToBeSigned item(int slot) {
    byte[] content =
        ("Page " + slot).repeat(slot == 3 ? 140_000 : 1).getBytes(StandardCharsets.UTF_8);
    return ToBeSigned.of(
        "page-" + slot, "document", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, content);
  }
}
