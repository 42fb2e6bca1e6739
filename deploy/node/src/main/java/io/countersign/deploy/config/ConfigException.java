package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.ProblemList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An invalid configuration. Lists all problems at once, each with its remedy. */
public final class ConfigException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final List<String> problems;
  private final boolean permissionsOnly;
  private final boolean timeOnly;

  /** Used only within the process that failed to start; never serialized. */
  private final transient @Nullable NodeConfig erased;

  /**
   * @param erased the parsed configuration, if the device is erased
   */
  ConfigException(
      String what,
      List<String> problems,
      boolean permissionsOnly,
      boolean timeOnly,
      @Nullable NodeConfig erased) {
    super(ProblemList.message(what, problems));
    this.erased = erased;
    this.problems = List.copyOf(problems);
    this.permissionsOnly = permissionsOnly;
    this.timeOnly = timeOnly;
  }

  /** Creates the exception for a single problem, which is also its whole message. */
  public ConfigException(String problem) {
    super(problem);
    this.erased = null;
    this.problems = List.of(problem);
    this.permissionsOnly = false;
    this.timeOnly = false;
  }

  /** Returns the exception that lists the problems under a heading. */
  static ConfigException of(String heading, ProblemList problems) {
    return new ConfigException(
        heading, problems.all(), problems.permissionsOnly(), problems.timeOnly(), null);
  }

  /**
   * Throws if there is any problem. It is not a method of {@link ProblemList}, because a device
   * uses that class and must not refer to {@link NodeConfig}.
   */
  public static void throwIfAny(String heading, ProblemList problems) {
    if (!problems.isEmpty()) {
      throw of(heading, problems);
    }
  }

  /** Returns one sentence for each problem. */
  public List<String> problems() {
    return problems;
  }

  /** Returns true if all problems concern file permissions. */
  public boolean permissionsOnly() {
    return permissionsOnly;
  }

  /**
   * Returns true if a wrong clock would explain all problems, so that a later start may succeed.
   */
  public boolean timeOnly() {
    return timeOnly;
  }

  /**
   * Returns the configuration if the device is erased, so that the caller can finish destroying its
   * files.
   */
  public Optional<NodeConfig> erased() {
    return Optional.ofNullable(erased);
  }
}
