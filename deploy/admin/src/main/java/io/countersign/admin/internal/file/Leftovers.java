package io.countersign.admin.internal.file;

import io.countersign.client.FormatException;
import io.countersign.client.internal.PendingFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.offline.EvidenceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Recognises the files that a command leaves among its inputs. A shell's pattern matches these too
 * when the command is repeated.
 */
public final class Leftovers {
  private Leftovers() {}

  /** The test for a command's own file. */
  @FunctionalInterface
  public interface Rule {
    boolean matches(Path file) throws IOException;
  }

  /** Returns the other files. If none would remain, it returns all, for the command to refuse. */
  public static List<Path> without(List<Path> files, Rule own) throws IOException {
    List<Path> others = new ArrayList<>();
    for (Path file : files) {
      if (!own.matches(file)) {
        others.add(file);
      }
    }
    return others.isEmpty() ? files : others;
  }

  /** Returns true if the file has both the name and the content of a pending file. */
  public static boolean isPending(Path file) throws IOException {
    try {
      return file.toString().endsWith(PendingFile.SUFFIX) && PendingFile.read(file).isPresent();
    } catch (FormatException e) {
      return false;
    }
  }

  /** Returns true if the file has the form of evidence. Nothing is verified. */
  public static boolean isEvidence(Path file) throws IOException {
    if (!Files.isRegularFile(file)
        || !Files.isReadable(file)
        || Files.size(file) > EvidenceFile.MAX_OCTETS) {
      return false;
    }
    try {
      var _ = EvidenceFile.parse(Files.readAllBytes(file));
      return true;
    } catch (EvidenceException e) {
      return false;
    }
  }

  /** Returns one spelling for all paths to a directory entry, which need not exist. */
  public static Path entry(Path file) throws IOException {
    Path absolute = file.toAbsolutePath();
    Path parent = absolute.getParent();
    return parent != null && Files.isDirectory(parent)
        ? parent.toRealPath().resolve(String.valueOf(absolute.getFileName()))
        : absolute;
  }
}
