package io.countersign.deploy.client.internal;

import io.countersign.agent.CardException;
import io.countersign.agent.internal.held.HeldTransport;
import io.countersign.client.ClientException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Carries a small card's calls to its nodes, by name. Safe for concurrent use. */
public final class HeldNodes implements HeldTransport {
  private final Supplier<List<HeldAt>> services;
  private final Map<HeldAt, HeldConnection> connections = new ConcurrentHashMap<>();

  public HeldNodes(Supplier<List<HeldAt>> services) {
    this.services = services;
  }

  public static HeldNodes of(HeldAt only) {
    return new HeldNodes(() -> List.of(only));
  }

  /** Returns true if a card failed because a call to its node did. */
  public static boolean isRemote(CardException failure) {
    return failure.getCause() instanceof IOException lost
        && lost.getCause() instanceof ClientException;
  }

  @Override
  public byte[] post(String node, byte[] json) throws IOException {
    HeldAt at =
        services.get().stream()
            .filter(one -> one.node().equals(node))
            .findFirst()
            .orElseThrow(() -> new IOException("the address of node " + node + " is not known"));
    try {
      return connections.computeIfAbsent(at, HeldConnection::new).post(PATH, json);
    } catch (ClientException e) {
      throw new IOException((e.status() == 0 ? "" : node + ": ") + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
