package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what seeds draw, without running their lives. */
class LifePlanTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 5_000_000})
  void mostLivesHaveEveryProtectionAndOlderVersionsKeepAShare(long from) {
    List<Plan> plans = LongStream.range(from, from + 100).mapToObj(Plan::of).toList();

    assertThat(plans)
        .filteredOn(Plan::isProtected)
        .hasSizeBetween(60, 85)
        .allSatisfy(plan -> {
          assertThat(plan.version()).isEqualTo(Versions.RECORDS);
          assertThat(plan.admin()).isEqualTo(KeyType.ED25519);
          assertThat(plan.events())
              .startsWith(Event.PROTECT)
              .containsSubsequence(Event.PAUSE, Event.RESUME)
              .containsAnyOf(Event.REFRESH, Event.RESTORE);
        });
    assertThat(plans).extracting(Plan::version).contains(3, 4, 5);
  }

  @Test
  void protectedLivesMeetEveryEventExceptCrls() {
    Set<Event> unmet = new HashSet<>(List.of(Event.values()));
    LongStream.rangeClosed(1, 1000)
        .mapToObj(Plan::of)
        .filter(Plan::isProtected)
        .forEach(plan -> plan.events().forEach(unmet::remove));

    assertThat(unmet).containsExactlyInAnyOrder(Event.REVOKE_CERTIFICATE, Event.FORGET_REVOCATION);
  }

  /** A changed plan may no longer reach the fault for which a test replays its seed. */
  @Test
  void theSeedsOfKnownFaultsKeepTheirPlans() {
    assertThat(
            digest(
                LongStream.of(7, 18, 28, 50, 70, 96, 182, 976, 1569, 600170, 820043)
                    .mapToObj(Plan::of)))
        .isEqualTo("828c72734dde215885902c17e84ccf05d19cd33be7c95e9ec4c7a4cde5cb70d3");
  }

  @Test
  void theSeedsThatFindPlantedBugsKeepTheirPlans() {
    assertThat(digest(LongStream.rangeClosed(1, 300).mapToObj(Plan::basic)))
        .isEqualTo("275c744024f579de47f084e7902d2b3cc2e5fbe29321910753686ca48105ed47");
  }

  private static String digest(Stream<Plan> plans) {
    return Octets.of(plans.toList().toString().getBytes(StandardCharsets.UTF_8)).sha256().hex();
  }
}
