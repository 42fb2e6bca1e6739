package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.FileTasks;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.RequestProgress;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.Outcome;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.BatchItems;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.PreparedRequest;
import io.countersign.client.internal.ReleaseRequests;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;

/**
 * Signs all files of a {@link SigningList} as one release. The first call asks for approval; the
 * same call, repeated later, collects the signatures.
 */
public final class ListSigning {
  private static final int MOST_WRITES = 64;

  private final SigningSession session;
  private final ListedFiles files;
  private final ListedJobs jobs;
  private final SigningOptions options;
  private final boolean force;
  private final Map<ListedFiles.Item, SeveralFiles.Entry> results = new HashMap<>();

  /** The first signatures of a format that signs each again, with a comment. */
  private final Map<ListedFiles.Item, FirstHalf> halves = new HashMap<>();

  /** The files that are being written, oldest first. */
  private final Deque<Write> writes = new ArrayDeque<>();

  private final Workers workers = new Workers();
  private final ListEvidenceWriter evidence;
  private int written;

  private record Write(ListedFiles.Item item, Future<Reply> result) {}

  private record FirstHalf(Prepared prepared, Reply signed) {}

  /** A batch, with the state that was seen last. */
  public record BatchState(String key, String id, String state) {}

  /**
   * The state of a release.
   *
   * @param batches those that people have yet to approve, or else the release's
   * @param files in the order of {@link ListedFiles#all}; empty if an earlier run wrote them all
   */
  public record Result(String release, List<BatchState> batches, List<SeveralFiles.Entry> files) {}

  /**
   * Checks the keys, the certificates and the destinations.
   *
   * @param force true to replace existing results
   * @param inputs further files that the command reads, which no result may replace
   */
  public ListSigning(
      SigningSession session,
      ListedFiles files,
      SigningOptions options,
      boolean force,
      List<Path> inputs)
      throws InterruptedException {
    this.session = session;
    this.files = files;
    this.options = options;
    this.force = force;
    this.jobs = new ListedJobs(session, files, force, inputs);
    this.evidence = new ListEvidenceWriter(files, inputs, this::say);
  }

  /** Asks or resumes, waits, and writes each result with its evidence. Call it once. */
  public Result run(Duration wait) throws IOException, InterruptedException {
    jobs.retryUntil(Deadline.after(wait));
    try (workers) {
      return sign(wait);
    }
  }

  private Result sign(Duration wait) throws IOException, InterruptedException {
    String after = previousRound();
    List<ReleaseRequests.Part> parts = new ArrayList<>();
    files
        .byKey()
        .forEach((key, items) -> parts.add(part(items, time -> jobs.prepare(items, time))));
    ReleaseRequests.Plan plan = plan(parts, after, options, "batch");
    if (ReleaseRequests.dropFailed(session.access(), plan)) {
      say("the release that was asked for before has ended unsigned, and is dropped");
    }
    ListedJobs.requireCollectable(files.list());
    Optional<Result> finished = finished(after);
    if (finished.isPresent()) {
      return finished.get();
    }
    jobs.requireBeforeAsking();
    VerifiedEvidence.requireAvailable(session);
    if (!Files.exists(files.list().pending()) && (force || !hasReceipt(after))) {
      jobs.requireAskable();
    }
    List<OutputFile> receipts = files.list().receipt().outputs();
    files
        .byKey()
        .forEach(
            (key, items) -> say("key " + key + ": checking " + items.size() + " to be signed"));
    ReleaseRequests release = ReleaseRequests.open(session.access(), plan);
    if (!release.isResumed() && !files.list().signedPaths()) {
      throw new AdminException(
          Reason.LOCAL,
          files
              .list()
              .about(
                  "nobody is asked: 'signed-paths = false' is only for a release that was asked for without paths: remove it"));
    }
    jobs.requireWritable(release.isResumed());
    Deadline end = Deadline.after(session.access().coordinators().allow(wait));
    List<BatchState> batches;
    try {
      batches = round(release, List.copyOf(files.byKey().values()), end);
      if (!halves.isEmpty()) {
        batches = comments(release, end).orElse(batches);
      }
    } finally {
      evidence.finish();
    }
    if (written == files.count()) {
      String line = receipt(release.id(), after, SignedPath::composed) + "\n";
      for (OutputFile receipt : receipts) {
        receipt.write(Octets.of(line.getBytes(StandardCharsets.UTF_8)));
      }
    }
    if (hasEnded()) {
      release.forget();
    } else {
      say("the release is kept in " + files.list().pending());
    }
    return new Result(release.id(), batches, files.all().stream().map(this::result).toList());
  }

  private String previousRound() throws IOException {
    Optional<ListReceipt> receipt = files.list().after();
    return receipt.isEmpty() ? "" : receipt.get().release(files.list());
  }

  /** Returns the release's id, then a digest of what it was made from. */
  private String receipt(String release, String after, UnaryOperator<String> spelling)
      throws IOException {
    String inputs = ListedJobs.digest(jobs.digests(files.all(), spelling));
    return release + " " + ListedJobs.digest(Map.of("inputs", inputs, "after", after));
  }

  /** Returns true if a release of these inputs was finished. Release 0.7.0 composed no accents. */
  private boolean hasReceipt(String after) throws IOException {
    String receipt = files.list().receipt().read();
    String id = receipt.split(" ", 2)[0];
    return !receipt.isEmpty()
        && (receipt.equals(receipt(id, after, SignedPath::composed))
            || receipt.equals(receipt(id, after, UnaryOperator.identity())));
  }

  /**
   * Returns the release that an earlier run has collected, if all of it still verifies. Force signs
   * such a release again only to add time stamps.
   */
  private Optional<Result> finished(String after) throws IOException, InterruptedException {
    if (Files.exists(files.list().pending())
        || !hasReceipt(after)
        || (force && jobs.lacksTimestamps())) {
      return Optional.empty();
    }
    String id = files.list().receipt().release(files.list());
    ListVerification.Result found = verification().signatures();
    if (found.failure().isPresent() || !found.release().equals(id)) {
      return Optional.empty();
    }
    evidence.restore(found.evidence());
    List<BatchState> batches =
        found.batches().stream()
            .map(one -> new BatchState(one.request().key(), one.id().hex(), "completed"))
            .toList();
    return Optional.of(new Result(id, batches, List.of()));
  }

  private ListVerification verification() {
    return new ListVerification(files, TrustAnchor.of(session.ring().genesis()), Demands.NONE);
  }

  private ReleaseRequests.Part part(
      List<ListedFiles.Item> items, PreparedRequest.Preparation preparation) {
    return new ReleaseRequests.Part(
        items.get(0).rule().key(), () -> jobs.digests(items), preparation);
  }

  private ReleaseRequests.Plan plan(
      List<ReleaseRequests.Part> parts, String after, SigningOptions terms, String prefix) {
    Path folder = Path.of(OutputFile.derived(files.list().pending().toString()));
    return new ReleaseRequests.Plan(parts, after, terms, folder, prefix);
  }

  /** Waits for every batch's approval, and only then has any entry signed. */
  private List<BatchState> round(
      ReleaseRequests release, List<List<ListedFiles.Item>> items, Deadline end)
      throws IOException, InterruptedException {
    List<Reply> replies =
        release.approval(
            end.remaining(),
            key -> new RequestProgress(line -> say("key " + key + ": " + line.strip())));
    Optional<Reply> obstacle =
        replies.stream()
            .filter(one -> !one.isDone())
            .min(Comparator.comparingInt(ListSigning::rank));
    if (obstacle.isEmpty()) {
      jobs.requireBeforeWriting();
    }
    List<BatchState> states = new ArrayList<>();
    for (int i = 0; i < replies.size(); i++) {
      ReleaseRequests.Asked batch = release.batches().get(i);
      RequestStatus status = replies.get(i).answer().status();
      String state = status.state();
      if (obstacle.isEmpty()) {
        state = collect(batch, items.get(i), end);
      } else {
        items.get(i).forEach(item -> note(item, obstacle.get()));
        if (obstacle.get().outcome() == Outcome.REFUSED && !status.hasEnded()) {
          state = "refused"; // The batch has been cancelled since.
        }
      }
      states.add(new BatchState(batch.key(), status.id(), state));
    }
    settle(0);
    return states;
  }

  /** Orders obstacles, so that a person's refusal is reported and not a cancellation after it. */
  public static int rank(Reply reply) {
    if (reply.isDone()) {
      return 4;
    }
    if (reply.outcome() == Outcome.REFUSED) {
      return RequestOutcomes.view(reply.answer()).people().declined().isEmpty() ? 1 : 0;
    }
    return reply.outcome() == Outcome.PENDING ? 3 : 2;
  }

  /** Has the entries of an approved batch signed, and returns the batch's state. */
  private String collect(ReleaseRequests.Asked batch, List<ListedFiles.Item> items, Deadline end)
      throws InterruptedException {
    BatchItems entries =
        new BatchItems(batch.items(), (slot, item) -> jobs.of(items.get(slot)).content(item));
    Batches.Result result =
        Batches.run(
            session.access(),
            batch.request(),
            entries,
            end.remaining(),
            seen -> {},
            (slot, use) -> deliver(items.get(slot), entries.restored(slot), use));
    for (int slot = 0; slot < items.size(); slot++) {
      if (result.uses().get(slot).isEmpty()) {
        note(items.get(slot), Reply.of(result.parent(), /* done= */ false));
      }
    }
    return result.allSigned() ? "completed" : result.parent().status().state();
  }

  private void deliver(ListedFiles.Item item, Prepared prepared, Answer use)
      throws InterruptedException {
    FirstHalf first = halves.get(item);
    boolean commented = prepared.state().containsKey(Prepared.COMMENT);
    if (use.isSigned() && first == null && !commented) {
      write(item, prepared, Reply.of(use, /* done= */ true)); // Its evidence verifies it.
      return;
    }
    Reply reply = verified(item, prepared, use);
    if (!reply.isDone()) {
      note(item, reply);
    } else if (first != null) {
      write(item, first.prepared(), new Reply(Outcome.DONE, List.of(first.signed().answer(), use)));
    } else {
      halves.put(item, new FirstHalf(prepared, reply));
    }
  }

  private Reply verified(ListedFiles.Item item, Prepared prepared, Answer use) {
    return Reply.verified(
        use, session.key(item.rule().key()).verificationKey(), prepared.toBeSigned());
  }

  /** A large file may take much of the heap, and a time-stamp authority may limit its rate. */
  private void write(ListedFiles.Item item, Prepared prepared, Reply signed)
      throws InterruptedException {
    boolean alone =
        item.input().toFile().length() > Workers.SMALL_BYTES
            || item.rule().option(FormatOptions.TIMESTAMP_URL).isPresent();
    writes.add(new Write(item, workers.start(() -> writeProven(item, prepared, signed))));
    settle(alone ? 0 : MOST_WRITES);
  }

  /** Verifies a signature by its evidence, and stores both, on a worker's thread. */
  private Reply writeProven(ListedFiles.Item item, Prepared prepared, Reply signed)
      throws IOException, InterruptedException {
    SplitEvidence found;
    try {
      found = VerifiedEvidence.fetch(session, prepared.toBeSigned(), signed).split();
    } catch (AdminException e) {
      Reply reply = verified(item, prepared, signed.answer());
      if (reply.isDone()) {
        throw e;
      }
      return reply;
    }
    boolean kept = !force && Files.exists(item.result());
    jobs.of(item).attach(prepared, signed);
    // A job keeps any good signature of its input, which may be that of another release.
    if (kept && !fits(item, found)) {
      throw new AdminException(
          Reason.LOCAL, item.result() + " is from another request: replace it with --force");
    }
    evidence.add(item, found);
    return signed;
  }

  /** Verifies one result at a time, since a large one may take much of the heap. */
  private synchronized boolean fits(ListedFiles.Item item, SplitEvidence found) throws IOException {
    return verification()
        .check(item, found, session.evidenceFetcher().records(session))
        .failure()
        .isEmpty();
  }

  /** Reports the files that are written, and waits until at most so many are left. */
  private void settle(int most) throws InterruptedException {
    while (writes.size() > most || (!writes.isEmpty() && writes.element().result().isDone())) {
      Write oldest = writes.remove();
      ListedFiles.Item item = oldest.item();
      try {
        Reply reply = FileTasks.await(oldest.result());
        note(item, reply);
        if (reply.isDone()) {
          say(
              "signed "
                  + ++written
                  + " of "
                  + files.count()
                  + ": "
                  + SafeText.line(item.result().toString()));
        }
      } catch (IOException | AdminException | FormatException | ClientException | ApiException e) {
        results.put(item, new SeveralFiles.Failed(jobs.of(item), e));
      }
    }
  }

  /** Has the comments signed as a second release, and returns its batches if it is unfinished. */
  private Optional<List<BatchState>> comments(ReleaseRequests first, Deadline end)
      throws IOException, InterruptedException {
    for (SeveralFiles.Entry entry : List.copyOf(results.values())) {
      if (entry instanceof SeveralFiles.Answered open && !open.reply().isDone()) {
        // The second release must have the same entries in every run.
        halves.keySet().forEach(item -> note(item, open.reply()));
        return Optional.empty();
      }
    }
    say("minisign's trusted comments need a second approval");
    List<List<ListedFiles.Item>> items =
        files.byKey().values().stream()
            .map(all -> all.stream().filter(halves::containsKey).toList())
            .filter(some -> !some.isEmpty())
            .toList();
    SigningRequest asked = first.batches().get(0).request().request();
    ReleaseRequests.Plan plan =
        plan(
            items.stream()
                .map(some -> part(some, time -> some.stream().map(this::comment).toList()))
                .toList(),
            first.id(),
            options
                .withNote(asked.note())
                .withValidity(Duration.ofSeconds(asked.notAfter() - asked.notBefore())),
            "comments");
    ReleaseRequests second = ReleaseRequests.open(session.access(), plan);
    List<BatchState> batches = round(second, items, end);
    if (hasEnded()) {
      second.forget();
    }
    return written == files.count() ? Optional.empty() : Optional.of(batches);
  }

  private Prepared comment(ListedFiles.Item item) {
    FirstHalf half = Objects.requireNonNull(halves.get(item));
    return new Prepared(half.prepared().comment(half.signed().signature()));
  }

  private boolean hasEnded() {
    return files.all().stream().map(this::result).allMatch(SeveralFiles.Entry::hasEnded);
  }

  private SeveralFiles.Entry result(ListedFiles.Item item) {
    return Objects.requireNonNull(results.get(item));
  }

  private void note(ListedFiles.Item item, Reply reply) {
    results.put(item, new SeveralFiles.Answered(jobs.of(item), reply));
  }

  private void say(String line) {
    session.listener().progress(line);
  }
}
