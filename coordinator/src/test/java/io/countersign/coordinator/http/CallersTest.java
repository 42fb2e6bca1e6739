package io.countersign.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests which connection is evicted when there are too many.
 */
class CallersTest {
  private final Callers callers = new Callers(8);
  private final List<Integer> ended = new ArrayList<>();

  private Callers.Caller comes(int number) {
    return comes(number, InetAddress.getLoopbackAddress());
  }

  private Callers.Caller comes(int number, InetAddress from) {
    Callers.Caller caller = new Callers.Caller(from, () -> ended.add(number));
    callers.came(caller);
    return caller;
  }

  private Callers.Caller asks(int number) {
    Callers.Caller caller = comes(number);
    callers.asks(caller);
    return caller;
  }

  @Test
  void whoSaysNothingKeepsNobodyOut() {
    callers.answered(asks(1));

    for (int i = 2; i < 100; i++) {
      comes(i);
    }

    assertThat(ended).hasSize(96).startsWith(2, 3, 4).doesNotContain(1);
  }

  @Test
  void whoOpensManyKeepsNobodyElseOutWhoHasNotSpokenYet() throws UnknownHostException {
    comes(1, InetAddress.getByAddress(new byte[] {10, 0, 0, 1}));

    for (int i = 2; i < 100; i++) {
      comes(i);
    }

    assertThat(ended).hasSize(97).startsWith(2, 3, 4).doesNotContain(1);
  }

  @Test
  void silentConnectionsDoNotEndAHandshakeFromTheSameAddress() {
    callers.handshakes(comes(1));

    for (int i = 2; i < 100; i++) {
      comes(i);
    }

    assertThat(ended).hasSize(97).doesNotContain(1);
  }

  @Test
  void thoseThatAskNothingNowGoBeforeThoseThatWait() {
    Callers.Caller waiting = asks(1);
    for (int i = 2; i <= 8; i++) {
      callers.answered(asks(i));
    }

    asks(9);
    asks(10);
    assertThat(ended).containsExactly(2, 3);

    callers.left(waiting);
    asks(11);
    assertThat(ended).containsExactly(2, 3);
  }

  @Test
  void ofThoseThatWaitTheOldestGoes() {
    for (int i = 1; i <= 10; i++) {
      asks(i);
    }

    assertThat(ended).containsExactly(1, 2);
  }
}
