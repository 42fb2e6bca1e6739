package io.countersign.deploy.local.internal;

import java.util.List;

/** The location of the lab's jar, which holds the {@code lab} commands. */
public final class LabJar {
  /** The system property in which the launcher passes the path. */
  public static final String PROPERTY = "countersign.lab";

  private LabJar() {}

  /** Returns the Java options that a child process needs to run the given command line. */
  public static List<String> optionsFor(List<String> arguments) {
    String jar = System.getProperty(PROPERTY, "");
    boolean needed = !arguments.isEmpty() && arguments.get(0).equals("lab");
    return needed && !jar.isEmpty() ? List.of("-D" + PROPERTY + "=" + jar) : List.of();
  }
}
