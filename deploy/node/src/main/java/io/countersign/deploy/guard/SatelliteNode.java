package io.countersign.deploy.guard;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.systemd.internal.Readiness;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.guard.BeatRefused;
import io.countersign.protocol.guard.SatelliteBook;
import io.countersign.protocol.guard.SatelliteQuestion;
import io.countersign.protocol.guard.SatelliteReceipt;
import io.countersign.protocol.guard.SatelliteResponder;
import io.countersign.protocol.guard.SignedSatelliteOrder;
import io.countersign.protocol.internal.node.RefusalSummary;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.RecordTaker;
import java.io.IOException;
import java.net.BindException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The satellite process: a remote on/off switch for devices. It answers devices' queries and
 * operators' orders on one UDP port. Its state is replayed from its audit log, and each change is
 * synced there before it takes effect or is acknowledged (I7). Unauthenticated datagrams get no
 * reply, and no reply is longer than its request. Secrets: its identity key and the keys it shares
 * with devices. Not thread-safe.
 */
public final class SatelliteNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SatelliteNode.class);

  /** One byte more than the longest valid datagram, so that an oversized one is detected. */
  private static final int LONGEST = SignedSatelliteOrder.OCTETS + 1;

  /** The interval at which an idle satellite checks whether it was revoked. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final NodeConfig config;
  private final NodeKeys keys;
  private final SatelliteResponder responder;
  private final SatelliteBook book;
  private final NodeLog log;
  private final Clock clock;
  private final ConfigPoller records;
  private final RefusalSummary refusals =
      new RefusalSummary("satellite-refused", Map.Entry.comparingByKey());
  private final HeadSpeaker speaker;
  private SatelliteBook.State state;

  /**
   * @param responder holds the devices' keys; closed with this node
   * @param state the state replayed from the log
   * @param log the open audit log; closed with this node
   */
  public SatelliteNode(
      NodeConfig config,
      NodeKeys keys,
      SatelliteResponder responder,
      SatelliteBook book,
      SatelliteBook.State state,
      NodeLog log,
      Clock clock) {
    this.config = config;
    this.keys = keys;
    this.records =
        new ConfigPoller(
            config.node(),
            keys.records(),
            keys.ring(),
            next -> log.commit(List.of(RecordTaker.entry(next.sequence(), next.hash()))));
    this.speaker = HeadSpeaker.of(config.node(), keys.identity());
    this.responder = responder;
    this.book = book;
    this.state = state;
    this.log = log;
    this.clock = clock;
  }

  /**
   * Serves until the thread is interrupted, or this satellite is revoked, moved or replaced.
   *
   * @throws IOException if the address cannot be bound or the log cannot be written
   */
  public void run() throws IOException {
    try (DatagramChannel channel = DatagramChannel.open();
        Selector selector = Selector.open()) {
      bind(channel);
      channel.configureBlocking(false);
      channel.register(selector, SelectionKey.OP_READ);
      LOG.info("satellite {} answers at {}", config.node(), config.common().bind());
      Readiness.report();
      ByteBuffer buffer = ByteBuffer.allocate(LONGEST);
      while (!Thread.currentThread().isInterrupted() && !mustEnd()) {
        buffer.clear();
        SocketAddress from = channel.receive(buffer);
        if (from == null) {
          selector.select(POLL_INTERVAL.toMillis());
          selector.selectedKeys().clear();
          continue;
        }
        buffer.flip();
        byte[] datagram = new byte[buffer.remaining()];
        buffer.get(datagram);
        Optional<byte[]> answer = answer(datagram);
        if (answer.isPresent()) {
          send(channel, from, answer.get());
        }
      }
    } catch (ClosedByInterruptException e) {
      LOG.info("satellite {} was interrupted", config.node());
    }
  }

  /** Polls for new configuration records, then returns true if this satellite must end. */
  private boolean mustEnd() {
    records.poll();
    return records.endsThisNode();
  }

  private void bind(DatagramChannel channel) throws IOException {
    try {
      BeatPort.bind(channel, config.common().bind());
    } catch (IOException e) {
      BindException failed =
          new BindException(
              "the satellite cannot listen at " + config.common().bind() + ": " + Causes.of(e));
      failed.initCause(e);
      throw failed;
    }
  }

  private static void send(DatagramChannel channel, SocketAddress to, byte[] answer) {
    try {
      channel.send(ByteBuffer.wrap(answer), to);
    } catch (IOException e) {
      LOG.warn("cannot send a reply to {}: {}", to, Causes.of(e));
    }
  }

  /**
   * Returns the reply to a datagram, if it gets one.
   *
   * @throws IOException if the log cannot be written; the datagram then has no effect
   */
  Optional<byte[]> answer(byte[] datagram) throws IOException {
    records.poll();
    Optional<byte[]> answer = Optional.empty();
    try {
      if (SatelliteResponder.isQuestion(datagram)) {
        SatelliteQuestion question = responder.open(datagram);
        String device = question.device();
        requireNotRevoked(device);
        if (!state.isUndecided(device)) {
          answer =
              Optional.of(
                  responder.answer(question, state.isOn(device), state.number(device), head()));
        }
      } else {
        answer =
            Optional.of(
                apply(SignedSatelliteOrder.authentic(datagram, keys.ring(), config.node())));
      }
    } catch (BeatRefused e) {
      countRefusal(e.check(), String.valueOf(e.getMessage()));
    } catch (EvidenceException e) {
      countRefusal(e.check(), String.valueOf(e.getMessage()));
    }
    Optional<LogEntry> refused = refusals.due(Duration.ofNanos(System.nanoTime()));
    if (refused.isPresent()) {
      LOG.warn("refused: {}", refused.get());
      log.commit(List.of(refused.get()));
    }
    return answer.filter(reply -> reply.length <= datagram.length);
  }

  private void countRefusal(String check, String detail) {
    refusals.add(check, Name.printable(detail));
  }

  /** Returns the signed log head. Devices record it, so that truncation of this log is detected. */
  private HeadStatement head() {
    return speaker.state(log.head(), Duration.ofNanos(System.nanoTime()));
  }

  /** Rejects a query from a revoked device. */
  private void requireNotRevoked(String device) throws BeatRefused {
    if (records.revokes(device)) {
      throw new BeatRefused("satellite:revoked", device + " is revoked");
    }
  }

  private byte[] apply(SignedSatelliteOrder order) throws IOException {
    SatelliteBook.Outcome outcome = book.take(state, order, clock.instant());
    if (outcome.record().isPresent()) {
      log.commit(List.of(outcome.record().get()));
      LOG.warn("{}", outcome.receipt());
    }
    state = outcome.state();
    SatelliteReceipt receipt = outcome.receipt();
    if (receipt.result().startsWith("order:")) {
      countRefusal(
          receipt.result(),
          receipt.result() + ": by " + order.order().by() + " for " + receipt.device());
    }
    return receipt
        .sign(keys.identity().publicKey().serial(), keys.identity()::sign)
        .text()
        .getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public void close() throws IOException {
    responder.close();
    log.close();
  }
}
