package io.countersign.protocol.evidence;

import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.testing.TestConsents;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A record whose consents follow its signature counts only with them. */
class AttachedConsentsTest extends PeopleRingFixture {
  private static final Map<String, Octets> ATTACHED = Map.of(MAIN, Octets.EMPTY);

  private void assertRefused(String text, String reason) {
    assertThatThrownBy(() -> ring.next(text)).hasMessageContainingAll(OwnerConsent.CHECK, reason);
  }

  @Test
  void theAdminKeysSignatureAloneIsNotEnough() {
    TestConsents change = new TestConsents(MADE, ring);
    String jws = people.signed(change.record);
    String suffix = change.suffix(1, 2);
    Ring.Next next = ring.next(jws + suffix);

    assertRefused(jws, "has not consented");
    assertRefused(jws + "~", "has not consented");
    assertRefused(jws + change.suffix(1), "needs the votes of 2");
    assertRefused(jws + suffix + suffix, "does not need");
    assertRefused(jws + suffix + "20".repeat(1 << 19), "characters");
    assertThat(next.isSame(jws)).isFalse();
    assertThat(next.isSame(jws + change.suffix(1, 2))).isTrue();

    Ring behind = ring.snapshot();
    ring.take(next);
    assertThat(ring.settings(MAIN).ownerConsent()).isFalse();
    assertThatThrownBy(() -> behind.next(jws)).hasMessageContaining("has not consented");
  }

  @Test
  void aConsentCountsOnlyForItsOwnChange() {
    String suffix = new TestConsents(MADE, ring).suffix(1, 2);
    Configuration wider = people.add(change(), "eve", DEVICES).configuration(now);
    Configuration narrower = change().revoke("agent-1-1").configuration(now);

    assertRefused(signed(wider, ATTACHED) + suffix, "does not verify");
    assertRefused(signed(wider, Map.of()) + suffix, "has not consented");
    assertRefused(signed(narrower, Map.of()) + suffix, "does not need");
    assertRefused(signed(narrower, ATTACHED), "does not need");
  }

  @Test
  void aRingOfVersion5TakesNoSuchProposal() {
    people.upgrade(ring, 5);
    take(policy(p -> p.with(new AccessPolicy.Key(MAIN, Map.of(), false, false, false, true))));
    Configuration wider = people.add(change(), "eve", DEVICES).configuration(now);
    byte[] document = RecordDraft.of(ring, wider, ATTACHED, 5, 1 << 20).unsigned().octets();

    assertThatThrownBy(() -> AdminDocument.proposedConfiguration(document, ring))
        .hasMessageContaining("has not consented");
  }
}
