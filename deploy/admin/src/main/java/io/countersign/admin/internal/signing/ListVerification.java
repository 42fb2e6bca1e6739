package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.EvidenceRecords;
import io.countersign.admin.internal.file.FileTasks;
import io.countersign.admin.internal.file.ReleasePaths;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.admin.internal.file.VerificationException.Kind;
import io.countersign.client.FormatException;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.client.internal.formats.RawSubject;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Carries out {@code verify --list}: verifies offline each signature that a {@link SigningList}
 * names, with its evidence of who approved it. It then checks that they form exactly one whole
 * release, so that no file was added, dropped, moved or taken from another release, and that
 * nothing is there that nobody approved.
 *
 * @param ring identifies the ring that must have signed
 * @param demands what the user requires of the approvals
 */
public record ListVerification(ListedFiles files, TrustAnchor ring, Demands demands) {
  /** The verdict on one signature. */
  public record Checked(ListedFiles.Item item, Verification.Result verdict) {}

  /**
   * The verdict on the list.
   *
   * @param batches the release's, in order; none after a failure
   * @param failure that of the first file, or else of the whole; empty if all is good
   * @param findings the printable lines of {@link ListFindings}, rejections first
   * @param evidence where the evidence was read
   */
  public record Result(
      List<Checked> files,
      List<SignedRequest> batches,
      Optional<AdminException> failure,
      List<String> findings,
      ListEvidence.Place evidence) {
    Result(
        List<Checked> files,
        List<SignedRequest> batches,
        Optional<AdminException> failure,
        ListEvidence.Place evidence) {
      this(files, batches, failure, List.of(), evidence);
    }

    /** Returns the release's id; empty after a failure. */
    public String release() {
      return batches.isEmpty()
          ? ""
          : ReleasePart.of(batches.get(0).request()).orElseThrow().release();
    }
  }

  /**
   * Checks the signatures, and that other tools would accept what is published.
   *
   * @param keys tell whether an OpenPGP key is revoked
   */
  public Result run(KnownOpenPgpKeys keys) throws IOException {
    Result signed = keys.applyTo(signatures());
    ListFindings findings = new ListFindings(files);
    List<String> rejections = new ArrayList<>(findings.rejections());
    if (signed.failure().isEmpty()) {
      rejections.addAll(Wholeness.timeStamps(files));
      rejections.addAll(Wholeness.otherFiles(this, signed, keys));
    }
    List<String> lines = Stream.concat(rejections.stream(), findings.warnings().stream()).toList();
    Optional<AdminException> failure = signed.failure();
    if (failure.isEmpty() && !rejections.isEmpty()) {
      failure =
          Optional.of(
              new VerificationException(
                  Kind.ALTERED, "NOT ACCEPTED: " + String.join("; ", rejections)));
    }
    return new Result(
        signed.files(),
        failure.isEmpty() ? signed.batches() : List.of(),
        failure,
        lines,
        signed.evidence());
  }

  private static SigningRequest request(Checked good) {
    return good.verdict().evidence().orElseThrow().findings().request();
  }

  /** Checks the signatures against the latest evidence, or else that of an earlier release. */
  Result signatures() throws IOException {
    List<ListEvidence.Place> places = ListEvidence.places(files);
    Result latest = signatures(places.getFirst());
    if (latest.failure().isEmpty()) {
      return latest;
    }
    for (ListEvidence.Place place : places.subList(1, places.size())) {
      if (isOfTheseFiles(place)) {
        Result earlier = signatures(place);
        // A demand that is not met says more than that the latest evidence is of other files.
        if (earlier.failure().isEmpty() || !isOfTheseFiles(places.getFirst())) {
          return earlier;
        }
      }
    }
    return latest;
  }

  /** Returns true if a place has good evidence of each signature, whatever is demanded. */
  private boolean isOfTheseFiles(ListEvidence.Place place) throws IOException {
    ListVerification lenient = new ListVerification(files, ring, Demands.NONE);
    EvidenceRecords records = new EvidenceRecords(ring);
    try {
      ListEvidence stored = ListEvidence.open(files.list(), place);
      for (ListedFiles.Item item : files.all()) {
        if (lenient.checkStored(item, stored, records).failure().isPresent()) {
          return false;
        }
      }
      return true;
    } catch (VerificationException damaged) {
      return false;
    }
  }

  /** Checks every file, also after one has failed. */
  private Result signatures(ListEvidence.Place place) throws IOException {
    ListEvidence stored;
    try {
      stored = ListEvidence.open(files.list(), place);
    } catch (VerificationException e) {
      String cause = "NOT ACCEPTED: " + files.list().evidenceFile() + ": " + e.getMessage();
      return new Result(
          List.of(), List.of(), Optional.of(new VerificationException(e.kind(), cause)), place);
    }
    List<Checked> all = checkAll(stored);
    Optional<AdminException> failure =
        all.stream().flatMap(checked -> checked.verdict().failure().stream()).findFirst();
    try {
      return new Result(all, failure.isEmpty() ? release(all, stored) : List.of(), failure, place);
    } catch (AdminException e) {
      return new Result(all, List.of(), Optional.of(e), place);
    }
  }

  private List<Checked> checkAll(ListEvidence stored) throws IOException {
    EvidenceRecords records = new EvidenceRecords(ring);
    try (Workers workers = new Workers()) {
      List<Future<Checked>> started = new ArrayList<>();
      for (ListedFiles.Item item : files.all()) {
        Future<Checked> future =
            workers.start(() -> new Checked(item, checkStored(item, stored, records)));
        started.add(future);
        if (Stream.of(item.input(), item.result(), item.evidence())
            .anyMatch(file -> file.toFile().length() > Workers.SMALL_BYTES)) {
          FileTasks.await(future);
        }
      }
      List<Checked> all = new ArrayList<>();
      for (Future<Checked> future : started) {
        all.add(FileTasks.await(future));
      }
      return all;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the verification was interrupted");
    }
  }

  private Verification.Result checkStored(
      ListedFiles.Item item, ListEvidence stored, EvidenceRecords records) throws IOException {
    try {
      for (Path needed : List.of(item.result(), stored.file(item))) {
        require(
            Files.isRegularFile(needed),
            Kind.INCOMPLETE,
            needed + " is missing: collect it with 'sign --list'");
      }
      return check(item, stored.of(item), records);
    } catch (AdminException e) {
      return failed(e);
    }
  }

  Verification.Result check(ListedFiles.Item item, SplitEvidence evidence, EvidenceRecords records)
      throws IOException {
    try {
      Verification.Result verdict =
          new Verification(
                  item.input().toAbsolutePath().toString(),
                  item.result(),
                  item.rule().option("namespace"),
                  Path.of(""),
                  item.evidence(),
                  () -> ring,
                  demands)
              .run(evidence, records);
      if (verdict.failure().isEmpty()) {
        SigningRequest request = verdict.evidence().orElseThrow().findings().request();
        requireAsListed(item, request);
        requireDirectory(item, request);
        Wholeness.requireNothingElse(item, verdict, records.verify(evidence));
      }
      return verdict;
    } catch (AdminException e) {
      return failed(e);
    } catch (FormatException e) {
      return failed(new AdminException(Reason.LOCAL, Causes.of(e)));
    }
  }

  private static Verification.Result failed(AdminException e) {
    return new Verification.Result(Causes.of(e), Optional.empty(), Optional.of(e));
  }

  private static void requireAsListed(ListedFiles.Item item, SigningRequest request)
      throws IOException {
    SigningList.Rule rule = item.rule();
    String line = "line " + rule.line() + " of the list";
    require(
        request.key().equals(rule.key()),
        Kind.WRONG_KEY,
        "it is signed with key " + request.key() + ", and " + line + " names " + rule.key());
    FileSubject subject = request.subject();
    // The signature file of cosign is a bare one.
    String bare = rule.formatName().equals("cosign") ? "cosign" : RawSubject.FORMAT;
    String format =
        subject != null
            ? subject.format()
            : FormatVerifier.of(item.result()).map(found -> found.format().name()).orElse(bare);
    require(
        format.equals(rule.formatName())
            && rule.algorithm().orElse(request.algorithm()) == request.algorithm(),
        Kind.UNMET,
        "it is signed as " + format + " with " + request.alg() + ", not as " + line + " says");
    if (subject != null || rule.format().isEmpty()) {
      String approved = subject == null ? request.name() : subject.name();
      require(
          ReleasePaths.name(approved)
              .equals(ReleasePaths.name(String.valueOf(item.input().getFileName()))),
          Kind.ALTERED,
          "it was approved under the name " + approved);
    }
  }

  /**
   * Requires the file in the directory that was approved. Only an earlier release may name none.
   */
  private void requireDirectory(ListedFiles.Item item, SigningRequest request) {
    Optional<String> signed =
        Optional.ofNullable(request.subject())
            .map(subject -> subject.parameters().get(SignedPath.DIRECTORY));
    require(
        signed.isPresent() || !files.list().signedPaths(),
        Kind.UNMET,
        "it was approved without a path: sign the list again with --force, or add 'signed-paths = false' to verify an earlier release");
    String found = SignedPath.composed(files.directory(item));
    require(
        signed.map(SignedPath::composed).orElse(found).equals(found),
        Kind.ALTERED,
        "it was approved under the path " + SignedPath.orName(request));
  }

  /**
   * Returns the release's batches, one for each key, after checking that the verified files are
   * exactly their entries, in order.
   */
  private List<SignedRequest> release(List<Checked> all, ListEvidence stored) throws IOException {
    List<SignedRequest> batches = new ArrayList<>();
    Iterator<Checked> remaining = all.iterator();
    for (List<ListedFiles.Item> items : files.byKey().values()) {
      Optional<SignedRequest> batch =
          stored
              .of(items.get(0))
              .parent()
              .map(JobFacts::unverified)
              .filter(parent -> ReleasePart.of(parent.request()).isPresent());
      require(batch.isPresent(), Kind.ALTERED, items.get(0).result() + " is part of no release");
      List<Checked> ofKey = items.stream().map(item -> remaining.next()).toList();
      ofKey.forEach(checked -> requireInBatch(checked, batch.orElseThrow(), items));
      requireBatchOrder(ofKey);
      batches.add(batch.orElseThrow());
    }
    int count = ReleasePart.of(batches.get(0).request()).orElseThrow().count();
    require(
        batches.size() >= count,
        Kind.INCOMPLETE,
        "the release has " + count + " keys, and the list only " + batches.size());
    try {
      return ReleasePart.whole(batches);
    } catch (EvidenceException e) {
      throw new VerificationException(Kind.ALTERED, "NOT ACCEPTED: " + e.getMessage());
    }
  }

  private static void requireInBatch(
      Checked checked, SignedRequest batch, List<ListedFiles.Item> items) {
    Optional<EvidenceReport.Cover> cover =
        checked
            .verdict()
            .evidence()
            .flatMap(EvidenceReport::cover)
            .filter(found -> found.request().equals(batch.id().hex()));
    require(
        cover.isPresent(),
        Kind.ALTERED,
        checked.item().result()
            + " and "
            + items.get(0).result()
            + " belong to different releases");
    require(
        cover.orElseThrow().count() <= items.size(),
        Kind.INCOMPLETE,
        "the release has %s signatures of key %s, and the list finds only %s: restore the other inputs"
            .formatted(cover.orElseThrow().count(), batch.request().key(), items.size()));
  }

  /**
   * Requires each file in its place in the batch, which reveals a move even without a signed path.
   * Release 0.7.0 sorted a batch by the paths as the requester's disk spelled them.
   */
  private static void requireBatchOrder(List<Checked> all) {
    Optional<Checked> moved = misplaced(all);
    if (moved.isPresent()
        && Stream.of(Normalizer.Form.NFC, Normalizer.Form.NFD)
            .map(form -> Comparator.comparing((Checked checked) -> legacySortKey(checked, form)))
            .allMatch(order -> misplaced(all.stream().sorted(order).toList()).isPresent())) {
      require(
          false,
          Kind.ALTERED,
          moved.get().item().result()
              + " has another place in the release: a file was moved or copied");
    }
  }

  /** Returns the first file whose position is not the one that its batch gives it. */
  private static Optional<Checked> misplaced(List<Checked> all) {
    for (int slot = 0; slot < all.size(); slot++) {
      Checked file = all.get(slot);
      EvidenceReport.Cover cover =
          file.verdict().evidence().flatMap(EvidenceReport::cover).orElseThrow();
      if (cover.number() != slot + 1) {
        return Optional.of(file);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the text by which release 0.7.0 sorted a file, on a disk with this Unicode form: the
   * result's directory, and the name that was approved.
   */
  private static String legacySortKey(Checked checked, Normalizer.Form form) {
    Path result = checked.item().result();
    String approved = NamedFile.nameOf(request(checked));
    return Normalizer.normalize(ListedFiles.portable(result.resolveSibling("")), form)
        + "/"
        + SignedPath.composed(String.valueOf(result.getFileName()))
            .replace(SignedPath.composed(approved), approved);
  }

  static void require(boolean holds, Kind kind, String otherwise) {
    if (!holds) {
      throw rejected(kind, otherwise);
    }
  }

  static VerificationException rejected(Kind kind, String why) {
    return new VerificationException(kind, "NOT ACCEPTED: " + SafeText.line(why));
  }
}
