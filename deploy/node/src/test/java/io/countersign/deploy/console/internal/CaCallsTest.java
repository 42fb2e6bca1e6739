package io.countersign.deploy.console.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.testing.TestRing;
import io.countersign.web.internal.Reply;
import java.net.InetAddress;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class CaCallsTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final WebRoute.Call CALL =
      new WebRoute.Call(
          "",
          InetAddress.getLoopbackAddress(),
          name -> Optional.empty(),
          () -> Json.write(Map.of("key", TestRing.MAIN, "path", "/v1/keys/main/crl")),
          Map.of(),
          List.of());

  private final AtomicInteger reads = new AtomicInteger();

  private CaCalls calls(Consumer<WebRoute.Call> admission) {
    return new CaCalls(
        new VerifiedRecords(
            MADE.pin(), (from, call) -> from == 0 ? List.of(MADE.text()) : List.of()),
        admission,
        (path, call) -> Json.write(reads.incrementAndGet()),
        Clock.systemUTC());
  }

  @Test
  void everyRouteAdmitsItsCallerFirst() {
    Refusal waiting = new Refusal(403, "record", "not listed");
    CaCalls calls =
        calls(call -> {
          throw waiting;
        });
    for (WebRoute route : List.of(calls.lookups(), calls.route("/any", call -> "answered"))) {
      assertThatThrownBy(() -> route.handler().answer(CALL)).isSameAs(waiting);
    }
    assertThat(reads).hasValue(0);
  }

  @Test
  void aLookupWaitsWhileTwoCallsRun() throws Exception {
    CaCalls calls = calls(call -> {});
    WebRoute.Handler lookup = calls.lookups().handler();
    CaCalls.Work third =
        call -> {
          // A call that waits for its turn ends at once in an interrupted thread.
          Thread.currentThread().interrupt();
          try {
            assertThatThrownBy(() -> lookup.answer(CALL)).isInstanceOf(InterruptedException.class);
          } finally {
            Thread.interrupted();
          }
          return "refused";
        };
    WebRoute.Handler second = calls.route("/second", third).handler();
    calls.route("/first", call -> second.answer(CALL).status()).handler().answer(CALL);
    assertThat(reads).hasValue(0);

    for (int count = 1; count <= 3; count++) {
      assertThat(lookup.answer(CALL)).isEqualTo(Reply.json(count));
    }
  }
}
