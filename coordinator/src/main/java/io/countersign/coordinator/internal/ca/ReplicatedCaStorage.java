package io.countersign.coordinator.internal.ca;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The CA database of a coordinator in a Raft group. It reads this coordinator's own files. Its
 * writes go to the group, which applies them to the files of each member.
 */
public final class ReplicatedCaStorage implements CaStorage {
  /** The directory of the files, within the journal's. */
  public static final String FOLDER = FileCaStorage.FOLDER;

  /** The directory of archived certificates, within the journal's. */
  public static final String ARCHIVE_FOLDER = CertificateArchive.DIRECTORY;

  private final CaStorage files;
  private volatile CaStorage reading;
  private volatile @Nullable Replicator replicator;

  /** Brings changes to all coordinators. A call returns when this one's files have the change. */
  public interface Replicator {
    void put(String folder, String name, byte[] value) throws IOException;

    void remove(String folder, String name) throws IOException;
  }

  ReplicatedCaStorage(Map<String, String> settings) {
    this.files = new FileCaStorage(settings);
    this.reading = files;
  }

  /** Returns the files in a journal's directory, with no replication. */
  public static CaStorage filesIn(Path journal) {
    return new FileCaStorage(journal);
  }

  /** Returns this coordinator's files, to which the group applies its changes. */
  public CaStorage files() {
    return files;
  }

  /**
   * Sets the destination of writes. Until then, they fail.
   *
   * @param checked reads {@link #files}, and repairs a value that is damaged
   */
  public void replicateThrough(Replicator group, CaStorage checked) {
    reading = checked;
    replicator = group;
  }

  private Replicator replicator() throws IOException {
    Replicator group = replicator;
    if (group == null) {
      throw new IOException("this coordinator is starting");
    }
    return group;
  }

  @Override
  public void write(String folder, String name, byte[] value) throws IOException {
    replicator().put(folder, name, value);
  }

  @Override
  public void delete(String folder, String name) throws IOException {
    replicator().remove(folder, name);
  }

  @Override
  public Optional<byte[]> read(String folder, String name) throws IOException {
    return reading.read(folder, name);
  }

  @Override
  public void forEachName(String folder, NameAction action) throws IOException {
    files.forEachName(folder, action);
  }

  /**
   * Returns the files' generation. It does not change when the group adds names, so {@link
   * CaUpkeep#takeOver} rebuilds the indexes.
   */
  @Override
  public String generation(String folder) throws IOException {
    return files.generation(folder);
  }

  @Override
  public void close() {}
}
