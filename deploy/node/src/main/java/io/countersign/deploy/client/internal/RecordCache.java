package io.countersign.deploy.client.internal;

import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.StateCache;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.config.internal.VerifiedChain;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An approver's own copy of a ring's records, which only grows. Each is verified from the pinned
 * record 0: once if the directory is private, so that it can hold a {@link StateCache}, and
 * otherwise whenever it is read.
 */
final class RecordCache {
  private final Octets genesis;
  private final Path directory;
  private final RecordFiles files;
  private final Consumer<String> warnings;

  /** The first records, while only the state cache vouches for them. */
  private Optional<VerifiedChain> cached;

  /** The records after those. */
  private final List<String> texts = new ArrayList<>();

  private @Nullable Ring ring;

  /**
   * Reads the stored records.
   *
   * @param caches the directory that holds one directory for each ring
   * @throws ConfigException if one is damaged
   */
  RecordCache(Path caches, Octets genesis, Consumer<String> warnings) {
    this.directory = caches.resolve(genesis.hex());
    this.genesis = genesis;
    this.files = new RecordFiles(directory.resolve("ring.jws"));
    this.warnings = warnings;
    this.cached = readState(caches);
    this.ring = cached.map(chain -> chain.ring().snapshot()).orElse(null);
    try {
      for (Optional<String> text = files.text(size());
          text.isPresent();
          text = files.text(size())) {
        apply(text.get());
      }
    } catch (IOException | EvidenceException e) {
      throw damaged(size(), e);
    }
  }

  private Optional<VerifiedChain> readState(Path caches) {
    Path first = files.file(0);
    try {
      return isPrivate(caches) && isPrivate(directory) && isPrivate(first)
          ? Optional.of(new StateCache(first, first, genesis, Optional.empty()).update())
          : Optional.empty();
    } catch (IOException | EvidenceException | UnsupportedOperationException unusable) {
      return Optional.empty();
    }
  }

  private static boolean isPrivate(Path path) throws IOException {
    UserPrincipal user =
        path.getFileSystem()
            .getUserPrincipalLookupService()
            .lookupPrincipalByName(System.getProperty("user.name"));
    return Files.getOwner(path).equals(user) && FileAccess.writingByOthers(path).isEmpty();
  }

  private ConfigException damaged(int sequence, Exception cause) {
    return new ConfigException(
        "your copy of record %s is damaged (%s): delete %s, and the records are fetched again"
            .formatted(sequence, Causes.of(cause), directory));
  }

  /** Returns the number of records, which is also the sequence number of the next. */
  int size() {
    return ring == null ? 0 : Math.toIntExact(ring.sequence() + 1);
  }

  /**
   * Returns all records, verified without trust in the state cache.
   *
   * @throws ConfigException if one is damaged, or they do not give the cached state
   */
  List<String> texts() {
    cached.ifPresent(chain -> texts.addAll(0, confirm(chain.ring())));
    cached = Optional.empty();
    return List.copyOf(texts);
  }

  /** Fails as {@link #texts} does if a record has changed since it was verified. */
  void requireIntact() {
    if (cached.filter(chain -> !isStored(chain)).isPresent()) {
      var _ = texts();
    }
  }

  private boolean isStored(VerifiedChain chain) {
    try {
      return chain.isStoredIn(files);
    } catch (IOException unreadable) {
      return false;
    }
  }

  private List<String> confirm(Ring state) {
    List<String> stored = new ArrayList<>();
    Ring replayed = null;
    try {
      do {
        String text = TextFile.line(files.file(stored.size()), Jws.MAX_CHARS);
        replayed = after(replayed, text);
        stored.add(text);
      } while (replayed.sequence() < state.sequence());
    } catch (IOException | EvidenceException e) {
      throw damaged(stored.size(), e);
    }
    if (!Arrays.equals(RingState.encode(replayed), RingState.encode(state))) {
      throw new ConfigException(
          "state.cache in %s contradicts the ring's records: find out who changed it, and delete it"
              .formatted(directory));
    }
    return stored;
  }

  Ring ring() {
    if (ring == null) {
      throw new EvidenceException("ring-record:sequence", "the coordinator withholds record 0");
    }
    return ring;
  }

  /**
   * Verifies, applies and stores the next record.
   *
   * @throws EvidenceException if it is not the next record of the pinned ring
   */
  void add(String text) {
    int sequence = size();
    apply(text);
    try {
      files.keep(sequence, text);
    } catch (IOException e) {
      warnings.accept(
          "record %s of the ring cannot be stored and will be fetched again next time: %s"
              .formatted(sequence, Causes.of(e)));
    }
  }

  private void apply(String text) {
    ring = after(ring, text);
    texts.add(text);
  }

  private Ring after(@Nullable Ring before, String text) {
    if (before == null) {
      return Ring.pinned(text, genesis);
    }
    before.take(before.next(text));
    return before;
  }
}
