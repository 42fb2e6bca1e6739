package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.Ci;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportedEd25519Test {
  private static final String ID = "0123456789ABCDEF";

  @BeforeAll
  static void needsSodium() {
    Ci.require(Sodium.isUsable(), "libsodium");
  }

  /** The keys are those of tests 1 to 3 in RFC 8032, section 7.1. */
  @ParameterizedTest
  @CsvSource({
    "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60,d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a",
    "4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb,3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c",
    "c5aa8df43f9f837bedb7442f31dcb7b166d38535076f094b85ce3a2e0b4458f7,fc51cd8e6218a1a38da47ed00230f0580816ed13ba3303ac5deb911548908025"
  })
  void theThresholdOfSharesMakesThePublishedKey(String seed, String publicKey) {
    ImportedKey key =
        ImportedKey.ofEd25519(Octets.ofHex(seed).toByteArray(), Optional.empty(), Optional.empty());
    try (Dealing dealing =
        new Dealer(Engines.best(), new SecureRandom())
            .deal(key, new Threshold(3, 5), Set.of(Family.FROST))) {
      assertThat(FrostRecords.key(dealing.record(Family.FROST)))
          .asHexString()
          .isEqualToIgnoringCase(publicKey);
      assertThat(keyOf(dealing, List.of(1, 2, 3))).isEqualTo(publicKey);
      assertThat(keyOf(dealing, List.of(2, 4, 5))).isEqualTo(publicKey);
      assertThat(keyOf(dealing, List.of(1, 2))).isNotEqualTo(publicKey);
    }
  }

  private static String keyOf(Dealing dealing, List<Integer> devices) {
    return Point.BASE
        .times(
            devices.stream()
                .map(i ->
                    new BigInteger(1, dealing.share(Family.FROST, i).octets(0))
                        .multiply(Scalars.lagrange(devices, i)))
                .reduce(BigInteger.ZERO, BigInteger::add))
        .toString();
  }

  @Test
  void onlyRecordsOfVersion6ListItAndARevisionKeepsItsId() {
    TestRing made = TestRing.shared(2, 3);
    TestPeople people = new TestPeople(made);
    Ring ring = made.freshRing();
    people.take(ring, people.handOver(ring, "ada", "bo"));
    people.upgrade(ring, 5);
    FurtherKey key = FurtherKey.ofMinisign(ring, "old", ID);
    Runnable add =
        () ->
            people.take(
                ring,
                key.addedTo(made, ring, List.of("ada", "bo"), made.identity(TestRing.REQUESTER)));
    assertThatThrownBy(add::run).hasMessageContaining("needs records of version 6");

    people.upgrade(ring, 6);
    add.run();
    KeyRecord revised =
        KeyRevision.of(ring.key("old").orElseThrow(), Purposes.ofField("ssh"), false).record();
    assertThat(revised.minisignId()).isEqualTo(ID);
    assertThat(Json.write(ring.swa().record())).asString().doesNotContain("minisign");
    String json = new String(Json.write(revised), StandardCharsets.UTF_8);
    for (String wrong :
        List.of(json.replace(ID, "01"), json.replace("\"imported\":true", "\"imported\":false"))) {
      assertThatThrownBy(() ->
              Json.read("key-record", wrong.getBytes(StandardCharsets.UTF_8), KeyRecord.class))
          .hasMessageContaining("minisign key id");
    }
  }
}
