package io.countersign.deploy.doctor;

import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/** Checks the parts of a ring that are on this machine, then the service as a requester sees it. */
public final class RingCheck {
  private final RingFolder ring;
  private final Clock clock;

  public RingCheck(RingFolder ring, Clock clock) {
    this.ring = ring;
    this.clock = clock;
  }

  /** Runs all checks. A failed check does not prevent the others. */
  public Diagnosis examine() throws InterruptedException {
    String name = "ring " + ring.path().getFileName();
    List<Diagnosis> parts = new ArrayList<>();
    for (Path staged : ring.stagedRestores()) {
      parts.add(
          Diagnosis.of(
              "restore",
              Verdict.NOTE,
              staged
                  + " holds the decrypted files of an unfinished restore: repeat countersign backup restore, or delete it"));
    }
    if (!Files.isDirectory(ring.path())) {
      parts.add(missing());
      return Diagnosis.group(name, parts);
    }
    parts.add(MachineCheck.of(ring.path()));
    for (String node : ring.nodeNames()) {
      parts.add(NodeCheck.of(ring.node(node), clock));
    }
    parts.add(supervisor());
    if (ring.hasRequester()) {
      parts.add(ServiceCheck.of(ring, clock));
    }
    return Diagnosis.group(name, parts);
  }

  private Diagnosis missing() {
    if (Files.isDirectory(ring.ceremony())) {
      return Diagnosis.wrong(
          "ceremony",
          "the ceremony that creates this ring is not finished: run the same command again, or end"
              + " it with countersign ring ceremony abort");
    }
    return Diagnosis.wrong(
        "folder", ring.path() + " is missing: create a ring with countersign up, or give --home");
  }

  /** Checks that something restarts nodes that exit. */
  private Diagnosis supervisor() {
    try {
      if (new LocalRing(ring).supervisor().isPresent()) {
        return Diagnosis.good("supervisor", "runs");
      }
      boolean any = false;
      boolean external = false;
      for (String name : ring.nodeNames()) {
        NodeProcess node = new NodeProcess(ring.node(name));
        boolean supervised = node.alive().isPresent();
        any |= supervised;
        external |= !supervised && node.find().isPresent();
      }
      if (external && !any) {
        return Diagnosis.good("supervisor", "nodes are started from outside, as by systemd");
      }
      return Diagnosis.of(
          "supervisor",
          Verdict.NOTE,
          any
              ? "nodes are running, but no supervisor would restart them: run countersign up"
              : "nothing of this ring runs here: countersign up");
    } catch (IOException e) {
      return Diagnosis.wrong("supervisor", "its state cannot be read: " + Causes.of(e));
    }
  }
}
