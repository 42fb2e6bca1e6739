package io.countersign.protocol.internal.pause;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.testing.UnsignedRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which requests count as repairs, which a pause lets through. */
class RepairTest {
  private static final TestRing MADE = TestRing.of(2, 3);
  private static final Ring RING = MADE.ring();
  private static final TestMandates MAKE =
      new TestMandates(MADE, Instant.parse("2030-01-02T03:00:00Z"));
  private static final Octets FILE = TestMandates.content("a");

  /** OpenPGP subpackets in hex: a time, and a reason without text. */
  private static final String FIELDS = "050200000002" + "021d02";

  private static final String OWN = keyPacket(TestRing.MAIN);
  private static final String OTHER = keyPacket(RingRecord.SWA);

  @Test
  void onlyTheAdminKeysCertificatesAreAdministration() {
    assertThat(repair(RingRecord.SWA, "x509", FILE)).isEqualTo(Repair.ADMINISTRATION);
    assertThat(repair(TestRing.MAIN, "x509", FILE)).isEqualTo(Repair.NONE);
  }

  @Test
  void aBatchIsARevocationOnlyIfEveryEntryIs() {
    assertThat(repair(TestRing.MAIN, "batch", batch("crl", "ocsp"))).isEqualTo(Repair.REVOCATION);
    assertThat(repair(TestRing.MAIN, "batch", batch("crl", "document"))).isEqualTo(Repair.NONE);
  }

  @Test
  void aDocumentBatchOrGrantIsNoRepairWithoutItsContent() {
    assertThat(List.of("document", "batch", "grant"))
        .map(purpose -> Repair.of(RING, MAKE.parent(TestRing.MAIN, purpose, FILE).request(), null))
        .containsOnly(Repair.NONE);
  }

  @Test
  void aKeyRevokesItselfOrASubkeyOfTheRing() {
    assertThat(isRevocationNamed(TestKeySignatures.NAME))
        .accepts(packets(OWN, 0x20, FIELDS), packets(OWN + OTHER, 0x28, FIELDS))
        .rejects(
            packets(OTHER, 0x20, FIELDS),
            packets(OWN, 0x1f, FIELDS),
            packets(OWN + OTHER, 0x18, FIELDS),
            packets(OWN + "990006040000000141", 0x28, FIELDS));
    assertThat(isRevocationNamed("notes")).rejects(packets(OWN, 0x20, FIELDS));
  }

  @Test
  void aRevocationHasNoRoomForOtherBytes() {
    String afterSubpackets = OWN + "042001080000" + "41" + "04ff00000007";
    String version6 = OWN + "062001080000" + "06ff00000006";
    // The last length points into an issuer's id, which imitates the start of a revocation.
    String disguised = OWN + "041f0108000a" + "0910" + "0420010800000000" + "04ff00000008";

    assertThat(isRevocationNamed(TestKeySignatures.NAME))
        .rejects(
            packets(OWN, 0x20, FIELDS + FIELDS),
            packets(OWN, 0x20, "041d024141"),
            afterSubpackets,
            version6,
            disguised,
            FILE.hex());
  }

  private static Repair repair(String key, String purpose, Octets content) {
    return Repair.of(RING, MAKE.parent(key, purpose, content).request(), content);
  }

  private static Octets batch(String... purposes) {
    return Batch.of(
            Stream.of(purposes)
                .map(purpose ->
                    new Batch.Entry(
                        "a",
                        purpose,
                        UnsignedRequests.RSA.label(),
                        1,
                        FILE.sha256().hex(),
                        FILE,
                        null))
                .toList())
        .encode();
  }

  private static Predicate<String> isRevocationNamed(String name) {
    return hex -> {
      Octets content = Octets.ofHex(hex);
      return Repair.of(RING, UnsignedRequests.document(name, content), content)
          == Repair.REVOCATION;
    };
  }

  private static String keyPacket(String key) {
    return FirstCertification.hashedKey(RING.key(key).orElseThrow().verificationKey(), 1).hex();
  }

  private static String packets(String keys, int type, String fields) {
    int length = fields.length() / 2;
    return "%s04%02x0108%04x%s04ff%08x".formatted(keys, type, length, fields, length + 6);
  }
}
