package io.countersign.coordinator.internal.notice;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.Rings;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AnnouncerTest implements ApprovalListener {
  private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

  @Test
  void namesEachPersonWhenTheyBecomeWantedAndAllAtTheEnd() throws InterruptedException {
    SignedRequest signed = Rings.SMALL.adminRequest(new byte[] {1}, Instant.now());
    SigningRequest request = signed.request();
    Announcer announcer = new Announcer(signed.id(), new QueuedListener(this));

    announcer.ended(request, "nobody was told", "");
    announcer.wants(request, Set.of("ada", "bo"));
    announcer.wants(request, Set.of("bo"));
    announcer.wants(request, Set.of("ada", "bo"));
    announcer.ended(request, "signed", "");

    for (String expected : List.of("waiting [ada, bo]", "waiting [ada]", "signed [ada, bo]")) {
      assertThat(calls.poll(30, TimeUnit.SECONDS)).isEqualTo(expected);
    }
  }

  @Override
  public void waiting(Octets id, SigningRequest request, List<String> people) {
    calls.add("waiting " + people);
  }

  @Override
  public void ended(
      Octets id, SigningRequest request, String state, String reason, List<String> people) {
    calls.add(state + " " + people);
  }
}
