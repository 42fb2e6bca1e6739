package io.countersign.deploy.ceremony.internal;

import java.nio.file.Path;

/** Locates the directories of a key ceremony's participants, which are also called seats. */
public final class SeatFolders {
  private SeatFolders() {}

  /**
   * Returns a participant's working directory. A token that is enrolled there protects all its
   * secrets.
   */
  public static Path working(Path ceremony, String name) {
    return ceremony.resolve("seats").resolve(name);
  }

  /** Returns the staging directory of a party's files, which exists once it has keys. */
  public static Path staging(Path ceremony, String name) {
    return working(ceremony, name).resolve("party");
  }
}
