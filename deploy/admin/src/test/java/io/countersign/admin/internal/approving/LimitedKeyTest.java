package io.countersign.admin.internal.approving;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Faces the devices' rule for a key with a format with the {@link DishonestRequester}. */
class LimitedKeyTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final Map<FormatGroup, Ring> RINGS = new EnumMap<>(FormatGroup.class);
  private static final List<DishonestRequester.Attempt> ALL = new ArrayList<>();

  @BeforeAll
  static void generate(@TempDir Path folder) throws IOException {
    for (FormatGroup group : FormatGroup.values()) {
      Ring ring = MADE.freshRing();
      TestLimits.limit(new TestPeople(MADE), ring, "format=" + group.label());
      RINGS.put(group, ring);
    }
    Ring.KeySet main = MADE.ring().key(TestRing.MAIN).orElseThrow();
    byte[] point = new Ed25519PrivateKeyParameters(new byte[32]).generatePublicKey().getEncoded();
    for (PublicKey key : List.of(main.verificationKey(), Ed25519Keys.of(point))) {
      SigningKey signing =
          new SigningKey(TestRing.MAIN, key, List.of("document"), MADE.ring().added(main));
      // Only OpenPGP's template depends on the ring's key, which is RSA.
      new DishonestRequester(folder, signing, 1)
          .attempts().stream()
              .filter(one -> one.enclosed() && one.bytes().subject().isPresent())
              .filter(one -> !Ed25519Keys.isEd25519(key) || groupOf(one) != FormatGroup.OPENPGP)
              .forEach(ALL::add);
    }
  }

  private static FormatGroup groupOf(DishonestRequester.Attempt one) {
    return FormatGroup.of(one.format(), Map.of()).orElseThrow();
  }

  private static List<FormatGroup> accepting(DishonestRequester.Attempt one, Octets content) {
    List<FormatGroup> groups = new ArrayList<>();
    RINGS.forEach((group, ring) -> {
      try {
        LimitRule.requireFormat(
            ring, ring.key(TestRing.MAIN).orElseThrow(), one.request(TestRing.MAIN), content);
        groups.add(group);
      } catch (EvidenceException e) {
        assertThat(e.check()).isEqualTo(LimitRule.CHECK);
      }
    });
    return groups;
  }

  @Test
  void honestBytesPassInTheirOwnGroupAndUnderNoOtherSubject() {
    var honest =
        ALL.stream().filter(one -> one.truth() == DishonestRequester.Truth.HONEST).toList();
    assertThat(honest.stream().map(LimitedKeyTest::groupOf)).contains(FormatGroup.values());
    for (var one : honest) {
      assertThat(accepting(one, one.content().orElseThrow()))
          .as(one.label())
          .containsExactly(groupOf(one));
      for (var other : honest) {
        // These two groups take any text, and rely on comparison.
        if (!List.of(groupOf(other), FormatGroup.RAW, FormatGroup.MINISIGN)
            .contains(groupOf(one))) {
          assertThat(accepting(one, other.content().orElseThrow()))
              .as("%s under %s", other.label(), one.label())
              .isEmpty();
        }
      }
    }
  }

  @Test
  void nothingCanBeAppendedToAFormatsBytes() {
    String tail = TestMandates.content(DishonestRequester.PAYLOAD).hex();
    for (var one : ALL) {
      assertThat(accepting(one, Octets.ofHex(one.content().orElseThrow().hex() + tail)))
          .as(one.label())
          .isSubsetOf(FormatGroup.RAW);
    }
  }

  @Test
  void aChosenFingerprintIsRefused() {
    assertThat(ALL)
        .filteredOn(one -> one.label().matches(".*(chosen|concealed) fingerprint.*"))
        .isNotEmpty()
        .allMatch(
            one -> !accepting(one, one.content().orElseThrow()).contains(FormatGroup.OPENPGP));
  }
}
