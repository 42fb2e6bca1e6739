package io.countersign.admin.internal.meeting;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.setup.ceremony.OwnAddresses;
import io.countersign.client.internal.Deadline;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.Supervision;
import io.countersign.protocol.ceremony.internal.Laptop;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.text.Plural;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one laptop's part of a meeting, through the steps of {@link Greeting.Stage}. It starts the
 * laptop's nodes only once a majority with agreeing clocks is present, and stops them at the end.
 * Stopping the process at any moment loses nothing.
 */
public final class Meeting {
  private static final Duration ROUND = Duration.ofMillis(500);

  /** The time after which the holders are told why the meeting has not opened. */
  private static final Duration USUAL_START = Duration.ofSeconds(60);

  /** The longest wait in each of the two closing stages. */
  private static final Duration CLOSING = Duration.ofSeconds(30);

  /** Said by a laptop that stops before its nodes have started. */
  static final String LEFT_EARLY =
      "This laptop has stopped without taking part. If the others are meeting, end that on one of theirs.";

  private final RingFolder folder;
  private final Session session;
  private final OwnLaptop own;
  private final Listener listener;
  private final Attendance attendance;
  private final Room room;
  private final Greeter greeter;

  /** The other laptops that have taken part. */
  private final Set<Laptop> attended = new LinkedHashSet<>();

  /** The notices of the last round, which are not shown again while they hold. */
  private Set<String> standingNotices = Set.of();

  private boolean hasOpened;
  private long notedRecord = -1;

  private Meeting(Path home, RingFolder folder, Session session, Listener listener)
      throws IOException {
    this.folder = folder;
    this.session = session;
    this.own = new OwnLaptop(home, folder, session);
    this.listener = listener;
    this.attendance = new Attendance(own.attendanceFile());
    this.room = new Room(own.laptop(), InstantSource.system(), System::nanoTime);
    this.greeter = new Greeter(session, room, attendance);
  }

  /**
   * Takes part in a meeting until it is ended on any laptop. Call {@link MeetingDate#confirm}
   * first.
   *
   * @param others IP addresses of other laptops; one is enough, and the first laptop needs none
   */
  public static void attend(Path home, RingFolder folder, List<String> others, Listener listener)
      throws IOException, InterruptedException {
    List<InetAddress> addresses = others.stream().map(Meeting::address).toList();
    try (Session session = Session.uncached(folder, Listener.SILENT)) {
      Meeting meeting = new Meeting(home, folder, session, listener);
      try {
        meeting.run(addresses);
      } finally {
        meeting.greeter.close();
      }
    }
  }

  private static InetAddress address(String typed) {
    return Greeter.literal(typed.strip().replaceAll("^\\[(.*)]$", "$1"))
        .orElseThrow(() ->
            new AdminException(
                Reason.LOCAL,
                "'%s' is no IP address: give the one that another laptop's command has printed, without a port"
                    .formatted(Name.printable(typed))));
  }

  private void run(List<InetAddress> others) throws IOException, InterruptedException {
    long known = session.ring().sequence();
    others.forEach(greeter::add);
    introduce();
    if (!gather(others)) {
      listener.progress(LEFT_EARLY);
      return;
    }
    own.updateParties();
    own.writeHosts(room.hosts());
    List<Laptop> atTheEnd;
    Supervision nodes = startNodes();
    try {
      greeter.enter(Greeting.Stage.STARTING);
      if (awaitRing()) {
        greeter.enter(Greeting.Stage.OPEN);
        hasOpened = true;
        round(List.of());
        report(present()).opening(known, Clock.systemUTC().instant()).forEach(listener::progress);
        listener.progress(
            "Leave this running, and work in another terminal. To finish, one holder runs: countersign key meeting end");
        while (!isEnding()) {
          round(List.of());
        }
      }
      atTheEnd = present();
      close();
    } finally {
      nodes.close();
      own.deleteHosts();
    }
    own.updateParties();
    conclude(report(atTheEnd).closing());
  }

  /** Shows the closing lines, and keeps them for {@link MeetingEnd}. */
  private void conclude(List<String> lines) throws IOException {
    PrivateFiles.replace(OwnLaptop.minutesFile(folder), String.join("\n", lines) + "\n");
    lines.forEach(listener::progress);
  }

  private void introduce() {
    List<InetAddress> addresses = OwnAddresses.all();
    listener.progress(
        addresses.isEmpty()
            ? "warning: this laptop has no IP address. Connect it to the others' network"
            : "This is %s. The other holders run: countersign key meeting start %s"
                .formatted(
                    own.laptop().name(),
                    addresses.stream()
                        .map(InetAddress::getHostAddress)
                        .collect(Collectors.joining(" "))));
  }

  /** Waits for a majority, and takes their records. Returns false if the holder gives up. */
  private boolean gather(List<InetAddress> typed) throws IOException, InterruptedException {
    while (!greeter.isAskedToEnd()) {
      List<Room.Guest> ready = room.ready();
      int missing = Laptop.in(session.ring()).size() / 2 - ready.size();
      if (missing <= 0
          && ready.stream()
              .allMatch(guest -> guest.greeting().record() <= session.ring().sequence())) {
        round(List.of());
        return true;
      }
      List<String> notices = new ArrayList<>();
      if (missing > 0) {
        notices.add("waiting for %s".formatted(Plural.count(missing, "more laptop")));
      }
      for (Room.Guest guest : ready) {
        if (guest.greeting().record() > session.ring().sequence()) {
          notices.add(
              "fetching records from %s, whose TCP port %d must be open"
                  .formatted(guest.laptop().name(), GreetingLink.PORT));
        }
      }
      if (room.present().isEmpty()) {
        typed.forEach(address ->
            greeter
                .failureOf(address)
                .ifPresent(cause -> notices.add(address.getHostAddress() + ": " + cause)));
      }
      round(notices);
    }
    return false;
  }

  private Supervision startNodes() throws IOException {
    Supervision supervision =
        Supervision.take(folder, new JavaCommand(/* endWithParent= */ true), this::passOn)
            .orElseThrow(() ->
                new AdminException(
                    Reason.LOCAL, "this laptop's nodes run already: run 'countersign down' first"));
    Runtime.getRuntime().addShutdownHook(new Thread(own::deleteHosts, "end-meeting"));
    // This call also stops the nodes when the process is interrupted, and returns only then.
    DaemonThreads.start(
        "supervision",
        new FutureTask<>(() -> {
          supervision.untilEnded();
          return true;
        }));
    return supervision;
  }

  /** Shows the supervisor's messages, except those about ordinary starts. */
  private void passOn(String event) {
    if (!event.contains(": started (")) {
      listener.progress(event);
    }
  }

  /**
   * Waits until this laptop's device is up and every key can sign. Returns false if the meeting
   * ends first.
   */
  private boolean awaitRing() throws IOException, InterruptedException {
    Deadline usual = Deadline.after(USUAL_START);
    while (!isEnding()) {
      Optional<String> obstacle = obstacle();
      if (obstacle.isEmpty()) {
        return true;
      }
      round(
          List.of(
              usual.hasPassed()
                  ? "the meeting has not opened: " + obstacle.get()
                  : "starting the nodes"));
    }
    return false;
  }

  private Optional<String> obstacle() throws InterruptedException {
    StatusView status;
    try {
      status = session.api().status();
    } catch (ApiException e) {
      return Optional.of(
          attendance.all().isEmpty()
              ? "the first meeting needs every laptop. If all are here, run 'countersign status'"
              : "no coordinator serves. Run 'countersign status', and check that TCP ports 7100, 7103 and 7443 are open");
    }
    boolean isOwnDown =
        status.devices().stream()
            .anyMatch(device ->
                device.name().equals(own.laptop().name()) && device.state().equals("down"));
    boolean canSign =
        status.keys().stream()
            .allMatch(key ->
                key.usable() >= key.threshold()
                    || !Names.activeKeys(session.ring()).contains(key.name()));
    return canSign && !isOwnDown
        ? Optional.empty()
        : Optional.of("a device is not up. Run 'countersign status'");
  }

  private boolean isEnding() {
    return greeter.isAskedToEnd()
        || room.stagesOf(attended).stream().anyMatch(Greeting.Stage::isEnding);
  }

  /** Cancels this laptop's open requests, and waits until the others have done the same. */
  private void close() throws IOException, InterruptedException {
    greeter.enter(Greeting.Stage.CLOSING);
    if (hasOpened) {
      cancelOpenRequests();
    }
    Deadline forDevice = Deadline.after(CLOSING);
    do {
      round(List.of());
    } while (hasOpened && !own.isDeviceCurrent() && !forDevice.hasPassed());
    if (hasOpened && own.isDeviceCurrent()) {
      noteVisit();
    }
    greeter.enter(Greeting.Stage.CLOSED);
    Deadline forOthers = Deadline.after(CLOSING);
    while (room.stagesOf(attended).stream().anyMatch(Greeting.Stage::needsOthers)
        && !forOthers.hasPassed()) {
      round(List.of());
    }
    attendance.save();
    greeter.greetAll();
  }

  private void cancelOpenRequests() throws InterruptedException {
    try {
      for (RequestView request : session.api().requests()) {
        if (!request.over()) {
          session.api().cancel(request.id());
          listener.progress(
              "cancelled the open request %s (%s)"
                  .formatted(request.id(), Name.printable(request.name())));
        }
      }
    } catch (ApiException e) {
      listener.progress(
          "warning: this laptop's open requests stay open until they expire: " + e.getMessage());
    }
  }

  /**
   * Applies what the latest greetings said, shows the notices that are new, and pauses.
   *
   * @param waiting notices about what this stage waits for
   */
  private void round(List<String> waiting) throws IOException, InterruptedException {
    Set<String> notices = new LinkedHashSet<>(room.clockProblems());
    own.takeRecords(Map.of());
    for (Room.Guest guest : room.present()) {
      try {
        own.takeRecords(guest.greeting().laterRecords());
      } catch (EvidenceException e) {
        notices.add(
            "warning: %s offers a record that is not this ring's: %s"
                .formatted(guest.laptop().name(), e.getMessage()));
      }
    }
    session.followRecord();
    if (greeter.stage() == Greeting.Stage.GATHERING) {
      // This laptop may have greeted one of them before it got the record of the revocation.
      Laptop.in(session.ring()).stream()
          .filter(one -> one.isExcludedFrom(session.ring()))
          .forEach(room::forget);
    }
    for (Room.Guest guest : room.ready()) {
      if (attended.add(guest.laptop())) {
        listener.progress(guest.laptop().name() + " is here, at " + guest.address());
      }
    }
    if (greeter.stage() != Greeting.Stage.GATHERING) {
      own.writeHosts(room.hosts());
    }
    if (hasOpened && notedRecord != session.ring().sequence() && own.isDeviceCurrent()) {
      noteVisit();
    }
    attendance.save();
    if (own.laptop().isExcludedFrom(session.ring())) {
      notices.add(
          "this laptop's requester is revoked, so the others no longer greet it. When they are done, press Ctrl-C");
    }
    notices.addAll(waiting);
    notices.stream()
        .filter(notice -> !standingNotices.contains(notice))
        .forEach(listener::progress);
    standingNotices = notices;
    TimeUnit.MILLISECONDS.sleep(ROUND.toMillis());
  }

  /** Notes this laptop's state, for the meetings that it will miss. */
  private void noteVisit() throws InterruptedException {
    notedRecord = session.ring().sequence();
    List<String> cards = own.cardsOfLocks().orElse(List.of());
    attendance.note(
        own.laptop().name(), new Attendance.Visit(Clock.systemUTC().millis(), notedRecord, cards));
  }

  /** Returns this laptop and the others that take part now. One that has left early is absent. */
  private List<Laptop> present() {
    return Stream.concat(
            Stream.of(own.laptop()),
            room.present().stream().map(Room.Guest::laptop).filter(attended::contains))
        .toList();
  }

  private MeetingReport report(List<Laptop> present) throws IOException {
    return new MeetingReport(own.history(), present, attendance.all());
  }
}
