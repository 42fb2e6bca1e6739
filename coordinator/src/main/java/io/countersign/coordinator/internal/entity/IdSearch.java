package io.countersign.coordinator.internal.entity;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.internal.support.Turns;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Searches the journal by id prefix. A search may wait for a database, so searches run on their own
 * threads with a bounded queue for each caller. Thread-safe.
 */
public final class IdSearch {
  public static final String DISPATCHER = "countersign.coordinator.search-dispatcher";

  private static final int QUEUED_PER_CALLER = 64;
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Turns turns;

  public IdSearch(Executor executor) {
    this.turns = new Turns(executor, QUEUED_PER_CALLER);
  }

  public void start(CoordinatorCommand.FindIds search, RequestDirectory directory) {
    turns
        .offer(search.caller(), () -> find(search, directory))
        .ifPresentOrElse(
            found ->
                found.whenComplete((reply, failure) ->
                    search.replyTo().tell(failure == null ? reply : failed(failure))),
            () -> search.replyTo().tell(busy("too many searches by id prefix are running")));
  }

  private static CoordinatorCommand.Reply find(
      CoordinatorCommand.FindIds search, RequestDirectory directory) {
    try {
      String start = RequestDirectory.PREFIX + search.prefix();
      return new CoordinatorCommand.Ids(
          RequestIndex.requests(directory.startingWith(start, search.limit())));
    } catch (IOException e) {
      return failed(e);
    }
  }

  private static CoordinatorCommand.Busy failed(Throwable cause) {
    return busy("the journal cannot be searched (" + Causes.of(cause) + ")");
  }

  private static CoordinatorCommand.Busy busy(String cause) {
    return new CoordinatorCommand.Busy(cause + ": try again, or give the full id", RETRY);
  }
}
