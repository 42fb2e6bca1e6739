package io.countersign.admin.internal.meeting;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.session.Session;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.web.internal.WebListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.bouncycastle.util.IPAddress;

/**
 * Greets each known address once a second, and answers the others' greetings, on threads of its
 * own. It learns further addresses from them, so a holder need type only one. Thread-safe.
 */
final class Greeter implements AutoCloseable {
  /** The most records in one answer. */
  static final int RECORDS_AT_ONCE = 4;

  private static final int MOST_ADDRESSES = 64;
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Session session;
  private final Room room;
  private final Attendance attendance;
  private final GreetingLink link;
  private final WebListener listener;
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);

  /** The addresses that are greeted, each with the cause of its last failure or an empty text. */
  private final Map<InetAddress, String> failures = new ConcurrentHashMap<>();

  private volatile Greeting.Stage stage = Greeting.Stage.GATHERING;
  private volatile boolean isAskedToEnd;

  /**
   * Starts to listen.
   *
   * @throws AdminException if the port is taken
   */
  Greeter(Session session, Room room, Attendance attendance) {
    this.session = session;
    this.room = room;
    this.attendance = attendance;
    this.link = GreetingLink.of(session);
    try {
      this.listener = link.listen(new InetSocketAddress(GreetingLink.PORT), this::answer);
    } catch (IOException e) {
      throw new AdminException(
          Reason.LOCAL,
          "cannot listen on TCP port %d (%s): end the meeting or ceremony that runs on this laptop"
              .formatted(GreetingLink.PORT, Causes.of(e)));
    }
  }

  Greeting.Stage stage() {
    return stage;
  }

  /** Sets the stage that this laptop's greetings announce. */
  void enter(Greeting.Stage next) {
    stage = next;
  }

  /** Returns true once {@code key meeting end} has been run on this laptop. */
  boolean isAskedToEnd() {
    return isAskedToEnd;
  }

  /** Greets an address from now on. */
  void add(InetAddress address) {
    if (failures.size() < MOST_ADDRESSES && failures.putIfAbsent(address, "") == null) {
      ScheduledFuture<?> _ =
          threads.scheduleWithFixedDelay(
              () -> greet(address), 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Greets the present laptops once more, so that they need not wait for this one's silence. */
  void greetAll() {
    room.present().stream()
        .flatMap(guest -> literal(guest.address()).stream())
        .forEach(this::greet);
  }

  /** Returns why the last greeting of this address failed, if it did. */
  Optional<String> failureOf(InetAddress address) {
    return Optional.ofNullable(failures.get(address)).filter(cause -> !cause.isEmpty());
  }

  private void greet(InetAddress address) {
    try {
      Greeting call = own();
      GreetingLink.Received answer =
          link.greet(new InetSocketAddress(address, GreetingLink.PORT), call);
      room.hearAnswer(answer, call.time());
      learnFrom(answer);
      failures.put(address, "");
    } catch (ConnectException | HttpTimeoutException e) {
      failures.put(
          address,
          "nothing answers on TCP port %d: check the address, the cable and the firewall, and that its meeting is started"
              .formatted(GreetingLink.PORT));
    } catch (IOException e) {
      failures.put(
          address,
          "it is of another ring, or one of the two laptops' requesters is revoked (%s)"
              .formatted(Name.printable(Causes.of(e))));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Greeting answer(GreetingLink.Received call) {
    if (call.laptop().requester().equals(session.config().requester())
        && call.greeting().stage() == Greeting.Stage.CLOSING
        && literal(call.address()).filter(InetAddress::isLoopbackAddress).isPresent()) {
      isAskedToEnd = true;
    }
    room.hearCall(call);
    learnFrom(call);
    return own().withRecords(recordsAfter(call.greeting().record()));
  }

  /** Takes the visits and the addresses that a greeting passes on. */
  private void learnFrom(GreetingLink.Received received) {
    attendance.hear(session.ring(), received.greeting().visits());
    Stream.concat(Stream.of(received.address()), received.greeting().addresses().stream())
        .flatMap(text -> literal(text).stream())
        .filter(address -> !address.isLoopbackAddress())
        .forEach(this::add);
  }

  /** Parses an IP address. A host name is no such address, so nothing is ever looked up. */
  static Optional<InetAddress> literal(String text) {
    try {
      return IPAddress.isValid(text) ? Optional.of(InetAddress.getByName(text)) : Optional.empty();
    } catch (UnknownHostException malformed) {
      return Optional.empty();
    }
  }

  private Greeting own() {
    return new Greeting(
        stage,
        Clock.systemUTC().millis(),
        session.ring().sequence(),
        Map.of(),
        room.present().stream().map(Room.Guest::address).toList(),
        attendees().stream().map(Laptop::name).toList(),
        attendance.all());
  }

  /**
   * Returns the other laptops that have taken part in this meeting, even if they have left. One
   * that this laptop has only been told of counts if it has signed that it met within the last day.
   */
  List<Laptop> attendees() {
    Instant yesterday = Clock.systemUTC().instant().minus(Duration.ofDays(1));
    return Laptop.in(session.ring()).stream()
        .filter(laptop ->
            room.hasSeenOpen(laptop)
                || (room.wasToldOf(laptop) && attendance.hasMetSince(laptop.name(), yesterday)))
        .toList();
  }

  private Map<Long, String> recordsAfter(long known) {
    Map<Long, String> records = new TreeMap<>();
    try {
      for (long number = Math.max(0, known) + 1;
          number > 0 && number <= session.ring().sequence() && records.size() < RECORDS_AT_ONCE;
          number++) {
        records.put(number, session.keys().records().text(number).orElseThrow());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return records;
  }

  @Override
  public void close() {
    threads.shutdownNow();
    listener.close();
  }
}
