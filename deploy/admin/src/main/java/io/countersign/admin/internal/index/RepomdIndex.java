package io.countersign.admin.internal.index;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A repository of dnf that has been read.
 *
 * @param others the files that stand for metadata without a package, such as {@code comps.xml}
 */
record RepomdIndex(
    String identity, Optional<Instant> date, RpmLists packages, List<IndexedFile> others)
    implements Index {
  /** Returns empty, because the format has no expiry. */
  @Override
  public Optional<Instant> validUntil() {
    return Optional.empty();
  }

  @Override
  public List<IndexedFile> files() {
    List<IndexedFile> all = new ArrayList<>(packages.files());
    all.addAll(others);
    return all;
  }

  @Override
  public void requireAgrees(IndexedFile file, Path copy) throws IOException {
    if (file.of().isPresent()) {
      packages.requireAgrees(file.path(), copy);
    }
  }

  @Override
  public int compareVersions(String one, String other) {
    return RpmVersions.compare(one, other);
  }
}
