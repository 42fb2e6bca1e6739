package io.countersign.admin.internal.session;

import io.countersign.agent.ApproverCard;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.local.RingFolder;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * An administrator who acts with a card and a connection file, in place of a requester.
 *
 * @param card opens the card
 */
public record Proposer(ConnectionFile connection, Path home, Supplier<ApproverCard> card) {
  /** Returns the ring's directory, which need not exist. */
  public RingFolder folder() {
    return RingFolder.of(home, connection.ring());
  }
}
