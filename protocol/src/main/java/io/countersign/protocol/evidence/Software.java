package io.countersign.protocol.evidence;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of an {@link AccessPolicy} that names the builds that devices and services may run. If
 * it names none, the heartbeat sources decide.
 *
 * @param builds the current build, followed by the former ones while an update is under way
 */
public record Software(List<Build> builds) {

  public static final Software NONE = new Software(List.of());

  /** The most builds that a record may name. A source sends one heartbeat for each. */
  public static final int MOST_BUILDS = 4;

  public Software {
    builds = List.copyOf(builds);
  }

  /**
   * One build of Countersign.
   *
   * @param hash the software hash in hex, as {@code countersign node software} prints it
   * @param version its version; empty if the tarball is unknown
   * @param tarball SHA-256 of its tarball in hex; empty for a former build that nodes merely ran
   * @param size the tarball's size in bytes; 0 if the tarball is unknown
   */
  public record Build(String hash, String version, String tarball, long size) {

    /** Returns a build of which only the software hash is known. */
    public static Build running(String hash) {
      return new Build(hash, "", "", 0);
    }
  }

  /** Returns the builds of an update to {@code current}. */
  public static Software of(Build current, List<Build> former) {
    return new Software(Stream.concat(Stream.of(current), former.stream()).toList());
  }

  /** Returns the build that all nodes are to run; empty if the record names none. */
  public Optional<Build> current() {
    return builds.stream().findFirst();
  }

  /** Returns the builds that stay allowed until the update is finished. */
  public List<Build> former() {
    return builds.stream().skip(1).toList();
  }

  /** Returns the build with a software hash, given in hex. */
  public Optional<Build> build(String hash) {
    return builds.stream().filter(build -> build.hash().equals(hash)).findFirst();
  }

  /** Returns true if builds are named, and none has this software hash. */
  public boolean excludes(String hash) {
    return !builds.isEmpty() && build(hash).isEmpty();
  }
}
