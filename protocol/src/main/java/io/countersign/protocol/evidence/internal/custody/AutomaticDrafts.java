package io.countersign.protocol.evidence.internal.custody;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.AdminKey;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Builds an {@link AutomaticRecord}, which completes a resharing or revokes a leaving device, and
 * the coordinator's request to sign that record.
 */
public final class AutomaticDrafts {

  private AutomaticDrafts() {}

  /**
   * The result of a resharing.
   *
   * @param acknowledgements by device, its signature of {@link ReshareOrder#acknowledgement}
   */
  public record Commit(
      ReshareOrder order, PublicRecord shared, Map<String, Octets> acknowledgements) {
    public Commit {
      acknowledgements = Map.copyOf(acknowledgements);
    }
  }

  /** Returns the leaving devices that hold no key, which an automatic record may revoke. */
  public static List<String> removable(Ring ring) {
    return ring.policy().custody().leaving().stream()
        .filter(device -> ring.keysOf(device).isEmpty())
        .toList();
  }

  /**
   * Drafts and validates the next record. Pass a {@link Ring#snapshot}.
   *
   * @param departures the leaving devices to revoke
   * @param coordinator name of the requesting party
   * @param identity its identity key, which signs the keys' new metadata
   * @throws EvidenceException if it is not a valid automatic record
   */
  public static RecordDraft draft(
      Ring ring,
      List<Commit> commits,
      List<String> departures,
      String coordinator,
      Jws.Signer identity,
      Instant now) {
    String serial = ring.party(coordinator).orElseThrow().serial();
    Configuration next = ring.configuration();
    for (Commit commit : commits) {
      next =
          CustodyEffects.committed(next, commit.order().target(), entry(commit, serial, identity));
    }
    for (String device : departures) {
      next = CustodyEffects.departed(next, device);
    }
    RingRecord content = next.record();
    RingRecord dated =
        new RingRecord(
            content.v(),
            content.ring(),
            content.sequence() + 1,
            ring.hash().hex(),
            Math.max(now.getEpochSecond(), content.issued()),
            content.parties(),
            content.agents(),
            content.keys(),
            content.guards());
    RecordDraft draft =
        RecordDraft.of(
            ring,
            new Configuration(dated, next.policy()),
            AccessPolicy.RECORD_VERSION,
            AutomaticRecord.MAX_BYTES);
    AutomaticRecord.check(ring, draft.unsigned().octets());
    return draft;
  }

  private static RingRecord.KeyEntry entry(Commit commit, String serial, Jws.Signer identity) {
    KeyRecord record = commit.order().keyRecord(commit.shared());
    return new RingRecord.KeyEntry(
        Jws.sign("ES256", KeyRecord.TYPE, serial, Json.write(record), identity).text(),
        List.of(PublicRecordEntry.of(commit.shared())),
        record.devices().stream()
            .map(device -> commit.acknowledgements().getOrDefault(device.name(), Octets.EMPTY))
            .map(Octets::hex)
            .toList(),
        false);
  }

  /**
   * Returns the coordinator's request for a document from {@link #draft}. A device that gave a
   * partial signature signs no other record of that number, so after a failure ask again for the
   * same document.
   */
  public static SignedRequest request(
      Ring ring,
      byte[] document,
      String coordinator,
      Jws.Signer identity,
      Instant now,
      Duration validity) {
    AdminKey admin = AdminKey.of(ring);
    Octets digest = admin.digest(Octets.of(document));
    SigningRequest request =
        new SigningRequest(
            SigningRequest.VERSION,
            RingRecord.SWA,
            Purposes.ADMIN,
            admin.algorithm().label(),
            SigningRequest.MODE_ANY,
            digest.hex(),
            document.length,
            AutomaticRecord.requestName(ring),
            SigningRequest.FORM_CONTENT,
            coordinator,
            now.getEpochSecond(),
            now.plus(validity).getEpochSecond(),
            digest.hex().substring(0, 32));
    return SignedRequest.sign(request, ring.party(coordinator).orElseThrow().serial(), identity);
  }
}
