package io.countersign.agent.internal.delegation;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.agent.internal.held.ClearKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CopiesTest {
  @Test
  void onlyTheRightKeyUsesUpAQuestion() {
    Ring ring = TestRing.shared(2, 3).freshRing();
    Copies copies = new Copies("agents-1");
    Octets context = DelegationCalls.context(ring, "agents-1", DelegationCalls.copyId("desk", ""));
    byte[] kek = Octets.EMPTY.sha256().toByteArray();
    try (ClearKey key = ClearKey.generate("desk", 2048)) {
      Octets wrapped = key.wrap(kek, context.toByteArray());
      Copy copy =
          Copy.of(key, "", "")
              .with(new Copy.Wrapping(wrapped, Map.of("bo", DelegationCalls.NO_KEY), Map.of()));
      Octets recipient = copies.ask(copy, "bo").recipient();
      SealedBox right = SealedBox.seal(recipient, context, kek);

      assertThat(copies.open(copy, "bo", SealedBox.seal(recipient, context, new byte[32]), ring))
          .isEmpty();
      try (ClearKey opened = copies.open(copy, "bo", right, ring).orElseThrow()) {
        assertThat(opened.serial()).isEqualTo(key.serial());
      }
      assertThat(copies.open(copy, "bo", right, ring)).isEmpty();
    }
  }
}
