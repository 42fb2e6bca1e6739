package io.countersign.deploy.byzantine;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.byzantine.ByzantineRun.Played;
import io.countersign.device.DeviceOnBench;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Threshold;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs a few hundred seeds of {@link ByzantineRun}. */
class ByzantineIT {
  private static final Threshold THRESHOLD = new Threshold(2, 4);
  private static final Stage STAGE = Stage.small(TestRing.shared(2, 4, 3, 2), THRESHOLD);
  private static final int SEEDS = 200;

  @Test
  void nobodyHonestIsBlamedForWhatDevicesDoAndTheSignatureComes() {
    ByzantineRun run = new ByzantineRun(List.of(STAGE), 3, 0);
    Set<Way> seen = new HashSet<>();

    for (long seed = 0; seed < SEEDS; seed++) {
      Played played = run.one(seed);
      assertThat(played.outcome().faults()).as("seed " + seed).isEmpty();
      played.liars().values().forEach(liar -> seen.add(liar.way()));
    }

    assertThat(seen).containsExactlyInAnyOrder(Way.values());
  }

  @Test
  void wrongValuesAreBlamedAfterAResharingAndARefresh() {
    Stage reshared =
        Stage.reshared(STAGE.people, new Threshold(3, 5), THRESHOLD, InsecureTestPrimes.small());
    ByzantineRun run = new ByzantineRun(List.of(reshared), 10, 0);
    Set<Way> seen = new HashSet<>();
    for (long seed = 0; seed < 40; seed++) {
      Played played = run.one(seed);

      assertThat(played.outcome().faults()).as("seed " + seed).isEmpty();
      played.liars().values().forEach(liar -> seen.add(liar.way()));
    }
    assertThat(seen).contains(Way.OTHER_EPOCH, Way.WRONG);
  }

  /** Shows that the test above can fail, by declaring a liar honest. */
  @Test
  void whoeverSuffersIsSeen() {
    Opening opening = STAGE.voted("parallel", 0);
    String device = opening.votes().keySet().iterator().next();
    Forger forger = new Forger(STAGE.ring(), device, STAGE.people.identity(device));
    Liar liar = new Liar(Way.ZERO, forger, STAGE.loot, new Random(1));
    Trial trial =
        new Trial(STAGE, opening, Map.of(device, liar), ask -> List.of(), new Random(1)) {
          @Override
          boolean isLiar(String name) {
            return false;
          }
        };

    assertThat(trial.run(1).faults()).anyMatch(fault -> fault.startsWith("HONEST BLAMED"));
  }

  /** A device votes only if two of its agents really approve, whatever else it is shown. */
  @Test
  void whatAgentsInventCountsNowhere() {
    Random random = new Random(7);
    int refused = 0;
    for (int number = 0; number < Stage.REQUESTS; number++) {
      SignedRequest request = STAGE.request("parallel", number);
      SignedRequest another = STAGE.request("serial", number);
      HostileAgents agents = new HostileAgents(STAGE, request, another, cheats(random), random);
      Opening opening = Opening.submitted(STAGE, request);
      Trial trial = new Trial(STAGE, opening, Map.of(), agents::answers, random);
      long quorate = STAGE.devices().stream().filter(d -> agents.lasting(d) >= 2).count();

      Trial.Outcome outcome = trial.run(1);

      assertThat(outcome.signed()).as("request %d", number).isEqualTo(quorate >= THRESHOLD.t());
      // No device was asked to vote with approvals that it would refuse.
      assertThat(outcome.attempts()).as("request %d", number).isLessThanOrEqualTo(1);
      for (Map.Entry<String, Prepare> vote : STAGE.voted("parallel", number).votes().entrySet()) {
        refused += votes(request, vote.getKey(), vote.getValue(), agents) ? 0 : 1;
      }
    }
    assertThat(refused).isPositive();
  }

  /**
   * Returns true if the device votes when a dishonest coordinator shows it everything its agents
   * issued.
   */
  private static boolean votes(
      SignedRequest request, String name, Prepare right, HostileAgents agents) {
    DeviceOnBench device = STAGE.device(name);
    List<String> shown = new ArrayList<>(agents.told(name));
    Collections.shuffle(shown, new Random(shown.size()));
    Prepare prepare =
        new Prepare(
            right.request(),
            right.signedRequest(),
            right.content(),
            right.plan(),
            right.header(),
            shown);
    List<DeviceProtocol> answers = device.hear(TestRing.COORDINATOR, prepare, Stage.START);
    boolean voted = answers.get(0) instanceof DeviceProtocol.Voted;
    assertThat(!voted || agents.willing(name) >= 2)
        .as("%s votes for %s with %s", name, request.id(), shown)
        .isTrue();
    return voted;
  }

  /** Picks zero to three cheaters among each device's three agents. */
  private static Map<String, HostileAgents.Way> cheats(Random random) {
    HostileAgents.Way[] all = HostileAgents.Way.values();
    Map<String, HostileAgents.Way> ways = new HashMap<>();
    for (String device : STAGE.devices()) {
      List<Ring.Agent> people = new ArrayList<>(STAGE.ring().agentsOf(device));
      Collections.shuffle(people, random);
      people
          .subList(0, random.nextInt(people.size() + 1))
          .forEach(agent -> ways.put(agent.name(), all[random.nextInt(all.length)]));
    }
    return ways;
  }
}
