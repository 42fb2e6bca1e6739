package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.index.IndexCheck;
import io.countersign.admin.internal.index.IndexException;
import io.countersign.admin.internal.index.IndexFiles;
import io.countersign.admin.internal.index.IndexKind;
import io.countersign.admin.internal.index.IndexResult;
import io.countersign.admin.internal.index.PublishedRepository;
import io.countersign.client.internal.openpgp.AptReleaseDates;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Clock;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Follows each copy that gives a request's bytes to its files, if it is an index. That depends on
 * what the copy holds, because a signature stays valid when its file is renamed. One follower
 * serves all entries and batches of an approval, and checks each index once. Not thread-safe.
 */
public final class IndexFollower {
  private static final String REPOMD = "repodata/repomd.xml";

  private record Asked(Path copy, Octets sha256, PublicKey key) {}

  private final Optional<String> published;
  private final boolean full;
  private final Optional<EarlierResults> earlier;
  private final IndexDirectories directories = new IndexDirectories();
  private final Map<Asked, FollowedIndex> followed = new HashMap<>();

  /** The further indexes, and the copies, that were checked against an index. */
  private final Set<Path> reached = new HashSet<>();

  /** The indexes that were followed because a list of checksums names their parts. */
  private final Set<Path> tried = new HashSet<>();

  /**
   * @param published the URL or directory at which the approver's directory is published
   * @param full whether a sheet lists every change
   */
  public IndexFollower(Optional<String> published, boolean full) {
    this(published, full, Optional.empty());
  }

  private IndexFollower(
      Optional<String> published, boolean full, Optional<EarlierResults> earlier) {
    this.published = published;
    this.full = full;
    this.earlier = earlier;
  }

  /**
   * Returns the value of {@code --published}, with a directory made absolute.
   *
   * @throws AdminException if it is neither a URL nor a directory
   */
  public static String checkedPlace(String place) {
    if (IndexFiles.isUrl(place)) {
      var _ = IndexFiles.at("--published", place);
      return place;
    }
    if (place.isEmpty() || !Files.isDirectory(Path.of(place))) {
      throw new AdminException(
          Reason.LOCAL,
          "--published is neither an http or https URL nor a directory: name the published repository");
    }
    return Path.of(place).toAbsolutePath().normalize().toString();
  }

  /** Returns a new follower for a directory that may hold the requester's files. */
  IndexFollower with(Optional<EarlierResults> results) {
    return new IndexFollower(published, full, results);
  }

  /**
   * Returns why a file cannot be an entry's copy, or empty if it can. Of the files that may be the
   * requester's, only an index can, and only one whose text is confirmed by the files it names.
   *
   * @param top the approver's directory, as the file's path begins
   * @param rivals the files at the entry's path, or of its name if it has no signed path
   */
  Optional<String> whyNoCopy(Path top, Path file, Collection<Path> rivals) throws IOException {
    if (isRequesters(file)) {
      return mayStandIn(file, rivals)
          ? Optional.empty()
          : Optional.of(
              "your directory '%s' is for the requester's results, so only a repomd.xml or a list of nothing but checksums counts there"
                  .formatted(EarlierResults.DIRECTORY));
    }
    return directories.hold(top, file) && !IndexDirectories.isIndex(file)
        ? Optional.of(cameWithIndex(withSlashes(top.relativize(file))))
        : Optional.empty();
  }

  /**
   * Returns true if the requester's file is a repomd.xml or a plain list of checksums, and the
   * approver has no file of another kind in its place. Their own index of the same kind is passed
   * over, because it cannot name the signed files.
   */
  private boolean mayStandIn(Path requesters, Collection<Path> rivals) throws IOException {
    IndexKind allowed = requesters.endsWith(REPOMD) ? IndexKind.REPOMD : IndexKind.PLAIN_LIST;
    Optional<IndexKind> kind = kindOf(requesters).filter(allowed::equals);
    for (Path rival : rivals) {
      if (!isRequesters(rival) && !kindOf(rival).equals(kind)) {
        return false;
      }
    }
    return kind.isPresent();
  }

  private static String cameWithIndex(String path) {
    return SafeText.line(path)
        + " may have come with the requester's index, so it cannot count as your copy: ask for a release that has it outside dists and repodata, or leaves it out";
  }

  private boolean isRequesters(Path file) throws IOException {
    return earlier.isPresent() && earlier.get().holds(file);
  }

  /** Returns the requester's file at a signed path, unchecked. */
  Optional<Path> requestersAt(String path) throws IOException {
    return earlier.isEmpty() ? Optional.empty() : earlier.get().find(path);
  }

  /** Returns true if a file was checked as a part of an index, or is the requester's. */
  boolean accountsFor(Path file) throws IOException {
    return reached.contains(file) || isRequesters(file);
  }

  /** Returns advice on a copy that differs, after a space, or nothing. */
  static String hint(Path copy) throws IOException {
    return IndexDirectories.isIndex(copy)
        ? " (it is an index: to learn which file differs, put the requester's indexes in place of yours)"
        : "";
  }

  private static Optional<IndexKind> kindOf(Path file) throws IOException {
    return IndexCheck.kindOf(withSlashes(file), file);
  }

  /**
   * Returns true if a request signs a file, and its copy is an index or has other dates than the
   * request states. Only following judges those dates.
   */
  public static boolean mustFollow(SigningRequest request, Path copy) throws IOException {
    return RequestKind.of(request).signsFiles()
        && (IndexCheck.isIndex(withSlashes(copy), copy)
            || !AptReleaseDates.asStated(request, copy, copy::equals));
  }

  /** Returns the {@code Date} of an index that has been followed, if it is apt's. */
  public static Optional<Instant> dateOf(Path index) throws IOException {
    return IndexCheck.dateOf(withSlashes(index), IndexCheck.read(index));
  }

  /** Returns the directory at which the paths of an index start, by the layouts of apt and dnf. */
  public static Path repositoryOf(Path index) {
    Path file = index.toAbsolutePath().normalize();
    Path folder = file.resolveSibling("");
    if (file.endsWith(REPOMD)) {
      return folder.resolveSibling("");
    }
    for (Path step = folder.getParent();
        step != null && file.endsWith("Release");
        step = step.getParent()) {
      if (step.endsWith("dists")) {
        return step.resolveSibling("");
      }
    }
    return folder;
  }

  /**
   * Follows a copy; empty if it is no index.
   *
   * @param top the approver's directory, as the copy's path begins
   * @param copy gives the request's bytes, with the dates that the request states
   * @throws AdminException that names the files which are missing or differ, caused by an {@link
   *     IndexException}
   */
  public Optional<FollowedIndex> follow(SigningRequest request, PublicKey key, Path top, Path copy)
      throws IOException {
    if (!mustFollow(request, copy)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          follow(key, top, copy, AptReleaseDates.asStated(request, copy, IndexCheck::read)));
    } catch (IndexException e) {
      var refusal = new AdminException(Reason.INTEGRITY, e.getMessage() + "\nNothing is signed");
      refusal.initCause(e);
      throw refusal;
    }
  }

  private FollowedIndex follow(PublicKey key, Path top, Path copy, byte[] signed)
      throws IOException {
    Asked asked = new Asked(copy, Octets.of(signed).sha256(), key);
    FollowedIndex index = followed.get(asked);
    if (index == null) {
      Path root = earlier.map(EarlierResults::directory).filter(copy::startsWith).orElse(top);
      String path = withSlashes(root.relativize(copy));
      Set<Path> checked = new HashSet<>(Set.of(copy));
      IndexResult result =
          new IndexCheck(
                  top,
                  Clock.systemUTC(),
                  published.map(place ->
                      new PublishedRepository(IndexFiles.at("--published", place), List.of(key))),
                  file -> requestersFile(key, top, file))
              .follow(
                  path,
                  signed,
                  IndexCheck.read(copy),
                  noting(root, checked),
                  file -> checked.add(ownCopy(key, top, file)));
      // Only now, so that no part of this index can vouch for itself.
      reached.addAll(checked);
      index = new FollowedIndex(path, result, published.isPresent(), full);
      followed.put(asked, index);
    }
    return index;
  }

  /**
   * Returns the approver's path of a file that has matched an index.
   *
   * @throws IndexException if the file there may be the requester's, and nothing has checked it
   */
  private Path ownCopy(PublicKey key, Path top, String path) throws IOException {
    Path copy = top.resolve(path);
    if (!Files.exists(copy)) {
      return copy;
    }
    if (isRequesters(copy)) {
      throw new IndexException(
          SafeText.line(path)
              + " is the requester's file, and not your copy: ask for an index whose paths start below "
              + EarlierResults.DIRECTORY);
    }
    if (directories.hold(top, copy) && !isPartOfIndex(key, top, copy)) {
      throw new IndexException(cameWithIndex(path));
    }
    return copy;
  }

  /**
   * Returns a result of the earlier round, or a part of dnf's index. The requester makes that index
   * from the results, and a list of checksums may name it.
   */
  private Optional<Path> requestersFile(PublicKey key, Path top, String path) throws IOException {
    Optional<Path> file = requestersAt(path);
    if (file.isEmpty() || earlier.orElseThrow().isResult(path)) {
      return file;
    }
    Path repomd = file.get().resolveSibling("repomd.xml");
    return repomd.endsWith(REPOMD)
            && IndexDirectories.isIndex(repomd)
            && isPartOfIndex(key, top, file.get())
        ? file
        : Optional.empty();
  }

  /** Follows the index to which a file may belong, which need not be signed in this approval. */
  private boolean isPartOfIndex(PublicKey key, Path top, Path file) throws IOException {
    Optional<Path> index =
        reached.contains(file) ? Optional.empty() : IndexDirectories.indexOf(top, file);
    if (index.isPresent() && tried.add(index.get())) {
      var _ = follow(key, top, index.get(), IndexCheck.read(index.get()));
    }
    return reached.contains(file);
  }

  /** Returns the files below a directory, and notes those that are read. */
  private static IndexFiles noting(Path root, Set<Path> read) {
    IndexFiles files = IndexFiles.at("--document", root.toString());
    return new IndexFiles() {
      @Override
      public Optional<InputStream> open(String path) throws IOException {
        Optional<InputStream> found = files.open(path);
        found.ifPresent(_ -> read.add(root.resolve(path).normalize()));
        return found;
      }

      @Override
      public boolean has(String path) throws IOException {
        return files.has(path);
      }
    };
  }

  private static String withSlashes(Path file) {
    return file.toString().replace(file.getFileSystem().getSeparator(), "/");
  }
}
