package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.internal.limits.LimitTerms;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which records may set and relax a key's format. */
class KeyFormatsTest extends PeopleRingFixture {
  private RingChange to(String terms) {
    return policy(policy -> policy.with(TestLimits.limits(terms)));
  }

  @Test
  void theLimitsMustFitTheRingAndEachOther() {
    refused("ring upgrade", to("format=cms"));
    people.upgrade(ring, 6);
    refused("need the limit format", to("compare=always"));
    refused("takes no rule", to("format=cms +namespace:git"));
    refused("takes no rule", to("format=openpgp +fingerprint:ab"));
    refused("take compare optional", to("format=cms compare=optional"));
    refused("only the limits compare and permit", to("format=cms max-lifetime=1d"));
    assertThat(LimitTerms.problem(TestLimits.limits("format=cms"), List.of("document", "x509")))
        .isPresent();
  }

  @Test
  void onlyWideningTakesTheKeysSignature() {
    TestLimits.limit(people, ring, "format=sshsig +namespace:git +namespace:file");
    take(to("format=sshsig compare=always +namespace:git"));
    take(people.add(change(), "eve", DEVICES));
    assertThat(ring.settings(TestRing.MAIN).ownerConsent()).isFalse();

    for (String wider :
        List.of(
            "",
            "format=openpgp compare=always",
            "format=sshsig +namespace:git",
            "format=sshsig compare=always",
            "format=sshsig compare=always +namespace:file")) {
      assertThatThrownBy(() -> take(to(wider))).hasMessageContaining("key main has not consented");
    }
  }
}
