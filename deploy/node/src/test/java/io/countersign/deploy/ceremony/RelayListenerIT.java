package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.testing.TestPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@SuppressWarnings("AddressSelection") // A literal address has no alternatives.
class RelayListenerIT {
  private final ReplayQueue mail = new ReplayQueue();
  private final ReplayQueue outgoing = new ReplayQueue();
  private final BlockingQueue<String> atTable = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();

  @Test
  void whoComesBackIsToldEverythingFromTheFirstMessageOn() throws Exception {
    outgoing.add("hello");
    mail.add("one");
    try (RelayListener door = door(0)) {
      BlockingQueue<String> first = new LinkedBlockingQueue<>();
      try (RelayClient line = line(door, first)) {
        line.start();
        assertThat(next(atTable)).isEqualTo("hello");
        assertThat(next(first)).isEqualTo("one");
        mail.add("two");
        assertThat(next(first)).isEqualTo("two");
        outgoing.add("more");
        assertThat(next(atTable)).isEqualTo("more");
      }
      door.awaitAllGone(Duration.ofSeconds(20));
      BlockingQueue<String> second = new LinkedBlockingQueue<>();
      try (RelayClient line = line(door, second)) {
        line.start();
        assertThat(next(second) + next(second)).isEqualTo("onetwo");
        assertThat(next(atTable) + next(atTable)).isEqualTo("hellomore");
      }
    }
  }

  @Test
  void aTableThatIsStartedAgainIsFoundAgain() throws Exception {
    outgoing.add("hello");
    int port = TestPorts.reserve();
    RelayListener before = door(port);
    try (RelayClient line = line(before, new LinkedBlockingQueue<>())) {
      line.start();
      assertThat(next(atTable)).isEqualTo("hello");
      before.close();
      try (RelayListener after = door(port)) {
        assertThat(after.port()).isEqualTo(port);
        assertThat(next(atTable)).isEqualTo("hello");
      }
    }
  }

  @Test
  void closesOnlyTheConnectionThatSendsInvalidLines() throws Exception {
    try (RelayListener door = door(0);
        RelayClient line = line(door, new LinkedBlockingQueue<>())) {
      line.start();
      ReplayQueue junk = new ReplayQueue();
      junk.add(new String(new byte[] {7}, StandardCharsets.US_ASCII));
      try (RelayClient other =
          new RelayClient(
              new Endpoint("127.0.0.1", door.port()),
              junk,
              m -> {},
              why -> {},
              Duration.ofDays(1),
              () -> {})) {
        other.start();
        assertThat(next(log)).contains("byte 7 in a line");
      }
      outgoing.add("hello");
      assertThat(next(atTable)).isEqualTo("hello");
    }
  }

  private RelayListener door(int port) throws IOException {
    return new RelayListener(
        new InetSocketAddress("127.0.0.1", port), 2, mail, atTable::add, log::add, Instant.now());
  }

  private RelayClient line(RelayListener door, BlockingQueue<String> heard) {
    return new RelayClient(
        new Endpoint("127.0.0.1", door.port()),
        outgoing,
        heard::add,
        why -> {},
        Duration.ofDays(1),
        () -> {});
  }

  private static String next(BlockingQueue<String> queue) throws InterruptedException {
    return Optional.ofNullable(queue.poll(20, TimeUnit.SECONDS)).orElse("nothing came");
  }
}
