package io.countersign.admin.internal.approving.builds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.approving.builds.RebuilderChange.Offered;
import io.countersign.admin.internal.changes.policy.PolicyChanges;
import io.countersign.admin.internal.hosts.MachineOffer;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.sheets.internal.changes.RebuildCover;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RebuilderChangeTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String KEY = TestRing.MAIN;
  private static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");

  private final TestPeople people = new TestPeople(MADE);
  private final Ring ring = MADE.freshRing();

  @BeforeEach
  void upgrade() {
    people.upgrade(ring);
  }

  private String handOver(boolean keepPeople, Offered... offers) {
    people.take(
        ring,
        new RebuilderChange(
                KEY, List.of(offers), keepPeople, Instant.now().plus(Duration.ofDays(9)))
            .of(ring));
    return RebuildCover.of(ring.configuration(), KEY).orElseThrow();
  }

  @Test
  void presentMachinesKeepTheirLimitsAndPeopleAreAWayAround() {
    MachineRule limited =
        new MachineRule(List.of(), List.of(), List.of("grant", "document"), List.of("*.rpm"), 5);
    people.take(
        ring,
        people.add(
            people.add(PolicyChanges.rules(ring, "agent-1-1", List.of(limited)), "ada", DEVICES),
            "bo",
            DEVICES));

    assertThat(handOver(true)).endsWith("without any build, approved by ada, bo");
    assertThat(handOver(false)).endsWith("rebuilt for 2 of its devices");
    assertThat(ring.agent("ada").orElseThrow().keys()).containsExactly("swa");
    assertThat(ring.policy().machine("agent-1-1").orElseThrow().rules())
        .containsExactly(
            limited,
            new MachineRule(
                List.of(), List.of(KEY), List.of("document"), List.of("*.rpm"), 5, true));
  }

  @Test
  void aKeyIsNotLeftWithoutApprovers() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));

    assertThatThrownBy(() -> handOver(false)).hasMessageContaining("too few machines at device-1");
    assertThatThrownBy(() -> handOver(true, new Offered("lis", "lis-approvers", List.of())))
        .hasMessageContaining("lis has no share");
  }

  @Test
  void theSitesOffersReplaceThePeopleInOneRecord() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    Offered[] offers = DEVICES.stream().map(this::offer).toArray(Offered[]::new);

    assertThat(handOver(false, offers)).endsWith("rebuilt for 2 of its devices");
    assertThat(ring.agent("device-2-build-1").orElseThrow().keys()).containsExactly(KEY);
    assertThat(
            new RebuilderChange(KEY, List.of(offers), false, Instant.EPOCH)
                .of(ring)
                .changesNothing())
        .isTrue();
    assertThatThrownBy(() -> handOver(false, offer("device-1")))
        .hasMessageContaining("another card");
  }

  private Offered offer(String site) {
    return new Offered(
        site,
        site.replace("device", "agents"),
        new MachineOffer(
                1, site, List.of(people.enrol(site + "-build-1"), people.enrol(site + "-build-2")))
            .cards());
  }
}
