package io.countersign.admin.internal.meeting;

import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Tracks which other laptops are present at a signing meeting, and whether their clocks agree with
 * this one's. It keeps each laptop's latest greeting, the status message that laptops exchange.
 * Thread-safe.
 */
final class Room {
  /** Half of the difference at which nodes refuse each other's messages. */
  static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(30);

  /** The silence after which a laptop counts as gone. */
  static final Duration SILENCE = Duration.ofSeconds(15);

  private final Laptop self;
  private final InstantSource clock;
  private final LongSupplier nanos;
  private final Map<String, Guest> guests = new TreeMap<>();
  private final Set<Laptop> seenOpen = new HashSet<>();

  /**
   * Another laptop.
   *
   * @param ahead how far its clock is ahead of this laptop's; negative if it is behind
   * @param heardNanos when its greeting arrived, by a clock that setting the date does not change
   */
  record Guest(Laptop laptop, String address, Greeting greeting, Duration ahead, long heardNanos) {
    boolean hasSameTime() {
      return ahead.abs().compareTo(CLOCK_TOLERANCE) <= 0;
    }
  }

  Room(Laptop self, InstantSource clock, LongSupplier nanos) {
    this.self = self;
    this.clock = clock;
    this.nanos = nanos;
  }

  /**
   * Stores another laptop's call, unless it seems to be from the past. It may have waited while
   * either laptop slept, so only an answer can show that a clock is behind.
   */
  synchronized void hearCall(GreetingLink.Received call) {
    Duration ahead = Duration.ofMillis(call.greeting().time() - clock.millis());
    if (ahead.compareTo(CLOCK_TOLERANCE.negated()) >= 0) {
      store(call, ahead);
    }
  }

  /**
   * Stores an answer, unless this laptop has slept or its clock was set since it called.
   *
   * @param called the time of the call by this laptop's clock, in milliseconds since 1970
   */
  synchronized void hearAnswer(GreetingLink.Received answer, long called) {
    long now = clock.millis();
    if (now >= called && now - called < SILENCE.toMillis()) {
      // The answer was made at some time between the two. This assumes the one that fits best.
      long time = answer.greeting().time();
      store(answer, Duration.ofMillis(time - Math.clamp(time, called, now)));
    }
  }

  /** Ignores this laptop's own greeting, because a holder may list their own address too. */
  private void store(GreetingLink.Received received, Duration ahead) {
    if (!received.laptop().equals(self)) {
      Greeting greeting = received.greeting();
      Guest before = guests.get(received.laptop().name());
      if (before != null && greeting.laterRecords().isEmpty()) {
        // Keeps the configuration records of the previous greeting, which may not be applied yet.
        // Only a reply carries records, so an incoming call would otherwise erase them.
        greeting = greeting.withRecords(before.greeting().laterRecords());
      }
      guests.put(
          received.laptop().name(),
          new Guest(received.laptop(), received.address(), greeting, ahead, nanos.getAsLong()));
      if (greeting.stage() == Greeting.Stage.OPEN) {
        seenOpen.add(received.laptop());
      }
    }
  }

  /** Returns true if the meeting has been open on that laptop while this one was there. */
  synchronized boolean hasSeenOpen(Laptop laptop) {
    return seenOpen.contains(laptop);
  }

  /** Returns true if another laptop of this meeting says that this one has taken part. */
  synchronized boolean wasToldOf(Laptop laptop) {
    return seenOpen.stream()
        .map(teller -> guests.get(teller.name()))
        .anyMatch(guest -> guest != null && guest.greeting().attendees().contains(laptop.name()));
  }

  /** Forgets a laptop and its address. */
  synchronized void forget(Laptop laptop) {
    guests.remove(laptop.name());
  }

  /** Returns the laptops that have greeted lately. */
  synchronized List<Guest> present() {
    long now = nanos.getAsLong();
    return guests.values().stream()
        .filter(guest -> now - guest.heardNanos() < SILENCE.toNanos())
        .toList();
  }

  /** Returns the present laptops whose clocks agree with this one's, and that are not leaving. */
  List<Guest> ready() {
    return present().stream()
        .filter(guest -> guest.hasSameTime() && !guest.greeting().stage().isEnding())
        .toList();
  }

  /** Returns the stages of those among these laptops that are present. */
  List<Greeting.Stage> stagesOf(Set<Laptop> laptops) {
    return present().stream()
        .filter(guest -> laptops.contains(guest.laptop()))
        .map(guest -> guest.greeting().stage())
        .toList();
  }

  /**
   * Returns the lines of {@link MeetingHosts#FILE}. A silent laptop keeps its line, because it may
   * only be busy. One whose clock is wrong gets none, so its nodes are not called.
   */
  synchronized String hosts() {
    StringBuilder text = new StringBuilder("127.0.0.1 " + self.host() + "\n");
    guests.values().stream()
        .filter(Guest::hasSameTime)
        .forEach(guest -> text.append(guest.address() + " " + guest.laptop().host() + "\n"));
    return text.toString();
  }

  /**
   * Returns a sentence for each clock that differs from this laptop's. If most laptops agree with
   * each other and not with this one, there is one sentence, which blames this laptop.
   */
  List<String> clockProblems() {
    List<Guest> all = present();
    List<Guest> differing = all.stream().filter(guest -> !guest.hasSameTime()).toList();
    for (Guest other : differing) {
      List<String> agreeing =
          differing.stream()
              .filter(one -> one.ahead().minus(other.ahead()).abs().compareTo(CLOCK_TOLERANCE) <= 0)
              .map(one -> one.laptop().name())
              .toList();
      if (2 * agreeing.size() > all.size() + 1) {
        return List.of(
            "the clock of THIS laptop is %s the clocks of %s: set it. The meeting waits for that"
                .formatted(difference(other.ahead().negated()), String.join(", ", agreeing)));
      }
    }
    return differing.stream()
        .map(guest ->
            "the clock of %s is %s this laptop's, so it does not count: set the one that is wrong"
                .formatted(guest.laptop().name(), difference(guest.ahead())))
        .toList();
  }

  private static String difference(Duration ahead) {
    // Rounded, so that the sentence stays the same from one greeting to the next.
    Duration minutes = Duration.ofMinutes(Math.max(1, ahead.abs().plusSeconds(30).toMinutes()));
    return "about "
        + Durations.approximate(minutes)
        + (ahead.isNegative() ? " behind" : " ahead of");
  }
}
