package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.internal.ca.UnsignedCertificates.content;
import static io.countersign.coordinator.internal.ca.UnsignedCertificates.serial;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.coordinator.internal.ca.UnsignedCertificates;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Times the calls that the CA's commands make, over HTTPS, at two coordinators that take turns and
 * differ in the number of expired certificates. Those are written without signing. What is timed is
 * signed by simulated devices.
 *
 * <p>Its arguments are an empty directory, the two numbers, the number of rounds, and {@code all}
 * or {@code restart}.
 */
public final class InventoryBenchmark {
  private static final String KEY = "/v1/keys/main";
  private static final int RENEWALS = 10;
  private static final int MOST_RESTARTS = 15;

  private final TestRing ring = TestRing.of(2, 3, 2, 2);
  private final Instant now = Instant.now();
  private final Path folder;
  private ApiFixture api;
  private int issued = 1;
  private int revoked;
  private boolean compared;

  @FunctionalInterface
  private interface Step {
    void at(InventoryBenchmark coordinator) throws Exception;
  }

  private InventoryBenchmark(Path parent, int size) throws Exception {
    folder = Files.createTempDirectory(parent, "journal");
    TestPurposes.revise(ring, ring.ring(), false, "x509", "crl");
    api = new ApiFixture(ring, new byte[0], folder);
    Ring.KeySet key = ring.ring().key(TestRing.MAIN).orElseThrow();
    sign("x509", TestCrls.root(key.publicKey()));
    for (int n = 0; n < size; n++) {
      Instant end = now.minus(Duration.ofMinutes(size - n));
      byte[] content = content(serial(n), "host-" + n / RENEWALS + ".test", end);
      UnsignedCertificates.write(folder, key, serial(n), content);
    }
    long heap = heap();
    long start = System.nanoTime();
    awaitIndex();
    System.out.printf(
        "%,d certificates: indexed in %.1f s, heap %+.1f MiB%n",
        size, (System.nanoTime() - start) / 1e9, (heap() - heap) / 1048576.0);
  }

  public static void main(String[] args) throws Exception {
    try {
      run(args);
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1); // The coordinators' threads would keep the process alive.
    }
  }

  private static void run(String[] args) throws Exception {
    Path parent = Path.of(args[0]);
    List<InventoryBenchmark> both =
        List.of(
            new InventoryBenchmark(parent, Integer.parseInt(args[1])),
            new InventoryBenchmark(parent, Integer.parseInt(args[2])));
    int rounds = Integer.parseInt(args[3]);
    if (args[4].equals("restart")) {
      for (InventoryBenchmark one : both) {
        one.issue();
        one.revoke();
      }
    } else {
      compare(both, rounds, "issuing", InventoryBenchmark::issue);
      compare(both, rounds, "revoking", InventoryBenchmark::revoke);
      compare(both, rounds, "publishing", InventoryBenchmark::publish);
      compare(both, rounds, "listing one name", InventoryBenchmark::list);
    }
    int restarts = Math.min(rounds, MOST_RESTARTS);
    compare(both, restarts, "restart and search", InventoryBenchmark::restart);
    compare(
        both,
        restarts,
        "restart and copies",
        one -> {
          one.restart();
          one.awaitCopies();
        });
    for (InventoryBenchmark one : both) {
      one.api.end();
    }
  }

  private static void compare(List<InventoryBenchmark> both, int rounds, String name, Step step)
      throws Exception {
    long[][] nanos = new long[both.size()][rounds];
    for (int round = -rounds / 2; round < rounds; round++) {
      for (int side = 0; side < both.size(); side++) {
        long start = System.nanoTime();
        step.at(both.get(side));
        nanos[side][Math.max(0, round)] = System.nanoTime() - start;
        both.get(side).awaitCopies();
      }
    }
    Arrays.stream(nanos).forEach(Arrays::sort);
    double small = nanos[0][rounds / 2] / 1e6;
    double large = nanos[1][rounds / 2] / 1e6;
    System.out.printf("%-20s %.2f and %.2f ms, ratio %.2f%n", name, small, large, large / small);
  }

  private void issue() throws Exception {
    get("/chain");
    Instant end = now.plus(Duration.ofDays(90));
    sign("x509", content(BigInteger.valueOf(++issued), "live-" + issued + ".test", end));
  }

  private void revoke() throws Exception {
    revoked++;
    assertThat(search("name=live-" + (revoked + 1) + ".test")).hasSize(1);
    if (revoked > 1) {
      get("/crl");
    }
    sign("crl", TestCrls.crl(revoked, entries().toArray()));
  }

  /** Makes the publisher's calls for the next CRL and for the OCSP responses that are due. */
  private void publish() throws Exception {
    get("/chain");
    get("/crl");
    String serials = entries().mapToObj(Long::toHexString).collect(Collectors.joining(","));
    assertThat(search("serial=" + serials + "&expiresBefore=" + now.getEpochSecond())).isEmpty();
    assertThat(search("expiresAfter=" + now.getEpochSecond())).hasSize(issued);
  }

  private void list() throws Exception {
    get("/crl");
    assertThat(search("name=host-0.test")).hasSize(RENEWALS);
  }

  private void restart() throws Exception {
    api.end();
    compared = false;
    api = new ApiFixture(ring, new byte[0], folder);
    awaitIndex();
    list();
  }

  private LongStream entries() {
    return LongStream.rangeClosed(2, revoked + 1L);
  }

  /** Waits for the comparison with the devices, which would slow the other coordinator's turn. */
  private void awaitCopies() throws Exception {
    for (int turn = 0; turn < 1000 && !compared; turn++) {
      compared = get("/revocations").get("copies").get("uncompared").isEmpty();
    }
    assertThat(compared).isTrue();
  }

  private void awaitIndex() throws Exception {
    String first = KEY + "/inventory?limit=1";
    for (int turn = 0; turn < 100 && api.send(first, "", "").statusCode() != 200; turn++) {}
  }

  private JsonNode search(String query) throws Exception {
    return get("/inventory?limit=500&" + query).get("certificates");
  }

  private JsonNode get(String path) throws Exception {
    return ApiFixture.json(api.send(KEY + path, "", ""));
  }

  private void sign(String purpose, byte[] content) throws Exception {
    SignedRequest request =
        TestPurposes.request(ring, TestRing.MAIN, purpose, "tbs", content, Instant.now());
    byte[] body =
        Json.write(Map.of("request", request.jws().text(), "content", Octets.of(content)));
    HttpResponse<String> answer =
        api.send("/v1/requests?wait=60", new String(body, StandardCharsets.UTF_8), "");
    assertThat(answer.body()).contains("\"state\":\"signed\"");
  }

  private static long heap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
