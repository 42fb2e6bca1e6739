package io.countersign.admin.internal.index;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;

/** Checks indexes whose parts are among the approver's copies. */
record OwnIndexes(
    Path root, Clock clock, Optional<PublishedRepository> published, RequestersFiles requesters) {
  static final RequestersFiles NONE = _ -> Optional.empty();

  static boolean isIndex(String path, byte[] content) {
    return IndexCheck.formatOf(path, content).isPresent();
  }

  IndexResult follow(String path, byte[] signed, byte[] own) throws IOException {
    return new IndexCheck(root, clock, published, requesters)
        .follow(path, signed, own, new DirectoryFiles(root), _ -> {});
  }
}
