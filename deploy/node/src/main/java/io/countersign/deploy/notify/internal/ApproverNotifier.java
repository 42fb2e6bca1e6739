package io.countersign.deploy.notify.internal;

import io.countersign.coordinator.internal.notice.ApprovalListener;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NotifyConfig;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a coordinator's {@link Notice}s as its {@code notify.conf} says. The file is read for each
 * notice, so changing it needs no restart. Delivery is best effort and never delays a request.
 * Thread-safe.
 */
public final class ApproverNotifier implements ApprovalListener, AutoCloseable {
  /** The default delays before each retry. */
  public static final List<Duration> PAUSES =
      List.of(Duration.ofSeconds(5), Duration.ofMinutes(1), Duration.ofMinutes(10));

  private static final Logger LOG = LoggerFactory.getLogger(ApproverNotifier.class);
  private static final int CAPACITY = 1024;
  private static final String WHAT = "a notification";

  private final Path directory;
  private final String ring;
  private final Webhook webhook;

  /** Reads the settings, off the caller's thread. */
  private final DeliveryQueue notices;

  /** Posts and mails have a queue each, so that a dead server does not delay the other kind. */
  private final DeliveryQueue posts;

  private final DeliveryQueue mails;

  /**
   * A notice on its way to one destination.
   *
   * @param where the destination, without secrets
   */
  public record Message(boolean isMail, String where, DeliveryQueue.Delivery delivery) {}

  /**
   * @param directory holds {@code notify.conf} and the webhook's secret
   */
  public ApproverNotifier(Path directory, String ring, Clock clock, List<Duration> pauses) {
    this.directory = directory;
    this.ring = ring;
    this.webhook = new Webhook(clock);
    this.notices = new DeliveryQueue("notify", CAPACITY, List.of(), LOG);
    this.posts = new DeliveryQueue("notify-webhook", CAPACITY, pauses, LOG);
    this.mails = new DeliveryQueue("notify-mail", CAPACITY, pauses, LOG);
  }

  @Override
  public void waiting(Octets id, SigningRequest request, List<String> people) {
    send(Notice.waiting(ring, id.hex(), request, people));
  }

  @Override
  public void ended(
      Octets id, SigningRequest request, String state, String reason, List<String> people) {
    send(Notice.ended(ring, id.hex(), request, state));
  }

  /** Queues a notice. Does not block. */
  void send(Notice notice) {
    offer(notices, "anyone", () -> dispatch(notice));
  }

  private void dispatch(Notice notice) throws IOException {
    Path file = directory.resolve(NotifyConfig.FILE);
    if (Files.notExists(file)) {
      return;
    }
    try {
      for (Message message : messages(NotifyConfig.read(file), notice)) {
        offer(message.isMail() ? mails : posts, message.where(), message.delivery());
      }
    } catch (ConfigException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static void offer(DeliveryQueue queue, String where, DeliveryQueue.Delivery delivery) {
    if (!queue.offer(WHAT, where, delivery)) {
      LOG.warn("{} to {} was dropped: too many are waiting, or this node is stopping", WHAT, where);
    }
  }

  /** Returns the messages that the settings call for, without sending them. */
  public List<Message> messages(NotifyConfig config, Notice notice) {
    List<Message> messages = new ArrayList<>();
    if (config.webhook().isPresent()) {
      URI url = config.webhook().get();
      String id = "msg_" + UUID.randomUUID();
      messages.add(
          new Message(
              false,
              Webhook.origin(url),
              () -> webhook.post(url, WebhookSecret.of(directory), id, Json.write(notice))));
    }
    if (config.mail().isPresent()) {
      NotifyConfig.Mail mail = config.mail().get();
      for (String person : notice.people()) {
        String address = mail.to().get(person);
        if (address != null) {
          messages.add(
              new Message(
                  true,
                  address,
                  () -> Mailer.send(mail, address, notice.subject(), notice.text(person))));
        }
      }
    }
    return messages;
  }

  /** Waits a few seconds for queued messages. */
  @Override
  public void close() {
    notices.close();
    posts.close();
    mails.close();
  }
}
