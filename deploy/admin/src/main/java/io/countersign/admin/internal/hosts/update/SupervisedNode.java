package io.countersign.admin.internal.hosts.update;

import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.BuildChoice;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** A node whose supervisor or systemd unit starts it again when it ends. */
interface SupervisedNode {
  /** One process of the node. Two are equal if they are the same process. */
  interface Instance {
    boolean isAlive();

    /** Returns true if its class path is in a build's directory. */
    boolean runs(Path build);

    /** Returns true if its release cannot run beside this one. */
    boolean isTooOld();
  }

  Ring.Party party();

  RingFolder.NodeFolder folder();

  /** Returns the ring according to the node's own records. */
  Ring ownRing() throws IOException;

  Optional<Instance> process() throws IOException;

  /** Ends the node's process, and lets the supervisor start the next. */
  void stop() throws IOException, InterruptedException;

  /** Returns the size of the node's audit log. */
  long logBytes() throws IOException;

  default String name() {
    return party().name();
  }

  default BuildChoice choice() {
    return new BuildChoice(folder().config());
  }

  /** Returns true if the node has a process that runs a build. */
  default boolean runs(Path build) throws IOException {
    return process().filter(process -> process.runs(build)).isPresent();
  }
}
