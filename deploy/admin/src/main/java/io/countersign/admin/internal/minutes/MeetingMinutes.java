package io.countersign.admin.internal.minutes;

import io.countersign.admin.AdminException;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.incidents.devicelog.Scope;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Deadline;
import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Writes one laptop's minutes of a meeting, at which the holders of a ring of laptops bring them
 * together to sign. The minutes are a folder that proves offline what all keys signed, and who
 * approved. The logs come from the present laptops' devices, which are a majority and so suffice.
 * The requests and approvals come from the journal of the laptop's own coordinator. One thread must
 * make all calls.
 */
public final class MeetingMinutes {
  /** The logs are read once the journal has not grown for this long. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  /**
   * The pause after a reading that proved nothing, as before the devices have witnessed each other.
   */
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final RingFolder ring;
  private final Session session;
  private final MinutesFolder folder;
  private volatile MeetingDraft draft;

  /**
   * The reading in the background, whose result says whether the logs proved the minutes complete.
   */
  private Optional<Future<Boolean>> reading = Optional.empty();

  private Optional<Deadline> nextReading = Optional.empty();
  private long journalBytes = -1;

  private MeetingMinutes(RingFolder ring, Session session, MinutesFolder folder)
      throws IOException {
    this.ring = ring;
    this.session = session;
    this.folder = folder;
    this.draft = MeetingDraft.of(folder, ring);
  }

  /** Creates the folder of a meeting that has opened, or continues that of an interrupted one. */
  public static MeetingMinutes begin(RingFolder ring, Session session) throws IOException {
    MeetingMinutes minutes = new MeetingMinutes(ring, session, MinutesFolder.ofMeeting(ring));
    minutes.draft.write(minutes.folder);
    return minutes;
  }

  /**
   * Completes the minutes of a meeting that this laptop has left before its end, if there are any.
   * No meeting may run on it.
   *
   * @return as {@link #complete}
   */
  public static List<String> completeInterrupted(RingFolder ring, Session session, Laptop own)
      throws IOException, InterruptedException {
    Optional<MinutesFolder> folder = MinutesFolder.interrupted(ring);
    return folder.isEmpty()
        ? List.of()
        : new MeetingMinutes(ring, session, folder.get()).complete(own, List.of(own));
  }

  /**
   * Notes who is there, and reads the logs in the background after each burst of work, since the
   * other holders may leave before the end. Call it about once a second; it does not wait.
   */
  public void follow(Laptop own, List<Laptop> present) throws IOException {
    if (!draft.with(present).equals(draft)) {
      draft = draft.with(present);
      draft.write(folder);
    }
    if (reading.filter(Future::isDone).isPresent()) {
      if (reading.get().state() != Future.State.SUCCESS || !reading.get().resultNow()) {
        nextReading = Optional.of(Deadline.after(RETRY));
      }
      reading = Optional.empty();
    }
    long bytes = journal(own).resolve(FileJournalStore.NAME).toFile().length();
    if (bytes != journalBytes) {
      journalBytes = bytes;
      nextReading = Optional.of(Deadline.after(QUIET));
    } else if (reading.isEmpty() && nextReading.filter(Deadline::hasPassed).isPresent()) {
      FutureTask<Boolean> task = new FutureTask<>(() -> readLogs(present));
      reading = Optional.of(task);
      nextReading = Optional.empty();
      DaemonThreads.start("minutes", task);
    }
  }

  /**
   * Fetches the logs of the present laptops, whose nodes must still run. The minutes name a log
   * that cannot be had.
   *
   * @return true if the logs show every signature so far
   */
  public synchronized boolean readLogs(List<Laptop> present)
      throws IOException, InterruptedException {
    if (folder.isFinished()) {
      return false;
    }
    RingHistory rings = history();
    return writer(rings)
        .addExcerpts(
            rings,
            question -> {
              try {
                return present.contains(new Laptop(question.device()))
                    ? session.api().deviceLog(question)
                    : LogExcerpt.Signed.none("absent");
              } catch (ApiException e) {
                return LogExcerpt.Signed.none(String.valueOf(e.getMessage()));
              }
            })
        .reasons()
        .isEmpty();
  }

  /**
   * Completes the minutes once this laptop's nodes have stopped.
   *
   * @param present the laptops that have taken part, besides those that {@link #follow} has noted
   * @return the lines that say where the minutes are, and what they prove
   */
  public synchronized List<String> complete(Laptop own, List<Laptop> present)
      throws IOException, InterruptedException {
    RingHistory rings = history();
    MinutesWriter writer = writer(rings);
    List<String> lines = new ArrayList<>();
    try {
      writer.addEvidence(rings, MinutesWriter.journalsIn(journal(own)));
    } catch (IOException | EvidenceException | AdminException e) {
      lines.add(
          "warning: the minutes lack evidence, because this laptop's journal cannot be read: "
              + Causes.of(e));
    }
    List<String> attended = draft.with(present).present();
    var attendance =
        new MinutesIndex.Attendance(
            own.name(),
            attended,
            Laptop.in(rings.latest()).stream()
                .map(Laptop::name)
                .filter(name -> !attended.contains(name))
                .sorted()
                .toList());
    Minutes minutes =
        writer.finish(
            rings,
            Optional.of(new MinutesWriter.Witness(attendance, session.requester().identity())));
    Files.deleteIfExists(folder.draft());
    lines.add("The minutes are in " + folder.path());
    MinutesText.verdict(minutes).forEach(line -> lines.add("  " + line));
    return lines;
  }

  private Path journal(Laptop own) {
    return ring.node(own.coordinator()).path().resolve("journal");
  }

  private RingHistory history() throws IOException, InterruptedException {
    return RingHistory.of(RecordSync.texts(session), TrustAnchor.of(session.ring().genesis()));
  }

  private MinutesWriter writer(RingHistory rings) throws IOException {
    Scope scope =
        new Scope(
            KeyChoice.signingKeys(rings.latest()),
            "",
            List.of(),
            draft.since(),
            SigningRequest.LAST_SECOND);
    return new MinutesWriter(folder, scope, draft.nonce(), Listener.SILENT);
  }
}
