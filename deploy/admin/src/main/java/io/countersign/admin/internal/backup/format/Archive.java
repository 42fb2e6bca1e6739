package io.countersign.admin.internal.backup.format;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/** The content of a backup: a ZIP stream of files and directories, without links or modes. */
public final class Archive {
  private static final int MAX_SECRET_BYTES = 1 << 20;

  private Archive() {}

  /** A receiver of entries. The name of a directory ends with a slash. */
  public interface Visitor {
    void entry(String name, InputStream content) throws IOException;
  }

  /** A supplier of entries. */
  public interface Source {
    void visit(Visitor visitor) throws IOException;
  }

  /** Writes all entries of the source, and closes the stream. */
  public static void pack(OutputStream out, Source source) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(out)) {
      zip.setLevel(Deflater.BEST_SPEED);
      source.visit((name, content) -> {
        zip.putNextEntry(new ZipEntry(name));
        content.transferTo(zip);
      });
    }
  }

  /**
   * Visits all entries, and leaves the stream open.
   *
   * @throws EvidenceException if a name could lead out of the party's directory
   */
  public static void read(InputStream in, Visitor visitor) throws IOException {
    ZipInputStream zip = new ZipInputStream(in);
    for (ZipEntry entry = next(zip); entry != null; entry = next(zip)) {
      String name = entry.getName();
      if (name.startsWith("/") || name.contains("\0") || ("/" + name + "/").contains("/../")) {
        throw new EvidenceException("backup", "it has a file outside its directory");
      }
      visitor.entry(name, zip);
    }
  }

  private static @Nullable ZipEntry next(ZipInputStream zip) throws IOException {
    try {
      return zip.getNextEntry();
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("backup", "the name of a file in it is not UTF-8");
    }
  }

  /**
   * Returns a visitor that creates private, synced files in a new directory. Secrets are encrypted
   * first if the directory has a token.
   */
  public static Visitor into(Path directory) {
    return into(directory, List.of());
  }

  /** As {@link #into(Path)}, with further secrets whose names are unusual. */
  public static Visitor into(Path directory, List<String> secrets) {
    return (name, content) -> {
      Path target = directory.resolve(name);
      if (name.endsWith("/")) {
        PrivateFiles.folder(target);
        return;
      }
      if (target.endsWith(Protection.FILE)) {
        return; // A forged backup must not name a library to load.
      }
      PrivateFiles.folder(target.resolveSibling(""));
      if ((ProtectedFiles.isSecret(name) || secrets.contains(name))
          && Protection.of(directory).isPresent()) {
        byte[] secret = content.readNBytes(MAX_SECRET_BYTES + 1);
        try {
          if (secret.length > MAX_SECRET_BYTES) {
            throw new EvidenceException("backup", "a key file in it is over 1 MiB");
          }
          ProtectedFiles.create(target, secret);
        } finally {
          Arrays.fill(secret, (byte) 0);
        }
        return;
      }
      try (FileChannel file =
          FileChannel.open(
              target,
              Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
              FileAccess.privateFile(target))) {
        content.transferTo(Channels.newOutputStream(file));
        file.force(true);
      }
    };
  }
}
