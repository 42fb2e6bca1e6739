package io.countersign.protocol.evidence.internal.custody;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Finds the renewing backups in a ring's configuration. Such an entry approves who can open a
 * node's backups, but is tied to no generation of shares. So the node's host can write a new file
 * after each refresh of the shares with no further approval.
 */
public final class RenewingBackups {
  public static final String KIND = "renewing-backup";
  public static final String ID_PREFIX = "auto-";

  private static final int TAG_DIGITS = 8;

  private RenewingBackups() {}

  public static boolean renews(Custody.Copy copy) {
    return copy.kind().equals(KIND);
  }

  /** Returns true if a copy gets its party's future shares: it renews, or is a hot standby. */
  public static boolean follows(Custody.Copy copy) {
    return renews(copy) || HotStandbys.isHot(copy);
  }

  /** Returns the entry for which a node writes files: its latest, unless the node is revoked. */
  public static Optional<Custody.Copy> of(Ring ring, String node) {
    return ring.policy().custody().copiesOf(node).stream()
        .filter(copy -> renews(copy) && !ring.revokes(node))
        .reduce((earlier, later) -> later);
  }

  /**
   * Returns the start of the id of a restore from a file that was sealed at this record. The entry
   * cannot tell which sharings the file has, so the restore names them.
   */
  public static String restorePrefix(Ring sealedAt, String node) {
    String sharings = String.join(",", KeyEpochs.keyIds(sealedAt, node));
    return Octets.of(sharings.getBytes(StandardCharsets.UTF_8))
            .sha256()
            .hex()
            .substring(0, TAG_DIGITS)
        + "-";
  }
}
