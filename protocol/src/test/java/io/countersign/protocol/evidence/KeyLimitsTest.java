package io.countersign.protocol.evidence;

import static io.countersign.protocol.testing.TestLimits.limits;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.internal.limits.LimitTerms;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.wire.Wire;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which limits a record may hold, and which changes of them widen access. */
class KeyLimitsTest extends PeopleRingFixture {
  private RingChange limited(String terms) {
    return policy(p -> p.with(limits(terms)));
  }

  @Test
  void noPurposeSignsPastTheLimits() {
    refused("both limits and the purpose document", limited("+dns:a.org"));
    TestPurposes.revise(MADE, ring, false, "x509", "cms");
    refused("a time-tolerance and the purpose cms", limited("time-tolerance=9s"));
    take(limited("+dns:a.org"));

    assertThatThrownBy(() -> TestPurposes.revise(MADE, ring, false, "x509", "document"))
        .hasMessageContaining("both limits and the purpose document");
  }

  @Test
  void aRecordHoldsOnlyWellFormedLimits() {
    TestPurposes.revise(MADE, ring, false, "x509");
    List<String> none = List.of();
    Map<String, Integer> one = Map.of("max-lifetime", 1);

    Map.of(
            "takes no limits", new AccessPolicy.Limits("swa", none, none, one),
            "unknown or listed twice", new AccessPolicy.Limits("other", none, none, one),
            "normal form", new AccessPolicy.Limits(MAIN, List.of("dns:A.org"), none, one),
            "is not a limit", new AccessPolicy.Limits(MAIN, none, none, Map.of("size", 1)),
            "must be", new AccessPolicy.Limits(MAIN, none, none, Map.of("max-lifetime", 0)))
        .forEach((reason, entry) -> refused(reason, policy(p -> p.with(entry))));
    for (String rule :
        List.of("a.org", "dns:", "dns:*.a.org", "dns:faß.de", "ip:10.0.0.1/8", "subject:x")) {
      assertThatIllegalArgumentException().as(rule).isThrownBy(() -> limits("+" + rule));
    }
  }

  @Test
  void aRuleForUserPrincipalNamesNeedsVersion4AndRelaxesExclusions() {
    TestPurposes.revise(MADE, ring, false, "x509");
    Configuration next = limited("+upn:a.org").configuration(now);

    assertThat(RecordDraft.of(ring, next, 1, Wire.MAX_CONTENT).version()).isEqualTo(4);
    assertThat(LimitTerms.relaxed(limits("-dns:b.org"), limits("+upn:a.org -dns:b.org")))
        .containsExactly("more names are permitted");
    assertThat(LimitTerms.relaxed(limits(""), limits("+upn:a.org"))).isEmpty();
  }

  @Test
  void relaxingNeedsTheOwnersConsent() {
    TestPurposes.revise(MADE, ring, false, "x509");
    AccessPolicy.Key owned = new AccessPolicy.Key(MAIN, Map.of(), false, false, false, true);
    take(policy(p -> p.with(owned).with(limits("+dns:a.org"))));

    assertThat(OwnerConsent.needed(ring, limited("+dns:w.a.org").configuration(now))).isEmpty();
    assertThat(OwnerConsent.needed(ring, limited("").configuration(now)))
        .flatExtracting(OwnerConsent::reasons)
        .containsExactly("its limits are removed");
  }

  @Test
  void everyRelaxationCounts() {
    Map.of(
            "+dns:a.org", "+dns:org",
            "+dns:b.org -dns:c.org", "-dns:c.org",
            "+dns:a.org +subject:O=A", "+dns:a.org",
            "-dns:a.org -dns:b.org", "-dns:a.org",
            "max-lifetime=1d", "max-lifetime=2d",
            "max-crl-validity=1d +dns:a.org", "+dns:a.org",
            "max-path-length=no-ca", "max-path-length=0",
            "min-key-bits=3072", "min-key-bits=2048",
            "time-tolerance=5s", "time-tolerance=6s")
        .forEach((tight, loose) -> {
          assertThat(LimitTerms.relaxed(limits(tight), limits(loose))).as(loose).hasSize(1);
          assertThat(LimitTerms.relaxed(limits(loose), limits(tight)))
              .as(tight)
              .hasSize(tight.contains("subject") ? 1 : 0);
        });
    assertThat(LimitTerms.relaxed(limits(""), limits("time-tolerance=6s"))).hasSize(1);
  }

  @Test
  void anAcmeKeyLeavesNothingOpen() {
    TestPurposes.revise(MADE, ring, false, "x509", "crl");
    String terms = "+dns:a.org +url:http://pki.a.org max-lifetime=9d max-crl-validity=1d";
    refused("with the permitted names", limited("+url:http://pki.a.org"));
    refused("one url: rule", limited("+dns:a.org acme=server"));
    refused("no others", limited(terms + " +email:a.org acme=server"));
    refused("needs a max-lifetime", limited(terms + " max-lifetime=1h acme=server"));
    assertThat(
            RecordDraft.of(
                    ring, limited(terms + " acme=server").configuration(now), 1, Wire.MAX_CONTENT)
                .version())
        .isEqualTo(4);
    for (String wider : List.of("", " acme=server-client")) {
      assertThat(LimitTerms.relaxed(limits(terms + " acme=server"), limits(terms + wider)))
          .containsExactly("the limit acme is relaxed");
    }
  }
}
