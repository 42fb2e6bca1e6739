package io.countersign.protocol.evidence.internal.custody;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A configuration record that only carries out what earlier records approved: it commits pending
 * {@link ReshareOrder}s, and revokes leaving devices that hold no key. A coordinator requests it,
 * and it needs no approvals, which is the one exception to I2.
 *
 * <p>The request declares this by its name and its requester. No device votes for it unless {@code
 * ProposedRecord} has recomputed the whole configuration and found it equal.
 */
public final class AutomaticRecord {
  /** Name of the check that fails if a record does more than was approved. */
  public static final String CHECK = "ring-record:automatic";

  /** The most bytes of the document, which is the most that a request encloses. */
  public static final int MAX_BYTES = 1 << 20;

  /** The longest validity of a request, and so the longest that its votes block other records. */
  public static final Duration MAX_VALIDITY = Duration.ofHours(1);

  /** The check of a device that no longer has a share that the record commits. */
  public static final String SHARE_LOST = "share:lost";

  /** The checks after which asking the same device again for the same record is useless. */
  public static final Set<String> LASTING_REFUSALS = Set.of(SHARE_LOST, "share:restored");

  private static final Pattern NAME = Pattern.compile("automatic-[0-9]+-of-.+");

  private AutomaticRecord() {}

  /** Returns the name of the request for the next record. */
  public static String requestName(Ring ring) {
    return "automatic-" + (ring.sequence() + 1) + "-of-" + ring.name();
  }

  /** Returns true if a request is a coordinator's, and declares an automatic record. */
  public static boolean isDeclared(Ring ring, SigningRequest request) {
    return request.key().equals(RingRecord.SWA)
        && RequestKind.of(request) == RequestKind.ADMIN
        && NAME.matcher(request.name()).matches()
        && Feature.CUSTODY.in(ring.formatVersion())
        && ring.party(request.requester()).filter(p -> p.role() == Role.COORDINATOR).isPresent();
  }

  /**
   * Returns the devices that may sign an automatic record: the first 2t - 1 unrevoked devices with
   * a share of the admin key. Any two sets of t then have a device in common, which signs only one
   * record of each number. If 2t &gt; n, those are all.
   */
  public static List<String> signers(Ring ring) {
    KeyRecord admin = ring.swa().record();
    List<String> absent = KeyEpochs.absent(ring, RingRecord.SWA);
    return admin.devices().stream()
        .map(KeyRecord.Device::name)
        .filter(device -> !ring.revokes(device) && !absent.contains(device))
        .limit(2L * admin.threshold() - 1)
        .toList();
  }

  /**
   * Requires that a document is a valid next record, in one part, and automatic.
   *
   * @throws EvidenceException {@code ring-record:automatic}, or as {@link Ring#next(String)}
   */
  public static void check(Ring ring, byte[] document) {
    require(AdminDocument.part(document, ring).isEmpty(), "it does not fit into one record");
    require(
        AdminDocument.proposedVersion(document, ring)
            <= Math.max(ring.formatVersion(), AccessPolicy.RECORD_VERSION),
        "it moves the ring to a newer version of records");
    check(ring, AdminDocument.proposedConfiguration(document, ring));
  }

  /**
   * Recomputes what the pending orders and departures allow, and requires exactly that.
   *
   * @param next a configuration whose key entries the rules for records have verified
   * @throws EvidenceException {@code ring-record:automatic}
   */
  public static void check(Ring ring, Configuration next) {
    Configuration expected = ring.configuration();
    List<RingRecord.KeyEntry> last = ring.record().keys();
    List<Ring.KeySet> keys = List.copyOf(ring.keys());
    Instant issued = Instant.ofEpochSecond(issued(next.record()));
    for (int i = 0; i < Math.min(last.size(), next.record().keys().size()); i++) {
      RingRecord.KeyEntry entry = next.record().keys().get(i);
      if (KeyEpochs.isLater(last.get(i), entry)) {
        ReshareOrder order = requireOrder(ring, keys.get(i).name(), issued);
        expected = CustodyEffects.committed(expected, order.target(), entry);
      }
    }
    for (String device : ring.policy().custody().leaving()) {
      boolean holds =
          expected.keyRecords().stream().anyMatch(key -> key.quorums().containsKey(device));
      if (!holds && !next.policy().custody().leaving().contains(device)) {
        expected = CustodyEffects.departed(expected, device);
      }
    }
    require(
        expected.hasSameContent(next) && !next.hasSameContent(ring.configuration()),
        "it must commit pending resharings or revoke leaving devices, and do nothing else");
  }

  /** Returns a record's time in epoch seconds, limited to what an {@link Instant} can hold. */
  public static long issued(RingRecord record) {
    return Math.max(0, Math.min(record.issued(), SigningRequest.LAST_SECOND));
  }

  /**
   * Returns the order that lets a record of this time start a new epoch of a key.
   *
   * @throws EvidenceException {@code ring-record:automatic} if there is none
   */
  public static ReshareOrder requireOrder(Ring ring, String key, Instant issued) {
    return ReshareOrder.pending(ring, key, issued)
        .orElseThrow(
            () -> new EvidenceException(CHECK, "no resharing of key " + key + " is pending"));
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException(CHECK, detail);
    }
  }
}
