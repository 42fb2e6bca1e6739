package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

class CoordinatorsTest {
  private static int triesAfter(String cause) throws Exception {
    Coordinators only =
        new Coordinators(
            List.of(new CoordinatorConnection("hub", "127.0.0.1:1", SSLContext.getDefault())));
    AtomicInteger tries = new AtomicInteger();
    assertThatThrownBy(() ->
            only.call(connection -> {
              tries.incrementAndGet();
              throw new ClientException("unreachable", 0, cause);
            }))
        .hasMessageContaining(cause);
    return tries.get();
  }

  private static List<CoordinatorConnection> threeSites() throws Exception {
    List<CoordinatorConnection> all = new ArrayList<>();
    for (String name : List.of("fra", "ams", "par")) {
      all.add(new CoordinatorConnection(name, "127.0.0.1:1", SSLContext.getDefault()));
    }
    return all;
  }

  private static String servedAtPar(CoordinatorConnection connection) {
    return switch (connection.coordinator()) {
      case "fra" -> throw new ClientException("standby", 503, "par serves");
      case "ams" -> throw new ClientException("unreachable", 0, "no answer in time");
      default -> "par";
    };
  }

  @Test
  void aLaterClientOverTheSameSocketsBeginsAtTheCoordinatorThatServed() throws Exception {
    List<CoordinatorConnection> all = threeSites();
    assertThat(new Coordinators(all).call(CoordinatorsTest::servedAtPar)).isEqualTo("par");

    Coordinators later =
        new Coordinators(all.stream().map(one -> one.signing(request -> List.of())).toList());

    assertThat(later.call(CoordinatorConnection::coordinator)).isEqualTo("par");
  }

  @Test
  void aCommandGoesOnAtTheCoordinatorThatServedItsOptionalCall() throws Exception {
    Coordinators command =
        new Coordinators(threeSites()).waitBy(new Patience(Duration.ofMinutes(1), _ -> {}));

    assertThat(command.optional().call(CoordinatorsTest::servedAtPar)).isEqualTo("par");

    assertThat(command.call(CoordinatorConnection::coordinator)).isEqualTo("par");
  }

  @Test
  void aCoordinatorThatWasPassedOverIsCalledFirstOnceItServesAgain() throws Exception {
    Coordinators client = new Coordinators(threeSites());
    assertThat(client.call(CoordinatorsTest::servedAtPar)).isEqualTo("par");
    Coordinators.Call<String> servedAtAms =
        connection -> {
          if (!connection.coordinator().equals("ams")) {
            throw new ClientException("standby", 503, "ams serves");
          }
          return "ams";
        };

    assertThat(client.call(servedAtAms)).isEqualTo("ams");

    assertThat(client.call(CoordinatorConnection::coordinator)).isEqualTo("ams");
  }

  @Test
  void theOnlyCoordinatorIsAskedOnceMoreIfItsConnectionClosesEarly() throws Exception {
    assertThat(triesAfter("EOF reached while reading")).isEqualTo(2);
    assertThat(triesAfter("no answer in time")).isEqualTo(1);
  }

  @Test
  void aClientThatKnowsOnlyAStandbyIsToldToGetANewFile() throws Exception {
    Coordinators only =
        new Coordinators(
            List.of(new CoordinatorConnection("fra", "127.0.0.1:1", SSLContext.getDefault())));

    assertThatThrownBy(() ->
            only.call(connection -> {
              throw new ClientException(
                  "standby", 503, "it stands by: ams answers for the ring, at ams:7443");
            }))
        .hasMessageContaining("new connection file");
  }
}
