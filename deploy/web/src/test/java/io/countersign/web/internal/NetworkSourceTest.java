package io.countersign.web.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.web.internal.BodyException.Reason;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.content.AsyncContent;
import org.junit.jupiter.api.Test;

/** Tests who is blamed for a body that cannot be read. */
class NetworkSourceTest {
  private final Throwable rejected = new HttpException.RuntimeException(400, "Early EOF");

  private final AsyncContent content = new AsyncContent();
  private boolean listening = true;
  private final NetworkSource source =
      new NetworkSource(content, false, Runnable::run, () -> {}, () -> listening);

  private Reason reason() {
    Body body = new Body(OptionalLong.of(9), source);
    return ((BodyException) body.read(9, Duration.ofMinutes(1)).exceptionNow()).reason();
  }

  private static Reason after(Throwable failure, boolean listening) {
    NetworkSourceTest test = new NetworkSourceTest();
    test.listening = listening;
    test.content.fail(failure);
    return test.reason();
  }

  @Test
  void theCallerIsBlamedForAMalformedOrSlowBody() {
    assertThat(after(rejected, true)).isEqualTo(Reason.BROKEN);
    assertThat(after(new TimeoutException(), true)).isEqualTo(Reason.TOO_SLOW);
  }

  @Test
  void theCallerIsNotBlamedForAConnectionThatTheListenerEnds() {
    assertThat(after(rejected, false)).isEqualTo(Reason.CUT_OFF);
    assertThat(after(new EofException("closed"), true)).isEqualTo(Reason.CUT_OFF);
    assertThat(after(new ClosedChannelException(), true)).isEqualTo(Reason.CUT_OFF);

    source.stop();
    assertThat(reason()).isEqualTo(Reason.CUT_OFF);
  }
}
