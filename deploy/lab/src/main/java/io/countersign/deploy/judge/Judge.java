package io.countersign.deploy.judge;

import io.countersign.deploy.judge.Finding.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks a chaos drill's output directory for requests that were lost, signed twice or signed
 * without their approvals, and for nodes that died or did not come back.
 */
public final class Judge {
  /** The name of the history file. */
  public static final String HISTORY = "history.jsonl";

  private static final String UNASKED = "a signature was released that no client had requested";

  private final Path folder;
  private final History history;
  private final RecordChain ring;
  private final Logs logs;
  private final QuorumChecker quorums;
  private final Slices slices;
  private final List<Finding> findings;

  private Judge(Path folder, History history, List<Finding> findings) throws IOException {
    this.folder = folder;
    this.findings = findings;
    this.history = history;
    this.ring = RecordChain.read(folder, findings);
    this.logs = Logs.read(folder.resolve("logs"), ring, findings);
    this.slices = new Slices(folder, history, logs);
    this.quorums =
        new QuorumChecker(ring, history, logs, new Mandates(folder.resolve("documents")));
  }

  /** Runs the judge without the rest of the program: {@code java -cp JAR ...judge.Judge FOLDER}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    try {
      Verdict verdict = judge(Path.of(args[0]));
      verdict.lines().forEach(System.out::println);
      System.exit(verdict.isGood() ? 0 : 6);
    } catch (IllegalArgumentException e) {
      System.err.println(args[0] + " cannot be judged: " + e.getMessage());
      System.exit(1);
    }
  }

  /**
   * Judges a drill and writes {@code report.html} into its directory.
   *
   * @throws IllegalArgumentException if the directory is not a drill's output
   */
  public static Verdict judge(Path folder) throws IOException, InterruptedException {
    History history = History.read(folder.resolve(HISTORY));
    Judge judge = new Judge(folder, history, new ArrayList<>(Recoveries.check(history)));

    Set<String> keys = new TreeSet<>(Set.of(history.key));
    history.requests.values().forEach(asked -> keys.add(asked.key));
    Set<String> known = judge.ring.last().keys().keySet();
    for (String name : keys) {
      if (known.contains(name)) {
        judge.checkPublicKey(name);
      } else {
        judge.findings.add(new Finding(Kind.UNVERIFIED, "", "no valid record has key " + name));
      }
    }
    judge.logs.compareHeads(judge.findings);
    for (RequestHistory asked : history.requests.values()) {
      if (known.contains(asked.key)) {
        judge.check(asked);
      }
    }
    for (String request : judge.logs.requests("signature-released")) {
      List<SliceLine> entries = judge.logs.entriesOf(request);
      if (!entries.isEmpty()) {
        entries.stream()
            .filter(entry -> !history.requests.containsKey(entry.id()))
            .forEach(
                entry -> judge.findings.add(new Finding(Kind.UNRECORDED, entry.id(), UNASKED)));
      } else if (!history.requests.containsKey(request)) {
        judge.checkChange(new RequestHistory(request, RingFacts.ADMIN_KEY, "", "", 0, null));
      }
    }
    Verdict verdict = Verdict.of(history, judge.quorums, judge.findings);
    Files.writeString(folder.resolve("report.html"), new HtmlReport(history, verdict).html());
    return verdict;
  }

  private Path publicKey(String name) {
    return folder.resolve(name.equals(history.key) ? "public.pem" : "public-" + name + ".pem");
  }

  private void checkPublicKey(String name) throws IOException {
    Path file = publicKey(name);
    byte[] given = Crypto.pem(Files.readString(file));
    Set<PublicKey> listed = ring.last().key(name).publicKeys();
    if (listed.size() != 1 || !Arrays.equals(listed.iterator().next().getEncoded(), given)) {
      findings.add(
          new Finding(
              Kind.UNVERIFIED, "", file.getFileName() + " is not the records' key " + name));
    }
  }

  /** Checks a signature that no client requested, which only the admin key may make. */
  private void checkChange(RequestHistory asked) throws IOException {
    if (logs.about(asked.id, "request-accepted").stream()
        .noneMatch(line -> line.body().textOr("key").equals(RingFacts.ADMIN_KEY))) {
      add(Kind.UNRECORDED, asked, UNASKED);
    } else {
      checkHandouts(asked);
      checkVotes(asked);
    }
  }

  private void check(RequestHistory asked) throws IOException, InterruptedException {
    if (asked.accepted > 0 && logs.about(asked.id, "request-accepted").isEmpty()) {
      add(
          Kind.UNRECORDED,
          asked,
          "a client was told that it was accepted, but no log records that");
    }
    checkKept(asked);
    if (asked.isSigned() && !quorums.mayBeApproved(asked)) {
      add(Kind.UNQUORATE, asked, "signed with too few approvals: " + asked.decisions);
    }
    if (new HashSet<>(asked.answers).size() > 1) {
      add(Kind.DIFFERING, asked, "signatures " + new HashSet<>(asked.answers));
    }
    checkHandouts(asked);
    checkVotes(asked);
    OpenSsl openssl = new OpenSsl(publicKey(asked.key));
    for (String answer : new HashSet<>(asked.answers)) {
      Path signature = folder.resolve("signatures").resolve(answer);
      boolean itself = Crypto.sha256(Files.readAllBytes(signature)).equals(answer);
      Path document = folder.resolve("documents").resolve(asked.id);
      if (!itself || !openssl.verifies(asked.algorithm, document, signature)) {
        add(Kind.UNVERIFIED, asked, "openssl does not verify signature " + answer);
      }
    }
  }

  /** Checks that the ring has kept what it acknowledged. */
  private void checkKept(RequestHistory asked) {
    if (asked.accepted > 0 && (asked.forgotten || asked.state.equals("unknown"))) {
      add(Kind.LOST, asked, "accepted, but later unknown");
    } else if (asked.accepted > 0 && !asked.isSigned() && quorums.isApproved(asked)) {
      add(Kind.LOST, asked, "accepted and approved, but its final state is: " + asked.state);
    }
    // A later record may have voided an approval.
    if (!asked.missingApprovals.isEmpty()
        && logs.about(asked.id, "request-accepted").stream()
            .allMatch(line -> ring.at(line.record()).equals(ring.last()))) {
      add(Kind.LOST, asked, "it lacks the acknowledged approvals of " + asked.missingApprovals);
    }
  }

  private void checkHandouts(RequestHistory asked) throws IOException {
    Set<String> handedOut = new HashSet<>();
    for (LogLine handout : logs.about(asked.id, "signature-released")) {
      handedOut.add(slices.signature(asked, handout));
      slices.check(asked, handout, findings);
      quorums.check(asked, handout, findings);
    }
    if (handedOut.size() > 1) {
      add(Kind.DUPLICATE, asked, "coordinators released signatures " + handedOut);
    }
    for (String answer : new HashSet<>(asked.answers)) {
      if (!handedOut.contains(answer)) {
        add(Kind.UNRECORDED, asked, "signature " + answer + " was returned, but no log records it");
      }
    }
  }

  /** Checks that each device voted for only one header in each attempt, despite any faults. */
  private void checkVotes(RequestHistory asked) {
    Map<String, String> promised = new HashMap<>();
    for (LogLine vote : logs.about(asked.id, "vote")) {
      String attempt = vote.node() + " at attempt " + vote.body().number("attempt");
      String header = vote.body().text("header");
      String before = promised.putIfAbsent(vote.request() + " " + attempt, header);
      if (before != null && !before.equals(header)) {
        add(Kind.DUPLICATE, asked, attempt + " voted for " + before + " and for " + header);
      }
    }
  }

  private void add(Kind kind, RequestHistory asked, String detail) {
    findings.add(new Finding(kind, asked.id, detail));
  }
}
