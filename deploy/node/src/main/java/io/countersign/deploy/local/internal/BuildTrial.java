package io.countersign.deploy.local.internal;

import io.countersign.deploy.local.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Switches a node to another build on trial, for {@code node update}, and then keeps or undoes the
 * switch.
 */
public record BuildTrial(BuildChoice choice) {
  /** Selects a build on trial. If a trial is already unfinished, its fallback build is kept. */
  public void begin(String hash) throws IOException {
    if (!choice.isOnTrial()) {
      PrivateFiles.replace(choice.trial(), choice.chosen() + "\n");
    }
    write(hash);
  }

  /** Ends the trial and keeps the choice. */
  public void keep() throws IOException {
    delete(choice.trial());
  }

  /** Ends the trial and restores the former choice. */
  public void undo() throws IOException {
    write(BuildChoice.read(choice.trial()).orElse(BuildChoice.INSTALLED));
    delete(choice.trial());
  }

  private void write(String hash) throws IOException {
    if (hash.equals(BuildChoice.INSTALLED)) {
      delete(choice.file());
    } else {
      PrivateFiles.replace(choice.file(), hash + "\n");
    }
  }

  private static void delete(Path file) throws IOException {
    Files.deleteIfExists(file);
    PrivateFiles.sync(file.resolveSibling(""));
  }
}
