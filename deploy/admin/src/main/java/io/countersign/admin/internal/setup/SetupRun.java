package io.countersign.admin.internal.setup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.Backups;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.ChangeSettings;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.hosts.ring.Readiness;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.openpgp.SubkeyOffer;
import io.countersign.client.Outcome;
import io.countersign.client.internal.Deadline;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Takes a newly created ring to the point where a team can sign its first release. People approve
 * in two rounds: first the {@link FirstRecord}, and then the {@link KeyFiles}. It ends with the
 * {@link ProjectFiles} and a list of what is left to do.
 *
 * <p>It keeps no state of its own: each step looks at the ring or at its file, so the command can
 * be repeated after any interruption.
 *
 * @param connection where the people's connection file is written
 * @param trial the cards that approve in place of people, in a trial
 * @param trying example commands to print at the end of a trial; may be empty
 * @param patience how long each round waits for approvals
 */
public record SetupRun(
    RingFolder folder,
    ProjectFiles files,
    Path connection,
    Optional<TrialSetup> trial,
    List<String> trying,
    Duration patience,
    Listener listener) {
  private static final Duration START = Duration.ofMinutes(10);
  private static final Duration FIRST_BACKUPS = Duration.ofMinutes(2);
  private static final Duration APPROVE_AGAIN = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofSeconds(2);

  /** A request of a round, and its state. */
  record Asked(String id, Outcome outcome) {}

  /** Submits a round's requests unless they exist, and waits for them. It can be called again. */
  private interface Round {
    List<Asked> ask(Duration wait, Listener listener) throws IOException, InterruptedException;
  }

  /** Returns the key of each group of formats, which a ring that has changed may lack. */
  static Map<FormatGroup, String> keys(SetupBlock setup, Ring ring) {
    Map<FormatGroup, String> keys = new LinkedHashMap<>();
    for (FormatGroup group : setup.groups()) {
      keys.put(
          group,
          SetupBlock.keysOf(group, ring.policy())
              .filter(name -> ring.key(name).filter(key -> !key.deleted()).isPresent())
              .findFirst()
              .orElseThrow(() ->
                  new AdminException(
                      Reason.LOCAL,
                      "ring %s exists, and has no key that is limited to %s: leave out its formats, or add one with 'countersign key add NAME --as %<s'%s"
                          .formatted(
                              ring.name(),
                              group.label(),
                              setup.custodians().isEmpty()
                                  ? ". For a trial, name a new ring with --ring"
                                  : ""))));
    }
    return keys;
  }

  /** Returns true for a ring of {@code up}. A site's host may have nodes beside a requester too. */
  private boolean isOnOneMachine() {
    return files.setup().custodians().isEmpty();
  }

  public Outcome run() throws IOException, InterruptedException {
    SetupReview.requirePublisher(files.setup());
    prepare();
    FirstRecord record;
    Map<FormatGroup, String> keys;
    try (Session session = Session.current(folder, listener)) {
      keys = keys(files.setup(), session.ring());
      record = FirstRecord.of(files.setup(), session);
      record.review(session.ring(), List.copyOf(keys.values()), listener);
    }
    Outcome outcome =
        round(
            "the first record",
            (wait, roundListener) -> {
              try (RingUpdater updater =
                  RingUpdater.open(folder, ChangeSettings.waiting(wait), roundListener)) {
                ChangeResult result = record.apply(updater, List.copyOf(keys.values()));
                return List.of(new Asked(result.request().orElse(""), result.outcome()));
              }
            });
    if (outcome != Outcome.DONE) {
      return outcome;
    }
    try (Session session = Session.current(folder, listener)) {
      ConnectionFile current = ConnectionFile.of(session.ring(), session.config().coordinators());
      files.write(session.ring(), current, keys);
      outcome =
          round(
              "the keys' public files",
              (wait, roundListener) -> new KeyFiles(folder, files, roundListener).ask(keys, wait));
      if (outcome == Outcome.DONE) {
        record.differences(session.ring(), List.copyOf(keys.values())).forEach(this::warn);
        new KeptFiles(files).differences(session.ring(), keys).forEach(this::warn);
        finish(session, current, keys);
      }
    }
    return outcome;
  }

  private void warn(String line) {
    listener.progress("warning: " + line);
  }

  /** Writes the people's connection file, and waits for the nodes. */
  private void prepare() throws IOException, InterruptedException {
    try (Session session = Session.open(folder)) {
      Ring ring = session.ring();
      files.requireFreeFor(Optional.of(ring.genesis()));
      ConnectionFile own = ConnectionFile.of(ring, session.config().coordinators());
      if (Files.notExists(connection)
          || !ConnectionFile.read(connection).genesis().equals(ring.genesis())) {
        OutputFile.of(connection.toString(), OutputFile.Existing.KEEP, List.of())
            .write(Octets.of(own.text().getBytes(StandardCharsets.UTF_8)));
      }
      if (!isOnOneMachine()) {
        listener.progress(
            "Give each person this public file, with which their card connects: " + connection);
        awaitSites(session);
      }
    }
  }

  private void awaitSites(Session session) throws InterruptedException {
    listener.progress("waiting for the sites' nodes");
    try {
      StatusView _ = new Readiness(session.api(), listener::progress).await(List.of(), START);
    } catch (AdminException e) {
      throw new AdminException(
          Reason.REMOTE,
          "the keys are made, but not all sites are up. Have each operator repeat 'ring join' and run 'sudo countersign doctor', and then repeat this command");
    }
  }

  private Outcome round(String subject, Round round) throws IOException, InterruptedException {
    Outcome outcome = askAndWait(subject, round);
    if (outcome == Outcome.REFUSED) {
      listener.progress(
          "a request for %s was refused or has expired: repeat this command to ask again"
              .formatted(subject));
    }
    return outcome;
  }

  /** Submits a round's requests, tells the people, and waits for them. */
  private Outcome askAndWait(String subject, Round round) throws IOException, InterruptedException {
    List<Asked> submitted = round.ask(Duration.ZERO, Listener.SILENT);
    List<String> open =
        submitted.stream()
            .filter(request -> request.outcome().isUnfinished())
            .map(Asked::id)
            .toList();
    Outcome outcome = worst(submitted);
    if (!outcome.isUnfinished()) {
      return outcome;
    }
    if (trial.isPresent()) {
      return approveByTrialCards(trial.get(), subject, round, open);
    }
    listener.progress("To approve " + subject + ", two people each run:");
    listener.progress(
        "  countersign approve %s --card CARD --connection %s"
            .formatted(
                String.join(" ", open), isOnOneMachine() ? connection : connection.getFileName()));
    return worst(round.ask(patience, listener));
  }

  /** Approves until the round ends, as a device that has just started may ask for it again. */
  private Outcome approveByTrialCards(
      TrialSetup people, String subject, Round round, List<String> open)
      throws IOException, InterruptedException {
    Deadline end = Deadline.after(patience);
    Outcome outcome;
    do {
      people.approve(open, connection);
      outcome = worst(round.ask(shorter(end.remaining(), APPROVE_AGAIN), Listener.SILENT));
    } while (outcome.isUnfinished() && !end.hasPassed());
    listener.progress("the trial cards have approved " + subject);
    if (outcome.isUnfinished()) {
      listener.progress(
          "the ring has not finished signing: see why with 'countersign request watch %s', and repeat this command"
              .formatted(open.get(0)));
    }
    return outcome;
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /**
   * Returns the outcome of a round: a final failure if there is one, or else an unfinished state,
   * or else {@code DONE}.
   */
  private static Outcome worst(List<Asked> asked) {
    return asked.stream()
        .map(Asked::outcome)
        .filter(outcome -> outcome != Outcome.DONE)
        .min(Comparator.comparing(Outcome::isUnfinished))
        .orElse(Outcome.DONE);
  }

  /** Waits for the first backups, or certifies a trial's key, and prints what is left to do. */
  private void finish(Session session, ConnectionFile current, Map<FormatGroup, String> keys)
      throws IOException, InterruptedException {
    String codeSigningKey = keys.get(FormatGroup.CMS);
    boolean isLocal = isOnOneMachine();
    if (isLocal && codeSigningKey != null && !files.has(ProjectFiles.certificate(codeSigningKey))) {
      TrialSetup.certify(session.key(codeSigningKey), files);
      listener.progress(
          "a throw-away CA has certified key %s; its root is %s"
              .formatted(codeSigningKey, files.path(TrialSetup.ROOT)));
    }
    List<String> steps = new ArrayList<>();
    List<String> withoutBackup = isLocal ? List.of() : awaitBackups(session);
    if (!withoutBackup.isEmpty()) {
      steps.add(
          "NO STORE HAS A BACKUP of %s yet: follow 'countersign status'."
              .formatted(String.join(", ", withoutBackup)));
    } else if (!isLocal && FirstRecord.nodesWithoutBackup(session.ring()).isEmpty()) {
      listener.progress("every node's backup is in its store");
    }
    String packages = keys.get(FormatGroup.OPENPGP);
    if (packages != null) {
      steps.addAll(
          SubkeyOffer.leftToDo(session, packages, files.path(ProjectFiles.offer(packages))));
    }
    steps.addAll(files.leftToDo(current, keys));
    if (!trying.isEmpty()) {
      steps.add("Put the files into dist, ask here, and approve as two of the people:");
    } else if (files.setup().ci().isEmpty()) {
      steps.add("Put the files into dist, and ask: countersign sign --list " + ProjectFiles.LIST);
    }
    listener.progress(
        "The ring is set up. Its signing list, connection file and public keys are in "
            + files.directory().toAbsolutePath().normalize());
    listener.progress("LEFT TO DO");
    for (int i = 0; i < steps.size(); i++) {
      listener.progress("  %d. %s".formatted(i + 1, steps.get(i)));
    }
    trying.forEach(command -> listener.progress("     " + command));
  }

  /** Returns the nodes whose first backup has not been confirmed in time. */
  private List<String> awaitBackups(Session session) throws IOException, InterruptedException {
    Deadline end = Deadline.after(shorter(patience, FIRST_BACKUPS));
    for (boolean first = true; ; first = false) {
      List<String> withoutBackup =
          Backups.list(folder, session).stream()
              .filter(copy -> copy.renews() && !copy.state().equals(CopyState.CURRENT))
              .map(CopyState::party)
              .toList();
      if (withoutBackup.isEmpty() || end.hasPassed()) {
        return withoutBackup;
      }
      if (first) {
        listener.progress("waiting for the first backups");
      }
      end.pause(POLL);
    }
  }
}
