package io.countersign.admin.internal.backup.renewing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.KnownRing;
import io.countersign.admin.internal.backup.ReceiptExchange;
import io.countersign.admin.internal.backup.Sealer;
import io.countersign.admin.internal.backup.StandbyReport;
import io.countersign.admin.internal.hosts.KeptReceipts;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.hosts.SiteApprovers;
import io.countersign.admin.internal.hosts.UnitCalls;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.findings.StoreFindings;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.Ticker;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Sets up, runs and checks the process that renews the backups of this machine's nodes. */
public final class Renewal {
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration ROUND = Duration.ofMinutes(1);
  private static final Duration FIRST_REPORT = Duration.ofMinutes(5);

  /** The time for a record to reach all nodes of the machine, and for its shares to be stored. */
  private static final Duration SETTLING = Duration.ofSeconds(4);

  private static final String SUBJECT = "backup renewal";
  private static final int VERSION = 1;
  private static final int MAX_BYTES = 64 * 1024;
  private static final int MAX_COMMAND = 4096;

  /**
   * The operator's choices. They lie outside the nodes' directories, so neither a node nor a forged
   * backup can choose the command.
   */
  public record Settings(int v, String via, String output) {}

  private Renewal() {}

  /**
   * Stores the choices, and renews the backups from now on. Under sudo it starts the package's
   * unit, and returns once that has stored the first files. Otherwise it runs until it is stopped.
   *
   * @param via the command of a {@link BackupStore}; empty to keep the stored one
   * @param output the local directory; by default one in the home directory
   */
  public static void follow(
      RingFolder folder, Optional<String> via, Optional<Path> output, Listener listener)
      throws IOException, InterruptedException {
    Settings settings = configure(folder, via, output);
    StandbyReport report = StandbyReport.renewal(folder);
    report.expect();
    if (UnitCalls.ask(UnitCalls.Verb.RENEW_BACKUPS, String.valueOf(folder.path().getFileName()))) {
      awaitUnit(folder, report, listener);
    } else {
      run(folder, settings, report, listener);
    }
  }

  public static Settings configure(RingFolder folder, Optional<String> via, Optional<Path> output)
      throws IOException {
    if (via.isEmpty() && output.isEmpty()) {
      return stored(folder);
    }
    String command = checked(via.isPresent() ? via.get() : stored(folder).via());
    Ring ring = ring(folder);
    if (Renewer.nodes(folder, ring).isEmpty()) {
      throw new AdminException(
          Reason.REFUSED,
          "record %d lists no renewing backup of a node of this machine: run 'countersign backup --all --renew --custodians NAMES' where a requester is"
              .formatted(ring.sequence()));
    }
    return store(folder, command, output);
  }

  private static String checked(String via) {
    String command = via.strip();
    if (command.isEmpty() || command.length() > MAX_COMMAND || command.lines().count() > 1) {
      throw new AdminException(
          Reason.LOCAL,
          "--via takes a command of one line and at most 4096 characters, such as 'ssh USER@HOST'");
    }
    return command;
  }

  /**
   * Checks that a store would take this host's backups, before the host has any key.
   *
   * @param coordinators their hosts cannot be stores
   */
  public static void tryStore(String via, List<String> coordinators, Listener listener)
      throws IOException, InterruptedException {
    BackupStore store = new BackupStore(checked(via));
    BackupStore.Listing listing = store.requireElsewhere(coordinators);
    store.requireRoom(listing);
    listener.progress(
        listing.isAppendOnly()
            ? "the backup store answers, and is append-only"
            : "warning: the backup store gives this host a shell, so its thief could delete the backups: see docs/operate/backups.md#an-append-only-store");
  }

  /** Stores the choice of a new host, whose renewal begins once a record lists its backups. */
  public static void prepare(RingFolder folder, String via) throws IOException {
    var _ = store(folder, checked(via), Optional.empty());
  }

  /** Returns true if this machine has a store. */
  public static boolean isSetUp(RingFolder folder) {
    return Files.exists(file(folder));
  }

  private static Settings store(RingFolder folder, String command, Optional<Path> output)
      throws IOException {
    Path directory =
        output
            .orElseGet(
                () -> folder.path().resolve("../../" + folder.path().getFileName() + ".backups"))
            .toAbsolutePath()
            .normalize();
    var _ = new Sealer(folder, directory, Listener.SILENT);
    Settings settings = new Settings(VERSION, command, directory.toString());
    PrivateFiles.replace(file(folder), new String(Json.write(settings), StandardCharsets.UTF_8));
    return settings;
  }

  private static Settings stored(RingFolder folder) throws IOException {
    if (!Files.exists(file(folder))) {
      throw new AdminException(
          Reason.LOCAL,
          "this machine has no store for renewing backups: add --via 'ssh USER@HOST'; for a hot standby, name its device");
    }
    try {
      byte[] json = TextFile.bytes(file(folder), MAX_BYTES);
      Json.version("backup", json, VERSION);
      return Json.read("backup", json, Settings.class);
    } catch (EvidenceException e) {
      throw new AdminException(
          Reason.LOCAL,
          "%s is damaged (%s): give --via again".formatted(file(folder), e.getMessage()));
    }
  }

  private static Path file(RingFolder folder) {
    return folder.path().resolve("backup-renewal.json");
  }

  private static Ring ring(RingFolder folder) throws IOException {
    return KnownRing.offline(folder)
        .orElseThrow(() ->
            new AdminException(
                Reason.LOCAL, folder.path() + " has no records: run this on a node's machine"));
  }

  private static void awaitUnit(RingFolder folder, StandbyReport report, Listener listener)
      throws IOException, InterruptedException {
    String unit = "countersign-backup@" + folder.path().getFileName();
    Instant before = report.time();
    listener.progress("running, and enabled at boot: " + unit);
    if (!Deadline.after(FIRST_REPORT).await(POLL, () -> !report.time().equals(before))) {
      throw new AdminException(
          Reason.LOCAL, "the unit has not reported yet: see 'journalctl -u " + unit + "'");
    }
    String problem = report.problem();
    if (!problem.isEmpty()) {
      throw new AdminException(Reason.LOCAL, "the unit runs, but has not renewed " + problem);
    }
    listener.progress(
        "in the store, and read back from there: "
            + String.join(", ", Renewer.nodes(folder, ring(folder))));
  }

  private static void run(
      RingFolder folder, Settings settings, StandbyReport report, Listener listener)
      throws IOException, InterruptedException {
    Renewer renewer =
        new Renewer(
            folder,
            Path.of(settings.output()),
            new BackupStore(settings.via()),
            (ring, copy, state) -> new ReceiptExchange(folder, ring).confirmRenewed(copy, state),
            listener);
    try (ProcessLock held = report.begin()) {
      Objects.requireNonNull(held);
      while (true) {
        var nodes = RingHome.nodes(folder, Listener.SILENT);
        List<Path> watched =
            nodes.stream().flatMap(node -> Renewer.watched(node).stream()).toList();
        Supplier<List<?>> state =
            () ->
                List.of(
                    StandbyFeed.modified(watched), nodes.stream().map(renewer::pauses).toList());
        List<?> seen = state.get();
        report.write(renewer.renew(SiteApprovers.in(folder).ring(), Instant.now()), listener);
        if (Deadline.after(ROUND).await(POLL, () -> !state.get().equals(seen))) {
          Ticker.SYSTEM.sleep(SETTLING);
        }
      }
    }
  }

  /** Returns true if this machine should renew the backup of a node. */
  public static boolean covers(RingFolder folder, String node) {
    try {
      return Renewer.nodes(folder, SiteApprovers.in(folder).ring()).contains(node);
    } catch (IOException | AdminException | ConfigException | EvidenceException damagedNode) {
      return false; // The checks of the node's files name the damage.
    }
  }

  /**
   * Returns a finding if this machine should renew backups, and does not; or else advice on its
   * store.
   */
  public static Optional<Finding> finding(RingFolder folder) {
    if (folder.nodeNames().isEmpty()) {
      return Optional.empty();
    }
    try {
      Ring ring = SiteApprovers.in(folder).ring();
      return finding(folder, ring).or(() -> reported(folder, ring).stream().findFirst());
    } catch (IOException | AdminException | ConfigException | EvidenceException damagedNode) {
      return Optional.empty(); // The checks of the node's files name the damage.
    }
  }

  /**
   * Like {@link #finding(RingFolder)}, without the advice, for a caller that has the newest
   * records.
   */
  public static Optional<Finding> finding(RingFolder folder, Ring ring) {
    return Renewer.nodes(folder, ring).stream()
        .findFirst()
        .flatMap(node -> finding(folder, ring, node));
  }

  private static Optional<Finding> finding(RingFolder folder, Ring ring, String node) {
    boolean isSetUp = isSetUp(folder);
    Step step =
        isSetUp
            ? Step.run("backup", "seal", "--follow")
            : Step.run("backup", "seal", "--follow", "--via", "COMMAND");
    return Optional.of(
            isSetUp
                ? StandbyReport.renewal(folder).problem()
                : "this host has no store for its backups")
        .filter(problem -> !problem.isEmpty())
        .map(problem ->
            new Finding(
                FindingCause.BACKUP_DUE,
                SUBJECT,
                State.NEEDS_STEP,
                problem,
                Stream.concat(
                        reported(folder, ring).stream()
                            .filter(one -> one.has(FindingCause.BACKUP_STORE_FAILING))
                            .flatMap(one -> one.cure().stream()),
                        Stream.of(Cures.at(ring, node, step)))
                    .toList()));
  }

  private static List<Finding> reported(RingFolder folder, Ring ring) {
    return new StoreFindings(ring, new KeptReceipts(folder, ring).read())
        .of(Renewer.nodes(folder, ring));
  }
}
