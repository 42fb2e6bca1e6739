package io.countersign.service.internal.audit;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.TimedSockets;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.service.internal.audit.Segments.Position;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends every line of the log as an RFC 5424 message. Each {@link Round} has a connection of its
 * own, and one that fails is sent again whole: a message may arrive twice.
 */
final class Forwarder {
  private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);

  /** Facility 13 (log audit), severity 6 (informational), version 1. */
  private static final String PRIORITY = "<110>1 ";

  /** The durable position, and the fingerprint of the log there. */
  private record Cursor(Position position, String fingerprint) {}

  private final Segments segments;
  private final Path cursor;
  private final Collector collector;
  private final String node;
  private final SyslogRound.Watch usual;
  private SyslogRound.Watch watch;
  private volatile Position position;
  private volatile String problem = "";
  private volatile boolean closed;
  private volatile Socket connection = new Socket();

  /**
   * @param folder keeps the position
   */
  Forwarder(
      Segments segments, Path folder, Collector collector, String node, SyslogRound.Watch usual) {
    this.segments = segments;
    this.cursor = cursor(folder, collector);
    this.collector = collector;
    this.node = node;
    this.usual = usual;
    this.watch = usual;
    this.position = stored(segments, cursor);
  }

  /** Returns the first segment that is not forwarded whole. */
  static int firstWaiting(Segments segments, Path folder, Collector collector) {
    return stored(segments, cursor(folder, collector)).segment();
  }

  /** RELP has its own position, so that what was only sent never counts as acknowledged. */
  private static Path cursor(Path folder, Collector collector) {
    return folder.resolve(collector.relp() ? "relp.json" : "syslog.json");
  }

  /** A log that was replaced or restored is sent from its start. */
  private static Position stored(Segments segments, Path cursor) {
    if (Files.notExists(cursor)) {
      return Position.FIRST;
    }
    try {
      Cursor stored = Json.read("cursor", Files.readAllBytes(cursor), Cursor.class);
      if (segments.fingerprint(stored.position()).equals(stored.fingerprint())) {
        return stored.position();
      }
    } catch (IOException | EvidenceException e) {
      LOG.debug("cannot use {}", cursor, e);
    }
    LOG.warn("{} does not match the audit log, so the whole log is forwarded again", cursor);
    return Position.FIRST;
  }

  /** Sends the entries up to the durable seal {@code head}, or notes why it cannot. */
  void forward(long head) {
    try {
      while (position.n() < head && !closed) {
        Position reached = round(head);
        DurableFiles.replace(
            cursor, Json.write(new Cursor(reached, segments.fingerprint(reached))));
        position = reached;
        watch = usual;
        if (!problem.isEmpty()) {
          LOG.info("the syslog collector {} takes audit entries again", collector.address());
          problem = "";
        }
      }
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      watch = e instanceof SyslogRound.LateCloseException ? watch.longer() : usual;
      String cause = cause(e);
      if (problem.isEmpty() && !closed) {
        LOG.warn("audit entries wait for the collector {}: {}", collector.address(), cause);
      }
      problem = cause;
    }
  }

  private static String cause(Exception e) {
    if (e instanceof UnknownHostException) {
      return "its host name does not resolve: check audit.syslog.host";
    }
    String text = Causes.of(e);
    if (e instanceof SSLException) {
      return "TLS failed (%s): check tls and the certificates in audit.syslog".formatted(text);
    }
    return e instanceof SocketException || e instanceof SocketTimeoutException
        ? "the connection failed (%s): check the collector, and audit.syslog".formatted(text)
        : text;
  }

  private Position round(long head) throws IOException, GeneralSecurityException {
    connection = new TimedSockets().createSocket();
    try (Socket plain = connection;
        Socket socket = collector.connect(plain)) {
      Round round = collector.relp() ? new RelpRound(socket) : new SyslogRound(socket, watch);
      Position reached = segments.read(position, head, line -> round.send(message(line)));
      round.finish();
      return reached;
    }
  }

  private String message(Segments.Line line) {
    return PRIORITY
        + line.at()
        + " "
        + node
        + " countersign - "
        + line.kind()
        + " - "
        + line.text();
  }

  Audit.Trail trail(long head) {
    return new Audit.Trail(
        head, collector.address().toString(), position.n(), problem, collector.relp());
  }

  /** Breaks off a running round. */
  void close() {
    closed = true;
    try {
      connection.close();
    } catch (IOException e) {
      LOG.debug("cannot close the connection to the collector", e);
    }
  }
}
