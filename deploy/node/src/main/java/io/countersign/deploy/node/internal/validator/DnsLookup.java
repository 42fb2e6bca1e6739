package io.countersign.deploy.node.internal.validator;

import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.ValidatorFile;
import io.countersign.protocol.internal.x509.IpAddresses;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.ExtendedResolver;
import org.xbill.DNS.Name;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;
import org.xbill.DNS.lookup.LookupSession;
import org.xbill.DNS.lookup.NoSuchDomainException;
import org.xbill.DNS.lookup.NoSuchRRSetException;

/** Asks a site's own resolver, without a cache, a hosts file or a search path. */
record DnsLookup(Optional<Endpoint> resolver, Deadline end) {
  private static final int MAX_ALIASES = 8;
  private static final Duration RESEND = Duration.ofSeconds(3);

  /**
   * Returns a host's addresses, IPv4 first. An address needs no query, nor does a name under
   * localhost (RFC 6761).
   */
  List<InetAddress> addresses(String host) {
    Optional<Octets> literal = IpAddresses.parse(host);
    if (literal.isPresent()) {
      try {
        return List.of(InetAddress.getByAddress(literal.get().toByteArray()));
      } catch (UnknownHostException e) {
        throw new IllegalStateException("an address has 4 or 16 bytes", e);
      }
    }
    if (("." + host).toLowerCase(Locale.ROOT).endsWith(".localhost")) {
      return List.of(InetAddress.getLoopbackAddress());
    }
    List<InetAddress> found = new ArrayList<>();
    records(host, Type.A, ARecord.class).forEach(one -> found.add(one.getAddress()));
    try {
      records(host, Type.AAAA, AAAARecord.class).forEach(one -> found.add(one.getAddress()));
    } catch (AcmeException e) {
      if (found.isEmpty()) {
        throw e;
      }
    }
    if (found.isEmpty()) {
      throw AcmeException.of("dns", host + " has no address");
    }
    return List.copyOf(found);
  }

  List<String> texts(String name) {
    return records(name, Type.TXT, TXTRecord.class).stream()
        .map(one -> String.join("", one.getStrings()))
        .toList();
  }

  private <T> List<T> records(String name, int type, Class<T> kind) {
    Endpoint server =
        resolver.orElseThrow(
            () -> AcmeException.unavailable("its " + ValidatorFile.NAME + " names no resolver"));
    SimpleResolver one = new SimpleResolver(new InetSocketAddress(server.host(), server.port()));
    one.setTimeout(RESEND);
    LookupSession session =
        LookupSession.builder()
            .resolver(new ExtendedResolver(List.of(one)))
            .maxRedirects(MAX_ALIASES)
            .build();
    String lookup = "the " + Type.string(type) + " lookup of " + name;
    try {
      return session
          .lookupAsync(Name.fromString(name, Name.root), type)
          .toCompletableFuture()
          .get(end.remaining().toMillis(), TimeUnit.MILLISECONDS)
          .getRecords()
          .stream()
          .filter(kind::isInstance)
          .map(kind::cast)
          .toList();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof NoSuchDomainException
          || e.getCause() instanceof NoSuchRRSetException) {
        return List.of();
      }
      throw AcmeException.of(
          "dns",
          lookup
              + " failed: "
              + Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName());
    } catch (TextParseException e) {
      throw AcmeException.of("dns", lookup + " is impossible: the name is too long");
    } catch (TimeoutException e) {
      throw AcmeException.of("dns", lookup + " took too long");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw AcmeException.unavailable("it is stopping");
    }
  }
}
