package io.countersign.deploy.guard;

import io.countersign.deploy.notify.internal.DeliveryQueue;
import io.countersign.deploy.notify.internal.Webhook;
import io.countersign.device.Alarm;
import io.countersign.device.AlarmSink;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.AddressSecrets;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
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

  private final URI hook;
  private final byte[] secret;
  private final String ring;
  private final Clock clock;
  private final Webhook webhook;
  private final DeliveryQueue queue;
  private final AtomicLong leftOut = new AtomicLong();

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

  /**
   * @param hook an {@code http} or {@code https} URL; the latter uses the JVM's trust store
   * @param pauses the delay before each retry
   * @param secret the HMAC key that signs each post, as Standard Webhooks specifies
   */
  public AlarmHook(URI hook, String ring, Clock clock, List<Duration> pauses, byte[] secret) {
    this.hook = hook;
    this.secret = secret.clone();
    this.ring = ring;
    this.clock = clock;
    this.webhook = new Webhook(clock);
    this.queue = new DeliveryQueue("alarm-hook", QUEUE_CAPACITY, pauses, LOG);
  }

  @Override
  public void raise(Alarm alarm) {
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
    String id = "msg_" + UUID.randomUUID();
    byte[] json = Json.write(body);
    if (!queue.offer(
        "an alarm", AddressSecrets.origin(hook), () -> webhook.post(hook, secret, id, json))) {
      leftOut.addAndGet(body.leftOut() + 1);
    }
  }

  /** Waits up to two seconds for queued alarms, which may explain why the node is stopping. */
  @Override
  public void close() {
    queue.close();
  }
}
