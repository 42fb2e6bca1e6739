package io.countersign.admin.internal.session;

import io.countersign.assessment.internal.Step;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Finds the commands that correct a private file's owner or mode, so that an intact file is not
 * replaced.
 */
public final class AccessRepair {
  private AccessRepair() {}

  /**
   * Returns the steps that make a file or directory accessible to this user alone; none if it is so
   * already, or does not exist.
   */
  public static List<Step> of(Path file) {
    Path path = file.toAbsolutePath();
    if (!Files.exists(path)) {
      // Both exists and notExists are false below a directory that this user cannot enter.
      Path parent = path.getParent();
      return parent == null || Files.notExists(path)
          ? List.of()
          : List.of(
              Step.byHand(
                  "run this as the user who owns %s, or get access to that directory"
                      .formatted(parent)));
    }
    try {
      Optional<FileAccess.Exposure> exposure = FileAccess.accessByOthers(path);
      boolean directory = Files.isDirectory(path);
      if (exposure.isEmpty()
          && Files.isReadable(path)
          && (!directory || Files.isExecutable(path))) {
        return List.of();
      }
      if (FileAccess.usesAcls(path)) {
        return List.of(
            Step.byHand(
                path
                    + ": "
                    + exposure
                        .map(FileAccess.Exposure::remedy)
                        .orElse("give your account access to it")));
      }
      String user = System.getProperty("user.name");
      Step chmod = withoutSudo(Step.system("chmod", directory ? "700" : "600", path.toString()));
      return user.equals("root") || Files.getOwner(path).getName().equals(user)
          ? List.of(chmod)
          : List.of(
              Step.system("chown", user, path.toString()).onlyIf("it is meant to be yours"), chmod);
    } catch (IOException | UnsupportedOperationException ownerUnreadable) {
      // Gives no steps, because the right ones depend on who owns the file.
      return List.of();
    }
  }

  private static Step withoutSudo(Step step) {
    String shell = step.shell().substring("sudo ".length());
    return new Step(List.of(), "run '" + shell + "'", "", "", "", shell);
  }
}
