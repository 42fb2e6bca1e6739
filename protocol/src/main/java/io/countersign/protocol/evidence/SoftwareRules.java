package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingSuccession.require;

import java.util.regex.Pattern;

/** The rules for a record's {@link Software}. */
final class SoftwareRules {

  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern VERSION =
      Pattern.compile("(?=.{1,64}$)[0-9]+(\\.[0-9]+)*(-[0-9A-Za-z-]+(\\.[0-9A-Za-z-]+)*)?");

  private SoftwareRules() {}

  /** Checks one record on its own. */
  static void check(RingView ring) {
    Software software = ring.policy.software();
    require(
        software.builds().size() <= Software.MOST_BUILDS,
        "it names more than %d builds: update the nodes that run the oldest first"
            .formatted(Software.MOST_BUILDS));
    for (Software.Build build : software.builds()) {
      require(HASH.matcher(build.hash()).matches(), "a software hash must be 64 hex digits");
      require(
          hasTarball(build)
              || (software.former().contains(build)
                  && build.equals(Software.Build.running(build.hash()))),
          "the build %s needs a version, and the SHA-256 and size of its tarball"
              .formatted(build.hash()));
    }
    require(
        software.builds().stream().map(Software.Build::hash).distinct().count()
            == software.builds().size(),
        "it names a build twice");
  }

  /** Checks a record and what it changes. */
  static void check(RingView before, RingView next) {
    check(next);
    require(
        before.policy.software().builds().isEmpty() || !next.policy.software().builds().isEmpty(),
        "it names no build any more, which would let unsigned files decide again");
  }

  private static boolean hasTarball(Software.Build build) {
    return VERSION.matcher(build.version()).matches()
        && HASH.matcher(build.tarball()).matches()
        && build.size() > 0;
  }
}
