package io.countersign.admin.internal.changes.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.record.SafeDefaults;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class OidcRequesterTest {
  @Test
  void theKeyBindingStaysUntilItIsTurnedOff() throws Exception {
    TestRing made = TestRing.shared(2, 3);
    Ring ring = made.freshRing();
    MockIssuer issuer = new MockIssuer();
    BiFunction<List<String>, Optional<Boolean>, Map<String, String>> required =
        (claims, bind) ->
            new OidcRequester(
                    MockIssuer.REQUESTER,
                    issuer.identity().issuer(),
                    Optional.empty(),
                    Optional.empty(),
                    claims,
                    bind,
                    "",
                    List.of())
                .required(ring);
    issuer.register(made, ring);
    assertThat(required.apply(List.of(), Optional.empty())).containsOnlyKeys("repository", "ref");
    assertThat(required.apply(List.of(), Optional.of(true))).containsKey("aud");

    var jobs =
        new OidcIdentity(
            issuer.identity().issuer(),
            issuer.identity().keys(),
            required.apply(List.of(), Optional.of(true)));
    var rights = new AccessPolicy.Requester(MockIssuer.REQUESTER, "", List.of(TestRing.MAIN), jobs);
    new TestPeople(made).take(ring, RingChange.of(ring).policy(policy -> policy.with(rights)));
    assertThat(required.apply(List.of("sub=a"), Optional.empty())).containsOnlyKeys("sub", "aud");
    assertThat(required.apply(List.of(), Optional.of(false))).containsOnlyKeys("repository", "ref");
  }

  @Test
  void aNewRequesterBindsTheTokensOfEveryIssuerUnlessToldOtherwise() {
    TestRing made = TestRing.of(2, 3);
    Ring ring = made.freshRing();
    String github = "https://token.actions.githubusercontent.com";
    BiFunction<String, Optional<Boolean>, Map<String, String>> required =
        (issuer, bind) ->
            new OidcRequester(
                    "ci",
                    issuer,
                    Optional.empty(),
                    Optional.empty(),
                    List.of("sub=a"),
                    bind,
                    "",
                    List.of())
                .required(ring);

    for (String issuer :
        List.of(github, "https://git.example.org/_services/token", "https://a.b")) {
      assertThat(required.apply(issuer, Optional.empty())).containsOnlyKeys("sub", "aud");
      assertThat(required.apply(issuer, Optional.of(false))).containsOnlyKeys("sub");
    }
    assertThatThrownBy(() -> required.apply("https://gitlab.com", Optional.empty()))
        .hasMessageContaining("--no-oidc-bind-key");
    assertThat(required.apply("https://gitlab.com", Optional.of(false))).containsOnlyKeys("sub");
  }

  @Test
  void aWildcardMustFollowTheWholeOwner() {
    assertThat(
            List.of(
                Map.of("sub", "repo:*"),
                Map.of("repository", "acme*"),
                Map.of("project_id", "12*"),
                Map.of("ref", "refs/heads/main")))
        .noneMatch(OidcRequester::namesOwner);
    assertThat(
            List.of(
                Map.of("sub", "repo:acme/*"),
                Map.of("sub", "repository_id:12:*"),
                Map.of("project_id", "12", "ref", "v*")))
        .allMatch(OidcRequester::namesOwner);
  }

  @Test
  void statusCanAdviseBindingForEveryGitHub() {
    assertThat(
            List.of(
                "https://token.actions.githubusercontent.com/acme",
                "https://git.example.org/_services/token",
                "https://token.actions.acme.ghe.com"))
        .allMatch(SafeDefaults::canBindKey);
    assertThat(SafeDefaults.canBindKey("https://gitlab.com")).isFalse();
  }
}
