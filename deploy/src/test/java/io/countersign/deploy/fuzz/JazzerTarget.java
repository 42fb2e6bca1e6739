package io.countersign.deploy.fuzz;

import java.io.IOException;

/**
 * The Jazzer entry point for the target named by {@code -Dcountersign.entry}. Any exception that
 * escapes is a finding. See this module's {@code fuzz} profile.
 */
public final class JazzerTarget {
  private static final Entry ENTRY =
      Entries.named(System.getProperty("countersign.entry", "messages"));

  private JazzerTarget() {}

  public static void fuzzerTestOneInput(byte[] octets) throws IOException {
    ENTRY.take(octets);
  }
}
