package io.countersign.admin.internal.meeting;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.minutes.MeetingMinutes;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.setup.ceremony.OwnAddresses;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.Supervision;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.text.Plural;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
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

  /** The longest wait for this laptop's device, and for the present coordinators, at the end. */
  static final Duration CLOSING = Duration.ofSeconds(90);

  /** The time between two notes of this laptop's state, which the others keep if it leaves. */
  private static final Duration NOTE_INTERVAL = Duration.ofSeconds(10);

  /** Said by a laptop that stops before its nodes have started. */
  static final String LEFT_EARLY =
      "This laptop has stopped without taking part. If the others are meeting, end that on one of theirs.";

  private static final String NO_MAJORITY =
      "too few laptops answer, so nothing can be signed. If the others have gone, run: countersign key meeting end";

  private final RingFolder folder;
  private final Session session;
  private final OwnLaptop own;
  private final Listener listener;
  private final Attendance attendance;
  private final Room room;
  private final Greeter greeter;
  private final Readiness readiness;

  /** The other laptops that have taken part. */
  private final Set<Laptop> attended = new LinkedHashSet<>();

  /** The notices of the last round, which are not shown again while they hold. */
  private Set<String> standingNotices = Set.of();

  /** Present once the meeting has opened. */
  private Optional<MeetingMinutes> minutes = Optional.empty();

  private boolean hasOpened;
  private Deadline nextNote = Deadline.after(Duration.ZERO);

  private Meeting(Path home, RingFolder folder, Session session, Listener listener)
      throws IOException {
    this.folder = folder;
    this.session = session;
    this.own = new OwnLaptop(home, folder, session);
    this.listener = listener;
    this.attendance = new Attendance(own.attendanceFile());
    this.room = new Room(own.laptop(), InstantSource.system(), System::nanoTime);
    this.greeter = new Greeter(session, room, attendance);
    this.readiness = new Readiness(session, own.laptop());
  }

  /**
   * Takes part in a meeting until it is ended on any laptop. Call {@link MeetingDate#confirm}
   * first.
   *
   * @param others IP addresses of other laptops; one is enough, and the first laptop needs none
   * @return false if the ring needs a step, which the closing lines have named
   */
  public static boolean attend(Path home, RingFolder folder, List<String> others, Listener listener)
      throws IOException, InterruptedException {
    List<InetAddress> addresses = others.stream().map(Meeting::address).toList();
    try (Session session = Session.uncached(folder, Listener.SILENT)) {
      Meeting meeting = new Meeting(home, folder, session, listener);
      try {
        return meeting.run(addresses);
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

  private boolean run(List<InetAddress> others) throws IOException, InterruptedException {
    long known = session.ring().sequence();
    others.forEach(greeter::add);
    introduce();
    if (!gather(others)) {
      listener.progress(LEFT_EARLY);
      return true;
    }
    own.updateParties();
    own.writeHosts(room.hosts());
    List<Laptop> atTheEnd;
    List<Laptop> withoutVote;
    Supervision nodes = startNodes();
    try {
      greeter.enter(Greeting.Stage.STARTING);
      if (awaitRing()) {
        greeter.enter(Greeting.Stage.OPEN);
        hasOpened = true;
        minutes = Optional.of(MeetingMinutes.begin(folder, session));
        sendImportedCertificates();
        round(List.of());
        report(present()).opening(known, expiries(), now()).forEach(listener::progress);
        listener.progress(
            "Leave this running. In another terminal, one holder runs 'countersign key meeting sign AGENDA', and to finish: countersign key meeting end");
        while (!isEnding()) {
          round(hasMajority() ? List.of() : List.of(NO_MAJORITY));
          if (hasMajority()) {
            minutes.orElseThrow().follow(own.laptop(), present());
          }
        }
      }
      atTheEnd = present();
      withoutVote = close();
    } finally {
      nodes.close();
      own.deleteHosts();
    }
    own.updateParties();
    List<String> lines = new ArrayList<>(report(atTheEnd).closing(withoutVote, expiries(), now()));
    lines.addAll(completeMinutes(atTheEnd));
    conclude(lines);
    return lines.stream().noneMatch(MeetingReport::needsStep);
  }

  /** Completes the minutes, and returns the lines that say where they are, or what has failed. */
  private List<String> completeMinutes(List<Laptop> present) throws InterruptedException {
    try {
      return minutes.isEmpty() ? List.of() : minutes.get().complete(own.laptop(), present);
    } catch (IOException | AdminException e) {
      return List.of(
          "%s (%s). Correct that, and run 'countersign key meeting end' again"
              .formatted(MeetingReport.UNFINISHED_MINUTES, Name.printable(Causes.of(e))));
    }
  }

  /**
   * Gives the ring the OpenPGP certificates that an import has left with this laptop's requester.
   */
  private void sendImportedCertificates() throws InterruptedException {
    for (Ring.KeySet key : session.ring().keys()) {
      if (key.record().imported() && !key.deleted()) {
        var _ = new KeyCertificates(session.access()).ifAvailable(key.name());
      }
    }
  }

  private List<Expiry> expiries() {
    return own.certificates().expiries(now(), listener::progress);
  }

  private static Instant now() {
    return Clock.systemUTC().instant();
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
   * Waits until this laptop's nodes have caught up, and every key can sign. Returns false if the
   * meeting ends first.
   */
  private boolean awaitRing() throws IOException, InterruptedException {
    Deadline usual = Deadline.after(USUAL_START);
    while (!isEnding()) {
      Optional<String> obstacle = readiness.obstacle(attendance.all().isEmpty());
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

  private boolean isEnding() {
    return greeter.isAskedToEnd()
        || room.stagesOf(attended).stream().anyMatch(Greeting.Stage::isEnding);
  }

  /**
   * Cancels this laptop's open requests, lets the nodes catch up, and waits until the others have
   * done the same.
   *
   * @return the present laptops whose coordinators still have no vote
   */
  private List<Laptop> close() throws IOException, InterruptedException {
    greeter.enter(Greeting.Stage.CLOSING);
    if (hasOpened) {
      cancelOpenRequests();
    }
    List<Laptop> withoutVote = awaitCatchingUp();
    if (hasOpened && own.isDeviceCurrent()) {
      noteVisit();
    }
    if (minutes.isPresent() && hasMajority()) {
      var _ = minutes.get().readLogs(present());
    }
    greeter.enter(Greeting.Stage.CLOSED);
    Deadline forOthers = Deadline.after(CLOSING.plus(Room.SILENCE));
    while (room.stagesOf(attended).stream().anyMatch(Greeting.Stage::needsOthers)
        && !forOthers.hasPassed()) {
      round(List.of());
    }
    attendance.save();
    greeter.greetAll();
    return withoutVote;
  }

  /**
   * Waits until this laptop's device has the last record, and every running coordinator has a vote
   * and the whole journal. That takes a ring that has worked, and a majority.
   *
   * @return the laptops whose coordinators have got no vote
   */
  private List<Laptop> awaitCatchingUp() throws IOException, InterruptedException {
    Deadline limit = Deadline.after(CLOSING);
    round(List.of());
    while (hasOpened || !greeter.attendees().isEmpty()) {
      CoordinatorReport coordinators = readiness.coordinators();
      List<Laptop> running = laptopsAt(Greeting.Stage::needsOthers);
      if (Readiness.isSettled(coordinators, running) && (!hasOpened || own.isDeviceCurrent())) {
        break;
      }
      if (limit.hasPassed() || !hasMajority()) {
        return Readiness.withoutVote(coordinators, running);
      }
      round(List.of("waiting until the nodes of every present laptop have caught up"));
    }
    return List.of();
  }

  /** Returns true if most laptops are present with their nodes started. */
  private boolean hasMajority() {
    return 2 * laptopsAt(stage -> stage != Greeting.Stage.GATHERING).size()
        > Laptop.in(session.ring()).size();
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
    if (hasOpened && nextNote.hasPassed() && own.isDeviceCurrent()) {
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

  /** Signs a note of this laptop's state, for the meetings that it will miss. */
  private void noteVisit() throws InterruptedException {
    long record = session.ring().sequence();
    Optional<List<String>> former =
        Optional.ofNullable(attendance.all().get(own.laptop().name()))
            .filter(last -> last.hasProof() && last.record() == record)
            .map(Attendance.Visit::cards);
    Optional<List<String>> current = hasMajority() ? own.cardsOfLocks() : Optional.empty();
    attendance.note(
        own.laptop().name(),
        new Attendance.Visit(
                now().toEpochMilli(), record, current.or(() -> former).orElse(List.of()), "")
            .signedBy(session.requester().identity(), session.ring(), own.laptop()));
    nextNote = Deadline.after(NOTE_INTERVAL);
  }

  /** Returns this laptop and the others that take part now. */
  private List<Laptop> present() {
    return laptopsAt(any -> true);
  }

  /** Returns this laptop, and the others that take part now and are at such a stage. */
  private List<Laptop> laptopsAt(Predicate<Greeting.Stage> wanted) {
    return Stream.concat(
            Stream.of(own.laptop()),
            room.present().stream()
                .filter(guest -> wanted.test(guest.greeting().stage()))
                .map(Room.Guest::laptop)
                .filter(attended::contains))
        .toList();
  }

  private MeetingReport report(List<Laptop> present) throws IOException {
    List<Laptop> left =
        greeter.attendees().stream().filter(laptop -> !present.contains(laptop)).toList();
    return new MeetingReport(own.history(), present, left, attendance.all());
  }
}
