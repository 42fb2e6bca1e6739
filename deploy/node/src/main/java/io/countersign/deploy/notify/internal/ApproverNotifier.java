package io.countersign.deploy.notify.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.assessment.internal.PauseView;
import io.countersign.coordinator.internal.notice.AnnouncedRefusal;
import io.countersign.coordinator.internal.notice.AnnouncedRequest;
import io.countersign.coordinator.internal.notice.Announcement;
import io.countersign.coordinator.internal.notice.ApprovalListener;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NotifyConfig;
import io.countersign.deploy.notify.internal.ReleaseNotices.Draft;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.DueRefresh;
import io.countersign.protocol.internal.pause.Resumers;
import io.countersign.protocol.internal.text.AddressSecrets;
import io.countersign.protocol.internal.unlock.AdvanceUnlock;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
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
  private static final String PAUSE = "pause";
  private static final String DEVICE = "device";

  /** The longest time for which a batch's notice waits for the rest of its release. */
  private static final Duration RELEASE_WAIT = Duration.ofSeconds(20);

  private static final Duration REFRESH_REMINDER = Duration.ofDays(7);

  /** The end of the week, in seconds since 1970, whose reminder of a refresh was last queued. */
  private final AtomicLong remindedUntil = new AtomicLong();

  private final ReleaseNotices releases = new ReleaseNotices(this::sendLater);
  private final Path directory;
  private final List<Duration> pauses;
  private final Webhook webhook;
  private final AccessTokens tokens;
  private final NoticeWriter writer;
  private final Receipts receipts;

  /** Reads the settings and writes the notices, off the caller's thread. */
  private final DeliveryQueue notices;

  /** Each channel has a queue, so that a dead server does not delay the others. */
  private final Map<String, DeliveryQueue> queues = new ConcurrentHashMap<>();

  /**
   * A notice on its way to one destination.
   *
   * @param channel the setting that calls for it, such as {@code mail}
   * @param where the destination, without secrets
   * @param people whom it tells
   */
  public record Message(
      String channel, String where, List<String> people, DeliveryQueue.Delivery delivery) {}

  private interface Dispatch {
    void with(NotifyConfig config) throws InterruptedException;
  }

  /**
   * @param directory holds {@code notify.conf}, the webhook's secret and the receipts
   */
  public ApproverNotifier(Path directory, String ring, Clock clock, List<Duration> pauses) {
    this.directory = directory;
    this.pauses = List.copyOf(pauses);
    this.webhook = new Webhook(clock);
    this.tokens = new AccessTokens(clock);
    this.writer = new NoticeWriter(ring);
    this.receipts = new Receipts(directory.resolve("run").resolve("notified"), clock);
    this.notices = new DeliveryQueue("notify", CAPACITY, List.of(), LOG);
  }

  @Override
  public void waiting(AnnouncedRequest request, Announcement all) {
    Announcement announcement = withoutToldOfChange(request, all);
    if (announcement.people().isEmpty() && !all.people().isEmpty()) {
      return;
    }
    // With reminders off, one becomes a first notice, for those who never got that.
    Announcement first = new Announcement(announcement.people(), 0, announcement.mayBeRepeat());
    dispatch(config ->
        submit(config, draft(config, request, config.reminders() ? announcement : first)));
  }

  @Override
  public void refused(AnnouncedRequest request, AnnouncedRefusal refusal, Set<String> people) {
    dispatch(config ->
        submit(
            config,
            new Draft(
                request.signed(),
                writer.refusal(request, refusal, people, config.consoles()),
                Optional.empty())));
  }

  @Override
  public void ended(AnnouncedRequest request, String state, String reason) {
    if (AdvanceUnlock.sequence(request.signed().request()).isPresent()) {
      return; // Its change has a notice of its own.
    }
    dispatch(config ->
        submit(
            config,
            new Draft(
                request.signed(),
                writer.ended(request.signed(), state, reason),
                Optional.empty())));
  }

  /** Sends on queues of its own, because a stolen requester can fill those for requests. */
  @Override
  public void pauseChanged(Ring ring, PauseView pause) {
    Notice notice = Notice.ofPause(ring, pause);
    UUID id = UUID.nameUUIDFromBytes((notice.event() + pause.id()).getBytes(UTF_8));
    sendApart(PAUSE, notice, id);
  }

  @Override
  public void devicePauseChanged(Ring ring, String device, boolean paused) {
    sendApart(DEVICE, Notice.ofDevicePause(ring, device, paused), UUID.randomUUID());
  }

  private void sendApart(String kind, Notice notice, UUID id) {
    dispatch(
        queue(kind),
        config ->
            messages(config, notice, id)
                .forEach(
                    one -> offer(queue(kind + "-" + one.channel()), one.where(), one.delivery())));
  }

  /** Sends one reminder a week. Every coordinator derives the same id for it. */
  @Override
  public void refreshDue(Ring ring, DueRefresh due, Instant now) {
    long weeks = Duration.between(due.since(), now).dividedBy(REFRESH_REMINDER);
    long until = due.since().plus(REFRESH_REMINDER.multipliedBy(weeks + 1)).getEpochSecond();
    UUID id = UUID.nameUUIDFromBytes((ring.genesis().hex() + until).getBytes(UTF_8));
    dispatch(config -> {
      if (remindedUntil.getAndSet(until) != until) {
        messages(config, Notice.ofRefresh(ring, due), id)
            .forEach(message -> sendOnce(message, until, ring.genesis()));
      }
    });
  }

  private void sendOnce(Message message, long expiry, Octets subject) {
    String receipt = message.channel() + " " + message.where();
    if (!receipts.of(expiry, subject).contains(receipt)) {
      offer(
          queue(message.channel()),
          message.where(),
          () -> {
            message.delivery().attempt();
            receipts.add(expiry, subject, List.of(receipt));
          });
    }
  }

  /** Leaves out the administrators while their decision on a change covers the request. */
  private static Announcement withoutToldOfChange(AnnouncedRequest request, Announcement all) {
    if (!AdvanceUnlock.isEarly(request.ring(), request.signed().request())) {
      return all;
    }
    var people = new TreeMap<>(all.people());
    people.values().removeAll(new Resumers(request.ring(), RingRecord.SWA, Instant.EPOCH).people());
    return new Announcement(people, all.reminder(), all.mayBeRepeat());
  }

  Draft draft(NotifyConfig config, AnnouncedRequest request, Announcement announcement)
      throws InterruptedException {
    return new Draft(
        request.signed(),
        writer.waiting(request, announcement, config.consoles()),
        Optional.of(announcement));
  }

  private void submit(NotifyConfig config, Draft draft) {
    sendAll(config, releases.add(draft));
  }

  /** Starts a group's wait. It ends with the queue, since {@link #close} sends every group. */
  private void sendLater(List<Object> group) {
    notices.later(
        RELEASE_WAIT,
        () -> {
          // The group leaves the memory even if the settings have become unreadable.
          List<List<Draft>> due = releases.due(group);
          if (!due.isEmpty()) {
            dispatch(config -> sendAll(config, due));
          }
        });
  }

  private void sendAll(NotifyConfig config, List<List<Draft>> groups) {
    groups.forEach(group -> unsent(config, group).forEach(this::send));
  }

  private void dispatch(Dispatch dispatch) {
    dispatch(notices, dispatch);
  }

  private void dispatch(DeliveryQueue queue, Dispatch dispatch) {
    Path file = directory.resolve(NotifyConfig.FILE);
    offer(
        queue,
        "anyone",
        () -> {
          try {
            if (!Files.notExists(file)) {
              dispatch.with(NotifyConfig.read(file));
            }
          } catch (ConfigException e) {
            throw new IOException(e.getMessage(), e);
          }
        });
  }

  /** Returns the messages that were not delivered before a restart. Delivering one records that. */
  List<Message> unsent(NotifyConfig config, List<Draft> group) {
    Notice notice = ReleaseNotices.joined(group);
    List<Announcement> announcements =
        group.stream().flatMap(one -> one.announcement().stream()).toList();
    if (announcements.isEmpty()) {
      return messages(config, notice);
    }
    int reminder = announcements.get(0).reminder();
    boolean mayBeRepeat = announcements.stream().allMatch(Announcement::mayBeRepeat);
    // Every coordinator derives the same id, so a receiver can drop what a takeover repeats.
    String identity =
        group.stream().map(one -> one.notice().request()).collect(Collectors.joining())
            + reminder
            + notice.people();
    UUID id = mayBeRepeat ? UUID.nameUUIDFromBytes(identity.getBytes(UTF_8)) : UUID.randomUUID();
    List<Set<String>> delivered = group.stream().map(one -> receipts.of(one.request())).toList();
    List<Message> unsent = new ArrayList<>();
    for (Message message : messages(config, notice, id)) {
      String prefix = reminder + " " + message.channel() + " " + message.where();
      List<String> own = message.people().stream().map(person -> prefix + " " + person).toList();
      if (!mayBeRepeat || !delivered.stream().allMatch(one -> one.containsAll(own))) {
        DeliveryQueue.Delivery recorded =
            () -> {
              message.delivery().attempt();
              group.forEach(one -> receipts.add(one.request(), own));
            };
        unsent.add(new Message(message.channel(), message.where(), message.people(), recorded));
      }
    }
    return unsent;
  }

  private void send(Message message) {
    offer(queue(message.channel()), message.where(), message.delivery());
  }

  private DeliveryQueue queue(String name) {
    return queues.computeIfAbsent(
        name, _ -> new DeliveryQueue("notify-" + name, CAPACITY, pauses, LOG));
  }

  private static void offer(DeliveryQueue queue, String where, DeliveryQueue.Delivery delivery) {
    if (!queue.offer(WHAT, where, delivery)) {
      LOG.warn("{} to {} was dropped: too many are waiting, or this node is stopping", WHAT, where);
    }
  }

  /** Returns the messages that the settings call for, without sending them. */
  public List<Message> messages(NotifyConfig config, Notice notice) {
    return messages(config, notice, UUID.randomUUID());
  }

  private List<Message> messages(NotifyConfig config, Notice notice, UUID id) {
    List<Message> messages = new ArrayList<>();
    if (config.webhook().isPresent()) {
      URI url = config.webhook().get();
      messages.add(
          new Message(
              "webhook",
              AddressSecrets.origin(url),
              notice.people(),
              () ->
                  webhook.post(url, WebhookSecret.of(directory), "msg_" + id, Json.write(notice))));
    }
    for (Map.Entry<String, URI> chat : new TreeMap<>(config.chats()).entrySet()) {
      URI url = chat.getValue();
      byte[] body = ChatMessage.of(notice).payload(chat.getKey());
      messages.add(
          new Message(
              chat.getKey(),
              AddressSecrets.origin(url),
              notice.people(),
              () -> webhook.post(url, new byte[0], "", body)));
    }
    if (config.mail().isPresent()) {
      NotifyConfig.Mail mail = config.mail().get();
      for (String person : notice.people()) {
        String address = mail.to().get(person);
        if (address != null) {
          messages.add(
              new Message(
                  "mail",
                  address,
                  List.of(person),
                  () ->
                      Mailer.send(
                          mail,
                          tokens,
                          address,
                          NoticeText.subject(notice),
                          NoticeText.mail(notice, person))));
        }
      }
    }
    return messages;
  }

  /** Waits a few seconds for queued messages. */
  @Override
  public void close() {
    dispatch(config -> sendAll(config, releases.drain()));
    // These three fill the other queues and may create them, so they end first.
    List.of(notices, queue(PAUSE), queue(DEVICE)).forEach(DeliveryQueue::close);
    queues.values().forEach(DeliveryQueue::close);
  }
}
