package io.countersign.agent.internal;

import io.countersign.agent.CardException;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.Optional;

/** Checks that only its owner can access a secret file. */
public final class OwnerOnly {

  private OwnerOnly() {}

  /**
   * Checks a file that error messages call {@code what}.
   *
   * @throws CardException if it is missing or a directory, or others have any access to it
   */
  public static void require(String what, Path file) {
    if (!Files.exists(file) || Files.isDirectory(file)) {
      throw new CardException(what + " " + file + " is missing: check the path");
    }
    if (!FileAccess.usesAcls(file)
        && Files.getFileAttributeView(file, PosixFileAttributeView.class) == null) {
      return;
    }
    try {
      Optional<FileAccess.Exposure> exposure = FileAccess.accessByOthers(file);
      if (exposure.isPresent()) {
        String remedy = FileAccess.usesAcls(file) ? exposure.get().remedy() : "set mode 0600";
        throw new CardException(
            "%s %s has %s, so others may use it: %s"
                .formatted(what, file, exposure.get().state(), remedy));
      }
    } catch (IOException e) {
      throw new CardException(what + " " + file + " cannot be read: " + Causes.of(e), e);
    }
  }
}
