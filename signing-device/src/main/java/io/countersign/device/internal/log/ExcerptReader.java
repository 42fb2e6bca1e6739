package io.countersign.device.internal.log;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.LogStore;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.log.Rollback;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.HeadWitness;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads one {@link LogExcerpt} from a log that may be growing. It checks each hash link and the
 * last seal, and reports files that are missing or altered as a gap. Blocks on the disk.
 */
public final class ExcerptReader {
  /** An excerpt ends at the first seal after this estimated size, to fit into one message. */
  private static final int EXCERPT_BYTES = 384 * 1024;

  /** An excerpt also ends after this much of the log, so that a busy device answers in time. */
  private static final int READ_BYTES = 4 << 20;

  private static final String UNREADABLE =
      "files were moved away or damaged; put archives back into log/archive, and run 'countersign audit verify' there";

  private final Ring ring;
  private final LogQuestion question;
  private final List<LogExcerpt.Vote> votes = new ArrayList<>();
  private final List<LogExcerpt.Use> uses = new ArrayList<>();
  private final List<LogExcerpt.Seal> seals = new ArrayList<>();
  private final List<HeadStatement> witnessed = new ArrayList<>();
  private final List<LogExcerpt.Gap> gaps = new ArrayList<>();
  private final Set<String> unwanted = new HashSet<>();
  private final Set<String> otherVotes = new HashSet<>();
  private LogQuestion.Position position;
  private boolean rolledBack;
  private long size;

  private ExcerptReader(Ring ring, LogQuestion question) {
    this.ring = ring;
    this.question = question;
    this.position = question.after();
  }

  /**
   * Returns the next stretch of one segment.
   *
   * @param head the log's head, taken from memory after the question arrived
   */
  public static LogExcerpt read(LogStore store, LogHead head, Ring ring, LogQuestion question)
      throws IOException {
    ExcerptReader reader = new ExcerptReader(ring, question);
    if (reader.isAt(head) || reader.scan(store, head)) {
      return reader.excerpt(reader.isAt(head));
    }
    return new ExcerptReader(ring, question).skip(store);
  }

  private boolean isAt(LogHead head) {
    return position.n() == head.n() && position.hash().equals(head.hash());
  }

  private LogExcerpt excerpt(boolean last) {
    return new LogExcerpt(
        question,
        ring.sequence(),
        votes,
        otherVotes.stream().map(LogExcerpt::tag).sorted().toList(),
        uses,
        seals,
        witnessed,
        gaps,
        position,
        last);
  }

  /** Passes over the rest of a segment. The next segment's first link shows any loss. */
  private LogExcerpt skip(LogStore store) throws IOException {
    Optional<Integer> next =
        store.segments().stream().filter(number -> number > position.segment()).findFirst();
    if (next.isPresent()) {
      position = position.startOf(next.get());
    } else {
      gap(SigningRequest.LAST_SECOND, UNREADABLE);
    }
    return excerpt(next.isEmpty());
  }

  /** Returns false if nothing is left of the segment, or the stretch is not as it was written. */
  private boolean scan(LogStore store, LogHead head) {
    long offset = position.offset();
    String link = position.hash();
    try (BufferedReader in =
        new BufferedReader(
            new InputStreamReader(
                store.read(position.segment(), offset), StandardCharsets.ISO_8859_1))) {
      LogRecord entry = null;
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        entry = LogRecord.ofLine(line);
        long at = entry.at().getEpochSecond();
        if (!entry.prev().equals(link)) {
          if (offset > 0) {
            return false;
          }
          gap(at, UNREADABLE);
        }
        link = Octets.of(line.getBytes(StandardCharsets.ISO_8859_1)).sha256().hex();
        offset += line.length() + 1;
        take(entry, at);
        if (entry.kind().equals("seal")) {
          sealed(new LogQuestion.Position(position.segment(), offset, entry.n(), link, at));
          if (entry.n() >= head.n() || isFull()) {
            return isOwnSeal(entry);
          }
        }
      }
      position = position.startOf(position.segment() + 1);
      return entry != null && isOwnSeal(entry);
    } catch (IOException | IllegalArgumentException | EvidenceException reportedAsGap) {
      return false;
    }
  }

  private boolean isFull() {
    return size + 70L * otherVotes.size() >= EXCERPT_BYTES
        || position.offset() - question.after().offset() >= READ_BYTES;
  }

  private void sealed(LogQuestion.Position seal) {
    position = seal;
    seals.add(
        new LogExcerpt.Seal(seal.n(), seal.hash().substring(0, LogQuestion.DIGITS), seal.at()));
    size += 60;
    if (rolledBack) {
      gaps.add(new LogExcerpt.Gap(0, seal.at(), "the log was rolled back"));
      rolledBack = false;
    }
  }

  private boolean isOwnSeal(LogRecord seal) {
    Ring.Party self = ring.party(question.device()).orElseThrow();
    Octets signed =
        new Enc()
            .text("countersign/log")
            .octets(Octets.ofHex(self.serial()))
            .octets(ByteBuffer.allocate(Long.BYTES).putLong(seal.n()).array())
            .octets(Octets.ofHex(seal.prev()))
            .octets(ByteBuffer.allocate(Long.BYTES).putLong(seal.at().toEpochMilli()).array())
            .toOctets();
    return seal.kind().equals("seal")
        && self.verify(signed.toByteArray(), Base64.getUrlDecoder().decode(seal.text("seal")));
  }

  private void gap(long to, String cause) {
    gaps.add(new LogExcerpt.Gap(Math.min(position.at(), to), Math.max(position.at(), to), cause));
  }

  private void take(LogRecord entry, long at) {
    String id = entry.request().orElse("");
    switch (entry.kind()) {
      case EventWriter.VOTE -> vote(entry, id);
      case EventWriter.HANDOUT, EventWriter.HOP_START -> {
        List<String> entries = EventReader.entries(entry);
        (entries.isEmpty() ? List.of(id) : entries).forEach(one -> use(one, at));
      }
      // Only a coordinator's word could show that a restore lost nothing.
      case Restoration.RESTORED -> gap(at, "the device was restored from a backup");
      // The loss of a restore is accepted in the batch that finds it, and has its own gap.
      case Rollback.FOUND -> rolledBack = true;
      case Rollback.ACCEPTED -> rolledBack = false;
      default -> {
        for (HeadStatement head : HeadWitness.statements(entry)) {
          if (has(head.node(), Role.DEVICE)) {
            witnessed.add(head);
            size += 280;
          }
        }
      }
    }
  }

  private void use(String id, long at) {
    otherVotes.remove(id);
    if (!unwanted.contains(id)) {
      uses.add(new LogExcerpt.Use(LogExcerpt.tag(id), at));
      size += 100;
    }
  }

  /** Lists a vote for a slice as one for each of its entries. */
  private void vote(LogRecord entry, String id) {
    SigningRequest request = SignedRequest.again(entry.text("signed"));
    List<Slice.Line> lines = EventReader.entries(entry).stream().map(Slice.Line::parse).toList();
    String mandate = entry.has("mandate") ? entry.text("mandate") : "";
    String under = mandate.isEmpty() ? "" : JobRequests.parse(mandate).payloadSha256().hex();
    boolean granted =
        !mandate.isEmpty() && RequestKind.of(SignedRequest.again(mandate)) == RequestKind.GRANT;
    List<String> approvers =
        entry.texts("approvals").stream().map(SignedApproval::agentOf).toList();
    for (Slice.Line one :
        lines.isEmpty() ? List.of(Slice.Line.of(Octets.ofHex(id), request)) : lines) {
      if (isWanted(request, one.digest())) {
        var listed =
            new LogExcerpt.Request(
                one.id(),
                request.key(),
                one.purpose(),
                request.requester(),
                one.name(),
                one.digest(),
                one.fileSha256(),
                under,
                granted);
        votes.add(new LogExcerpt.Vote(listed, approvers));
        size += 500 + 6L * one.name().length() + 35L * approvers.size();
      } else {
        unwanted.add(one.id());
        otherVotes.add(one.id());
      }
    }
  }

  /** Filters by the request's validity, because a share may be used long after the vote. */
  private boolean isWanted(SigningRequest request, String digest) {
    return question.keys().contains(request.key())
        && (question.requester().isEmpty() || question.requester().equals(request.requester()))
        && !has(request.requester(), Role.COORDINATOR)
        && (question.digests().isEmpty()
            || question.digests().stream().anyMatch(digest::startsWith))
        && request.notBefore() - SignedRequest.CLOCK_SKEW_SECONDS <= question.until()
        && request.notAfter() + SignedRequest.CLOCK_SKEW_SECONDS >= question.since();
  }

  private boolean has(String party, Role role) {
    return ring.party(party).filter(one -> one.role() == role).isPresent();
  }
}
