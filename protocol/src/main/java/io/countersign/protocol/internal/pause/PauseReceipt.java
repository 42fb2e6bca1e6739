package io.countersign.protocol.internal.pause;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Versions;
import java.util.List;
import java.util.Set;

/**
 * A device's signed acknowledgement that a pause, or its end, is in the device's log.
 *
 * @param v version, 1
 * @param ring hash of the ring's record 0, 64 hex digits
 * @param pause the id of the pause
 */
public record PauseReceipt(int v, String ring, String device, String pause, boolean ended) {
  public static final String TYPE = "countersign-pause-receipt+jws";
  public static final int VERSION = 1;
  private static final int MAX_CHARS = 1024;
  private static final String CHECK = "pause:receipt";

  public PauseReceipt {
    Pause.require(v == VERSION, CHECK, Versions.unreadable(v, VERSION));
    Pause.require(
        Hex.spells(ring, 32) && Hex.spells(pause, 32),
        CHECK,
        "ring and pause must be 32 bytes in lower-case hex");
    Name.require("device", device);
  }

  /** Signs with the device's identity key, and returns the compact JWS. */
  public String sign(String serial, Jws.Signer identity) {
    return Jws.sign("ES256", TYPE, serial, Json.write(this), identity).text();
  }

  /**
   * Parses a receipt, and verifies that an unrevoked device of this ring signed it.
   *
   * @throws EvidenceException {@code jws} or {@code pause:receipt}
   */
  public static PauseReceipt verified(String text, Ring ring) {
    Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
    PauseReceipt read = Json.read(CHECK, jws.payload().toByteArray(), PauseReceipt.class);
    Pause.require(read.ring.equals(ring.genesis().hex()), CHECK, "is for another ring");
    Ring.Party device =
        ring.party(read.device)
            .filter(party -> party.role() == Role.DEVICE && !party.revoked())
            .orElseThrow(
                () -> new EvidenceException(CHECK, read.device + " is not a device in force"));
    jws.verify("ES256", device.serial(), device::verify, CHECK);
    return read;
  }

  /**
   * Returns the keys in a pause's scope that could still sign without the given devices. A revoked
   * device does not count, because no other signs with it.
   */
  public static List<String> unstopped(Ring ring, Pause pause, Set<String> devices) {
    return ring.keys().stream()
        .filter(key -> !key.deleted() && !key.name().equals(RingRecord.SWA))
        .filter(key -> !pause.scope().equals(Pause.KEY) || key.name().equals(pause.name()))
        .filter(key ->
            key.record().devices().stream()
                    .filter(one -> !devices.contains(one.name()) && !ring.revokes(one.name()))
                    .count()
                >= key.record().threshold())
        .map(Ring.KeySet::name)
        .toList();
  }
}
