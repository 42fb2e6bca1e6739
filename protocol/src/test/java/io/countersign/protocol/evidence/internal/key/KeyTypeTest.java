package io.countersign.protocol.evidence.internal.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KeyTypeTest {
  @Test
  void refusesKeysOfOtherAlgorithms() throws GeneralSecurityException {
    for (String algorithm : List.of("EC", "Ed448", "X25519")) {
      PublicKey key = KeyPairGenerator.getInstance(algorithm).generateKeyPair().getPublic();
      assertThatIllegalArgumentException().isThrownBy(() -> KeyType.of(key));
    }
  }

  @Test
  void refusesUnknownMissingAndMixedFamilies() {
    assertThat(KeyType.ofFamilies(Set.of("add", "mult"))).isEqualTo(KeyType.RSA);
    assertThat(KeyType.ofFamilies(Set.of("frost"))).isEqualTo(KeyType.ED25519);
    for (Set<String> labels :
        List.<Set<String>>of(Set.of("cubic"), Set.of(), Set.of("frost", "mult"))) {
      assertThatIllegalArgumentException().isThrownBy(() -> KeyType.ofFamilies(labels));
    }
  }

  @Test
  void refusesUnknownSizes() {
    assertThat(KeyType.ofBits(256)).isEqualTo(KeyType.ED25519);
    assertThat(KeyType.ofBits(3072)).isEqualTo(KeyType.RSA);
    assertThatIllegalArgumentException().isThrownBy(() -> KeyType.ofBits(384));
  }
}
