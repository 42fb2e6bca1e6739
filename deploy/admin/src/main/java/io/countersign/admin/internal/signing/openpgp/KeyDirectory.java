package io.countersign.admin.internal.signing.openpgp;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.FormatException;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.RpmKeyFile;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Keeps the OpenPGP files in a team's directory {@code keys} up to date. The set-up of a ring
 * writes that directory, and the team publishes it.
 *
 * @param project the directory that holds {@code keys}
 * @param isOwn true if its connection file names this ring
 */
public record KeyDirectory(Path project, boolean isOwn) {
  public static final String KEYS = "keys";
  public static final String CONNECTION = "ring.connection";
  public static final String LIST = "signing.conf";

  /** The directory into which the set-up of a ring at several sites writes these files. */
  public static final String TO_COMMIT = "to-commit";

  private static final int MAX_LIST_BYTES = 1 << 20;

  /**
   * Returns the ring's files in the working directory, or else those in its {@code to-commit}. If
   * neither has the ring's connection file, it returns the working directory.
   *
   * @param genesis the hash that identifies the ring
   */
  public static KeyDirectory find(Path working, Octets genesis) throws IOException {
    for (Path project : List.of(working, working.resolve(TO_COMMIT))) {
      Path connection = project.resolve(CONNECTION);
      if (Files.isRegularFile(connection)
          && ConnectionFile.read(connection).genesis().equals(genesis)) {
        return new KeyDirectory(project, /* isOwn= */ true);
      }
    }
    return new KeyDirectory(working, /* isOwn= */ false);
  }

  /** Returns the path of a ring key's public file, which need not exist. */
  public Path fileOf(String key) {
    return project.resolve(KEYS).resolve(key + ".asc");
  }

  /**
   * Returns the certificate with all that a file of the same primary key holds besides, so that
   * replacing the file loses nothing.
   */
  static OpenPgpCertificate mergedWith(Path file, OpenPgpCertificate certificate)
      throws IOException {
    return readable(file).stream()
        .filter(old -> old.primary().fingerprint().equals(certificate.primary().fingerprint()))
        .reduce(certificate, OpenPgpCertificate::merge);
  }

  /**
   * Returns true if the file holds an earlier form of the certificate, and nothing else: a copy of
   * it, or one of its subkeys as a key of its own.
   */
  static boolean isEarlier(Path file, OpenPgpCertificate certificate) throws IOException {
    List<OpenPgpCertificate> all = read(file);
    return all.size() == 1 && supersedes(certificate, all.get(0));
  }

  private static boolean supersedes(OpenPgpCertificate certificate, OpenPgpCertificate old) {
    return certificate
        .find(old.primary().fingerprint())
        .filter(key -> key.isPrimary() || (key.signs() && old.keys().size() == 1))
        .isPresent();
  }

  /**
   * Returns all keys in a file. It returns none if the file is missing or holds anything else, such
   * as a key of version 6, which replacing the file would lose.
   */
  static List<OpenPgpCertificate> read(Path file) throws IOException {
    List<OpenPgpCertificate> all = readable(file);
    return all.isEmpty() || all.size() == KeyCertificates.countIn(CertificateFiles.read(file))
        ? all
        : List.of();
  }

  /** Returns the keys in a file that can be read, and skips the others. */
  private static List<OpenPgpCertificate> readable(Path file) throws IOException {
    try {
      return Files.isRegularFile(file)
          ? OpenPgpCertificate.readAll(CertificateFiles.read(file))
          : List.of();
    } catch (FormatException noKey) {
      return List.of();
    }
  }

  /** Lists the files in a directory that are named like OpenPGP keys, without symbolic links. */
  static List<Path> keyFilesIn(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, "*.{asc,gpg,pgp}")) {
        all.forEach(files::add);
      }
    }
    return files.stream()
        .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
        .sorted()
        .toList();
  }

  /**
   * Replaces each earlier form of the certificate, and adds the key's own file if the directory is
   * this ring's. A keyring that also holds other keys is left to the team.
   */
  void update(String key, OpenPgpCertificate certificate, Consumer<String> say)
      throws IOException, InterruptedException {
    for (Path file : keyFilesIn(project.resolve(KEYS))) {
      if (isEarlier(file, certificate)) {
        write(file, mergedWith(file, certificate), say);
      } else if (readable(file).stream().anyMatch(old -> supersedes(certificate, old))) {
        say.accept(
            "warning: %s holds other keys too, and was not changed: build it again"
                .formatted(file));
      }
    }
    if (isOwn && Files.notExists(fileOf(key), LinkOption.NOFOLLOW_LINKS)) {
      Files.createDirectories(project.resolve(KEYS));
      write(fileOf(key), certificate, say);
    }
  }

  /**
   * Writes a file in the form that its name stands for. Only {@code .asc} is armored, as apt
   * expects. A file for rpm gets no revoked subkeys, which rpm would accept.
   */
  private static void write(Path file, OpenPgpCertificate certificate, Consumer<String> say)
      throws IOException, InterruptedException {
    String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
    Octets packets =
        name.matches(".*[-._]rpm\\.[a-z]+")
            ? new RpmKeyFile(certificate).encoded()
            : Octets.of(certificate.encoded());
    Octets content = name.endsWith(".asc") ? Octets.of(KeyCertificates.armored(packets)) : packets;
    OutputFile target = OutputFile.of(file.toString(), OutputFile.Existing.REPLACE, List.of());
    if (!target.content(content.length() + 1).equals(Optional.of(content))) {
      target.write(content);
      say.accept("updated " + file + ": commit and publish it");
    }
  }

  /** Returns true if the team's signing list names a key. */
  boolean lists(String key) throws IOException {
    Path list = project.resolve(LIST);
    return Files.isRegularFile(list)
        && Pattern.compile("\\bkey\"?\\s*[=:]\\s*\"?" + Pattern.quote(key) + "(?![\\w-])")
            .matcher(new String(TextFile.bytes(list, MAX_LIST_BYTES), StandardCharsets.UTF_8))
            .find();
  }
}
