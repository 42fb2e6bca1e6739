package io.countersign.admin;

import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.backup.BackupPlan;
import io.countersign.admin.internal.backup.Backups;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.ChangeSettings;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.ApproverChanges;
import io.countersign.admin.internal.changes.policy.CardEnrolment;
import io.countersign.admin.internal.changes.policy.MemberRights;
import io.countersign.client.Outcome;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.internal.form.Remarks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An administrator's client, which changes a ring as this machine's requester.
 *
 * <p>The admin key signs each change, so its approvers must agree. A call waits as long as {@code
 * wait} for each signature, and then briefly for the devices. If its outcome {@linkplain
 * Outcome#isUnfinished is unfinished}, the same call resumes the change with its approvals, in
 * another process too. A change that the ring already has succeeds.
 *
 * <p>Expected failures are {@link AdminException}s. The requester's keys are open only during a
 * call. Make one change at a time: of two that wait, the first to be signed ends the other.
 *
 * <pre>{@code
 * AdministratorClient admin =
 *     AdministratorClient.of(Path.of("/var/lib/countersign/rings/team"), System.out::println);
 * AdministratorClient.Result result =
 *     admin.withNote("Left the company").revoke("ada", Duration.ofMinutes(1));
 * if (result.outcome().isUnfinished()) {
 *   result.request().ifPresent(id -> System.out.println("Have " + id + " approved."));
 * }
 * }</pre>
 */
public final class AdministratorClient {
  private final RingFolder folder;
  private final Listener listener;
  private final String note;

  /** The state of a change when the wait is over. */
  public static final class Result {
    private final ChangeResult change;
    private final List<Path> files;

    private Result(ChangeResult change, List<Path> files) {
      this.change = change;
      this.files = files;
    }

    /** Returns whether the change is done, unfinished or refused. */
    public Outcome outcome() {
      return change.outcome();
    }

    /**
     * Returns the id of the request that waits or was refused: a key's consent, or the record. It
     * is empty once the record is signed, even if devices have yet to confirm a revocation.
     */
    public Optional<String> request() {
      return change.request();
    }

    /** Returns the number of the ring's current configuration record. */
    public long record() {
      return change.record();
    }

    /**
     * Returns the ids of the requests that this call filed for locked keys. Such a key stays locked
     * for the earlier cards until their holders approve.
     */
    public List<String> unlockRequests() {
      return change.unlockRequests();
    }

    /** Returns the backup files that this call wrote. */
    public List<Path> files() {
      return files;
    }
  }

  private AdministratorClient(RingFolder folder, Listener listener, String note) {
    this.folder = folder;
    this.listener = listener;
    this.note = note;
  }

  /**
   * Returns the client of a ring. It does not connect yet.
   *
   * @param directory the ring's directory on a requester's machine, such as {@code
   *     ~/.countersign/rings/local}
   * @param listener receives progress, and confirms a change before approvers are asked. A lambda
   *     agrees to every change
   */
  public static AdministratorClient of(Path directory, Listener listener) {
    RingFolder folder = new RingFolder(directory.toAbsolutePath().normalize());
    if (!folder.hasRequester()) {
      throw new AdminException(
          Reason.LOCAL,
          directory
              + " has no requester: name a ring's directory, HOME/rings/NAME, on a requester's machine");
    }
    return new AdministratorClient(folder, listener, "");
  }

  /**
   * Returns a client whose requests carry a reason, which is signed and shown to approvers.
   *
   * @throws IllegalArgumentException if it has over 256 characters, or a control character
   */
  public AdministratorClient withNote(String text) {
    return new AdministratorClient(folder, listener, Remarks.typed("note", text));
  }

  /** Returns the requester's file for {@link io.countersign.client.CountersignClient#open}. */
  public Path clientConfig() {
    return folder.clientConfig();
  }

  /**
   * Adds a person, with a card that is valid for 825 days, or gives an enrolled person further
   * devices and keys.
   *
   * @param enrolment the file from {@code countersign card new}
   * @param words the card's words, which the person gave you by another channel than the file
   * @param devices the devices to serve; empty for all
   * @param keys the keys to approve for; empty for all, including the admin key, or for those that
   *     an enrolled person has
   */
  public Result addPerson(
      Path enrolment, String words, List<String> devices, List<String> keys, Duration wait)
      throws IOException, InterruptedException {
    ApproverChanges.Post post =
        ApproverChanges.Post.of(devices.isEmpty() ? List.of("all") : devices, keys);
    return change(
        wait,
        updater ->
            CardEnrolment.adding(
                    new ApproverChanges(updater.ring()),
                    List.of(EnrolmentFile.read(enrolment)),
                    post,
                    cardExpiry())
                .apply(updater, hasWords(words)));
  }

  /**
   * Gives an approver a new card with the same rights. It is done once the old card counts for no
   * key.
   *
   * @param enrolment the new card's file, under the same name
   * @param words as for {@link #addPerson}
   */
  public Result replaceCard(Path enrolment, String words, Duration wait)
      throws IOException, InterruptedException {
    return change(
        wait,
        updater ->
            CardEnrolment.replacing(updater, EnrolmentFile.read(enrolment), cardExpiry())
                .apply(updater, hasWords(words)));
  }

  /**
   * Revokes an approver or a party permanently. It is done once so many devices have confirmed it
   * that no key could sign under an earlier record. It is refused if it would lose a key for good.
   */
  public Result revoke(String name, Duration wait) throws IOException, InterruptedException {
    return revoke(name, List.of(), wait);
  }

  /**
   * Like {@link #revoke(String, Duration)}, even if that loses keys for good.
   *
   * @param losing the keys that may be lost
   */
  public Result revoke(String name, List<String> losing, Duration wait)
      throws IOException, InterruptedException {
    return change(wait, updater -> MemberRights.revoke(updater.losing(losing), name));
  }

  /**
   * Sets how many approvals a key needs at a device.
   *
   * @param quorum at least 2
   * @param devices empty for all devices of the key
   */
  public Result setQuorum(String key, int quorum, List<String> devices, Duration wait)
      throws IOException, InterruptedException {
    return change(wait, updater -> MemberRights.setQuorum(updater, key, quorum, devices));
  }

  /**
   * Has a record list backups, and then writes those of this machine's parties. Any other party has
   * no backup until {@code countersign backup seal} runs on its machine; the listener receives that
   * command.
   *
   * @param parties empty for all except satellites
   * @param custodians the names of people of the ring
   * @param need how many custodians can open a backup, at least 2
   * @param output a directory outside the ring's
   */
  public Result backUp(
      List<String> parties, List<String> custodians, int need, Path output, Duration wait)
      throws IOException, InterruptedException {
    BackupPlan plan = new BackupPlan(parties, custodians, Optional.of(need), Optional.empty());
    Backups.Result taken =
        Failures.translating(() ->
            Backups.take(
                folder,
                ChangeSettings.waiting(wait).withNote(note),
                listener,
                plan,
                output,
                (maker, words) -> {
                  throw new AdminException(
                      Reason.LOCAL,
                      "the enrolment file of "
                          + maker
                          + " is not confirmed: name people of the ring as custodians");
                }));
    return new Result(
        taken.change(), taken.sealed().stream().map(one -> Path.of(one.file())).toList());
  }

  private Result change(Duration wait, RingUpdater.Operation operation)
      throws IOException, InterruptedException {
    return Failures.translating(() -> {
      try (RingUpdater updater =
          RingUpdater.open(folder, ChangeSettings.waiting(wait).withNote(note), listener)) {
        return new Result(operation.on(updater), List.of());
      }
    });
  }

  private static CardEnrolment.OwnerCheck hasWords(String words) {
    return file -> CardEnrolment.requireWords(file, List.of(words));
  }

  private static Instant cardExpiry() {
    return CardEnrolment.until(Clock.systemUTC().instant(), CardEnrolment.VALIDITY);
  }
}
