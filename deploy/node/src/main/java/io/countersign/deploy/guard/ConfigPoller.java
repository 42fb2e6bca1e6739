package io.countersign.deploy.guard;

import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.membership.internal.OwnEntry;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls a node's directory for new configuration records, for nodes outside the cluster. It also
 * takes those that other nodes on this machine have received. A record is applied only if the admin
 * key signed it (I3). An invalid file is logged once and left in place. Not thread-safe.
 */
final class ConfigPoller {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigPoller.class);
  private static final Duration EVERY = Duration.ofMillis(200);

  /** Looking at the neighbours costs several system calls for each node on this machine. */
  private static final int POLLS_PER_NEIGHBOUR_CHECK = 5;

  private final String self;
  private final OwnEntry own;
  private final RecordFolder folder;
  private final Neighbours neighbours;
  private final Ring ring;
  private final RecordFolder.Sink sink;
  private long lastPoll = System.nanoTime();
  private long polls;
  private String lastError = "";

  /**
   * @param sink called for each record before it takes effect
   */
  ConfigPoller(String self, RecordFolder folder, Ring ring, RecordFolder.Sink sink) {
    this.self = self;
    this.own = new OwnEntry(ring, self);
    this.folder = folder;
    this.neighbours = new Neighbours(folder);
    this.ring = ring;
    this.sink = sink;
    try {
      folder.announceReaderVersion();
    } catch (IOException e) {
      LOG.warn(
          "cannot write this node's supported record version to {}: {}",
          folder.path(),
          e.toString());
    }
  }

  /** Returns true if the current configuration revokes the party. */
  boolean revokes(String party) {
    return ring.revokes(party);
  }

  /** Returns true if the current configuration revokes, moves or replaces this node. */
  boolean endsThisNode() {
    return ring.revokes(self) || own.change().isPresent();
  }

  /** Applies new records, unless the last poll was too recent. */
  void poll() {
    long now = System.nanoTime();
    if (now - lastPoll < EVERY.toNanos()) {
      return;
    }
    lastPoll = now;
    read(polls++ % POLLS_PER_NEIGHBOUR_CHECK == 0);
  }

  /** Applies new records. */
  void read(boolean fromNeighbours) {
    try {
      Optional<Ring.Next> received = fromNeighbours ? neighbours.next(ring) : Optional.empty();
      if (received.isPresent()) {
        folder.keep(received.get());
        polls = 0; // The neighbour may have more.
      }
      if (folder.obey(ring, sink) > 0) {
        LOG.info("applied configuration record {}", ring.sequence());
      }
    } catch (EvidenceException | IOException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(lastError)) {
        lastError = problem;
        LOG.error("cannot apply a configuration record: {}", problem);
      }
    }
  }
}
