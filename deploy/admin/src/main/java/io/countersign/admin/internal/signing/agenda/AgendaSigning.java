package io.countersign.admin.internal.signing.agenda;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.RequestProgress;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.ListSigning;
import io.countersign.admin.internal.signing.openpgp.CertificateFiles;
import io.countersign.admin.internal.signing.openpgp.KeyRequests;
import io.countersign.admin.internal.signing.openpgp.OwnCertificate;
import io.countersign.client.Outcome;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.Patience;
import io.countersign.client.internal.ReleaseRequests;
import io.countersign.client.internal.Reply;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Has the ring sign an agenda, for {@code countersign key meeting sign}. An agenda is a file that
 * lists what the holders of a ring of laptops sign when they meet: changes of an OpenPGP key,
 * certifications of other keys, and a CRL.
 *
 * <p>Each key's signatures are one request, a batch. The batches are joined, so a holder approves
 * all at once, and nothing is signed until all are approved. They are kept beside the agenda until
 * their results are written, and the same call resumes them.
 */
public final class AgendaSigning {
  private final SigningSession session;
  private final Agenda agenda;
  private final List<AgendaPart> parts;
  private final List<Path> written = new ArrayList<>();

  /** Takes the approval of the holder who runs the command. */
  @FunctionalInterface
  public interface OwnApproval {
    /**
     * Shows the sheet of the agenda that has this request, and approves it if the holder agrees.
     */
    void give(String request) throws IOException, InterruptedException;
  }

  /** Supplies the directory for the results, once there are some to write. */
  @FunctionalInterface
  public interface Destination {
    Path folder() throws IOException;
  }

  /**
   * The state of an agenda.
   *
   * @param reply is that of the batch with the worst outcome, so it is done only if all are
   * @param files those that were written. They may be some of all, if one key's batch has failed
   */
  public record Result(Reply reply, List<Path> files) {}

  private AgendaSigning(SigningSession session, Agenda agenda, List<AgendaPart> parts) {
    this.session = session;
    this.agenda = agenda;
    this.parts = parts;
  }

  /** Asks or resumes, waits, and writes the results. */
  public static Result run(
      SigningSession session,
      Agenda agenda,
      OwnApproval approval,
      Patience patience,
      Destination results)
      throws IOException, InterruptedException {
    AgendaCheck.requireCrlKey(agenda, session.ring());
    List<AgendaPart> parts = new ArrayList<>();
    if (agenda.published().isPresent()) {
      OwnCertificate own = OwnCertificate.read(session, agenda.published().get());
      KeyRequests requests = new KeyRequests(session, SigningOptions.DEFAULT, Duration.ZERO);
      parts.add(new OpenPgpPart(agenda, session, own, requests.algorithm(own.key())));
    }
    agenda.crl().ifPresent(crl -> parts.add(new CrlPart(agenda, crl, session)));
    return new AgendaSigning(session, agenda, parts).sign(approval, patience, results);
  }

  private Result sign(OwnApproval approval, Patience patience, Destination results)
      throws IOException, InterruptedException {
    ReleaseRequests requests = open();
    List<Reply> replies = new ArrayList<>(approved(requests, approval, patience));
    boolean allApproved = replies.stream().allMatch(Reply::isDone);
    for (int i = 0; i < replies.size(); i++) {
      // An interrupted run may have had one batch signed, before another was cancelled.
      if (allApproved || (replies.get(i).isDone() && hasEnded(replies.get(i)))) {
        replies.set(i, collect(parts.get(i), requests.batches().get(i), patience, results));
      }
    }
    Reply worst = Collections.min(replies, Comparator.comparingInt(ListSigning::rank));
    if (worst.isDone()) {
      requests.forget();
    } else if (worst.outcome() == Outcome.REFUSED) {
      requests.withdraw();
    } else {
      say("the agenda is kept in " + agenda.pending());
    }
    return new Result(worst, List.copyOf(written));
  }

  /** Submits the batches, takes the asker's approval, and waits for the others'. */
  private List<Reply> approved(ReleaseRequests requests, OwnApproval approval, Patience patience)
      throws IOException, InterruptedException {
    Map<String, Consumer<Answer>> reporters = new HashMap<>();
    Function<String, Consumer<Answer>> progress =
        key ->
            reporters.computeIfAbsent(
                key, _ -> new RequestProgress(line -> say("key " + key + ": " + line.strip())));
    List<Reply> replies = requests.approval(Duration.ZERO, progress);
    Optional<Reply> open = replies.stream().filter(one -> !hasEnded(one)).findFirst();
    if (open.isEmpty() || replies.stream().anyMatch(one -> one.answer().hasFailed())) {
      return replies;
    }
    try {
      approval.give(open.get().id());
    } catch (IOException | RuntimeException notGiven) {
      // Withdraw a new agenda, or the others could sign what the asker has rejected. Keep a
      // resumed one, because it may have approvals already.
      if (requests.isResumed()) {
        sayStaysOpen(open.get());
      } else {
        requests.withdraw();
        say("the agenda is withdrawn");
      }
      throw notGiven;
    } catch (InterruptedException interrupted) {
      // An interruption is no rejection, and the same call resumes the agenda.
      sayStaysOpen(open.get());
      throw interrupted;
    }
    return requests.approval(patience.remaining(), progress);
  }

  private void sayStaysOpen(Reply batch) {
    say(
        "the agenda stays open. To end it, run 'countersign request cancel %s'"
            .formatted(batch.id()));
  }

  private static boolean hasEnded(Reply batch) {
    return batch.answer().status().hasEnded();
  }

  private ReleaseRequests open() throws IOException, InterruptedException {
    Map<String, String> inputs = inputs();
    ReleaseRequests.Plan plan =
        new ReleaseRequests.Plan(
            ReleasePart.Kind.AGENDA,
            parts.stream()
                .map(part -> new ReleaseRequests.Part(part.key(), () -> inputs, part::prepare))
                .toList(),
            /* after= */ "",
            SigningOptions.DEFAULT,
            agenda.pending(),
            "batch");
    if (ReleaseRequests.dropFailed(session.access(), plan)) {
      say("the agenda that was asked for before has ended unsigned, and is dropped");
    }
    return ReleaseRequests.open(session.access(), plan);
  }

  /**
   * Returns the hash of the agenda and of each file that it names. Their names are relative to the
   * agenda, so that a run from another directory resumes. A missing file is left to its item, which
   * reports it with its line.
   */
  private Map<String, String> inputs() throws IOException {
    Path directory = agenda.file().toAbsolutePath().resolveSibling("");
    Map<String, String> hashes = new HashMap<>();
    for (Path file : agenda.files()) {
      if (Files.isRegularFile(file)) {
        hashes.put(
            directory.relativize(file.toAbsolutePath()).toString(),
            Octets.of(CertificateFiles.read(file)).sha256().hex());
      }
    }
    return hashes;
  }

  /** Has an approved batch signed, and writes its results if every entry is. */
  private Reply collect(
      AgendaPart part, ReleaseRequests.Asked batch, Patience patience, Destination results)
      throws IOException, InterruptedException {
    Reply reply =
        Batches.run(
                session.access(), batch.request(), batch.entries(), patience.remaining(), _ -> {})
            .verified(session.key(part.key()).verificationKey(), batch.entries());
    if (reply.isDone()) {
      List<Octets> values = reply.answers().stream().map(Answer::signature).toList();
      written.addAll(part.write(batch.items(), values, results.folder()));
    }
    return reply;
  }

  /** Returns a file for a result. A repeated run, or a later agenda of the meeting, replaces it. */
  static OutputFile output(Path file) {
    return OutputFile.of(
        file.toAbsolutePath().toString(), OutputFile.Existing.forced(/* force= */ true), List.of());
  }

  private void say(String line) {
    session.listener().progress(line);
  }
}
