package io.countersign.admin.internal.meeting;

import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.findings.ExpiryFindings;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.net.MeetingHosts;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Answers {@code status} and {@code key public} from a laptop's own files while its nodes are off.
 * The answers date from its last meeting.
 */
public final class BetweenMeetings {
  private final OwnLaptop own;
  private final RingFolder folder;
  private final Ring ring;
  private final Map<String, Attendance.Visit> visits;

  /**
   * The state of the ring, as one laptop knows it; the JSON of {@code status} between meetings.
   *
   * @param lastMeetings the date of each laptop's last meeting, if one is known
   * @param expiries the soonest first
   * @param findings what has expired, or soon will
   * @param warnings the troubles of other laptops, and of the last meeting
   * @param nextMeeting the sentence that says when it is due
   */
  public record Status(
      String ring,
      long record,
      String laptop,
      List<String> keys,
      Map<String, String> lastMeetings,
      List<End> expiries,
      List<Finding> findings,
      List<String> warnings,
      String nextMeeting) {
    public boolean needsStep() {
      return findings.stream().anyMatch(one -> one.state().isFault())
          || warnings.stream().anyMatch(MeetingReport::needsStep);
    }
  }

  /** The day, in UTC, on which something expires. */
  public record End(String date, String subject) {}

  private BetweenMeetings(OwnLaptop own, RingFolder folder, Ring ring) throws IOException {
    this.own = own;
    this.folder = folder;
    this.ring = ring;
    this.visits = new Attendance(own.attendanceFile()).all();
  }

  /** Returns empty unless the session is a laptop's, and no meeting runs on that. */
  public static Optional<BetweenMeetings> of(Path home, RingFolder folder, Session session)
      throws IOException {
    return session.isByCard() || OwnLaptop.find(session).isEmpty() || MeetingHosts.isMeetingOpen()
        ? Optional.empty()
        : Optional.of(
            new BetweenMeetings(new OwnLaptop(home, folder, session), folder, session.ring()));
  }

  /** Returns a key's OpenPGP certificate in binary, if this laptop has one. */
  public Optional<Octets> openPgp(Ring.KeySet key) throws IOException {
    return own.certificates().openPgp(key);
  }

  /** Returns the sentence that says how old this laptop's knowledge is. */
  public String asOf() {
    Attendance.Visit visit = visits.get(own.laptop().name());
    return visit == null
        ? "This laptop has been to no meeting."
        : "This is as of %s, when this laptop last met. The others may have met since."
            .formatted(visit.date());
  }

  public Status status(Instant now) throws IOException {
    List<String> warnings = new ArrayList<>();
    List<Expiry> expiries = own.certificates().expiries(now, warnings::add);
    warnings.addAll(new MeetingReport(own.history(), List.of(), List.of(), visits).warnings());
    Path lastMeeting = OwnLaptop.minutesFile(folder);
    if (Files.exists(lastMeeting)) {
      Files.readAllLines(lastMeeting).stream()
          .filter(MeetingReport::needsStep)
          .forEach(warnings::add);
    }
    Map<String, String> lastMeetings = new TreeMap<>();
    for (Laptop laptop : Laptop.in(ring)) {
      Optional.ofNullable(visits.get(laptop.name()))
          .ifPresent(visit -> lastMeetings.put(laptop.name(), visit.date().toString()));
    }
    return new Status(
        ring.name(),
        ring.sequence(),
        own.laptop().name(),
        Names.activeKeys(ring),
        lastMeetings,
        expiries.stream().map(one -> new End(one.day().toString(), one.subject())).toList(),
        Expiry.within(ExpiryFindings.AHEAD, expiries, now),
        warnings,
        Expiry.deadline(expiries, now).orElse(""));
  }
}
