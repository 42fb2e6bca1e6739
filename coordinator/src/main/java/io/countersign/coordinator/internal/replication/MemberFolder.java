package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/**
 * The directory {@code raft} inside a coordinator's journal directory. It holds the coordinator's
 * id in the Raft group, its Raft log and its checkpoint. This class also keeps the files beside it
 * that say how the coordinator may join a group.
 *
 * <p>An id belongs to this directory. Raft counts on a member to remember its votes and what it has
 * stored. One that lost them could let acknowledged writes disappear, so it must join again under a
 * new id. That is why backups leave the directory out.
 *
 * @param journal the journal's directory
 */
public record MemberFolder(Path journal) {
  /** The name of the directory. */
  public static final String NAME = "raft";

  /** The directory, within the journal's, of the data that the coordinator has replaced. */
  public static final String SET_ASIDE = "set-aside";

  /**
   * The marker file of a journal that a group has written. Backups include it, so a restored
   * coordinator never founds a group from outdated data.
   */
  private static final String REPLICATED = "replicated";

  /**
   * The content of {@code member.json}: a member's id and its group.
   *
   * @param id see {@link MemberIds}
   * @param group a UUID
   * @param founder true if the group began with this member alone
   * @param order the serial of the {@link RegroupOrder} under which the id was taken, if any
   */
  @ReadsUpTo(1)
  record Identity(int v, String id, String group, boolean founder, String order) {}

  /**
   * The log entry up to which the replica durably has all changes. It serves as Ratis's snapshot.
   *
   * @param journalBytes the minimum length of the journal's file, so that a lost or truncated one
   *     is noticed
   */
  @ReadsUpTo(1)
  record Checkpoint(int v, long term, long index, long journalBytes) {}

  private Path root() {
    return journal.toAbsolutePath().resolve(NAME);
  }

  Path identityFile() {
    return root().resolve("member.json");
  }

  Path checkpointFile() {
    return root().resolve("checkpoint.json");
  }

  Path journalFile() {
    return journal.resolve(FileJournalStore.NAME);
  }

  /** Returns the file of {@link KeptVotes}. */
  Path votesFile() {
    return root().resolve("votes");
  }

  /** Returns the directory of the checksums of {@link CheckedValues}. */
  Path checksums() {
    return root().resolve("checksums");
  }

  /** Returns the directory of an archive that arrives in place of a damaged one. */
  Path arrivingArchive() {
    return root().resolve("copy-of-archive");
  }

  /** Returns the directory in which Ratis keeps its votes and its log. */
  Path ratis() {
    return root().resolve("ratis");
  }

  /** Returns the directory of a copy that is still arriving. */
  Path arrivingCopy() {
    return root().resolve("copy");
  }

  /** Returns the directory of the whole copy that belongs to the checkpoint with this index. */
  Path acceptedCopy(long index) {
    return root().resolve("copy-" + index);
  }

  /** Returns the stored member id, or empty if this coordinator has none. */
  Optional<Identity> identity() throws IOException {
    return read(identityFile(), Identity.class);
  }

  /** Gives up any former id, and creates a new one. */
  Identity create(String coordinator, String group, boolean founder) throws IOException {
    giveUpId();
    FileTrees.createDirectory(ratis());
    String order = order().map(RegroupOrder::serial).orElse("");
    Identity identity = new Identity(1, MemberIds.create(coordinator), group, founder, order);
    DurableFiles.replace(identityFile(), Json.write(identity));
    return identity;
  }

  /** Returns the last saved checkpoint, if there is one. */
  Optional<Checkpoint> checkpoint() throws IOException {
    return read(checkpointFile(), Checkpoint.class);
  }

  /** Durably replaces the checkpoint, and marks the journal as replicated. */
  void save(Checkpoint checkpoint) throws IOException {
    markReplicated();
    DurableFiles.replace(checkpointFile(), Json.write(checkpoint));
  }

  /** Returns true if a group has written the journal, which may therefore lag. */
  public boolean wasReplicated() {
    return Files.exists(journal.resolve(REPLICATED));
  }

  /**
   * Moves the member id and the Raft log aside, since the log may have entries that no journal has.
   * The journal and the CA database stay.
   */
  void giveUpId() throws IOException {
    if (Files.exists(ratis())) {
      FileTrees.delete(checksums());
      DurableFiles.move(root(), new SetAside(journal).newDirectory().resolve(NAME));
    }
    FileTrees.delete(root());
  }

  private Path damageFile() {
    return root().resolve("journal-damaged");
  }

  /** Returns true from the discovery of damage in the journal's file until it is replaced. */
  public boolean isDamaged() {
    return Files.exists(damageFile());
  }

  /** Returns what {@link #markDamaged} was told. */
  String damage() throws IOException {
    return new String(FileTrees.read(damageFile()).orElse(new byte[0]), StandardCharsets.UTF_8);
  }

  /** Durably notes that the journal's file is damaged, and keeps that file. */
  void markDamaged(String damage) throws IOException {
    synchronized (MemberFolder.class) {
      if (!isDamaged()) {
        new SetAside(journal).keepDamaged(journalFile(), damage);
        FileTrees.createDirectory(root());
        DurableFiles.replace(damageFile(), damage.getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  void clearDamage() throws IOException {
    if (Files.deleteIfExists(damageFile())) {
      DurableFiles.syncDirectory(root());
    }
  }

  /**
   * Moves a journal that cannot be opened aside, so that the coordinator starts with an empty one
   * and copies another's. Returns false, and does nothing, if the others may have no copy of it.
   *
   * @param self this coordinator's name
   */
  public boolean setDamagedJournalAside(String self, String damage) throws IOException {
    if (!wasReplicated() || order().filter(it -> it.source().equals(self)).isPresent()) {
      return false;
    }
    markDamaged(damage);
    Files.delete(journalFile());
    return true;
  }

  private Path orderFile() {
    return journal.resolve(NAME + "-regroup.json");
  }

  /** Returns the order to start a new group, until that group has formed. */
  public Optional<RegroupOrder> order() throws IOException {
    return read(orderFile(), RegroupOrder.class);
  }

  /** Stores an operator's order, which the coordinator reads at its next start. */
  public void save(RegroupOrder order) throws IOException {
    FileTrees.createDirectory(journal);
    DurableFiles.replace(orderFile(), Json.write(order));
  }

  /** Deletes an order, unless the operator has given another since. */
  void dropOrder(RegroupOrder order) throws IOException {
    if (order().filter(stored -> stored.serial().equals(order.serial())).isPresent()) {
      Files.delete(orderFile());
      DurableFiles.syncDirectory(journal);
    }
  }

  /**
   * Prepares the directory before the journal is opened. Installation creates a journal, so one
   * that is missing was lost. Coordinators that have all lost theirs must not found a group
   * unasked.
   */
  public void prepare() throws IOException {
    emptyIfOrdered();
    boolean leavesDatabase = order().flatMap(RegroupOrder::database).isPresent();
    if (!leavesDatabase && !Files.exists(journalFile())) {
      markReplicated();
      if (Files.exists(checkpointFile()) && order().filter(RegroupOrder::fresh).isEmpty()) {
        markDamaged(journalFile() + " is lost");
      }
    }
    if (isDamaged()) {
      Files.deleteIfExists(journalFile()); // It is set aside, and the disk may fail to read it.
    }
  }

  private void markReplicated() throws IOException {
    if (!wasReplicated()) {
      DurableFiles.replace(FileTrees.createDirectory(journal).resolve(REPLICATED), new byte[0]);
    }
  }

  /**
   * Moves all data aside if a fresh group is ordered, including the archives and the indexes, since
   * a thief may have written any of it.
   */
  private void emptyIfOrdered() throws IOException {
    Optional<RegroupOrder> order = order().filter(it -> it.fresh() && !it.emptied());
    if (order.isEmpty()) {
      return;
    }
    Path aside = new SetAside(journal).newDirectory();
    Set<Path> staying = Set.of(journal.resolve(SET_ASIDE), journal.resolve(REPLICATED));
    for (String name : FileTrees.names(journal)) {
      if (!name.startsWith(NAME) && !staying.contains(journal.resolve(name))) {
        DurableFiles.move(journal.resolve(name), aside.resolve(name));
      }
    }
    // The log, or an interrupted installation, would bring the former data back.
    if (Files.exists(ratis())) {
      DurableFiles.move(ratis(), aside.resolve(NAME));
    }
    for (String name : FileTrees.names(root())) {
      if (name.startsWith("copy")) {
        FileTrees.delete(root().resolve(name));
      }
    }
    save(order.get().asEmptied());
  }

  /**
   * Renames the journal from before the move to PostgreSQL to an archive, so that a new group does
   * not write to it. The request history already reads it as an archive.
   */
  public void archiveUnusedJournal() throws IOException {
    Path file = journalFile();
    if (Files.exists(file)) {
      String stem = ArchiveBatch.stem(Files.getLastModifiedTime(file).toInstant().getEpochSecond());
      DurableFiles.move(file, journal.resolve(stem + "Z-before-postgresql.journal"));
    }
  }

  /** Writes one of this directory's JSON files again, unless it has the content that it should. */
  void repair(Path file, Object content) throws IOException {
    byte[] json = Json.write(content);
    if (!Arrays.equals(FileTrees.read(file).orElse(null), json)) {
      new SetAside(journal).keepDamaged(file, file + " was damaged or lost");
      DurableFiles.replace(file, json);
    }
  }

  /** Reads a JSON file. Returns empty if it does not exist. */
  private static <T> Optional<T> read(Path file, Class<T> type) throws IOException {
    try {
      return FileTrees.read(file).map(json -> Json.read("member", json, type));
    } catch (EvidenceException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
  }
}
