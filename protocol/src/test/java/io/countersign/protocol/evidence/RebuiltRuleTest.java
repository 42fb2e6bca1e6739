package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RebuiltRuleTest extends PeopleRingFixture {
  private static final String BOT = "agent-1-1";
  private static final List<String> KEY = List.of(TestRing.MAIN);

  private static MachineRule rebuilt(List<String> keys, String... purposes) {
    return new MachineRule(List.of(), keys, List.of(purposes), List.of(), 0, true);
  }

  private RingChange rules(MachineRule... rules) {
    return policy(p -> p.with(machine(BOT, rules)));
  }

  @Test
  void otherRulesKeepTheirSpelling() {
    assertThat(new String(Json.write(rule(List.of(), List.of(), 3)), StandardCharsets.UTF_8))
        .isEqualTo(
            "{'requesters':[],'keys':[],'purposes':[],'names':[],'perHour':3}".replace("'", "\""));
  }

  @Test
  void itNeedsVersion5AndNamesOnlyWhatCanBeBuilt() {
    refused("ring upgrade", rules(rebuilt(KEY)));
    people.upgrade(ring);
    refused("may name only", rules(rebuilt(KEY, "grant")));
    refused("may name only", rules(rebuilt(BOTH)));
    take(rules(rebuilt(KEY)));
    assertThat(ring.policy().machine(BOT).orElseThrow().rules()).containsExactly(rebuilt(KEY));
  }

  @Test
  void noDeviceCountsItForAGrantThatAnotherRuleAllows() {
    people.upgrade(ring);
    MachineRule granting = rule(KEY, List.of("grant"), 0);
    take(rules(granting));
    assertThat(counts("grant")).isTrue();
    take(rules(granting, rebuilt(KEY)));
    assertThat(
            Stream.of("grant", "x509", "licence", "admin", "unwrap", "document", "batch", "unlock")
                .filter(this::counts))
        .containsExactly("document", "batch", "unlock");
  }

  private boolean counts(String purpose) {
    SigningRequest request =
        new TestMandates(MADE, now).parent(TestRing.MAIN, purpose, Octets.EMPTY).request();
    return Quorum.of(ring, request, "device-1").isEntitled(ring.agent(BOT).orElseThrow());
  }

  @Test
  void droppingItNeedsTheOwnersConsent() {
    people.upgrade(ring);
    MachineRule plain = rule(KEY, List.of(), 0);
    take(rules(plain, rebuilt(KEY)));
    take(
        policy(
            p -> p.with(new AccessPolicy.Key(TestRing.MAIN, Map.of(), false, false, false, true))));

    assertThat(OwnerConsent.needed(ring, rules(plain).configuration(now))).hasSize(1);
    assertThat(OwnerConsent.needed(ring, rules(plain, plain).configuration(now))).hasSize(1);
  }
}
