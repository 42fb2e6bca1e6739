package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.ProblemList;

/** A list of configuration problems that is reported as a {@link ConfigException}. */
public final class Problems extends ProblemList {
  /**
   * Throws if any problem was added.
   *
   * @param what the heading of the message
   * @throws ConfigException listing the problems
   */
  public void throwIfAny(String what) {
    if (!isEmpty()) {
      throw failure(what);
    }
  }

  ConfigException failure(String what) {
    return new ConfigException(what, all(), permissionsOnly(), timeOnly());
  }
}
