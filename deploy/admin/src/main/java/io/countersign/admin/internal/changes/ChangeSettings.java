package io.countersign.admin.internal.changes;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.Proposer;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Patience;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The way in which a change is asked for.
 *
 * @param timeout how long to wait, for all stages together
 * @param validFor how long approvers have
 * @param replacesPending cancels this requester's other changes that still wait
 * @param isNotLocal asks the admin key's usual quorums, even for a change within a local class
 * @param note the reason that every request of the change carries, or empty
 * @param proposer the administrator who asks; empty for this machine's requester
 * @param command the command line that asks; empty for a program
 */
public record ChangeSettings(
    Duration timeout,
    Optional<Duration> validFor,
    boolean replacesPending,
    boolean isNotLocal,
    String note,
    Optional<Proposer> proposer,
    Optional<Invocation> command) {
  private static final Duration SHORTEST = Duration.ofHours(1);
  private static final Duration FOR_PEOPLE = Duration.ofDays(4);
  private static final Duration LONGEST = Duration.ofSeconds(AdminDocument.MAX_VALIDITY_SECONDS);

  public ChangeSettings(
      Duration timeout,
      Optional<Duration> validFor,
      boolean replacesPending,
      boolean isNotLocal,
      String note) {
    this(timeout, validFor, replacesPending, isNotLocal, note, Optional.empty(), Optional.empty());
  }

  public static ChangeSettings waiting(Duration timeout) {
    return new ChangeSettings(timeout, Optional.empty(), false, false, "");
  }

  public ChangeSettings withNote(String text) {
    return new ChangeSettings(
        timeout, validFor, replacesPending, isNotLocal, text, proposer, command);
  }

  public ChangeSettings by(Optional<Proposer> other) {
    return new ChangeSettings(timeout, validFor, replacesPending, isNotLocal, note, other, command);
  }

  public ChangeSettings typedAs(Optional<Invocation> typed) {
    return new ChangeSettings(
        timeout, validFor, replacesPending, isNotLocal, note, proposer, typed);
  }

  Session open(RingFolder folder, Listener listener, Patience patience)
      throws IOException, InterruptedException {
    return proposer.isPresent()
        ? Session.of(proposer.get(), listener, patience)
        : Session.uncached(folder, listener).waitBy(patience);
  }

  /**
   * Returns the validity of the request for a record. It is no longer than approvers need, because
   * a device that voted for this record votes for no other until it expires (I3).
   */
  Duration validity(Ring ring) {
    if (validFor.isPresent()) {
      if (validFor.get().compareTo(SHORTEST) < 0 || validFor.get().compareTo(LONGEST) > 0) {
        throw new AdminException(Reason.LOCAL, "--valid-for must be from 1h to 7d");
      }
      return validFor.get();
    }
    Duration least = ring.policy().people().isEmpty() ? SHORTEST : FOR_PEOPLE;
    Duration wanted = timeout.compareTo(least) < 0 ? least : timeout;
    return wanted.compareTo(LONGEST) > 0 ? LONGEST : wanted;
  }
}
