package io.countersign.admin.internal.meeting;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.minutes.MeetingMinutes;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.internal.net.MeetingHosts;
import io.countersign.protocol.internal.net.Network;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Ends the meeting that runs on this laptop, which passes that on to the others. The request is a
 * greeting with the laptop's own certificate, so no other user or machine can make it.
 */
public final class MeetingEnd {
  /** Longer than both closing stages and the nodes' stop together. */
  private static final Duration TIMEOUT = Meeting.CLOSING.multipliedBy(2).plusMinutes(2);

  private static final Duration POLL = Duration.ofMillis(300);

  /** As the number of the newest record, it makes the answer carry no records. */
  private static final long WANTS_NO_RECORDS = Long.MAX_VALUE;

  private MeetingEnd() {}

  /**
   * Ends the meeting, and shows its closing lines. If something expires before the next meeting, it
   * first asks, because the holders can extend that only while they are together.
   *
   * @return false if the ring needs a step, which those lines name
   * @throws AdminException if the holder lets the meeting go on, or it does not end in time
   */
  public static boolean run(Path home, RingFolder folder, Listener listener)
      throws IOException, InterruptedException {
    List<String> lines = end(home, folder, listener);
    lines.forEach(listener::progress);
    return lines.stream().noneMatch(MeetingReport::needsStep);
  }

  private static List<String> end(Path home, RingFolder folder, Listener listener)
      throws IOException, InterruptedException {
    Path minutes = OwnLaptop.minutesFile(folder);
    long former = minutes.toFile().lastModified();
    try (Session session = Session.open(folder)) {
      OwnLaptop own = new OwnLaptop(home, folder, session);
      if (MeetingHosts.isMeetingOpen()) {
        confirmExpiries(own, listener);
      }
      if (!askToEnd(GreetingLink.of(session))) {
        List<String> lines =
            new ArrayList<>(List.of("No meeting runs on " + own.laptop().name() + "."));
        lines.addAll(MeetingMinutes.completeInterrupted(folder, session, own.laptop()));
        dropUnfinishedLine(minutes);
        return lines;
      }
    }
    if (!Deadline.after(TIMEOUT).await(POLL, MeetingEnd::hasEnded)) {
      throw new AdminException(
          Reason.REMOTE,
          "the meeting has not ended in time: press Ctrl-C in its terminal on each laptop");
    }
    return minutes.toFile().lastModified() == former
        ? List.of(Meeting.LEFT_EARLY)
        : Files.readAllLines(minutes);
  }

  /**
   * Removes the closing line about unfinished minutes, which {@code status} would go on showing.
   */
  private static void dropUnfinishedLine(Path closingLines) throws IOException {
    List<String> lines =
        new ArrayList<>(Files.exists(closingLines) ? Files.readAllLines(closingLines) : List.of());
    if (lines.removeIf(line -> line.startsWith(MeetingReport.UNFINISHED_MINUTES))) {
      PrivateFiles.replace(closingLines, String.join("\n", lines) + "\n");
    }
  }

  private static void confirmExpiries(OwnLaptop own, Listener listener) {
    Instant now = Clock.systemUTC().instant();
    List<String> lines =
        new ArrayList<>(Expiry.warnings(own.certificates().expiries(now, listener::progress), now));
    if (!lines.isEmpty()) {
      lines.add("If you end the meeting now, extending these takes another within a year.");
      if (!listener.confirm(lines)) {
        throw new AdminException(Reason.LOCAL, "the meeting goes on");
      }
    }
  }

  /** Returns false if no meeting listens. */
  private static boolean askToEnd(GreetingLink link) throws IOException, InterruptedException {
    Greeting closing =
        new Greeting(
            Greeting.Stage.CLOSING,
            Clock.systemUTC().millis(),
            WANTS_NO_RECORDS,
            Map.of(),
            List.of(),
            List.of(),
            Map.of());
    try {
      link.greet(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), GreetingLink.PORT), closing);
      return true;
    } catch (ConnectException noMeeting) {
      return false;
    }
  }

  /** A meeting frees its port last. */
  private static boolean hasEnded() {
    return !new Network().accepts(InetAddress.getLoopbackAddress(), GreetingLink.PORT);
  }
}
