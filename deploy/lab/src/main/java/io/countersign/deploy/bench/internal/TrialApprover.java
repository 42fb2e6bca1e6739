package io.countersign.deploy.bench.internal;

import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.local.TrialCards;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A person in a benchmark's temporary ring, whose commands are run with a card and timed. */
record TrialApprover(TrialRing ring, TrialCards cards) {
  /** The usual names of trial cards are taken by the ring's machines. */
  private static final List<String> NAMES = List.of("person-1", "person-2", "person-3");

  private static final String NAME = NAMES.get(0);
  private static final String CONNECTION = "ring.connection";

  /** Replaces the machines of a running ring with people, and gives one of them its records. */
  static TrialApprover handOver(TrialRing ring, TrialCards cards)
      throws IOException, InterruptedException {
    List<String> add =
        new ArrayList<>(
            List.of(
                "member",
                "add",
                "--device=all",
                "--revoke-machines",
                "--accept-enrolments",
                "--yes",
                "--wait=10m"));
    cards.create(NAMES, Instant.now()).forEach(enrolment -> add.add(enrolment.toString()));
    ring.run(add);
    ring.run(List.of("member", "connection", "--output", CONNECTION));
    NodeKeys.Sources client = NodeConfigReader.readClient(ring.folder().clientConfig()).sources();
    Path caches = ring.folder().path().resolve("../../connections").normalize();
    Path first = caches.resolve(client.recordPin().hex()).resolve("ring.jws");
    new RecordFiles(first).keep(0, new RecordFiles(client.recordFile()).text(0).orElseThrow());
    RecordFolder.beside(client.recordFile()).copyTo(RecordFolder.beside(first));
    return new TrialApprover(ring, cards);
  }

  /** Approves a new request, and returns the seconds of the approving process. */
  double approve() throws IOException, InterruptedException {
    return time("approve", ring.request(), "--yes");
  }

  /** Returns the seconds of a command with this person's card. */
  double time(String... words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(words));
    command.addAll(
        List.of(
            "--connection=" + CONNECTION,
            "--card=" + cards.card(NAME),
            "--pin-file=" + cards.pin(NAME)));
    return ring.run(command).seconds();
  }
}
