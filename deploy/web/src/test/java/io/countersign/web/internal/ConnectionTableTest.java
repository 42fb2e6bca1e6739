package io.countersign.web.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests which connection is evicted when there are too many. */
class ConnectionTableTest {
  private static final Origin KNOWN = new Origin("198.51.100.1", false);

  private final ConnectionTable callers = new ConnectionTable(8, KNOWN::equals);
  private final List<Integer> ended = new ArrayList<>();

  private ConnectionTable.Caller comes(int number) {
    return comes(number, InetAddress.getLoopbackAddress());
  }

  private ConnectionTable.Caller comes(int number, InetAddress from) {
    return comes(number, Origin.of(from, false));
  }

  private ConnectionTable.Caller comes(int number, Origin from) {
    ConnectionTable.Caller caller = new ConnectionTable.Caller(from, () -> ended.add(number));
    callers.accepted(caller);
    return caller;
  }

  private ConnectionTable.Caller requestArrived(int number) {
    ConnectionTable.Caller caller = comes(number);
    callers.requestArrived(caller);
    return caller;
  }

  @Test
  void manyAddressesBehindAProxyDoNotEvictADirectCaller() {
    comes(1);
    for (int i = 2; i < 100; i++) {
      comes(i, new Origin("192.0.2." + i, true));
    }
    assertThat(ended).hasSize(97).doesNotContain(1);
  }

  @Test
  void onlyItsOwnersConnectionsTakeAReservedPlace() {
    callers.reserve(comes(1), "ams");
    for (int i = 2; i < 100; i++) {
      requestArrived(i);
    }
    for (int i = 100; i < 120; i++) {
      callers.reserve(comes(i), "par");
    }

    assertThat(ended).contains(2, 100, 111).doesNotContain(1, 112);
  }

  @Test
  void whoSaysNothingKeepsNobodyOut() {
    callers.answered(requestArrived(1));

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
    callers.handshakeStarted(comes(1));

    for (int i = 2; i < 100; i++) {
      comes(i);
    }

    assertThat(ended).hasSize(97).doesNotContain(1);
  }

  @Test
  void thoseThatAskNothingNowGoBeforeThoseThatWait() {
    ConnectionTable.Caller waiting = requestArrived(1);
    for (int i = 2; i <= 8; i++) {
      callers.answered(requestArrived(i));
    }

    requestArrived(9);
    requestArrived(10);
    assertThat(ended).containsExactly(2, 3);

    callers.closed(waiting);
    requestArrived(11);
    assertThat(ended).containsExactly(2, 3);
  }

  @Test
  void ofThoseThatWaitTheOldestGoes() {
    for (int i = 1; i <= 10; i++) {
      requestArrived(i);
    }

    assertThat(ended).containsExactly(1, 2);
  }

  @Test
  void strangersWhoWereAnsweredEvictOnlyEachOther() {
    ConnectionTable small = new ConnectionTable(4, KNOWN::equals);
    AtomicInteger evictions = new AtomicInteger();
    var member = new ConnectionTable.Caller(new Origin("a", false), evictions::incrementAndGet);
    small.accepted(member);
    small.requestArrived(member);
    small.answered(member);
    for (int i = 0; i < 10; i++) {
      var stranger = new ConnectionTable.Caller(new Origin("a", false), () -> {});
      small.accepted(stranger);
      small.requestArrived(stranger);
      small.answeredStranger(stranger);
    }
    assertThat(evictions).hasValue(0);
  }

  @Test
  void manyNewAddressesDoNotEvictAKnownOne() {
    comes(1, KNOWN);
    for (int i = 2; i < 100; i++) {
      comes(i, new Origin("192.0.2." + i, false));
    }
    assertThat(ended).hasSize(97).doesNotContain(1);
  }

  @Test
  void aStrangerAtAKnownAddressDoesNotEvictANewOne() {
    comes(1);
    for (int i = 2; i < 100; i++) {
      comes(i, KNOWN);
    }
    assertThat(ended).hasSize(97).doesNotContain(1);
  }
}
