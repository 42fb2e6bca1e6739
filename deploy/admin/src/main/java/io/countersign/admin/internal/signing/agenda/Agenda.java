package io.countersign.admin.internal.signing.agenda;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.signing.SettingsReader;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.client.internal.openpgp.Expiry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A file that lists what the holders of a ring of laptops sign when they meet: changes of an
 * OpenPGP key, certifications of other keys, and a CRL. Its paths start at its own directory, so
 * that it can be carried to a laptop together with its files.
 *
 * @param published the OpenPGP key as it is published; present exactly if there are items
 * @param date the day of the meeting
 * @param items the changes of the OpenPGP key and its certifications, in the order of {@link Item}
 */
public record Agenda(
    Path file,
    Optional<Path> published,
    Optional<LocalDate> date,
    List<Item> items,
    Optional<Crl> crl) {

  /**
   * Something that the OpenPGP primary key signs. Items take effect in the order in which their
   * types are listed here, whatever their order in the file. So an extension covers an added user
   * ID and no revoked one, and an expired key is extended before it certifies.
   */
  public sealed interface Item
      permits AddUserId, RevokeUserId, RevokeSubkey, Extend, Bind, Certify {
    /** Returns its line in the file. */
    int line();
  }

  /** Adds a user ID. */
  public record AddUserId(int line, String text) implements Item {}

  /** Revokes a user ID. */
  public record RevokeUserId(int line, String text) implements Item {}

  /** Revokes the subkey with this fingerprint. */
  public record RevokeSubkey(int line, String subkey, CertificateEdits.Cause cause)
      implements Item {}

  /** Sets the expiry of the subkey with this fingerprint, or else of the primary key. */
  public record Extend(int line, Optional<String> subkey, Expiry expiry) implements Item {}

  /** Binds the key with this fingerprint as a subkey. It is in the file, or else in gpg. */
  public record Bind(int line, String subkey, Optional<Path> from, Expiry expiry) implements Item {}

  /** Certifies the key with this fingerprint: the given user IDs, or else all valid ones. */
  public record Certify(int line, String key, Path from, List<String> userIds, Expiry expiry)
      implements Item {}

  /** Renews the CRL of the ring's key with this name. */
  public record Crl(int line, String key, Duration lifetime) {}

  /**
   * Reads an agenda, and none of the files that it names.
   *
   * @throws AdminException that names the line of a mistake
   */
  public static Agenda read(Path file) {
    return new AgendaReader(file).read();
  }

  /** Returns the directory that keeps the requests while the holders decide. */
  Path pending() {
    return Path.of(file + PendingFile.SUFFIX);
  }

  /** Returns its own file, and those that it names. */
  Set<Path> files() {
    Set<Path> files = new LinkedHashSet<>(List.of(file));
    published.ifPresent(files::add);
    for (Item item : items) {
      if (item instanceof Bind bind) {
        bind.from().ifPresent(files::add);
      } else if (item instanceof Certify certify) {
        files.add(certify.from());
      }
    }
    return files;
  }

  /** Returns a message about one line. */
  String at(int line, String what) {
    return SettingsReader.at(file, line, what);
  }

  AdminException mistake(int line, String what) {
    return new AdminException(Reason.LOCAL, at(line, what));
  }
}
