package io.countersign.deploy.fuzz;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Fuzzes configuration records, each pinned by its own hash. Only the first sample has keys, which
 * are slow to check.
 */
final class RingRecords implements Entry {
  @Override
  public Form form() {
    return Form.JSON;
  }

  @Override
  public List<byte[]> samples() {
    RingForge forge = new RingForge(Scene.MEMORY);
    byte[] parties = Json.write(forge.withKeys(keys -> List.of()));
    RingRecord.KeyEntry key = forge.record().keys().get(1);
    KeyRecord administrative = RingForge.read(key);
    byte[] light =
        Json.write(
            forge.withKeys(keys -> List.of(new RingRecord.KeyEntry(key.record(), List.of()))));
    return List.of(
        Json.write(forge.record()),
        parties,
        parties,
        light,
        Json.write(administrative),
        Json.write(administrative));
  }

  @Override
  public boolean take(byte[] octets) {
    boolean key = new String(octets, StandardCharsets.ISO_8859_1).contains("quorums");
    try {
      if (key) {
        Json.read("key-record", octets, KeyRecord.class);
        return true;
      }
      Jws jws =
          Jws.parse(
              Scene.unsigned("RS256", RingRecord.TYPE, "00".repeat(16), octets),
              RingRecord.TYPE,
              Jws.MAX_CHARS);
      Ring.pinned(jws.text(), jws.payloadSha256());
      return true;
    } catch (EvidenceException | CheckFailed refused) {
      return refused instanceof EvidenceException e && e.check().equals("ring-record:signature");
    }
  }
}
