package io.countersign.deploy.guard;

import io.countersign.device.Alarm;
import io.countersign.device.AlarmSink;
import io.countersign.protocol.evidence.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Posts alarms to a webhook, one at a time and with retries. Raising an alarm never blocks. When
 * the queue is full, alarms are dropped and the next post reports their number. Thread-safe.
 */
public final class AlarmHook implements AlarmSink, AutoCloseable {
  /** The default delays before each retry. */
  public static final List<Duration> PAUSES =
      List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(30));

  /** The maximum number of queued alarms. */
  static final int QUEUE_CAPACITY = 64;

  private static final Logger LOG = LoggerFactory.getLogger(AlarmHook.class);
  private static final String HMAC = "HmacSHA256";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final URI hook;

  /** The URL for log messages, without path and query, which often hold a token. */
  private final String origin;

  private final byte[] secret;
  private final String ring;
  private final Clock clock;
  private final List<Duration> pauses;
  private final ScheduledThreadPoolExecutor sender;
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicLong leftOut = new AtomicLong();

  /** Created lazily, as most processes raise no alarm. Used only on the sender thread. */
  private @Nullable HttpClient client;

  /**
   * The JSON body of a post.
   *
   * @param v the format version, 1
   * @param at when the alarm was raised, in ISO 8601
   * @param leftOut the number of earlier alarms dropped because the queue was full
   */
  record Body(
      int v,
      String ring,
      String device,
      String event,
      String severity,
      int count,
      long withinMillis,
      String action,
      String at,
      long leftOut) {}

  /** Creates a webhook whose posts are not signed. */
  public AlarmHook(URI hook, String ring, Clock clock, List<Duration> pauses) {
    this(hook, ring, clock, pauses, new byte[0]);
  }

  /**
   * @param hook an {@code http} or {@code https} URL; the latter uses the JVM's trust store
   * @param pauses the delay before each retry
   * @param secret the HMAC key that signs each post, as Standard Webhooks specifies
   */
  public AlarmHook(URI hook, String ring, Clock clock, List<Duration> pauses, byte[] secret) {
    this.hook = hook;
    this.origin =
        hook.getScheme()
            + "://"
            + hook.getHost()
            + (hook.getPort() < 0 ? "" : ":" + hook.getPort());
    this.secret = secret.clone();
    this.ring = ring;
    this.clock = clock;
    this.pauses = List.copyOf(pauses);
    this.sender =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, "alarm-hook");
              thread.setDaemon(true);
              return thread;
            });
    sender.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public void raise(Alarm alarm) {
    if (waiting.incrementAndGet() > QUEUE_CAPACITY) {
      waiting.decrementAndGet();
      leftOut.incrementAndGet();
      return;
    }
    Body body =
        new Body(
            1,
            ring,
            alarm.device(),
            alarm.event().label(),
            alarm.severity().label(),
            alarm.count(),
            alarm.within().toMillis(),
            alarm.action(),
            clock.instant().toString(),
            leftOut.getAndSet(0));
    try {
      sender.execute(() -> post("msg_" + UUID.randomUUID(), Json.write(body), 0));
    } catch (RejectedExecutionException closed) {
      waiting.decrementAndGet();
    }
  }

  private void post(String id, byte[] body, int pausesTaken) {
    String problem = tryPost(id, body);
    if (problem.isEmpty()) {
      waiting.decrementAndGet();
      return;
    }
    if (pausesTaken == pauses.size() || sender.isShutdown()) {
      waiting.decrementAndGet();
      LOG.error("an alarm did not reach {}: {}", origin, problem);
      return;
    }
    LOG.warn("an alarm did not reach {} and will be retried: {}", origin, problem);
    Future<?> unused =
        sender.schedule(
            () -> post(id, body, pausesTaken + 1),
            pauses.get(pausesTaken).toMillis(),
            TimeUnit.MILLISECONDS);
  }

  /** Posts once, and returns the error, or an empty string on success. */
  private String tryPost(String id, byte[] body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(hook)
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    if (secret.length > 0) {
      String time = Long.toString(clock.instant().getEpochSecond());
      request
          .header("webhook-id", id)
          .header("webhook-timestamp", time)
          .header("webhook-signature", "v1," + mac(id + "." + time + ".", body));
    }
    try {
      // The timeout covers only the response headers, so never wait for the body.
      HttpResponse<InputStream> answer =
          client().send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
      answer.body().close();
      int status = answer.statusCode();
      return status / 100 == 2 ? "" : "it answered " + status;
    } catch (IOException e) {
      return e.toString();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "this node is stopping";
    }
  }

  private String mac(String prefix, byte[] body) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(secret, HMAC));
      mac.update(prefix.getBytes(StandardCharsets.US_ASCII));
      return Base64.getEncoder().encodeToString(mac.doFinal(body));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + HMAC, e);
    }
  }

  private HttpClient client() {
    HttpClient made = client;
    if (made == null) {
      made =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .followRedirects(HttpClient.Redirect.NEVER)
              .connectTimeout(TIMEOUT)
              .build();
      client = made;
    }
    return made;
  }

  /** Waits up to two seconds for queued alarms, which may explain why the node is stopping. */
  @Override
  public void close() {
    sender.shutdown();
    try {
      if (!sender.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        sender.shutdownNow();
      }
    } catch (InterruptedException e) {
      sender.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
