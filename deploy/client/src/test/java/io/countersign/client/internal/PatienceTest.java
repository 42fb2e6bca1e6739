package io.countersign.client.internal;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a command's wait against coordinators that are away, on a simulated clock. */
class PatienceTest implements Ticker {
  private static final Duration NEVER = Duration.ofDays(1);

  private final List<String> notes = new ArrayList<>();
  private Duration now = ZERO;
  private Duration backAt = NEVER;
  private boolean frozen;
  private ClientException failure = new ClientException("unreachable", 0, "no connection");

  @Override
  public long nanoTime() {
    return now.toNanos();
  }

  @Override
  public void sleep(Duration time) {
    now = now.plus(time);
  }

  private Coordinators ring(int count, int waitSeconds) throws Exception {
    List<CoordinatorConnection> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(
          new CoordinatorConnection(
              new CoordinatorConnection("hub-" + i, "127.0.0.1:1", SSLContext.getDefault()),
              (target, timeout, complete) -> {
                if (now.compareTo(backAt) >= 0) {
                  return new byte[] {1};
                }
                sleep(frozen ? timeout : ZERO);
                throw failure;
              }));
    }
    return new Coordinators(all).waitBy(new Patience(ofSeconds(waitSeconds), notes::add, this));
  }

  private void assertFails(Coordinators ring) {
    assertThatThrownBy(() -> ring.get("/evidence", ZERO)).isSameAs(failure);
  }

  @Test
  void aStandbyDoesNotHideTheErrorOfTheCoordinatorThatServes() throws Exception {
    Coordinators.Call<String> failsAtTheFirst =
        connection -> {
          throw connection.coordinator().equals("hub-0")
              ? new ClientException("journal-unwritable", 503, "the CRL cannot be read")
              : new ClientException("standby", 503, "hub-0 serves");
        };

    assertThatThrownBy(() -> ring(3, 5).call(failsAtTheFirst))
        .hasMessageContaining("the CRL cannot be read");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aLongWaitOutlastsALongOutage(int count) throws Exception {
    backAt = ofSeconds(890);

    assertThat(ring(count, 900).post("/requests", ZERO, Map.of())).hasSize(1);
    assertThat(notes).containsExactly("trying again until the wait ends: no connection");
  }

  @ParameterizedTest
  @CsvSource({"1, 5, 5", "3, 5, 5", "1, 900, 900", "3, 20, 20", "1, 0, 0", "3, 0, 15"})
  void anyNumberOfCallsEndWithTheWait(int count, int wait, int end) throws Exception {
    Coordinators ring = ring(count, wait);

    assertFails(ring.optional());
    for (int file = 0; file < 300; file++) {
      assertFails(ring);
    }

    assertThat(now).isEqualTo(ofSeconds(end));
  }

  @Test
  void frozenCoordinatorsAreEachAskedOnlyOnce() throws Exception {
    frozen = true;
    Coordinators ring = ring(3, 20);

    for (int file = 0; file < 300; file++) {
      assertFails(ring);
    }

    assertThat(now).isEqualTo(ofSeconds(15 + 5 + 5));
  }

  @Test
  void aCollectionThatGoesOnAfterTheWaitSurvivesEachTakeover() throws Exception {
    Coordinators ring = ring(3, 60);
    var _ = ring.allow(ofSeconds(60));

    for (int takeover = 0; takeover < 3; takeover++) {
      sleep(ofSeconds(100));
      backAt = now.plusSeconds(8);
      assertThat(ring.get("/evidence", ZERO)).hasSize(1);
    }
  }

  @Test
  void aPollEndsWithTheWaitHoweverLateTheOutageBegins() throws Exception {
    Coordinators ring = ring(3, 60);
    sleep(ring.allow(ofSeconds(59)));

    assertThatThrownBy(() -> ring.get("/request", ofSeconds(1))).isSameAs(failure);
    assertThat(now).isEqualTo(ofSeconds(60));
  }

  @Test
  void stagesShareOneWaitThatLocalWorkBeforeItDoesNotUseUp() throws Exception {
    Coordinators ring = ring(1, 60);
    sleep(ofSeconds(1000));
    backAt = now.plusSeconds(40);

    var _ = ring.get("/records", ZERO);

    assertThat(ring.allow(ofSeconds(60))).isBetween(ofSeconds(19), ofSeconds(20));
  }

  @Test
  void neitherAnOptionalCallNorARefusalIsWaitedFor() throws Exception {
    Coordinators ring = ring(1, 60);
    assertFails(ring.optional());
    failure = new ClientException("refused", 422, "no");
    assertFails(ring);

    assertThat(now).isZero();
    assertThat(notes).isEmpty();
  }
}
