package io.countersign.deploy.systemd.internal;

import java.io.IOException;
import org.slf4j.LoggerFactory;

/**
 * The end of the start of a unit with {@code Type=notify}. A process is ready once it has checked
 * its files and listens. That never depends on other machines, which may be down while this one
 * boots.
 */
public final class Readiness {
  public static final String INSIDE = "in the cluster";
  public static final String OUTSIDE = "outside the cluster";

  private Readiness() {}

  /** Tells systemd, if it waits for that. Does not block. */
  public static void report() {
    tell("--ready");
  }

  /** Sets the unit's status line, which {@code doctor} reads. */
  public static void status(String text) {
    tell("--status=" + text);
  }

  private static void tell(String option) {
    if (System.getenv("NOTIFY_SOCKET") == null) {
      return;
    }
    // Java has no Unix datagram sockets, and a node must also start where JNA cannot load.
    try {
      new ProcessBuilder("systemd-notify", option).inheritIO().start();
    } catch (IOException e) {
      LoggerFactory.getLogger(Readiness.class)
          .warn("cannot tell systemd the state of this process: {}", e.getMessage());
    }
  }
}
