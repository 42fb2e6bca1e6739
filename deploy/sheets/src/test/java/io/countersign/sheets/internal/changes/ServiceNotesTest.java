package io.countersign.sheets.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.testing.TestRing;
import io.countersign.sheets.internal.Change;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceNotesTest {
  private static final Configuration START = TestRing.shared(2, 3).ring().configuration();
  private static final String LOST =
      "WARNING: the data of domain live opens again only with a new service";

  /** Returns a configuration with services of one domain, of which some are revoked. */
  private static Configuration with(List<String> names, String... revoked) {
    RingRecord record = START.record();
    RingRecord.PartyEntry like = record.parties().get(0);
    List<RingRecord.PartyEntry> parties = new ArrayList<>(record.parties());
    for (String name : names) {
      parties.add(
          new RingRecord.PartyEntry(
              name,
              Role.SERVICE.label(),
              name + ":1",
              like.identity(),
              like.agreement(),
              like.tls(),
              "",
              List.of(revoked).contains(name)));
    }
    Services services =
        new Services(
            List.of(new Services.Domain("live", false, "root", "", 0)),
            names.stream().map(name -> new Services.Node(name, "live")).toList(),
            List.of(),
            List.of());
    return new Configuration(
        new RingRecord(
            record.v(),
            record.ring(),
            0,
            "",
            record.issued(),
            parties,
            record.agents(),
            record.keys(),
            record.guards()),
        START.policy().services(none -> services));
  }

  private static List<String> warnings(Configuration before, Configuration after) {
    return ConfigurationDiff.between(before, after).changes().stream()
        .map(Change::text)
        .filter(text -> text.startsWith("WARNING"))
        .toList();
  }

  @Test
  void approversAreWarnedBeforeTheLastServiceIsRevoked() {
    List<String> one = List.of("one");
    List<String> both = List.of("one", "two");

    assertThat(warnings(with(one), with(both))).isEmpty();
    assertThat(warnings(with(one), with(one, "one"))).containsExactly(LOST);
    assertThat(warnings(with(one), with(both, "one"))).containsExactly(LOST);
    assertThat(warnings(with(both), with(both, "one"))).isEmpty();
  }
}
