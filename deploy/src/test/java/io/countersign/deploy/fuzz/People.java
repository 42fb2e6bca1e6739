package io.countersign.deploy.fuzz;

import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import java.util.Base64;
import java.util.List;

/** The ring of {@link Scene} in version 3: people approve, and it has a key that unwraps. */
public final class People {
  public static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");
  public static final String UNWRAP_KEY = "vault";
  public static final TestPeople CARDS = new TestPeople(Scene.MEMORY);
  public static final Ring RING = Scene.MEMORY.freshRing();

  static {
    CARDS.take(RING, CARDS.handOver(RING, "ada", "bo", "cy"));
    FurtherKey key = FurtherKey.of(RING, UNWRAP_KEY, Purposes.UNWRAP);
    CARDS.take(
        RING,
        RingChange.of(RING)
            .addKey(
                key.record(),
                List.of(PublicRecordEntry.of(key.shared())),
                key.receipts(Scene.MEMORY),
                List.of("ada", "bo", "cy"),
                Scene.MEMORY.identity(TestRing.REQUESTER)));
  }

  private People() {}

  /** Returns a request for the main key. */
  public static SignedRequest request(String purpose, byte[] content) {
    return TestPurposes.request(Scene.MEMORY, TestRing.MAIN, purpose, "name", content, Scene.NOW);
  }

  /** Returns the payload of a JWS, or of its signing input. */
  public static byte[] payload(String jws) {
    return Base64.getUrlDecoder().decode(jws.split("\\.", -1)[1]);
  }
}
