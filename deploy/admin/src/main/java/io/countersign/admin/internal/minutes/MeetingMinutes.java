package io.countersign.admin.internal.minutes;

import io.countersign.admin.AdminException;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.incidents.devicelog.Scope;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.internal.Laptop;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes one laptop's minutes of a meeting, for all keys. The logs come from the present laptops'
 * devices, which are a majority and so suffice. The evidence comes from the laptop's own journal.
 */
public final class MeetingMinutes {
  private final RingFolder ring;
  private final Session session;
  private final MinutesFolder folder;
  private Optional<MinutesWriter> writer = Optional.empty();

  private MeetingMinutes(RingFolder ring, Session session) throws IOException {
    this.ring = ring;
    this.session = session;
    this.folder = MinutesFolder.ofMeeting(ring);
  }

  /** Creates the folder of a meeting that has opened, or continues that of an interrupted one. */
  public static MeetingMinutes begin(RingFolder ring, Session session) throws IOException {
    return new MeetingMinutes(ring, session);
  }

  /**
   * Fetches the logs of the present laptops, whose nodes must still run. The minutes name a log
   * that cannot be had.
   */
  public void readLogs(List<Laptop> present) throws IOException, InterruptedException {
    RingHistory rings = history();
    writer = Optional.of(newWriter(rings));
    var _ =
        writer
            .get()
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
                });
  }

  /**
   * Completes the minutes once this laptop's nodes have stopped.
   *
   * @return the lines that say where they are, and what they prove
   */
  public List<String> complete(Laptop own, List<Laptop> present)
      throws IOException, InterruptedException {
    RingHistory rings = history();
    MinutesWriter open = writer.isPresent() ? writer.get() : newWriter(rings);
    List<String> lines = new ArrayList<>();
    try {
      open.addEvidence(
          rings, MinutesWriter.journalsIn(ring.node(own.coordinator()).path().resolve("journal")));
    } catch (IOException | EvidenceException | AdminException e) {
      lines.add(
          "warning: the minutes lack evidence, because this laptop's journal cannot be read: "
              + Causes.of(e));
    }
    var attendance =
        new MinutesIndex.Attendance(
            own.name(),
            present.stream().map(Laptop::name).sorted().toList(),
            Laptop.in(rings.latest()).stream()
                .filter(one -> !present.contains(one))
                .map(Laptop::name)
                .sorted()
                .toList());
    Minutes minutes =
        open.finish(
            rings,
            Optional.of(new MinutesWriter.Witness(attendance, session.requester().identity())));
    lines.add("The minutes are in " + folder.path());
    MinutesText.verdict(minutes).forEach(line -> lines.add("  " + line));
    return lines;
  }

  private RingHistory history() throws IOException, InterruptedException {
    return RingHistory.of(RecordSync.texts(session), TrustAnchor.of(session.ring().genesis()));
  }

  private MinutesWriter newWriter(RingHistory rings) throws IOException {
    Scope scope =
        new Scope(
            KeyChoice.signingKeys(rings.latest()),
            "",
            List.of(),
            folder.startOfMeeting(ring),
            SigningRequest.LAST_SECOND);
    return new MinutesWriter(folder, scope, Listener.SILENT);
  }
}
