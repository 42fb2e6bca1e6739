package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;

import io.countersign.admin.internal.file.FileTasks;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.commons.io.input.BoundedInputStream;

/**
 * Reads the files that a {@code Release} lists. A file may have several forms: plain, compressed,
 * and each of those under {@code by-hash}. The plain one is often listed but left out.
 */
final class AptLists {
  /** For all files together, so that many small archives cannot keep an approver waiting. */
  private static final long MAX_TOTAL = 32L << 30;

  /** Takes a file's content, which is known to be right only once {@link #read} returns. */
  @FunctionalInterface
  interface Reader {
    void read(InputStream content) throws IOException;
  }

  private final AptRelease release;
  private final IndexFiles files;
  private final SortedMap<String, List<AptFile>> forms = new TreeMap<>();
  private final AtomicLong total = new AtomicLong();

  AptLists(AptRelease release, IndexFiles files) {
    this.release = release;
    this.files = files;
    for (AptFile file : release.files().values()) {
      Hashes.requireStrong(release.pathOf(file.name()), file.digests().keySet());
      forms.computeIfAbsent(Unpacker.plainName(file.name()), _ -> new ArrayList<>()).add(file);
    }
    forms.values().forEach(all -> all.sort(Comparator.comparingInt(AptLists::cost)));
  }

  private static int cost(AptFile form) {
    return Unpacker.SUFFIXES.indexOf(Unpacker.suffix(form.name()));
  }

  private static boolean isPlain(AptFile form) {
    return cost(form) < 0;
  }

  /** Returns the forms of each file by its plain name, the quickest to read first. */
  SortedMap<String, List<AptFile>> forms() {
    return forms;
  }

  /** Reads a file, and checks that all of its forms say the same. */
  void read(List<AptFile> all, Reader reader) throws IOException {
    List<AptFile> present = new ArrayList<>();
    for (AptFile form : all) {
      if (requireCopiesByHash(form) || files.has(release.pathOf(form.name()))) {
        present.add(form);
      } else if (!isPlain(form) || all.size() == 1) {
        throw missing(form);
      }
    }
    AptFile first = present.removeFirst();
    // The other forms are unpacked meanwhile, because xz alone takes as long as the parsing.
    try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
      try {
        List<Future<Octets>> others =
            present.stream()
                .map(form -> beside.submit(() -> unpack(form, opened(form), form, _ -> {})))
                .toList();
        Octets content = unpack(first, opened(first), all.getFirst(), reader);
        for (int i = 0; i < others.size(); i++) {
          if (!FileTasks.awaitRead(others.get(i)).equals(content)) {
            throw new IndexException(saysOtherwise(present.get(i), first));
          }
        }
      } finally {
        beside.shutdownNow();
      }
    }
  }

  private InputStream opened(AptFile form) throws IOException {
    return open(form).orElseThrow(() -> missing(form));
  }

  /** Reads one form of a file, a compressed one if it can. */
  void readAny(List<AptFile> all, Reader reader) throws IOException {
    for (AptFile form : all.stream().sorted(Comparator.comparing(AptLists::isPlain)).toList()) {
      Optional<InputStream> found = open(form);
      if (found.isPresent()) {
        var _ = unpack(form, found.get(), form, reader);
        return;
      }
    }
    throw missing(all.getFirst());
  }

  /** Prefers {@code by-hash}, which stays right while a server's files are being replaced. */
  private Optional<InputStream> open(AptFile form) throws IOException {
    List<String> places = new ArrayList<>(List.of(release.pathOf(form.name())));
    boolean first = release.field("acquire-by-hash").equalsIgnoreCase("yes");
    form.hashes().keySet().forEach(hash -> places.add(first ? 0 : 1, byHash(form, hash)));
    for (String place : places) {
      Optional<InputStream> found = files.open(place);
      if (found.isPresent()) {
        return Optional.of(form.checking(found.get(), differs(place)));
      }
    }
    return Optional.empty();
  }

  private String byHash(AptFile form, AptHash hash) {
    return "%sby-hash/%s/%s"
        .formatted(
            IndexPaths.directory(release.pathOf(form.name())),
            hash.directory,
            form.hashes().get(hash));
  }

  /**
   * Checks a form's copies under {@code by-hash}, and returns true if it has any. It then checks
   * the file under the form's own name too, which {@link #open} may pass over.
   */
  private boolean requireCopiesByHash(AptFile form) throws IOException {
    boolean any = false;
    for (AptHash hash : form.hashes().keySet()) {
      any |= requireIfPresent(byHash(form, hash), form);
    }
    if (any) {
      var _ = requireIfPresent(release.pathOf(form.name()), form);
    }
    return any;
  }

  private boolean requireIfPresent(String place, AptFile form) throws IOException {
    Optional<InputStream> found = files.open(place);
    if (found.isEmpty()) {
      return false;
    }
    AptHash hash = form.hashes().containsKey(AptHash.SHA256) ? AptHash.SHA256 : AptHash.SHA512;
    AptFile quick =
        new AptFile(form.name(), form.size(), Map.of(hash, form.hashes().getOrDefault(hash, "")));
    try (InputStream in = quick.checking(found.get(), differs(place))) {
      in.transferTo(OutputStream.nullOutputStream());
    }
    return true;
  }

  /**
   * Returns the hash of a form's content.
   *
   * @param plain if it is a plain form, the content must fit it
   */
  private Octets unpack(AptFile form, InputStream packed, AptFile plain, Reader reader)
      throws IOException {
    String path = release.pathOf(form.name());
    MessageDigest digest = Hashes.start(Hashes.SHA_256);
    try (InputStream unpacked = Unpacker.open(path, packed, Unpacker.MAX_BYTES)) {
      InputStream content =
          isPlain(plain) && !isPlain(form)
              ? plain.checking(unpacked, saysOtherwise(form, plain))
              : unpacked;
      BoundedInputStream counted =
          BoundedInputStream.builder().setInputStream(new DigestInputStream(content, digest)).get();
      try {
        reader.read(counted);
        counted.transferTo(OutputStream.nullOutputStream());
      } catch (IndexException e) {
        // If it is not the listed file, that is the cause to report.
        packed.transferTo(OutputStream.nullOutputStream());
        throw e;
      }
      total.addAndGet(counted.getCount());
    }
    if (total.get() > MAX_TOTAL) {
      throw new IndexException(
          "the files that %s lists unpack to more than %d GiB, which is too much to check: list fewer"
              .formatted(shown(release.path()), MAX_TOTAL >> 30));
    }
    return Octets.of(digest.digest());
  }

  private String differs(String place) {
    return "%s differs from the file that %s lists: both must be of the same run of the tool that makes them"
        .formatted(shown(place), shown(release.path()));
  }

  private String saysOtherwise(AptFile form, AptFile other) {
    return "%s does not say the same as %s, and clients may fetch either: make both again"
        .formatted(shown(release.pathOf(form.name())), shown(release.pathOf(other.name())));
  }

  private IndexException missing(AptFile form) {
    return IndexException.missing(
        "%s lists %s, which is missing: put it at that path"
            .formatted(shown(release.path()), shown(release.pathOf(form.name()))));
  }
}
