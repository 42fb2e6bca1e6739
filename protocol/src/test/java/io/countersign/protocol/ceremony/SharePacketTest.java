package io.countersign.protocol.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SharePacketTest {
  private final Dealing dealing =
      new Dealer(Engines.best(), new SecureRandom())
          .deal(InsecureTestPrimes.first(), new Threshold(2, 3), Set.of(Family.ADD));
  private final PublicRecord record = dealing.record(Family.ADD);

  private ShareDescription description(int index, int quorum) {
    return new ShareDescription(
        "main",
        "document",
        index,
        2,
        3,
        List.of(
            new ShareDescription.Part(
                "add", record.keyId().toString(), record.phf().size(), record.modulusOctets())),
        List.of("amber", "birch", "cobalt"),
        List.of("anna", "bert"),
        quorum);
  }

  private byte[] packet() {
    return SharePacket.pack(description(2, 2), List.of(dealing.share(Family.ADD, 2)));
  }

  @Test
  void bringsTheShareOver() {
    List<DealtShare> shares = SharePacket.unpack(description(2, 2), List.of(record), packet());

    try (KeyShare loaded = shares.get(0).load(Engines.best())) {
      loaded.checkAgainst(record);
    }
    assertThat(shares.get(0)).hasToString("DealtShare[device=2, add, redacted]");
  }

  /** A share described with another quorum or index is rejected before it is stored. */
  @Test
  void refusesAnotherDescriptionThanThePlans() {
    for (ShareDescription other : List.of(description(2, 3), description(3, 2))) {
      assertThatThrownBy(() -> SharePacket.unpack(other, List.of(record), packet()))
          .isInstanceOf(EvidenceException.class)
          .hasMessageStartingWith("ceremony:share");
    }
  }

  @Test
  void refusesAPacketOfAnotherLength() {
    byte[] packet = packet();
    for (int length : new int[] {0, 3, 4, packet.length - 1, packet.length + 1}) {
      assertThatThrownBy(() ->
              SharePacket.unpack(description(2, 2), List.of(record), Arrays.copyOf(packet, length)))
          .as("%d octets", length)
          .isInstanceOf(EvidenceException.class);
    }
  }
}
