package io.countersign.web.internal;

import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Jetty's HTTP/1 connection, with three limits for which Jetty has no setting. A <em>head</em> is
 * the request line with its headers.
 *
 * <ul>
 *   <li>A head or trailer has few lines, since thousands of short ones take 30 times their size in
 *       memory.
 *   <li>A head arrives within a deadline.
 *   <li>The only transfer coding is {@code chunked}, in HTTP/1.1. A proxy might find another end of
 *       any other body.
 * </ul>
 */
final class StrictConnection extends HttpConnection {
  /** The most bytes of a request's head and trailer together. A CI job's call has up to 12 KiB. */
  static final int MAX_HEAD_BYTES = 32 * 1024;

  /** Holds a whole TLS record, which saves a copy. */
  private static final int BUFFER_BYTES = 20 * 1024;

  private final MeteredSocket socket;
  private final Optional<SSLEngine> tls;
  private final WebListener.Limits limits;
  private final Object reading = new Object();
  private volatile @Nullable List<X509Certificate> certificates;
  private volatile Scheduler.@Nullable Task headTimer;

  /**
   * Counts the timed heads that have ended, so that a timer knows whether its head is still
   * arriving.
   */
  private long timedHeads;

  private volatile long lateHead = -1;

  StrictConnection(
      HttpConfiguration configuration,
      Connector connector,
      EndPoint endPoint,
      MeteredSocket socket,
      Optional<SSLEngine> tls,
      WebListener.Limits limits) {
    super(configuration, connector, endPoint);
    this.socket = socket;
    this.tls = tls;
    this.limits = limits;
    setInputBufferSize(BUFFER_BYTES);
  }

  /** Returns Jetty's HTTP settings for all listeners. */
  static HttpConfiguration configuration() {
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(MAX_HEAD_BYTES);
    // The API echoes one header, with which doctor tries large packets.
    http.setMaxResponseHeaderSize(2 * MAX_HEAD_BYTES);
    http.setUseInputDirectByteBuffers(false);
    http.setUseOutputDirectByteBuffers(false);
    // No route maps a decoded path to a file, and an OCSP request's path may hold any Base64.
    http.setUriCompliance(UriCompliance.from(UriCompliance.AMBIGUOUS_VIOLATIONS));
    http.setHttpCompliance(HttpCompliance.RFC9110);
    return http;
  }

  MeteredSocket socket() {
    return socket;
  }

  Optional<SSLSession> session() {
    return tls.map(SSLEngine::getSession);
  }

  /**
   * Returns the client's certificates. It reads them once, since having none costs an exception.
   */
  List<X509Certificate> certificates() {
    List<X509Certificate> known = certificates;
    if (known == null) {
      known = session().map(Peer::certificatesOf).orElse(List.of());
      certificates = known;
    }
    return known;
  }

  /** Returns the limits of a head, in words. */
  String headLimits() {
    return "a request's head has at most %d KiB and %d header lines"
        .formatted(MAX_HEAD_BYTES / 1024, limits.headerLines());
  }

  @Override
  public void onFillable() {
    synchronized (reading) {
      super.onFillable();
    }
  }

  /**
   * Runs a step while no thread parses. Jetty refuses a malformed request on a new thread, and then
   * resumes the connection, while the parser's thread may still hold the input buffer. One of them
   * could then return to the pool a buffer that the other is filling.
   */
  void afterParsing(Runnable step) {
    synchronized (reading) {
      step.run();
    }
  }

  /**
   * Waits for more bytes, unless a request was refused. Jetty would close the connection as soon as
   * they came, although another thread may not have sent the refusal yet.
   */
  @Override
  public void fillInterested(Callback readable) {
    if (!getParser().isTerminated()) {
      super.fillInterested(readable);
    }
  }

  /** Cancels the timer, which would keep an evicted connection's head in memory. */
  @Override
  public void onClose(Throwable cause) {
    cancelTimer();
    super.onClose(cause);
  }

  /** Returns true if a timer was running. */
  private boolean cancelTimer() {
    Scheduler.Task timer = headTimer;
    headTimer = null;
    if (timer != null) {
      timer.cancel();
    }
    return timer != null;
  }

  @Override
  protected RequestHandler newRequestHandler() {
    return new CheckedFields();
  }

  @Override
  protected HttpParser newHttpParser(HttpCompliance compliance) {
    var fields = (HttpParser.RequestHandler) super.newHttpParser(compliance).getHandler();
    HttpParser parser = new TimedParser(fields, compliance);
    // A cache would cost memory for each connection, and values must stay as they were sent.
    parser.setHeaderCacheSize(0);
    parser.setHeaderCacheCaseSensitive(true);
    return parser;
  }

  /** Refuses a head that is late. Most heads arrive whole, and need no timer. */
  private final class TimedParser extends HttpParser {
    TimedParser(HttpParser.RequestHandler fields, HttpCompliance compliance) {
      super(fields, MAX_HEAD_BYTES, compliance);
    }

    @Override
    public boolean parseNext(ByteBuffer bytes) {
      boolean handle = super.parseNext(bytes);
      if (!inHeaderState() || isStart()) {
        timedHeads += cancelTimer() ? 1 : 0;
      } else if (lateHead == timedHeads) {
        bytes.position(bytes.limit());
        badMessage(refusal(HttpStatus.REQUEST_TIMEOUT_408, "the head did not arrive in time"));
      } else if (headTimer == null && socket.isOpen()) {
        long head = timedHeads;
        headTimer = getConnector().getScheduler().schedule(() -> expire(head), limits.headTime());
      }
      return handle;
    }

    /** Wakes the connection as if bytes had come, so that only its own thread uses the parser. */
    private void expire(long head) {
      lateHead = head;
      getExecutor().execute(socket.getFillInterest()::fillable);
    }
  }

  /** Checks each line of a head or trailer before Jetty keeps it. */
  private final class CheckedFields extends RequestHandler {
    private boolean mayBeChunked;
    private int lines;

    @Override
    public void startRequest(String method, String target, HttpVersion version) {
      mayBeChunked = version == HttpVersion.HTTP_1_1;
      lines = 0;
      super.startRequest(method, target, version);
    }

    @Override
    public void parsedHeader(HttpField field) {
      countLine();
      if (field.getHeader() == HttpHeader.TRANSFER_ENCODING
          && !(mayBeChunked && "chunked".equalsIgnoreCase(field.getValue()))) {
        throw refusal(
            HttpStatus.BAD_REQUEST_400, "the only transfer coding is chunked, in HTTP/1.1");
      }
      super.parsedHeader(field);
    }

    /** No route reads a trailer, so its lines are only counted. */
    @Override
    public void parsedTrailer(HttpField field) {
      countLine();
    }

    private void countLine() {
      if (++lines > limits.headerLines()) {
        throw refusal(HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431, headLimits());
      }
    }
  }

  private static HttpException.RuntimeException refusal(int status, String reason) {
    return new HttpException.RuntimeException(status, reason);
  }
}
