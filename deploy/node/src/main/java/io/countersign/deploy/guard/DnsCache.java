package io.countersign.deploy.guard;

import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.net.HostRoutes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A non-blocking DNS cache. Every query refreshes its host in the background and returns the last
 * good address, so a slow or failed resolver neither delays callers nor loses known hosts.
 * Thread-safe.
 */
final class DnsCache {
  private static final Logger LOG = LoggerFactory.getLogger(DnsCache.class);
  private static final Pattern LITERAL = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|.*:.*");

  private final Resolver resolver;
  private final Executor threads;
  private final Map<Endpoint, Entry> entries = new ConcurrentHashMap<>();

  /** A host name resolver, which may block. */
  @FunctionalInterface
  interface Resolver {
    InetAddress of(String host) throws UnknownHostException;
  }

  /** The cached state of one endpoint. */
  private static final class Entry {
    private final AtomicBoolean resolving = new AtomicBoolean();
    private volatile @Nullable InetSocketAddress address;
    private volatile boolean unknown;
  }

  DnsCache(Resolver resolver, Executor threads) {
    this.resolver = resolver;
    this.threads = threads;
  }

  /** Creates a cache that uses the system resolver, for a socket that has bound this host. */
  static DnsCache ofThisMachine(String bound) {
    return new DnsCache(
        host -> HostRoutes.SYSTEM.between(bound, host),
        Executors.newCachedThreadPool(DaemonThreads.factory("look-up")));
  }

  /** Returns the last good address immediately, or empty if there is none yet. */
  Optional<InetSocketAddress> of(Endpoint endpoint) {
    Entry entry = entries.computeIfAbsent(endpoint, any -> new Entry());
    if (entry.address == null && LITERAL.matcher(endpoint.host()).matches()) {
      // An IP literal needs no DNS query, but may turn out to be this machine's behind NAT.
      InetSocketAddress literal = new InetSocketAddress(endpoint.host(), endpoint.port());
      entry.address = literal.isUnresolved() ? null : literal;
    }
    if (entry.resolving.compareAndSet(false, true)) {
      threads.execute(() -> {
        resolve(endpoint, entry);
        entry.resolving.set(false);
      });
    }
    return Optional.ofNullable(entry.address);
  }

  private void resolve(Endpoint endpoint, Entry entry) {
    try {
      entry.address = new InetSocketAddress(resolver.of(endpoint.host()), endpoint.port());
      if (entry.unknown) {
        LOG.info("{} resolves again", endpoint);
      }
      entry.unknown = false;
    } catch (UnknownHostException e) {
      if (!entry.unknown) {
        InetSocketAddress last = entry.address;
        LOG.warn(
            "cannot resolve the host of {}: {}",
            endpoint,
            last == null ? "nothing is sent there" : last + " stays in use");
      }
      entry.unknown = true;
    }
  }
}
