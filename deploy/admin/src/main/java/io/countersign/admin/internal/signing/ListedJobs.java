package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.BatchItems;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.formats.FormatSigner;
import io.countersign.client.internal.formats.RawSubject;
import io.countersign.deploy.client.Document;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Prepares each file of a {@link SigningList} for signing, before approvers are asked. Every
 * failure names the line of the rule that matched the file.
 */
final class ListedJobs {
  /** A raw signature's file is enclosed up to this size, so that approvers can read it. */
  private static final int ENCLOSED_BYTES = 8 * 1024;

  private final SigningSession session;
  private final ListedFiles files;
  private final ListFindings findings;
  private final Map<ListedFiles.Item, FileJob> jobs = new HashMap<>();
  private final Map<SigningList.Rule, FormatSigner> signers = new HashMap<>();
  private final Map<SigningList.Rule, ListedFiles.Item> firstOfEachSigner = new LinkedHashMap<>();
  private final Set<Optional<String>> authorities = new HashSet<>();

  @FunctionalInterface
  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  /**
   * @param inputs further files that the command reads, which no result may replace
   */
  ListedJobs(SigningSession session, ListedFiles files, boolean force, List<Path> inputs)
      throws InterruptedException {
    this.session = session;
    this.files = files;
    if (files.list().signedPaths() && !session.access().takesSubjects()) {
      throw new AdminException(
          Reason.REFUSED,
          files
              .list()
              .about(
                  "a list needs requests that describe their files, which this ring does not take yet: upgrade and start all of its nodes"));
    }
    try {
      findings = new ListFindings(files);
      findings.beforeSigning().forEach(session.listener()::progress);
    } catch (IOException e) {
      throw new AdminException(Reason.LOCAL, files.list().about(Causes.of(e)));
    }
    for (ListedFiles.Item item : files.all()) {
      at(item, () -> jobs.put(item, job(item, target(item, force, inputs))));
    }
  }

  /** Names the ways to go on with a waiting release that was asked for without paths. */
  static void requireCollectable(SigningList list) throws IOException {
    boolean withoutPaths =
        PendingFile.read(list.pending().resolve("batch-1")).stream()
            .flatMap(file -> file.items().stream())
            .map(item -> item.toBeSigned().subject().map(FileSubject::parameters).orElse(Map.of()))
            .anyMatch(stated -> !stated.containsKey(SignedPath.DIRECTORY));
    if (withoutPaths && list.signedPaths()) {
      throw new AdminException(
          Reason.LOCAL,
          list.about(
              "the waiting release was asked for without its files' paths: delete %s to ask again with them, or add 'signed-paths = false' to collect and verify it as it is"
                  .formatted(list.pending())));
    }
  }

  private boolean hasCodeSigningKey() {
    Ring ring = session.ring();
    return ring.keys().stream()
        .filter(key -> !key.deleted())
        .flatMap(key -> FileLimits.of(ring.policy().limits(key.name())).stream())
        .anyMatch(limits -> limits.group() == FormatGroup.CMS);
  }

  /** Refuses a new release that cannot be whole, or that a verifier must reject. */
  void requireAskable() throws IOException {
    if (files.unmatched().isPresent()) {
      throw files.unmatched().get();
    }
    List<String> certain = new ArrayList<>(findings.certainRejections());
    certain.addAll(findings.missedEmbedding(hasCodeSigningKey()));
    if (!certain.isEmpty()) {
      throw new AdminException(Reason.LOCAL, "nobody is asked: " + String.join("; ", certain));
    }
  }

  /** Returns true if a result lacks the time stamp that its rule asks for. */
  boolean lacksTimestamps() throws IOException {
    return findings.lacksTimestamps();
  }

  /** As {@link FormatSigner#requireBeforeAsking}, for every rule. */
  void requireBeforeAsking() throws InterruptedException {
    for (ListedFiles.Item item : firstOfEachSigner.values()) {
      at(item, () -> signer(item).requireBeforeAsking(session.listener()::progress));
    }
  }

  /** As {@link FormatSigner#requireBeforeWriting}, for every rule. */
  void requireBeforeWriting() throws InterruptedException {
    for (ListedFiles.Item item : firstOfEachSigner.values()) {
      at(item, () -> signer(item).requireBeforeWriting());
    }
  }

  private FormatSigner signer(ListedFiles.Item item) {
    return Objects.requireNonNull(signers.get(item.rule()));
  }

  /** As {@link FileJob#retryUntil}, for every file. */
  void retryUntil(Deadline end) {
    jobs.values().forEach(job -> job.retryUntil(end));
  }

  FileJob of(ListedFiles.Item item) {
    return Objects.requireNonNull(jobs.get(item));
  }

  private SignatureOutput target(ListedFiles.Item item, boolean force, List<Path> others)
      throws IOException {
    List<Path> inputs = new ArrayList<>(others);
    inputs.addAll(List.of(item.input(), files.list().file()));
    item.rule().certificate().ifPresent(inputs::add);
    return new SignatureOutput(
        output(files.list().to(), item.result(), force, inputs), Optional.empty());
  }

  /**
   * Checks a destination, and creates its directory.
   *
   * @param top the directory that the user named. A link below it may have come with an unpacked
   *     archive, and may lead anywhere
   */
  static OutputFile output(Path top, Path file, boolean force, List<Path> inputs)
      throws IOException {
    Path below = ListedFiles.absolute(top).relativize(ListedFiles.absolute(file));
    for (Path step = below.getParent(); step != null; step = step.getParent()) {
      OutputFile.derived(top.resolve(step).toString());
    }
    Path folder = file.toAbsolutePath().resolveSibling("");
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder);
    }
    return OutputFile.of(
        OutputFile.derived(file.toString()), OutputFile.Existing.forced(force), inputs);
  }

  private FileJob job(ListedFiles.Item item, SignatureOutput target)
      throws IOException, InterruptedException {
    SigningList.Rule rule = item.rule();
    Ring.KeySet key = session.signingKey(rule.key());
    if (key.deleted()) {
      throw new AdminException(Reason.LOCAL, "key " + rule.key() + " is deleted: name another");
    }
    String requester = session.access().requester();
    if (!RequesterRights.hasKey(session.ring().policy(), requester, rule.key())) {
      throw new AdminException(
          Reason.REFUSED,
          requester + " may not use key " + rule.key() + ": see 'countersign member list'");
    }
    SignatureAlgorithm algorithm =
        KeyType.of(key)
            .inPlaceOf(rule.algorithm().orElse(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256));
    if (rule.algorithm().filter(named -> named != algorithm).isPresent()) {
      throw new AdminException(
          Reason.LOCAL, "key " + rule.key() + " is no RSA key: leave out 'scheme' and 'hash'");
    }
    String name = item.input().toString();
    if (rule.format().isEmpty()) {
      DocumentSource source = new DocumentSource(item.input().toAbsolutePath().toString());
      Document read = RawJob.read(source, key.record(), algorithm);
      ToBeSigned bytes =
          RawJob.toBeSigned(
              session.ring(), key, source.name(), read, algorithm, read.size() <= ENCLOSED_BYTES);
      if (files.list().signedPaths()) {
        bytes =
            bytes.withSubject(
                RawSubject.of(
                    source.name(),
                    read.size(),
                    read.digest(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256)));
      }
      return new RawJob(session, rule.key(), name, bytes, target).rereading(source);
    }
    if (firstOfEachSigner.putIfAbsent(rule, item) == null) {
      FileFormat format = rule.format().get().withAlgorithm(algorithm);
      if (rule.certificate().isPresent()) {
        format = format.withCertificates(rule.certificate().get());
      }
      signers.put(
          rule, new FormatSigner(session.access(), rule.key(), format, InstantSource.system()));
    }
    return new FormatJob(
        session,
        name,
        signer(item),
        item.input(),
        target,
        /* first= */ authorities.add(rule.option(FormatOptions.TIMESTAMP_URL)));
  }

  /** Returns the bytes to be signed, after checking that their key would sign them. */
  List<Prepared> prepare(List<ListedFiles.Item> items, Instant time) throws InterruptedException {
    List<Prepared> all = new ArrayList<>();
    BatchItems.Budget budget = new BatchItems.Budget(files.byKey().size());
    for (ListedFiles.Item item : items) {
      at(
          item,
          () ->
              all.add(
                  budget.keep(signable(item.rule().key(), located(item, of(item).prepare(time))))));
    }
    return all;
  }

  /** Adds the file's directory to its description, if the list signs paths. */
  private Prepared located(ListedFiles.Item item, Prepared prepared) {
    try {
      return files.list().signedPaths() ? prepared.inDirectory(files.directory(item)) : prepared;
    } catch (IllegalArgumentException e) {
      throw new AdminException(
          Reason.LOCAL, "its path cannot be signed (" + e.getMessage() + "): rename its directory");
    }
  }

  private Prepared signable(String name, Prepared prepared) {
    Ring.KeySet key = session.key(name);
    Octets content = prepared.toBeSigned().content().orElse(null);
    SignedRequest trial =
        session.access().request(name, prepared.toBeSigned(), SigningOptions.DEFAULT);
    Optional<SigningRule.Violation> violation = SigningRule.check(key, trial, content);
    if (violation.isPresent()) {
      throw new AdminException(Reason.REFUSED, violation.get().detail());
    }
    LimitRule.requireFormat(session.ring(), key, trial.request(), content);
    return prepared;
  }

  /** Returns, by input, a digest of the file and of the rules that match it. */
  Map<String, String> digests(List<ListedFiles.Item> items) throws IOException {
    return digests(items, SignedPath::composed);
  }

  /**
   * @param spelling gives a path the form that is stored
   */
  Map<String, String> digests(List<ListedFiles.Item> items, UnaryOperator<String> spelling)
      throws IOException {
    Map<String, String> all = new TreeMap<>();
    for (ListedFiles.Item item : items) {
      Map<String, String> subject = new HashMap<>(of(item).subject());
      // The names of the results decide the order of a batch's entries.
      item.rule().result().ifPresent(name -> subject.put("result", name));
      if (files.list().signedPaths()) {
        subject.put(SignedPath.DIRECTORY, spelling.apply(files.directory(item)));
      }
      all.merge(
          spelling.apply(ListedFiles.portable(item.input())), digest(subject), String::concat);
    }
    return all;
  }

  static String digest(Map<String, String> values) {
    return Octets.of(Json.write(new TreeMap<>(values))).sha256().hex();
  }

  /** As {@link FileJob#requireWritable}, for every file. */
  void requireWritable(boolean resumed) throws InterruptedException {
    for (ListedFiles.Item item : files.all()) {
      at(item, () -> of(item).requireWritable(resumed));
    }
  }

  private void at(ListedFiles.Item item, Step step) throws InterruptedException {
    try {
      step.run();
    } catch (AdminException e) {
      throw mistake(item, e.reason(), Causes.of(e));
    } catch (EvidenceException e) {
      throw mistake(item, Reason.REFUSED, Causes.of(e));
    } catch (FormatException | IOException e) {
      throw mistake(item, Reason.LOCAL, Causes.of(e));
    }
  }

  private AdminException mistake(ListedFiles.Item item, Reason reason, String failure) {
    String cause = SigningList.inSettings(failure);
    String name = item.input().toString();
    return SigningList.mistake(
        files.list().file(),
        item.rule().line(),
        reason,
        cause.contains(name) ? cause : name + ": " + cause);
  }
}
