package io.countersign.deploy.ceremony;

import io.countersign.deploy.config.RingFileReader;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A small ring file of version 2, and the cards of its people. */
final class RingOfPeople {
  static final String TEXT =
      """
      version = 2, ring = small, lead = amber
      devices = [ { name = amber, address = "h:1" }, { name = basalt, address = "h:2" } ]
      people = [
        { name = ada, enrolment = ada.enrol, title = "Release manager" }
        { name = bo, enrolment = bo.enrol }
        { name = cy, enrolment = cy.enrol }
        { name = di, enrolment = di.enrol, class = night } ]
      administrator { enrolment = eve.enrol, valid-for = 3 hours }
      agents = [ { name = office, address = "h:4", cards { amber = [ ci ] } } ]
      machines = [ { name = ci, rules = [ { requesters = [ pipeline ], names = [ "*.jar" ], per-hour = 5 } ] } ]
      classes = [ { name = night, device = basalt, quorum = 2, keys = [ main ] } ]
      coordinators = [ { name = hub, address = "h:5", api = "h:6" } ]
      requesters = [ { name = operator, person = ada }, { name = pipeline, keys = [ main ] } ]
      keys = [
        { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2, self-approval = false }
        { name = main, purpose = document, bits = 2048, threshold = 2, quorum = 2, veto = true } ]
      """;

  static final TestPeople CARDS = new TestPeople(TestRing.of(2, 3));

  private static final Map<String, String> ENROLMENTS =
      Stream.of("ada", "bo", "cy", "di", "eve", "b0")
          .collect(Collectors.toMap(name -> name, CARDS::enrol));

  private RingOfPeople() {}

  /** Writes a ring file and all enrolments to a directory, and reads its plan. */
  static Plan plan(Path folder, String text) throws IOException {
    for (Map.Entry<String, String> one : ENROLMENTS.entrySet()) {
      Files.writeString(folder.resolve(one.getKey() + ".enrol"), one.getValue());
    }
    Path file = Files.writeString(folder.resolve("ring.conf"), text);
    return RingFileReader.read(file, "ab".repeat(16), Instant.now());
  }
}
