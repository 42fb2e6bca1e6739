package io.countersign.admin.internal.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.TestRing;
import org.junit.jupiter.api.Test;

class KeyDeletionTest {
  @Test
  void warnsOnlyOfAKeyThatCanBeDeleted() {
    Ring ring = TestRing.of(2, 3).freshRing();

    assertThat(KeyDeletion.warning(ring, "main"))
        .singleElement()
        .asString()
        .contains("permanently");
    assertThat(KeyDeletion.warning(ring, "swa")).isEmpty();
    assertThat(KeyDeletion.warning(ring, "unknown")).isEmpty();
  }
}
