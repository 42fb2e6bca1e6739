package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Makes and submits the batches of a release, one for each key, bound together as {@link
 * ReleasePart} says. An agenda is asked for in the same way. They are stored before any is sent,
 * and a refusal of one cancels the others.
 */
public final class ReleaseRequests {
  /** The time spent on one batch before the next is looked at, which may have been refused. */
  private static final Duration TURN = Duration.ofSeconds(10);

  private final RingAccess access;
  private final Plan plan;
  private final List<Asked> batches;
  private final boolean resumed;
  private boolean stored;

  /** The files of one key. A later run must have the same inputs. */
  public record Part(
      String key, PreparedRequest.Inputs inputs, PreparedRequest.Preparation preparation) {}

  /**
   * A release to ask for.
   *
   * @param folder takes a {@link PendingFile} for each part, whose name begins with {@code prefix}
   * @param after the id of the previous round, or empty
   */
  public record Plan(
      ReleasePart.Kind kind,
      List<Part> parts,
      String after,
      SigningOptions options,
      Path folder,
      String prefix) {
    /** Plans a release of files. */
    public Plan(
        List<Part> parts, String after, SigningOptions options, Path folder, String prefix) {
      this(ReleasePart.Kind.RELEASE, parts, after, options, folder, prefix);
    }

    Path file(int part) {
      return folder.resolve(prefix + "-" + (part + 1));
    }
  }

  /** A batch with its entries. */
  public record Asked(SignedRequest request, List<Prepared> items) {
    public List<ToBeSigned> entries() {
      return items.stream().map(Prepared::toBeSigned).toList();
    }

    public String key() {
      return request.request().key();
    }
  }

  private ReleaseRequests(RingAccess access, Plan plan, List<Asked> batches, boolean resumed) {
    this.access = access;
    this.plan = plan;
    this.batches = batches;
    this.resumed = resumed;
  }

  /**
   * Returns the stored release, or the one that an earlier job of this CI run asked for, or a new
   * one. Nothing is stored or sent yet.
   *
   * @throws FormatException of kind {@code CHANGED} if the stored one is for other inputs
   */
  public static ReleaseRequests open(RingAccess access, Plan plan)
      throws IOException, InterruptedException {
    if (Files.exists(plan.file(0))) {
      return new ReleaseRequests(access, plan, stored(access, plan), /* resumed= */ true);
    }
    access.pending().renewToken();
    List<Asked> made = make(access, plan, Instant.now().getEpochSecond());
    Optional<List<Asked>> earlier =
        access.pending().areOfJob() ? ofRun(access, plan, made) : Optional.empty();
    return new ReleaseRequests(access, plan, earlier.orElse(made), earlier.isPresent());
  }

  /**
   * Removes a stored release that is for other inputs and has failed, and cancels what is left of
   * it. With the same inputs it stays, so that the requester learns why it failed.
   *
   * @return true if it was removed
   */
  public static boolean dropFailed(RingAccess access, Plan plan)
      throws IOException, InterruptedException {
    if (!Files.exists(plan.file(0)) || !isChanged(access, plan)) {
      return false;
    }
    Map<Path, PendingFile> all = new TreeMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(plan.folder(), "[a-z]*-{?,??}")) {
      for (Path file : files) {
        PendingFile.read(file).ifPresent(stored -> all.put(file, stored));
      }
    }
    boolean failed = false;
    for (PendingFile stored : all.values()) {
      failed |= access.submitter().hasFailed(stored);
    }
    if (!failed) {
      return false;
    }
    for (PendingFile stored : all.values()) {
      cancel(access, access.submitter().find(stored.id()).stream().toList());
    }
    for (Path file : all.keySet()) {
      Files.delete(file);
    }
    deleteIfEmpty(plan.folder());
    return true;
  }

  private static boolean isChanged(RingAccess access, Plan plan) throws IOException {
    try {
      stored(access, plan);
      return false;
    } catch (FormatException otherInputsOrKeys) {
      return true;
    }
  }

  private static List<Asked> stored(RingAccess access, Plan plan) throws IOException {
    List<Asked> found = new ArrayList<>();
    for (Part part : plan.parts()) {
      Path path = plan.file(found.size());
      PendingFile file = PendingFile.read(path).orElseThrow(() -> changed("the set of keys", plan));
      Map<String, String> now = part.inputs().byName();
      Set<String> names = new TreeSet<>(now.keySet());
      names.addAll(file.subject().keySet());
      for (String name : names) {
        if (!Objects.equals(now.get(name), file.subject().get(name))) {
          throw changed(
              Name.printable(name)
                  + (plan.kind() == ReleasePart.Kind.RELEASE ? ", or its rule," : ""),
              plan);
        }
      }
      SignedRequest request =
          file.verifiedRequest(access.ring(), access.requester(), part.key(), path);
      if (!Notes.resumes(plan.options().note(), request.request())) {
        throw changed("the note", plan);
      }
      found.add(new Asked(request, file.items()));
    }
    try {
      SignedRequest first = ReleasePart.whole(requests(found)).get(0);
      if (!place(first).after().equals(plan.after())) {
        throw changed("the previous round", plan);
      }
    } catch (EvidenceException e) {
      throw changed("the set of keys", plan);
    }
    return found;
  }

  private static FormatException changed(String what, Plan plan) {
    return new FormatException(
        FormatException.Kind.CHANGED,
        "%s changed since the %s was asked for: restore it. To ask again, end the %<s with 'countersign request cancel ID', or delete %s if it is signed"
            .formatted(what, plan.kind().word(), plan.folder()));
  }

  /** Makes batches that begin at their signing time, so that a re-run can make the same bytes. */
  private static List<Asked> make(RingAccess access, Plan plan, long time)
      throws IOException, InterruptedException {
    List<Asked> drafts = new ArrayList<>();
    for (Part part : plan.parts()) {
      List<Prepared> items = part.preparation().prepare(Instant.ofEpochSecond(time));
      drafts.add(batch(access, plan, part.key(), items, "draft", time));
    }
    String id = ReleasePart.id(requests(drafts), plan.after());
    List<Asked> named = new ArrayList<>();
    for (Asked draft : drafts) {
      String name =
          new ReleasePart(plan.kind(), id, named.size() + 1, drafts.size(), plan.after()).name();
      named.add(batch(access, plan, draft.key(), draft.items(), name, time));
    }
    return named;
  }

  private static Asked batch(
      RingAccess access, Plan plan, String key, List<Prepared> items, String name, long time) {
    List<ToBeSigned> entries = items.stream().map(Prepared::toBeSigned).toList();
    Octets list = list(plan.kind(), key, entries, access.takesSubjects());
    ToBeSigned bytes =
        ToBeSigned.of(name, Batch.PURPOSE, entries.get(0).algorithm(), list.toByteArray());
    SignedRequest request = access.pending().create(access.spec(key, bytes, plan.options()), time);
    Batches.requireBatchRule(request, list, entries);
    return new Asked(request, items);
  }

  /**
   * Returns the list of a key's batch.
   *
   * @throws FormatException if it is too long
   */
  public static Octets list(
      ReleasePart.Kind kind, String key, List<ToBeSigned> entries, boolean subjects) {
    Octets list = Batches.releaseList(entries, subjects);
    if (list.length() > Mandate.MAX_BYTES) {
      throw new FormatException(
          "the batch for key %s exceeds 1 MiB: move some %s; %s"
              .formatted(
                  key,
                  kind == ReleasePart.Kind.RELEASE
                      ? "files to another list"
                      : "keys to a second agenda",
                  Batches.room(entries.size(), list.length())));
    }
    return list;
  }

  /** Finds the run's release of the same files, unless it has expired or was cancelled. */
  private static Optional<List<Asked>> ofRun(RingAccess access, Plan plan, List<Asked> made)
      throws IOException, InterruptedException {
    Map<String, List<EarlierRequests.Found>> releases = new LinkedHashMap<>();
    for (Asked batch : made) {
      for (EarlierRequests.Found one : new EarlierRequests(access).all(batch.request().request())) {
        ReleasePart.of(one.signed().request())
            .filter(part -> part.count() == made.size() && part.after().equals(plan.after()))
            .ifPresent(
                part -> releases.computeIfAbsent(part.release(), id -> new ArrayList<>()).add(one));
      }
    }
    for (List<EarlierRequests.Found> parts : releases.values()) {
      SigningRequest first = parts.get(0).signed().request();
      boolean stands =
          parts.stream().allMatch(EarlierRequests.Found::stands)
              || parts.stream().anyMatch(EarlierRequests.Found::refused);
      if (stands && parts.size() == made.size() && Notes.resumes(plan.options().note(), first)) {
        List<Asked> again = make(access, plan, first.notBefore());
        List<Asked> same =
            IntStream.range(0, parts.size())
                .filter(i -> hasSameList(parts.get(i).signed(), again.get(i).request()))
                .mapToObj(i -> new Asked(parts.get(i).signed(), again.get(i).items()))
                .toList();
        if (same.size() == made.size()) {
          return Optional.of(same);
        }
      }
    }
    return Optional.empty();
  }

  private static boolean hasSameList(SignedRequest one, SignedRequest other) {
    return one.request().key().equals(other.request().key())
        && one.request().digest().equals(other.request().digest());
  }

  private static List<SignedRequest> requests(List<Asked> batches) {
    return batches.stream().map(Asked::request).toList();
  }

  private static ReleasePart place(SignedRequest batch) {
    return ReleasePart.of(batch.request()).orElseThrow();
  }

  public String id() {
    return place(batches.get(0).request()).release();
  }

  public List<Asked> batches() {
    return batches;
  }

  /** Returns true if an earlier run asked for this release. */
  public boolean isResumed() {
    return resumed;
  }

  /**
   * Stores and submits every batch, and waits until all are approved. If one is refused, the others
   * are cancelled, so that nobody approves in vain.
   *
   * @param progress gives the receiver of each state of a key's batch
   * @return the state of each batch, before any cancellation
   */
  public List<Reply> approval(Duration wait, Function<String, Consumer<Answer>> progress)
      throws IOException, InterruptedException {
    Deadline end = Deadline.after(access.coordinators().allow(wait));
    store();
    List<Answer> answers = submit(end);
    List<Consumer<Answer>> seen = batches.stream().map(Asked::key).map(progress).toList();
    for (int i = 0; i < answers.size(); i++) {
      seen.get(i).accept(answers.get(i));
    }
    for (int i = 0; !isDecided(answers) && !end.hasPassed(); i = (i + 1) % answers.size()) {
      Duration turn = Collections.min(List.of(TURN, end.remaining()));
      answers.set(i, access.submitter().awaitApproval(answers.get(i), turn, seen.get(i)));
    }
    if (answers.stream().anyMatch(Answer::hasFailed)) {
      cancel(access, answers);
    }
    return answers.stream().map(one -> Reply.of(one, isApproved(one))).toList();
  }

  /** Writes the first part last, because its file tells that the release is stored. */
  private void store() throws IOException {
    if (Files.exists(plan.file(0)) && (resumed || stored)) {
      return;
    }
    Files.createDirectories(plan.folder());
    for (int i = batches.size() - 1; i >= 0; i--) {
      Asked batch = batches.get(i);
      if (!Files.exists(plan.file(0))) {
        Files.deleteIfExists(plan.file(i));
      }
      Map<String, String> inputs = plan.parts().get(i).inputs().byName();
      new PendingFile(inputs, batch.request().jws().text(), batch.items()).create(plan.file(i));
    }
    stored = true;
  }

  private List<Answer> submit(Deadline end) throws IOException, InterruptedException {
    List<Answer> answers = new ArrayList<>();
    try {
      for (Asked batch : batches) {
        Octets list = Batches.mandate(batch.request(), batch.entries()).content();
        answers.add(access.submitter().offer(batch.request(), list, end.remaining()));
      }
      return answers;
    } catch (ClientException e) {
      if (e.status() / 100 != 4 || e.transientFailure()) {
        throw e;
      }
      if (resumed) { // The release may hold approvals.
        throw new ClientException(
            e.code(), e.status(), e.getMessage() + "; to ask again, delete " + plan.folder());
      }
      cancel(access, answers);
      forget();
      throw e;
    }
  }

  private static void cancel(RingAccess access, List<Answer> answers) throws InterruptedException {
    for (Answer one : answers) {
      if (!one.status().hasEnded()) {
        var _ = access.submitter().cancel(one.status().id());
      }
    }
  }

  private static boolean isDecided(List<Answer> answers) {
    return answers.stream().allMatch(ReleaseRequests::isApproved)
        || answers.stream().anyMatch(Answer::hasFailed);
  }

  private static boolean isApproved(Answer batch) {
    return Submitter.isApproved(batch) || batch.status().state().equals("completed");
  }

  /** Cancels the batches that are still open, and removes the pending files. */
  public void withdraw() throws IOException, InterruptedException {
    for (Asked batch : batches) {
      cancel(access, access.submitter().find(batch.request().id().hex()).stream().toList());
    }
    forget();
  }

  /** Removes the pending files, and their directory if it holds nothing else. */
  public void forget() throws IOException {
    for (int i = 0; i < batches.size(); i++) {
      Files.deleteIfExists(plan.file(i));
    }
    deleteIfEmpty(plan.folder());
  }

  private static void deleteIfEmpty(Path folder) throws IOException {
    try {
      Files.deleteIfExists(folder);
    } catch (DirectoryNotEmptyException e) {
      // Another round is still stored there.
    }
  }
}
