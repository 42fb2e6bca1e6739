package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * I6 at the client's end: the same parameters give the same request until its result is where it
 * belongs.
 */
class PendingRequestsTest {
  private static final TestRing RING = TestRing.shared(2, 2, 2, 2);
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;

  @TempDir private Path folder = Path.of("");

  @Test
  void remembersARequestUntilItsResultIsDelivered() throws Exception {
    PendingRequests.Spec spec = spec("contract.pdf");
    String first = requests().of(spec).id().toString();

    assertThat(requests().of(spec).id()).hasToString(first);
    assertThat(requests().of(spec("other.pdf")).id().toString()).isNotEqualTo(first);
    requests().forget(spec);
    assertThat(requests().of(spec).id().toString()).isNotEqualTo(first);
  }

  @Test
  void givesOneRequestToAllWhoAskForTheSameAtOnce() throws Exception {
    PendingRequests.Spec spec = spec("contract.pdf");
    ExecutorService callers = Executors.newFixedThreadPool(8);
    try {
      List<Future<String>> asked = new ArrayList<>();
      for (int i = 0; i < 32; i++) {
        asked.add(callers.submit(() -> requests().of(spec).id().toString()));
      }
      Set<String> ids = new HashSet<>();
      for (Future<String> one : asked) {
        ids.add(one.get());
      }
      assertThat(ids).hasSize(1);
    } finally {
      callers.shutdownNow();
    }
    try (var left = Files.list(folder.resolve("requests"))) {
      assertThat(left.filter(f -> !f.endsWith("lock"))).hasSize(1);
    }
  }

  @Test
  void anyNameOfAFileMakesANameThatARequestMayCarry() throws Exception {
    for (String name :
        List.of(
            "a\u2028b",
            "a\u202eb",
            "\u0085",
            "\ud800",
            "a\nb",
            "\u001b[2J",
            "x".repeat(300),
            "x".repeat(254) + "\ud83d\ude00",
            "",
            "\u00fc\u6f22.bin",
            "@notes",
            "-rf")) {
      String printable = PendingRequests.printable(name);
      assertThat(printable).hasSizeBetween(1, 255).doesNotContain("/");
      assertThat(printable.codePoints().noneMatch(Name::isControl)).isTrue();
      assertThat(requests().of(spec(name)).request().name()).isEqualTo(printable);
    }
  }

  private PendingRequests requests() {
    return new PendingRequests(
        folder.resolve("requests"),
        RING.ring(),
        TestRing.REQUESTER,
        RING.identity(TestRing.REQUESTER),
        Clock.systemUTC());
  }

  private static PendingRequests.Spec spec(String name) {
    Octets content = Octets.of("Pay the bearer.".getBytes(StandardCharsets.UTF_8));
    return new PendingRequests.Spec(
        name,
        content.length(),
        content.sha256(),
        Optional.of(content),
        RING.ring().key("main").orElseThrow(),
        ALGORITHM,
        "parallel",
        Duration.ofDays(1),
        "document");
  }
}
