package io.countersign.protocol.internal.inventory;

import java.util.List;
import java.util.Optional;

/**
 * How a key's part of the CA database compares with the devices' copies. The lists name devices.
 *
 * @param rebuilding those that have returned a lost certificate, and are not read to the end yet
 * @param unread those whose copies were not compared; empty while the others suffice
 * @param earlier those of a release that keeps no copies
 * @param failing those that cannot store or read copies
 * @param chainAt those that have a chain while the database has none
 * @param uncompared as {@code unread}, also while the others should suffice
 * @param damaged some certificates that the database lacks, as {@code TYPE SERIAL at DEVICE}, which
 *     a device names and cannot return. That is only its claim
 * @param beganLate true if the key has signed its root, and no database or copy has that entry
 */
public record CopyStanding(
    List<String> rebuilding,
    List<String> unread,
    List<String> earlier,
    List<String> failing,
    List<String> chainAt,
    List<String> uncompared,
    List<String> damaged,
    boolean beganLate) {
  public static final CopyStanding NONE =
      new CopyStanding(
          List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), false);

  /** Names the certificates that are said to be missing, if there are any. */
  public Optional<String> loss() {
    return damaged.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the CA database lacks certificates whose copies are damaged, such as "
                + String.join(", ", damaged));
  }

  /** Says that certificates are missing of which nobody knows the number, if that is so. */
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
