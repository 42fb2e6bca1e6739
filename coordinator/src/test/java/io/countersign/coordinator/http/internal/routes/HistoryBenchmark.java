package io.countersign.coordinator.http.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.journal.TestArchive;
import io.countersign.coordinator.journal.internal.OfflineActorSystem;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Times pages of the history over HTTPS, at two coordinators with 1,000 and 100,000 ended requests
 * that take turns. The requests are written as an archive, and nothing in them is really signed.
 * Its argument is an empty directory.
 */
public final class HistoryBenchmark {
  private static final int[] SIZES = {1000, 100_000};
  private static final int WARM_UP = 40;
  private static final int ROUNDS = 61;
  private static final long START = 1_700_000_000;
  private static final String SERIAL = "0".repeat(32);

  private HistoryBenchmark() {}

  public static void main(String[] args) throws Exception {
    TestRing ring = TestRing.of(2, 3, 2, 2);
    HttpClient node = HttpClient.newBuilder().sslContext(ring.tls("agents-1")).build();
    List<ApiFixture> apis = new ArrayList<>();
    for (int size : SIZES) {
      Path folder = Files.createDirectories(Path.of(args[0], Integer.toString(size)));
      ApiFixture api = new ApiFixture(ring, new byte[1], folder);
      apis.add(api);
      fill(folder, size);
      long heap = heap();
      long start = System.nanoTime();
      for (int turn = 0; turn < 600 && get(api, node, "").statusCode() != 200; turn++) {}
      System.out.printf(
          "%,d requests: indexed in %.1f s, heap %+.1f MiB, %.1f MiB on disk%n",
          size,
          (System.nanoTime() - start) / 1e9,
          (heap() - heap) / 1048576.0,
          bytes(folder.resolve("history")) / 1048576.0);
    }
    // Each has the same number of results at both sizes, and the oldest entries are among them.
    Map<String, String> pages = new LinkedHashMap<>();
    pages.put("the newest", "");
    pages.put("the oldest", "after=e" + (START + 50) + "-" + request(50).id().hex());
    pages.put("key, approver and state", "key=key-1&approver=person-1&state=signed");
    pages.put("a rare requester", "requester=rare");
    pages.put("an early time range", "since=" + START + "&until=" + (START + 500));
    pages.put("one file name", "text=product-7-1.0.307.tar.gz");
    pages.put("one digest", "text=" + hash("document 7"));
    pages.put("a commit's first digits", "text=" + hash("commit 7").substring(0, 8));
    pages.put("common filters that never meet", "key=key-1&approver=person-2");
    pages.put("an absent word", "text=nightly");
    for (Map.Entry<String, String> page : pages.entrySet()) {
      compare(apis, node, page.getKey(), page.getValue());
    }
    for (ApiFixture api : apis) {
      api.end();
    }
  }

  private static void compare(List<ApiFixture> apis, HttpClient node, String name, String query)
      throws Exception {
    long[][] nanos = new long[SIZES.length][ROUNDS];
    for (int round = -WARM_UP; round < ROUNDS; round++) {
      for (int size = 0; size < SIZES.length; size++) {
        long start = System.nanoTime();
        var _ = get(apis.get(size), node, query);
        nanos[size][Math.max(0, round)] = System.nanoTime() - start;
      }
    }
    Arrays.stream(nanos).forEach(Arrays::sort);
    JsonNode small = ApiFixture.json(get(apis.get(0), node, query)).get("requests");
    JsonNode large = ApiFixture.json(get(apis.get(1), node, query)).get("requests");
    double[] median = {nanos[0][ROUNDS / 2] / 1e6, nanos[1][ROUNDS / 2] / 1e6};
    System.out.printf(
        "%-32s %2d and %2d results, %.2f and %.2f ms, ratio %.2f%n",
        name, small.size(), large.size(), median[0], median[1], median[1] / median[0]);
  }

  private static HttpResponse<String> get(ApiFixture api, HttpClient node, String query)
      throws Exception {
    return api.send(node, "GET", "/v1/overview/history?" + query, "", "");
  }

  private static void fill(Path folder, int size) throws IOException {
    Path unfinished = folder.resolve("filling");
    try (OfflineActorSystem system = new OfflineActorSystem();
        TestArchive archive = new TestArchive(unfinished, new EventSerializer(system.get()))) {
      for (int n = 0; n < size; n++) {
        SignedRequest signed = request(n);
        long at = START + n;
        archive.add(
            signed.id().hex(),
            List.of(
                new RequestEvent.Accepted(signed.jws().text(), null, at),
                new RequestEvent.ApprovalsGathered(
                    "device-1",
                    List.of(approval(signed, "person-" + n % 4), approval(signed, "machine")),
                    at),
                n % 25 == 24
                    ? new RequestEvent.Failed("cancelled", at)
                    : new RequestEvent.Signed(
                        1,
                        Octets.EMPTY,
                        Octets.EMPTY,
                        List.of(),
                        List.of(),
                        List.of(),
                        "",
                        "",
                        at)));
      }
    }
    Files.move(unfinished, folder.resolve("archive-1.journal"));
  }

  private static SignedRequest request(int n) {
    String note =
        "Release 1.0.%d of acme/product-%d, commit %s"
            .formatted(n, n % 20, hash("commit " + n).substring(0, 40));
    SigningRequest request =
        new SigningRequest(
            2,
            "key-" + n % 4,
            "document",
            "RSASSA-PKCS1-v1_5-SHA256",
            "any",
            hash("document " + n),
            n,
            "product-%d-1.0.%d.tar.gz".formatted(n % 20, n),
            "digest",
            n < 10 ? "rare" : "ci-" + n % 5,
            START + n,
            START + n + 3600,
            hash("nonce " + n).substring(0, 32),
            note);
    return SignedRequest.sign(request, SERIAL, input -> new byte[64]);
  }

  private static String approval(SignedRequest signed, String name) {
    SigningRequest request = signed.request();
    Approval approval =
        new Approval(
            Approval.VERSION,
            signed.id().hex(),
            "device-1",
            SERIAL,
            request.digest(),
            request.key(),
            request.purpose(),
            name,
            request.notBefore(),
            request.notAfter());
    return SignedApproval.sign(approval, SERIAL, input -> new byte[256]).jws().text();
  }

  private static String hash(String text) {
    return Octets.of(text.getBytes(StandardCharsets.UTF_8)).sha256().hex();
  }

  private static long heap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static long bytes(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
