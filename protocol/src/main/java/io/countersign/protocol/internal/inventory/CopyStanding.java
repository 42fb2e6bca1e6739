package io.countersign.protocol.internal.inventory;

import java.util.List;
import java.util.Optional;

/**
 * The result of comparing a key's certificates in the CA database with the devices' copies.
 *
 * @param rebuilding devices that have returned a lost certificate, and are not read to the end yet
 * @param unread devices whose copies were not compared; empty while the others suffice
 * @param failing devices that cannot store or read copies
 * @param chainAt devices that have a chain while the database has none
 * @param uncompared devices whose copies were not compared, even if the others suffice
 * @param damaged some certificates that the database lacks, as {@code TYPE SERIAL at DEVICE}, which
 *     a device claims to have had and cannot return
 * @param beganLate true if the key has signed its root, and no database or copy has that entry
 */
public record CopyStanding(
    List<String> rebuilding,
    List<String> unread,
    List<String> failing,
    List<String> chainAt,
    List<String> uncompared,
    List<String> damaged,
    boolean beganLate) {
  public static final CopyStanding NONE =
      new CopyStanding(List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), false);

  /**
   * Returns a warning that names the missing certificates whose copies are damaged, if there are
   * any.
   */
  public Optional<String> loss() {
    return damaged.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the CA database lacks certificates whose copies are damaged, such as "
                + String.join(", ", damaged));
  }

  /**
   * Returns a warning if the database is younger than the CA, and so lacks an unknown number of
   * certificates.
   */
  public Optional<String> gap() {
    return beganLate
        ? Optional.of(
            "the CA database began after this CA did, as after a loss under an earlier release or an import, so it lacks what was issued before")
        : Optional.empty();
  }

  /** Says why the database may lack certificates; empty if nothing suggests it. */
  public Optional<String> doubt() {
    if (!rebuilding.isEmpty()) {
      return Optional.of(
          "the CA database has lost certificates, and is taking them back from "
              + String.join(", ", rebuilding));
    }
    return unread.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the CA database may lack certificates, because it is not yet compared with "
                + String.join(", ", unread));
  }
}
