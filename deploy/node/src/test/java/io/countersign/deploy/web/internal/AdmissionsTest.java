package io.countersign.deploy.web.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdmissionsTest {
  private final Admissions admissions = new Admissions();
  private final Slots slots = new Slots(512, 128);
  private final List<Integer> stopped = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(ints = {4, 50, 511})
  void aNewAddressEndsTheOldestUploadOfTheBusiest(int addresses) throws UnknownHostException {
    Admissions.Ticket oldest = fill(addresses).get(0);
    assertThat(from(999).take(slots)).isTrue();
    assertThat(stopped).containsExactly(0);
    assertThat(oldest.finishReading()).isFalse();
    oldest.release();
    assertThat(slots.isFull()).isTrue();
    assertThat(from(0).take(slots)).isFalse();
  }

  @Test
  void aCallThatHasItsBodyKeepsItsSlot() throws UnknownHostException {
    assertThat(fill(4)).allMatch(Admissions.Ticket::finishReading);
    assertThat(from(999).take(slots)).isFalse();
    assertThat(stopped).isEmpty();
  }

  @Test
  void theAddressesOfOneIpv6SiteShareTheirLimits() throws UnknownHostException {
    Slots few = new Slots(3, 1);
    CallRate rate = new CallRate(1, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));
    List<InetAddress> callers =
        List.of(
            InetAddress.getByName("2001:db8::1"),
            InetAddress.getByName("2001:db8:0:1::2"),
            InetAddress.getByName("2001:db8:1::1"));
    assertThat(callers.stream().map(few::take)).containsExactly(true, false, true);
    assertThat(callers.stream().map(rate::admits)).containsExactly(true, false, true);
  }

  private List<Admissions.Ticket> fill(int addresses) throws UnknownHostException {
    List<Admissions.Ticket> all = new ArrayList<>();
    while (!slots.isFull()) {
      Admissions.Ticket ticket = from(all.size() % addresses);
      assertThat(ticket.take(slots)).isTrue();
      ticket.startReading();
      all.add(ticket);
    }
    return all;
  }

  private Admissions.Ticket from(int host) throws UnknownHostException {
    byte[] address = {127, 1, (byte) (host >> 8), (byte) host};
    return admissions.ticket(InetAddress.getByAddress(address), () -> stopped.add(host));
  }
}
