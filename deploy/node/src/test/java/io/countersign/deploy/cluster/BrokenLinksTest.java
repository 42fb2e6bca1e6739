package io.countersign.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.cluster.BrokenLinks.Link;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class BrokenLinksTest {
  private static final String COORDINATOR = "coordinator";

  /**
   * @param links like {@code amber>basalt}: amber does not reach basalt
   */
  private static BrokenLinks<String> links(String... links) {
    List<Link<String>> all =
        Arrays.stream(links)
            .map(link -> new Link<>(link.split(">", -1)[0], link.split(">", -1)[1]))
            .toList();
    return new BrokenLinks<>(all);
  }

  @Test
  void suspectsAreThoseWhomOthersDoNotReachAndWhoDoNotReachThisNode() {
    assertThat(links("amber>basalt", "cobalt>coordinator").suspects(COORDINATOR))
        .containsExactlyInAnyOrder("basalt", "cobalt");
  }

  @Test
  void theOneWithMostBrokenLinksHasToGo() {
    BrokenLinks<String> links =
        links("amber>basalt", "amber>cobalt", "dolomite>amber", "amber>coordinator");

    assertThat(links.worst(member -> !member.equals(COORDINATOR))).contains("amber");
  }

  @Test
  void whoMayNotGoStays() {
    BrokenLinks<String> links =
        links("amber>coordinator", "cobalt>coordinator", "basalt>coordinator", "basalt>dolomite");

    assertThat(links.worst(member -> !member.equals(COORDINATOR))).contains("basalt");
    assertThat(links("coordinator>second").worst(member -> false)).isEmpty();
  }
}
