package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.index.IndexCheck;
import io.countersign.admin.internal.index.IndexException;
import io.countersign.admin.internal.index.IndexFiles;
import io.countersign.admin.internal.index.IndexResult;
import io.countersign.admin.internal.index.PublishedRepository;
import io.countersign.admin.internal.index.SignedInside;
import io.countersign.client.internal.openpgp.ReleaseDates;
import io.countersign.deploy.review.internal.SafeText;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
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
  private final Map<Asked, FollowedIndex> followed = new HashMap<>();

  /** The further indexes, and the copies, that were checked against an index. */
  private final Set<Path> reached = new HashSet<>();

  /** The requester's {@code repomd.xml} files that were followed for a list of checksums. */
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

  /** Returns false for a requester's file, unless it is an index, which stands only for others. */
  boolean mayBeCopy(Path file) throws IOException {
    return !isRequesters(file) || isIndex(file);
  }

  private boolean isRequesters(Path file) {
    return earlier.filter(results -> file.startsWith(results.directory())).isPresent();
  }

  /** Returns the requester's index at a signed path, which may stand in for the approver's own. */
  Optional<Path> requestersIndex(String path) throws IOException {
    Optional<Path> file = earlier.isEmpty() ? Optional.empty() : earlier.get().find(path);
    return file.isPresent() && isIndex(file.get()) ? file : Optional.empty();
  }

  /** Returns true if a file was checked as a part of an index, or is the requester's. */
  boolean accountsFor(Path file) {
    return reached.contains(file) || isRequesters(file);
  }

  /** Returns advice on a copy that differs, after a space, or nothing. */
  static String hint(Path copy) throws IOException {
    return isIndex(copy)
        ? " (it is an index: to learn which file differs, put the requester's indexes in place of yours)"
        : "";
  }

  private static boolean isIndex(Path file) throws IOException {
    return IndexCheck.isIndex(withSlashes(file), file);
  }

  /**
   * Returns true if a copy that gives a request's bytes is an index. One with other dates always
   * counts as such, so that they are judged.
   */
  public static boolean mustFollow(SigningRequest request, Path copy) throws IOException {
    return RequestKind.of(request).signsFiles()
        && (isIndex(copy) || !ReleaseDates.asStated(request, copy, copy::equals));
  }

  /** Returns the {@code Date} of an index that has been followed, if it is apt's. */
  public static Optional<Instant> dateOf(Path index) throws IOException {
    return IndexCheck.dateOf(withSlashes(index), read(index));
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
   * @throws AdminException that names the files which are missing or differ
   */
  public Optional<FollowedIndex> follow(SigningRequest request, PublicKey key, Path top, Path copy)
      throws IOException {
    if (!mustFollow(request, copy)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          follow(key, top, copy, ReleaseDates.asStated(request, copy, IndexFollower::read)));
    } catch (IndexException e) {
      throw new AdminException(Reason.INTEGRITY, e.getMessage() + "\nNothing is signed");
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
                  requesters(key, top))
              .follow(
                  path,
                  signed,
                  read(copy),
                  noting(root, checked),
                  file -> checked.add(ownCopy(top, file)));
      // Only now, so that no part of this index can vouch for itself.
      reached.addAll(checked);
      index = new FollowedIndex(path, result, published.isPresent(), full);
      followed.put(asked, index);
    }
    return index;
  }

  private Path ownCopy(Path top, String path) {
    if (earlier.isPresent()
        && path.toLowerCase(Locale.ROOT).startsWith(EarlierResults.DIRECTORY + "/")) {
      throw new IndexException(
          SafeText.line(path)
              + " is the requester's file, and not your copy: ask for an index whose paths start below "
              + EarlierResults.DIRECTORY);
    }
    return top.resolve(path);
  }

  private SignedInside requesters(PublicKey key, Path top) {
    return new SignedInside() {
      @Override
      public Optional<Path> signedForm(String path, Path copy) throws IOException {
        return requestersFile(key, top, path);
      }

      @Override
      public Optional<Path> withoutCopy(String path) throws IOException {
        return requestersFile(key, top, path);
      }
    };
  }

  /**
   * Returns a result of the earlier round, or a part of dnf's index. The requester makes that index
   * from the results, and a list of checksums may name it.
   */
  private Optional<Path> requestersFile(PublicKey key, Path top, String path) throws IOException {
    if (earlier.isEmpty()) {
      return Optional.empty();
    }
    Optional<Path> file = earlier.get().find(path);
    if (file.isEmpty() || earlier.get().isResult(path)) {
      return file;
    }
    Path repomd = file.get().resolveSibling("repomd.xml");
    if (!repomd.endsWith(REPOMD) || !Files.isRegularFile(repomd)) {
      return Optional.empty();
    }
    if (tried.add(repomd)) {
      var _ = follow(key, top, repomd, read(repomd));
    }
    return file.filter(reached::contains);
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

  /** Reads one byte more than an index may have, so that a longer one is refused. */
  private static byte[] read(Path index) throws IOException {
    try (InputStream in = Files.newInputStream(index)) {
      return in.readNBytes(IndexCheck.MAX_BYTES + 1);
    }
  }

  private static String withSlashes(Path file) {
    return file.toString().replace(file.getFileSystem().getSeparator(), "/");
  }
}
