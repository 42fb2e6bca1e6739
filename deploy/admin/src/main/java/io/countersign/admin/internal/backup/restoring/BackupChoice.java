package io.countersign.admin.internal.backup.restoring;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.backup.KnownRing;
import io.countersign.admin.internal.backup.content.PartyDirectories;
import io.countersign.admin.internal.backup.custodians.PieceExchange;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.renewing.BackupStore;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Chooses the backup file of each node for a restore that names nodes instead of files. It looks in
 * the store or the directory that the {@link BackupSource} gives, and takes the newest file that is
 * valid and has the node's present key shares.
 *
 * <p>A thief of a host controls the names, headers and signatures of its later files, so only their
 * time of arrival orders them. The chosen files are copied to this machine and reused when the
 * command is repeated, because the custodians' pieces of a key open only those very files.
 */
final class BackupChoice {
  private static final int MOST_FILES_SHOWN = 5;
  private static final Pattern RECORD_IN_NAME = Pattern.compile(".*-r([0-9]{1,18})\\.backup");

  private final RingFolder folder;
  private final Restore restore;
  private final BackupSource source;
  private final Optional<BackupStore> store;
  private final Path chosenDirectory;
  private final Listener listener;

  /**
   * A file whose signature is valid, with the ring at the latest record that this machine can find.
   */
  private record Candidate(
      BackupStore.Stored stored, BackupFile file, Ring ring, CopyState state) {}

  /** The caller holds the lock of the {@link PieceExchange#workspace}. */
  BackupChoice(Restore restore, BackupSource source) {
    this.folder = RingFolder.of(restore.home(), restore.ring());
    this.restore = restore;
    this.source = source;
    this.store = source.via().map(String::strip).map(BackupStore::new);
    this.chosenDirectory = directory(folder);
    this.listener = restore.listener();
  }

  private static Path directory(RingFolder folder) {
    return folder.restoring().resolve("chosen.files");
  }

  /** Deletes the copies of the chosen files. */
  static void forget(RingFolder folder) throws IOException {
    PrivateFiles.deleteTree(directory(folder));
  }

  /**
   * Returns the files that were chosen earlier if custodians have answered, or else chooses now.
   */
  List<Path> files() throws IOException, InterruptedException {
    List<BackupStore.Stored> chosenEarlier =
        filesIn(chosenDirectory, "").stream().filter(source::wants).toList();
    if (restore.answers().isEmpty() || chosenEarlier.isEmpty()) {
      return choose();
    }
    boolean onePerNode =
        byNode(chosenEarlier).values().stream().allMatch(files -> files.size() == 1);
    if (!onePerNode || !chosenEarlier.stream().allMatch(source::isEarlyEnough)) {
      throw new AdminException(
          Reason.LOCAL,
          "the custodians were asked for other files: give the same names and --before as then, or ask again without --piece");
    }
    chosenEarlier.forEach(this::announce);
    return chosenEarlier.stream().map(file -> chosenDirectory.resolve(file.name())).toList();
  }

  private List<Path> choose() throws IOException, InterruptedException {
    if (restore.trust().welcome().isPresent()) {
      var _ = KnownRing.ofWelcome(restore.trust().welcome().get());
    }
    Map<String, List<BackupStore.Stored>> offered = byNode(list());
    if (offered.values().stream().anyMatch(files -> !files.isEmpty())) {
      KnownRing.requireAnchor(folder, restore.trust());
    }
    KnownRing.askCoordinator(folder);
    Path fetched = folder.restoring().resolve("fetched.files");
    PrivateFiles.deleteTree(fetched);
    try {
      List<Candidate> best = new ArrayList<>();
      for (Map.Entry<String, List<BackupStore.Stored>> node : offered.entrySet()) {
        Optional<Candidate> found =
            best(node.getKey(), node.getValue(), PrivateFiles.folder(fetched));
        if (found.isEmpty() && !source.nodes().isEmpty()) {
          throw noUsableBackup(node.getKey());
        }
        found.ifPresentOrElse(
            best::add,
            () ->
                listener.progress(
                    "WARNING: " + node.getKey() + " has no usable file, and is not restored"));
      }
      if (best.isEmpty()) {
        throw noUsableBackup("any node");
      }
      requireCurrent(best);
      return keep(best);
    } finally {
      PrivateFiles.deleteTree(fetched);
    }
  }

  /** Lists the wanted nodes' files, without those that {@code --before} excludes. */
  private List<BackupStore.Stored> list() throws IOException, InterruptedException {
    List<BackupStore.Stored> all = new ArrayList<>();
    if (store.isPresent()) {
      all.addAll(store.get().list().files());
    } else {
      all.addAll(filesIn(ownDirectory(), "earlier/"));
      all.addAll(filesIn(ownDirectory(), ""));
    }
    if (source.before().isPresent()) {
      listener.progress(
          "files from %s or later are left out: %d"
              .formatted(
                  source.before().get(),
                  all.stream().filter(file -> !source.isEarlyEnough(file)).count()));
      if (store.isEmpty() || !store.get().isAppendOnly()) {
        listener.progress(
            "WARNING: only an append-only store has dates that a thief of this site cannot change: give each file's --fingerprint, if you have kept them");
      }
    }
    return all.stream().filter(source::wants).filter(source::isEarlyEnough).toList();
  }

  private Path ownDirectory() throws IOException {
    return RestoredRenewal.settings(folder)
        .map(settings -> Path.of(settings.output()))
        .orElseGet(() -> restore.home().resolve(restore.ring() + ".backups"));
  }

  private static List<BackupStore.Stored> filesIn(Path directory, String prefix)
      throws IOException {
    List<BackupStore.Stored> found = new ArrayList<>();
    if (Files.isDirectory(directory.resolve(prefix))) {
      try (Stream<Path> files = Files.list(directory.resolve(prefix))) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          found.add(
              new BackupStore.Stored(
                  prefix + file.getFileName(),
                  Files.getLastModifiedTime(file).toInstant().truncatedTo(ChronoUnit.SECONDS),
                  Files.size(file),
                  Optional.empty()));
        }
      }
    }
    return found;
  }

  /** Returns each node's files, newest first. A named node is there even if it has none. */
  private Map<String, List<BackupStore.Stored>> byNode(List<BackupStore.Stored> files) {
    Map<String, List<BackupStore.Stored>> nodes = new TreeMap<>();
    source.nodes().forEach(node -> nodes.put(node, new ArrayList<>()));
    files.stream()
        .sorted(Comparator.comparing(BackupStore.Stored::time))
        .forEachOrdered(file ->
            nodes
                .computeIfAbsent(file.node().orElseThrow(), node -> new ArrayList<>())
                .add(0, file));
    return nodes;
  }

  /** Returns the newest current file, or else the stale one of the latest record. */
  private Optional<Candidate> best(String node, List<BackupStore.Stored> files, Path fetched)
      throws IOException, InterruptedException {
    files.stream()
        .limit(MOST_FILES_SHOWN)
        .forEach(file -> listener.progress("  " + file.time() + "  " + file.name()));
    if (files.size() > MOST_FILES_SHOWN) {
      listener.progress("  and %d earlier of %s".formatted(files.size() - MOST_FILES_SHOWN, node));
    }
    Optional<Candidate> stale = Optional.empty();
    for (BackupStore.Stored file : files) {
      long bestRecord = stale.map(candidate -> candidate.file.header().record()).orElse(-1L);
      Matcher named = RECORD_IN_NAME.matcher(file.name());
      if (!named.matches() || Long.parseLong(named.group(1)) > bestRecord) {
        Optional<Candidate> found = examine(file, fetched.resolve(file.name()));
        if (found.filter(candidate -> candidate.state.current()).isPresent()) {
          warnOfLaterRecord(found.orElseThrow(), files);
          return found;
        }
        if (found.filter(candidate -> candidate.file.header().record() > bestRecord).isPresent()) {
          stale = found;
        }
      }
    }
    return stale;
  }

  /**
   * Warns if another file's name has a record number that this machine has not seen. The chosen
   * file may then be stale, and only look current because the later records are missing. The other
   * file is not preferred, since the ring may have been rolled back on purpose.
   */
  private void warnOfLaterRecord(Candidate taken, List<BackupStore.Stored> files) {
    for (BackupStore.Stored other : files) {
      Matcher named = RECORD_IN_NAME.matcher(other.name());
      if (named.matches() && Long.parseLong(named.group(1)) > taken.ring.sequence()) {
        listener.progress(
            "WARNING: %s names a record after %d, so %s may be an old file that was sent again, with stale shares: give the ring's latest records with --welcome, or the time of a theft with --before"
                .formatted(other.name(), taken.ring.sequence(), taken.stored.name()));
        return;
      }
    }
  }

  /**
   * Fetches and verifies a file, and returns empty if it is unusable. A failure of the store is
   * thrown instead, so that a bad connection never selects an older file.
   */
  private Optional<Candidate> examine(BackupStore.Stored stored, Path copy)
      throws IOException, InterruptedException {
    PrivateFiles.folder(copy.resolveSibling(""));
    if (store.isPresent()) {
      store.get().fetch(stored, copy);
    } else {
      Files.copy(ownDirectory().resolve(stored.name()), copy);
    }
    try {
      BackupFile file = BackupFile.read(copy);
      if (!stored.node().equals(Optional.of(file.header().party()))) {
        throw BackupFile.damaged(copy, "it is another member's");
      }
      Ring ring = KnownRing.ofOne(folder, restore.trust(), file).ring();
      PartyDirectories.requireEligible(ring, file.header().party());
      return Optional.of(
          new Candidate(stored, file, ring, CopyState.of(ring, Copies.entry(ring, file))));
    } catch (AdminException | EvidenceException unusable) {
      listener.progress("left out: " + Causes.of(unusable).replace(copy.toString(), stored.name()));
      Files.delete(copy);
      return Optional.empty();
    }
  }

  /** Prints advice and throws if the best file of some node is stale. */
  private void requireCurrent(List<Candidate> best) {
    List<Candidate> stale =
        best.stream().filter(candidate -> !isAcceptable(candidate.state)).toList();
    if (!stale.isEmpty()) {
      Candidate first = stale.get(0);
      List<String> others =
          best.stream()
              .filter(candidate -> !stale.contains(candidate))
              .map(candidate -> candidate.state.party())
              .toList();
      StaleBackupAdvice.options(first.ring, first.file.header(), first.state, source, others)
          .forEach(listener::progress);
      throw new AdminException(
          Reason.REFUSED,
          "the best file of %s, stored %s, is %s, because %s: nothing was changed; take the first of the ways above that applies"
              .formatted(
                  first.state.party(),
                  first.stored.time(),
                  first.state.state(),
                  first.state.reason()));
    }
  }

  private boolean isAcceptable(CopyState state) {
    return state.current()
        || (restore.trust().partial() && state.state().equals(CopyState.PARTLY_STALE));
  }

  /** Moves the chosen files to the directory in which a repeated command finds them. */
  private List<Path> keep(List<Candidate> best) throws IOException {
    forget(folder);
    List<Path> paths = new ArrayList<>();
    for (Candidate candidate : best) {
      Path path =
          PrivateFiles.folder(chosenDirectory)
              .resolve(String.valueOf(candidate.file.path().getFileName()));
      Files.setLastModifiedTime(candidate.file.path(), FileTime.from(candidate.stored.time()));
      paths.add(Files.move(candidate.file.path(), path));
      announce(candidate.stored);
    }
    return paths;
  }

  private void announce(BackupStore.Stored file) {
    listener.progress(
        "%s: takes %s, stored %s".formatted(file.node().orElseThrow(), file.name(), file.time()));
  }

  private AdminException noUsableBackup(String node) throws IOException {
    String time = source.before().map(before -> " from before " + before).orElse("");
    return new AdminException(
        Reason.LOCAL,
        store.isPresent()
            ? "the store has no usable backup of %s%s: check the names, the time, and the account in --via"
                .formatted(node, time)
            : "%s is no file, and %s has no usable backup of such a node%s: name a backup's file, or its store with --via 'ssh USER@HOST'"
                .formatted(node, ownDirectory(), time));
  }
}
