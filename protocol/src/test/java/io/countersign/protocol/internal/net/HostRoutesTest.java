package io.countersign.protocol.internal.net;

import static io.countersign.protocol.internal.net.FakeNetwork.ip;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostRoutesTest {
  private static final String FOUR = "192.0.2.1";
  private static final String SIX = "2001:db8::1";

  private long now;

  private HostRoutes routes(FakeNetwork network) {
    return new HostRoutes(network.name("fra", FOUR, SIX), () -> now);
  }

  @Test
  void theFirstAddressWithARouteIsChosen() throws IOException {
    assertThat(routes(new FakeNetwork("2001:db8::2")).to("fra")).isEqualTo(ip(SIX));
    assertThat(routes(new FakeNetwork("2001:db8::2", "192.0.2.2")).to("fra")).isEqualTo(ip(FOUR));
    assertThat(routes(new FakeNetwork()).to("fra")).isEqualTo(ip(FOUR));
    assertThat(routes(new FakeNetwork()).to("ams", 7100).isUnresolved()).isTrue();
  }

  @Test
  void aBoundSocketKeepsToItsVersion() throws IOException {
    HostRoutes both = routes(new FakeNetwork("2001:db8::2", "192.0.2.2"));
    assertThat(both.between("2001:db8::2", "fra")).isEqualTo(ip(SIX));
    assertThat(routes(new FakeNetwork("2001:db8::2")).between("0.0.0.0", "fra")).isEqualTo(ip(SIX));
  }

  @Test
  void theOwnNameLeadsToLoopbackOnlyWhereNatDoesNotLeadBack() throws IOException {
    FakeNetwork network = new FakeNetwork("10.0.0.2").name("ams", "192.0.2.3");
    HostRoutes routes = routes(network);
    routes.own("fra", () -> List.of(7100, 7103));
    assertThat(routes.to("fra")).as("may be another machine").isEqualTo(ip(FOUR));

    network.open.add("127.0.0.1:7103");
    assertThat(routes.to("fra")).isEqualTo(ip("127.0.0.1"));
    assertThat(routes.to("ams")).isEqualTo(ip("192.0.2.3"));

    network.open.clear();
    now += HostRoutes.RECHECK_SHARED.toNanos();
    assertThat(routes.to("fra")).as("while that node restarts").isEqualTo(ip("127.0.0.1"));

    network.open.addAll(List.of("127.0.0.1:7103", FOUR + ":7103"));
    assertThat(routes.to("fra")).as("with hairpin").isEqualTo(ip(FOUR));
  }
}
