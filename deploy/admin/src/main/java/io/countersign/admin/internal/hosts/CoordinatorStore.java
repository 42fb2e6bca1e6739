package io.countersign.admin.internal.hosts;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.assessment.internal.facts.DatabaseView;
import io.countersign.client.ClientException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The kind of storage in which a ring's coordinators keep their requests. All must use the same
 * kind. The ring's configuration does not say which, so commands that add a coordinator find it out
 * here.
 */
public enum CoordinatorStore {
  /** Each has a journal, which several replicate. */
  JOURNAL,
  /** They share a PostgreSQL database. */
  DATABASE,
  UNKNOWN;

  private static final String OPTIONS = "--database-url and --database-password-file";

  /** Reads it from the coordinators that are installed on this machine. */
  public static CoordinatorStore here(RingFolder folder, Ring ring, Listener listener) {
    return RingHome.nodes(folder, listener).stream()
        .filter(node -> !ring.revokes(node.node()))
        .flatMap(node ->
            node.part() instanceof NodeConfig.CoordinatorPart part
                ? Stream.of(part)
                : Stream.empty())
        .map(part -> part.database().isPresent() ? DATABASE : JOURNAL)
        .max(Comparator.naturalOrder())
        .orElse(UNKNOWN);
  }

  /** Like {@link #here}, but asks the serving coordinator if none is installed here. */
  public static CoordinatorStore of(RingUpdater updater) throws InterruptedException {
    CoordinatorStore here = here(updater.folder(), updater.ring(), updater::progress);
    if (here != UNKNOWN) {
      return here;
    }
    try {
      byte[] view = updater.session().api().connections().get("/v1/database", Duration.ZERO);
      return Json.readIgnoringUnknown("api", view, DatabaseView.class).members().isEmpty()
          ? JOURNAL
          : DATABASE;
    } catch (ClientException noAnswer) {
      return UNKNOWN;
    }
  }

  /**
   * Refuses a new coordinator that would use another store than the others.
   *
   * @param hasDatabase true if the new one is given a database
   */
  public void requireSame(boolean hasDatabase) {
    if (this == DATABASE && !hasDatabase) {
      throw new AdminException(
          Reason.LOCAL, "the ring's coordinators share a PostgreSQL database: add " + OPTIONS);
    }
    if (this == JOURNAL && hasDatabase) {
      throw new AdminException(
          Reason.CANNOT_SUCCEED,
          "nothing was changed: the ring's coordinators use no database, so a new one cannot. Repeat this command without the options for one. A ring's only coordinator moves to PostgreSQL with 'countersign node configure'");
    }
  }

  /**
   * Returns the advice on which options a new coordinator needs when it is installed on its own
   * machine.
   */
  public String installationAdvice() {
    return switch (this) {
      case JOURNAL -> "a new coordinator needs no database: it copies the journal by itself";
      case DATABASE -> "the coordinators share a database: install a new one with " + OPTIONS;
      case UNKNOWN -> "if the coordinators share a database, install a new one with " + OPTIONS;
    };
  }

  /** Refuses a database for a coordinator whose journal is replicated, since nothing moves it. */
  public static void requireUnreplicated(NodeConfig node) {
    if (node.part() instanceof NodeConfig.CoordinatorPart part
        && part.database().isEmpty()
        && Files.exists(part.journal().resolve("replicated"))) {
      throw new AdminException(
          Reason.LOCAL,
          node.node()
              + " replicates its journal, and cannot move to a database: leave out the --database options");
    }
  }
}
