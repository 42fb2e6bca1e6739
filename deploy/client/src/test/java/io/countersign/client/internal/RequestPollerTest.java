package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that a request outlasts a coordinator's restart. */
class RequestPollerTest {
  private static final Duration HELD = Duration.ofSeconds(10);

  /** Stops at the end of the first hold, and answers again after a restart. */
  private static final class Restarting implements RequestPoller.Api<String>, InstantSource {
    private Instant now = Instant.EPOCH;
    private Duration restart = Duration.ofSeconds(12);
    private int calls;

    @Override
    public Instant instant() {
      return now;
    }

    @Override
    public String submit(String signedRequest, @Nullable Octets content, Duration wait) {
      if (++calls > 2) {
        return "signed";
      }
      now = now.plus(calls == 1 ? wait : restart);
      throw new IllegalStateException("no connection");
    }

    @Override
    public String refresh(String status, Duration wait) {
      return status;
    }

    @Override
    public boolean hasEnded(String status) {
      return true;
    }

    @Override
    public boolean isTransient(RuntimeException failure) {
      return true;
    }
  }

  @Test
  void aLongHoldDoesNotShortenTheTimeForARestart() throws InterruptedException {
    Restarting api = new Restarting();
    SignedRequest request = TestRing.shared(2, 3, 2, 2).adminRequest(new byte[] {1}, Instant.now());
    RequestPoller<String> poller =
        new RequestPoller<>(api, api.withZone(ZoneOffset.UTC), seen -> {});

    assertThat(poller.run(request, Optional.empty(), Duration.ofSeconds(30), HELD))
        .isEqualTo("signed");
  }

  @Test
  void aSubmissionIsRepeatedUntilALongWaitEnds() throws InterruptedException {
    Restarting api = new Restarting();
    api.restart = Duration.ofSeconds(880);
    SignedRequest request = TestRing.shared(2, 3, 2, 2).adminRequest(new byte[] {1}, Instant.now());
    RequestPoller<String> poller =
        new RequestPoller<>(api, api.withZone(ZoneOffset.UTC), seen -> {});

    assertThat(poller.run(request, Optional.empty(), Duration.ofSeconds(900))).isEqualTo("signed");
  }

  @Test
  void aCallBeforeTheSubmissionOutlastsARestartOnlyIfTheWaitAllows() throws InterruptedException {
    assertThat(prepared(Duration.ofSeconds(30))).isEqualTo("signed");
    assertThatThrownBy(() -> prepared(Duration.ofSeconds(5))).hasMessage("no connection");
  }

  private static String prepared(Duration wait) throws InterruptedException {
    Restarting api = new Restarting();
    return new RequestPoller<>(api, api.withZone(ZoneOffset.UTC), seen -> {})
        .prepare(() -> api.submit("", null, Duration.ZERO), wait);
  }
}
