package io.countersign.admin.internal.changes.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.assessment.internal.facts.DefaultLock;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyChoicesTest {
  private static final TestRing MADE = TestRing.shared(2, 3);

  private final Ring ring = MADE.freshRing();

  @BeforeEach
  void upgrade() {
    new TestPeople(MADE).upgrade(ring, 6);
  }

  private static KeyOutline key(String name, String purposes, int people) {
    return new KeyOutline(
        name,
        Purposes.of(List.of(purposes)),
        2,
        Stream.of("fra", "ams", "par").map(at -> new DefaultLock.Cards(at, people, 2)).toList());
  }

  private static KeyChoices typed(String line) {
    List<String> words = List.of(line.split(" ", -1));
    Map<Bound, String> bounds = new EnumMap<>(Bound.class);
    value(words, "--as").ifPresent(value -> bounds.put(Bound.FORMAT, value));
    value(words, "--compare").ifPresent(value -> bounds.put(Bound.COMPARE, value));
    return new KeyChoices(
        value(words, "--unlock"), List.of(), bounds, words.contains("--unattended"));
  }

  private static Optional<String> value(List<String> words, String option) {
    return words.contains(option)
        ? Optional.of(words.get(words.indexOf(option) + 1))
        : Optional.empty();
  }

  private static String shown(KeyChoices.Settings settings) {
    return FileLimits.of(settings.limits())
            .map(limits -> limits.group().label() + " " + limits.compare().label())
            .orElse("unlimited")
        + " "
        + settings.unlock().orElse("unchanged");
  }

  @ParameterizedTest
  @CsvSource({
    "--as sshsig, document, 3, sshsig always request",
    "--as sshsig --compare digests, document, 3, sshsig digests request",
    "--as sshsig --unlock file, document, 2, sshsig always file",
    "--as cms --unlock request, document, 2, cms always request",
    "--as cms --unattended, document, 2, cms digests file",
    "--as cms --unattended --unlock arming, document, 3, cms digests arming",
    "--as raw --compare optional, document, 13, raw optional file",
    "--as any, document, 3, unlimited request",
    "--as any --unattended, document, 3, unlimited file",
    "'', jws, 3, jws always request",
    "'', cms csr, 3, cms always request",
    "'', x509 crl, 12, unlimited request",
    "--unattended, x509 crl, 3, unlimited file",
    "'', document, 0, unlimited unchanged",
    "--as sshsig, document, 0, sshsig digests unchanged"
  })
  void eachWeakerSettingIsTyped(String options, String purposes, int people, String settings) {
    assertThat(typed(options).ofNew(ring, List.of(key("new", purposes, people))))
        .map(KeyChoicesTest::shown)
        .containsExactly(settings);
  }

  @ParameterizedTest
  @CsvSource({
    "'', document, 3, give --as",
    "--unattended, document, 3, give --as",
    "--compare optional, document, 3, give --as",
    "'', document x509, 3, give --as",
    "'', cms jws, 3, give --as",
    "'', cms x509, 3, use two keys",
    "--as raw, x509, 3, use two keys",
    "--as raw, document, 2, fra has no spare card",
    "'', x509, 2, choose with --unlock",
    "--as raw, document, 13, at most 12"
  })
  void aMissingChoiceIsDemanded(String options, String purposes, int people, String message) {
    assertThatThrownBy(() -> typed(options).ofNew(ring, List.of(key("new", purposes, people))))
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({"''", "--as sshsig"})
  void anOlderRingIsToldToUpgrade(String options) {
    Ring older = MADE.freshRing();
    new TestPeople(MADE).upgrade(older, 5);

    assertThatThrownBy(() -> typed(options).ofNew(older, List.of(key("new", "document", 3))))
        .hasMessageContaining("run 'countersign ring upgrade");
  }

  @Test
  void aFormatGoesToTheKeysThatSignFilesAndTheAdminKeyKeepsItsSettings() {
    List<KeyOutline> keys =
        List.of(key("release", "document", 3), key("ca", "x509", 3), key("swa", "admin", 2));

    assertThat(typed("--as cms").ofNew(ring, keys))
        .map(KeyChoicesTest::shown)
        .containsExactly("cms always request", "unlimited request", "unlimited unchanged");
  }

  @Test
  void aRepeatedCommandGivesAStoredKeyNoDefaultAndIgnoresNoChoice() {
    List<KeyOutline> stored = List.of(key(TestRing.MAIN, "document", 3));

    assertThat(typed("").ofAdded(ring, stored))
        .map(KeyChoicesTest::shown)
        .containsExactly("unlimited unchanged");
    assertThatThrownBy(() -> typed("--unlock request").ofAdded(ring, stored))
        .hasMessageContaining("key settings main --unlock request");
  }

  @Test
  void aRepeatedCommandChangesNoFormatOrComparisonOfAStoredKey() {
    TestPeople people = new TestPeople(MADE);
    List<KeyOutline> stored = List.of(key(TestRing.MAIN, "document", 3));
    AccessPolicy.Limits limits = typed("--as openpgp").ofNew(ring, stored).getFirst().limits();
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(limits)));

    assertThat(typed("--as openpgp").ofAdded(ring, stored).getFirst().limits()).isEqualTo(limits);
    for (String other : List.of("--as cms", "--as any", "--as openpgp --unattended")) {
      assertThatThrownBy(() -> typed(other).ofAdded(ring, stored))
          .hasMessageContaining("key limits main");
    }
  }

  @Test
  void theLossesCountDevicesAndCards() {
    assertThat(key("new", "document", 4).losses(true))
        .contains("if 2 of its 3 devices", "losing 3 cards");
    assertThat(key("new", "document", 2).losses(true)).contains("losing a single card");
    assertThat(key("new", "document", 4).losses(false)).doesNotContain("card");
  }
}
