package io.countersign.protocol.thresholdrsa;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Tests the proof that a device holds every row of its share. */
class PossessionTest {
  private static final Octets CHALLENGE = Octets.ofHex("01");

  private final PlainArithmetic engine = PlainArithmetic.constant();
  private final PublicRecord record = Toy.add();
  private final Octets proofs =
      Possession.prove(record, Toy.share(record, 1, engine), CHALLENGE, engine);

  @Test
  void holdsOnlyForItsDeviceAndChallenge() {
    verify(1, CHALLENGE, proofs);

    Checks.assertFails("proof:challenge", () -> verify(2, CHALLENGE, proofs));
    Checks.assertFails("proof:challenge", () -> verify(1, Octets.ofHex("02"), proofs));
  }

  @Test
  void theProofOfEveryRowCounts() {
    for (int start : new int[] {0, proofs.length() / 2}) {
      byte[] changed = proofs.toByteArray();
      changed[start] ^= 1;

      Checks.assertFails("proof:challenge", () -> verify(1, CHALLENGE, Octets.of(changed)));
    }
  }

  @Test
  void refusesAnyOtherLength() {
    for (int length : new int[] {0, proofs.length() / 2, proofs.length() + 1}) {
      Octets resized = Octets.of(Arrays.copyOf(proofs.toByteArray(), length));

      Checks.assertFails("proof:length", () -> verify(1, CHALLENGE, resized));
    }
  }

  private void verify(int device, Octets challenge, Octets given) {
    Possession.verify(record, device, challenge, given, ModularPower.JAVA);
  }
}
