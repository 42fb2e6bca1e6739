package io.countersign.deploy.node.internal.rebuilder;

import io.countersign.deploy.node.internal.Tools;
import io.countersign.protocol.evidence.SigningRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Follows the indexes among a site's matching builds to their files. The code for that is in {@link
 * Tools}, so that its parsers and libraries stay off a device's class path.
 */
@FunctionalInterface
public interface BuildIndexes {
  /**
   * A build that gives the bytes of a request, or of a batch's entry.
   *
   * @param top the directory at which its signed path starts, if it has one
   */
  record Match(SigningRequest request, PublicKey key, Path file, Optional<Path> top) {}

  /**
   * Why a file is not approved.
   *
   * @param unfinished true if files are only missing, so that the site's build may still add them
   */
  record Objection(String reason, boolean unfinished) {}

  /**
   * Returns why a file must not be approved; empty if it is no index, or all its files match.
   *
   * @param published the URL or directory at which the site's builds are published
   */
  Optional<Objection> objection(Match match, Optional<String> published, Instant now)
      throws IOException;

  /** Returns the implementation of this installation, which is loaded when it is first asked. */
  static BuildIndexes installed() {
    return new BuildIndexes() {
      private static final String NAME =
          "io.countersign.admin.internal.approving.builds.RebuiltIndexes";

      private @Nullable BuildIndexes loaded;

      @Override
      public Optional<Objection> objection(Match match, Optional<String> published, Instant now)
          throws IOException {
        if (loaded == null) {
          loaded = Tools.open().create(NAME, BuildIndexes.class);
        }
        return loaded.objection(match, published, now);
      }
    };
  }
}
