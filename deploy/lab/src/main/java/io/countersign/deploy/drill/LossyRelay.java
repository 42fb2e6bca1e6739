package io.countersign.deploy.drill;

import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.internal.io.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A UDP relay between heartbeat sources and devices that drops each datagram with a fixed
 * probability. Runs on its own thread; other threads may read its counters.
 */
final class LossyRelay implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LossyRelay.class);
  private static final int LONGEST = 512;

  private final double loss;
  private final int need;
  private final RandomGenerator random;
  private final Selector selector;
  private final DatagramChannel out;
  private final List<DatagramChannel> channels = new ArrayList<>();
  private final AtomicLong passed = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicLong longest = new AtomicLong();

  /** The state kept for one device. */
  private static final class Route {
    private final InetSocketAddress device;
    private final Map<SocketAddress, Long> heard = new HashMap<>();

    private Route(InetSocketAddress device) {
      this.device = device;
    }

    /**
     * Returns the time since {@code need} sources were last heard, or 0 if that many were never
     * heard.
     */
    private long silence(int need, long now) {
      List<Long> times = heard.values().stream().sorted((a, b) -> Long.compare(b, a)).toList();
      return times.size() < need ? 0 : now - times.get(need - 1);
    }
  }

  /**
   * Creates the relay.
   *
   * @param loss the probability of dropping a datagram, 0 to 1
   * @param need the number of sources a device must hear
   */
  LossyRelay(double loss, int need, RandomGenerator random) throws IOException {
    this.loss = loss;
    this.need = need;
    this.random = random;
    this.selector = Selector.open();
    this.out = DatagramChannel.open();
  }

  /** Opens a port that forwards to a device, and returns its address. */
  Endpoint to(Endpoint device) throws IOException {
    DatagramChannel channel = DatagramChannel.open();
    channels.add(channel);
    channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    channel.configureBlocking(false);
    channel.register(
        selector,
        SelectionKey.OP_READ,
        new Route(new InetSocketAddress(device.host(), device.port())));
    return new Endpoint(DrillContext.HOST, channel.socket().getLocalPort());
  }

  /** Starts forwarding. Call after all ports are open. */
  void start() {
    DaemonThreads.start("relay", this::run);
  }

  private void run() {
    ByteBuffer buffer = ByteBuffer.allocate(LONGEST);
    try {
      while (selector.isOpen()) {
        selector.select(key -> {
          try {
            pass((DatagramChannel) key.channel(), (Route) key.attachment(), buffer);
          } catch (IOException e) {
            LOG.warn("a datagram was not passed on: {}", e.getMessage());
          }
        });
      }
    } catch (ClosedSelectorException e) {
      LOG.debug("the relay has ended");
    } catch (IOException e) {
      LOG.error("the relay failed", e);
    }
  }

  private void pass(DatagramChannel channel, Route way, ByteBuffer buffer) throws IOException {
    buffer.clear();
    SocketAddress source = channel.receive(buffer);
    while (source != null) {
      if (random.nextDouble() < loss) {
        dropped.incrementAndGet();
      } else {
        long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        longest.accumulateAndGet(way.silence(need, now), Math::max);
        way.heard.put(source, now);
        buffer.flip();
        out.send(buffer, way.device);
        passed.incrementAndGet();
      }
      buffer.clear();
      source = channel.receive(buffer);
    }
  }

  long passed() {
    return passed.get();
  }

  long dropped() {
    return dropped.get();
  }

  /** Returns the longest time in which a device heard too few sources, in milliseconds. */
  long longestSilence() {
    return longest.get();
  }

  @Override
  public void close() throws IOException {
    selector.close();
    for (DatagramChannel channel : channels) {
      channel.close();
    }
    out.close();
  }
}
