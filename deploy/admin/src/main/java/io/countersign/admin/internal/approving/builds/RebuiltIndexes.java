package io.countersign.admin.internal.approving.builds;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.approving.FollowedIndex;
import io.countersign.admin.internal.approving.IndexFollower;
import io.countersign.admin.internal.index.IndexException;
import io.countersign.client.internal.openpgp.AptReleaseDates;
import io.countersign.deploy.node.internal.rebuilder.BuildIndexes;
import io.countersign.protocol.evidence.FileSubject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Follows a rebuilder's indexes as an approver's are followed. A rebuilder reads no sheet, so it
 * also refuses an old build of apt's {@code Release} that a requester presents as new. It does not
 * judge the age of other indexes. Not thread-safe.
 */
final class RebuiltIndexes implements BuildIndexes {
  /** A waiting request is checked every few seconds, and by each of a site's machines. */
  private static final Duration KEPT = Duration.ofSeconds(15);

  /** How much later than the site's own index the signed one may be dated. */
  private static final Duration LATEST = Duration.ofDays(1);

  private record Judged(Optional<Objection> objection, Instant at) {}

  private final Map<List<Object>, Judged> recent = new HashMap<>();

  @Override
  public Optional<Objection> objection(Match match, Optional<String> published, Instant now)
      throws IOException {
    if (!IndexFollower.mustFollow(match.request(), match.file())) {
      return Optional.empty();
    }
    recent.values().removeIf(one -> Duration.between(one.at(), now).abs().compareTo(KEPT) > 0);
    FileSubject subject = match.request().subject();
    String signed = subject == null ? match.request().digest() : subject.sha256();
    List<Object> key = List.of(signed, match.key(), match.file(), match.top(), published);
    Judged judged = recent.get(key);
    if (judged == null) {
      judged = new Judged(judge(match, published), now);
      recent.put(key, judged);
    }
    return judged.objection();
  }

  private static Optional<Objection> judge(Match match, Optional<String> published)
      throws IOException {
    Path top = match.top().orElseGet(() -> IndexFollower.repositoryOf(match.file()));
    try {
      Optional<FollowedIndex> index =
          new IndexFollower(published, /* full= */ false)
              .follow(match.request(), match.key(), top, match.file());
      return index.isEmpty()
          ? Optional.empty()
          : staleness(match, index.get()).map(why -> new Objection(why, /* unfinished= */ false));
    } catch (AdminException e) {
      return Optional.of(
          new Objection(
              String.valueOf(e.getMessage()).lines().findFirst().orElse(""),
              e.getCause() instanceof IndexException refusal && refusal.isOnlyMissing()));
    }
  }

  /**
   * Returns why the site's own index is too old to confirm the signed one, or empty if it is not.
   * The site's index says all that the signed one says, so it has each removal and downgrade. But
   * they are its builder's intent only if it was made after the published index.
   */
  private static Optional<String> staleness(Match match, FollowedIndex index) throws IOException {
    Optional<Instant> own = IndexFollower.dateOf(match.file());
    if (own.isEmpty()) {
      return Optional.empty();
    }
    String built = "its site's index is of " + own.get();
    if (index.firstLoss().isPresent()
        && index.result().publishedDate().filter(own.get()::isBefore).isPresent()) {
      return Optional.of(
          "it removes or downgrades %s, and %s, before the published one: build it again"
              .formatted(FollowedIndex.describe(index.firstLoss().get()), built));
    }
    return AptReleaseDates.asStated(match.request(), match.file(), IndexFollower::dateOf)
        .filter(own.get().plus(LATEST)::isBefore)
        .map(date ->
            "it is dated %s, and %s, over a day earlier: build it again".formatted(date, built));
  }
}
