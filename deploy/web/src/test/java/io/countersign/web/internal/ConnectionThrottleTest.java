package io.countersign.web.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the sharing of turns, with a simulated clock. */
class ConnectionThrottleTest {
  private static final Origin OFFICE = new Origin("office", false);

  private long nanos;
  private int served;
  private final ConnectionThrottle throttle =
      new ConnectionThrottle(new ConnectionThrottle.Rate(5, 64, 4), () -> nanos);

  private void pass(int seconds) {
    for (int i = 0; i < seconds * 10; i++) {
      nanos += 100_000_000;
      throttle.admit();
    }
  }

  private void strangers(int connections, int addresses, boolean proxied) {
    for (int i = 0; i < connections; i++) {
      var _ =
          throttle.open(new Origin("s" + i % addresses, proxied)).read(1).thenRun(() -> served++);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 100, 192", "50, 300, 364"})
  void strangersAreBoundedAndANewcomerDoesNotWait(int addresses, int least, int most) {
    strangers(500, addresses, false);
    pass(60);
    assertThat(served).isBetween(least, most);
    assertThat(throttle.open(OFFICE).read(1)).isDone();
  }

  @Test
  void aKnownOriginPassesAnyNumberOfNewAddresses() {
    throttle.open(OFFICE).proved();
    strangers(500, 500, false);
    assertThat(served).isEqualTo(64);
    assertThat(throttle.open(OFFICE).read(1)).isDone();
  }

  @Test
  void aFloodAtTheProxyDelaysNoDirectCaller() {
    strangers(500, 500, true);
    assertThat(throttle.open(OFFICE).read(1)).isDone();
    assertThat(throttle.open(new Origin("127.0.0.1", true)).read(1)).isNotDone();
  }

  @Test
  void jobsAtOneAddressPassAsFastAsTheyProveThemselves() {
    strangers(300, 50, false);
    pass(20);
    Queue<ConnectionThrottle.Ticket> admitted = new ArrayDeque<>();
    for (int i = 0; i < 200; i++) {
      ConnectionThrottle.Ticket job = throttle.open(OFFICE);
      var _ = job.read(1).thenRun(() -> admitted.add(job));
    }
    for (int i = 0; i < 200; i++) {
      assertThat(admitted).isNotEmpty();
      assertThat(admitted.element().call()).isDone();
      admitted.remove().proved();
    }
  }

  @Test
  void aTurnCoversOnlySomeCallsAndBytesUntilProof() {
    ConnectionThrottle.Ticket calling = throttle.open(OFFICE);
    ConnectionThrottle.Ticket sending = throttle.open(OFFICE);
    assertThat(calling.read(1)).isDone();
    assertThat(sending.read(1)).isDone();
    strangers(100, 100, false);
    for (int i = 0; i < 4; i++) {
      assertThat(calling.call()).isDone();
    }
    assertThat(calling.call()).isNotDone();
    var upload = sending.read(ConnectionThrottle.BYTES_PER_TURN);
    assertThat(upload).isNotDone();
    sending.proved();
    assertThat(upload).isDone();
  }

  @Test
  void localhostNeverWaits() {
    strangers(100, 100, false);
    assertThat(throttle.open(Origin.of(InetAddress.getLoopbackAddress(), false)).read(1)).isDone();
  }

  @Test
  void onlyLastingDelaysAreAFloodAndItEnds() {
    strangers(100, 1, true);
    pass(5);
    assertThat(throttle.flood()).isEmpty();
    pass(10);
    assertThat(throttle.flood().orElseThrow().busiest()).isEqualTo("s0");
    pass(100);
    assertThat(throttle.flood()).isEmpty();
  }

  @Test
  void oldOriginsAreForgotten() {
    for (int i = 0; i < 2 * ConnectionThrottle.MOST_ORIGINS; i++) {
      throttle.open(new Origin("s" + i, false)).proved();
    }
    assertThat(throttle.remembered()).isEqualTo(2 * ConnectionThrottle.MOST_ORIGINS);
  }

  @Test
  void ipv6CountsByPrefix() throws UnknownHostException {
    assertThat(Origin.of(InetAddress.getByName("2001:db8:1:2ff::9"), false).network())
        .isEqualTo("2001:0db8:0001:0200::/56");
  }
}
