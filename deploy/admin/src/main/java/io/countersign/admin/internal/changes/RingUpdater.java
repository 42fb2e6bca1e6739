package io.countersign.admin.internal.changes;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.Outcome;
import io.countersign.client.internal.Patience;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.record.SafeDefaults;
import io.countersign.protocol.wire.Wire;
import io.countersign.sheets.internal.changes.ConfigurationDiff;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * The driver of a change to a ring. It drafts the next configuration record, has the admin key sign
 * it like any document, submits it to the coordinator, and waits until the nodes apply it (I3).
 * Approval may take days; the same change, applied again, continues where it stopped.
 */
public final class RingUpdater implements AutoCloseable {

  public static final String NOT_CONFIRMED =
      "not confirmed, so nothing was changed: answer yes, or add --yes";

  private final Session session;
  private final RingFolder folder;
  private final ChangeSettings asked;
  private final Patience patience;
  private final Clock clock = Clock.systemUTC();
  private final RecordDelivery delivery;
  private final Drafts drafts;
  private final Signatures signatures;
  private final DraftVersion versions;
  private final RecordProposal proposal;
  private final Map<String, Object> reported = new LinkedHashMap<>();
  private final Set<String> unlocks = new TreeSet<>();
  private final Set<String> losing = new TreeSet<>();
  private Step whenSigned = () -> {};
  private Step whenActive = () -> {};
  private UnaryOperator<ConfigurationDiff> shortened = UnaryOperator.identity();
  private List<String> behind = List.of();
  private boolean confirmed;
  private Outcome outcome = Outcome.DONE;

  /** A change to the current configuration. It must be empty if the ring already has it. */
  @FunctionalInterface
  public interface Change {
    RingChange of(Ring ring);
  }

  /** A call that changes the ring through an open updater. */
  @FunctionalInterface
  public interface Operation {
    ChangeResult on(RingUpdater updater) throws IOException, InterruptedException;
  }

  /** Further work of a change. */
  @FunctionalInterface
  public interface Step {
    void run() throws IOException, InterruptedException;
  }

  private RingUpdater(Session session, RingFolder folder, ChangeSettings asked, Patience patience) {
    this.patience = patience;
    this.session = session;
    this.folder = folder;
    this.asked = asked;
    this.delivery = new RecordDelivery(session, folder);
    this.drafts = new Drafts(session.keys().records().path(), clock);
    this.signatures =
        new Signatures(
            session,
            new LaterSteps(session, folder, asked.command()),
            asked.timeout(),
            asked.note(),
            clock);
    this.versions = new DraftVersion(drafts, Wire.MAX_CONTENT);
    this.proposal = new RecordProposal(session, asked, drafts, versions, signatures, delivery);
  }

  /** Opens the requester's keys and fetches the records that it lacks. */
  public static RingUpdater open(RingFolder folder, ChangeSettings asked, Listener listener)
      throws IOException, InterruptedException {
    Patience patience = new Patience(asked.timeout(), listener::progress);
    RingUpdater updater =
        new RingUpdater(asked.open(folder, listener, patience), folder, asked, patience);
    boolean fetched = false;
    try {
      updater.delivery.fetch();
      fetched = true;
      return updater;
    } finally {
      if (!fetched) {
        updater.close();
      }
    }
  }

  public Ring ring() {
    return session.ring();
  }

  public Session session() {
    return session;
  }

  public RingFolder folder() {
    return folder;
  }

  public void progress(String line) {
    session.listener().progress(line);
  }

  public Signatures signatures() {
    return signatures;
  }

  /** Returns how long approvers have for a request to the admin key. */
  public Duration validity() {
    return asked.validity(ring());
  }

  /** Sets a step that runs once this requester has the record, before the wait for the nodes. */
  public void whenSigned(Step step) {
    whenSigned = step;
    laterSteps().expect();
  }

  /** Sets a step that runs once the nodes have the record. It may ask for further signatures. */
  public void whenActive(Step step) {
    whenActive = step;
    laterSteps().expect();
  }

  public LaterSteps laterSteps() {
    return signatures.laterSteps();
  }

  /** Returns true if the change may lose this key for good. */
  public boolean mayLose(String key) {
    return losing.contains(key);
  }

  /** Lets the change lose these keys for good. */
  public RingUpdater losing(Collection<String> keys) {
    losing.addAll(keys);
    return this;
  }

  /** Sets how the difference is shortened for the administrator, but not for approvers. */
  public void summarizeBy(UnaryOperator<ConfigurationDiff> shortening) {
    shortened = shortening;
  }

  /** Returns the reason that the change's requests carry, or empty. */
  public String note() {
    return asked.note();
  }

  /** Begins a stage's wait, and returns what earlier stages have left of the change's. */
  public Duration timeout() {
    return patience.allow(asked.timeout());
  }

  public Patience patience() {
    return patience;
  }

  /** Returns the configuration of an earlier record. */
  Configuration configurationAt(long sequence) throws IOException, InterruptedException {
    return delivery.before(sequence + 1);
  }

  /**
   * Returns the configuration that this requester's last change started from, if its record came
   * while no command waited. A repeated command then finds its change made.
   */
  public Optional<Configuration> beforeLastDraft() throws IOException, InterruptedException {
    Optional<Long> finished = drafts.finished(ring());
    return finished.isEmpty() ? Optional.empty() : Optional.of(delivery.before(finished.get()));
  }

  /** Fetches later records, and copies them to the local nodes that read records from files. */
  public void fetch() throws IOException, InterruptedException {
    delivery.fetch();
  }

  /** Sets the outcome of a step that ends without reaching its goal. */
  public void endWith(Outcome state) {
    outcome = state;
  }

  /** Adds a detail to the result. */
  public void report(String field, Object value) {
    reported.put(field, value);
  }

  /**
   * Refuses, with the step that upgrades the ring, unless its records have at least this version.
   * Call it before dealing a key or asking anybody; {@link #apply} checks the change itself.
   */
  public void requireVersion(int version) throws IOException {
    versions.require(ring(), version);
  }

  /** Lets the following changes move the ring to a version. Only {@link RingUpgrade} does so. */
  void raiseTo(int version) {
    versions.raiseTo(version);
  }

  /** Has the listener confirm what is about to happen. {@link #apply} does not ask again. */
  public void confirm(List<String> consequences) {
    if (confirmed) {
      consequences.forEach(this::progress);
    } else if (!session.listener().confirm(consequences)) {
      throw new AdminException(Reason.LOCAL, NOT_CONFIRMED);
    }
    confirmed = true;
  }

  /** Like {@link #apply(Change, List, String)}, without warnings. */
  public ChangeResult apply(Change change, String done) throws IOException, InterruptedException {
    return apply(change, List.of(), done);
  }

  /**
   * Has a change signed, and waits until the nodes apply it. An empty change, as when a command is
   * repeated, succeeds. One that takes access away is pending while a key could sign without it.
   *
   * @param warnings lines to show and confirm with the difference
   * @param done the message to report on success
   */
  public ChangeResult apply(Change change, List<String> warnings, String done)
      throws IOException, InterruptedException {
    return run(() -> {
      Optional<Configuration> wanted = wanted(change);
      boolean withdraws;
      if (wanted.isEmpty()
          || (!versions.upgrades(ring()) && drafts.isFinished(ring(), wanted.get()))) {
        whenSigned.run();
        Optional<Long> finished = drafts.finished(ring());
        if (finished.isPresent()) {
          behind = delivery.awaitApplied(); // The coordinator may only just have applied it.
        }
        progress(
            finished.isPresent() && drafts.includes(ring(), configurationAt(finished.get()))
                ? active(finished.get(), done)
                : "nothing needed changing, because record %s of ring %s already has this: %s"
                    .formatted(ring().sequence(), ring().name(), done));
        renewLocksOfFinished();
        withdraws = delivery.hasUnconfirmedWithdrawal();
      } else {
        Configuration before = ring().configuration();
        proposal.signAndSubmit(
            wanted.get(),
            withSideEffects(warnings, wanted.get()),
            losing,
            shortened,
            this::confirm);
        whenSigned.run();
        behind = delivery.awaitApplied();
        progress(active(ring().sequence(), done));
        renewLocks(before);
        withdraws = Withdrawals.since(before, ring());
      }
      if (withdraws && !delivery.awaitStatements()) {
        endWith(Outcome.PENDING);
      }
      drafts.forgetFinished(ring());
      signatures.forgetObtained();
      Configuration active = ring().configuration();
      whenActive.run();
      renewLocks(active); // The commit of a resharing can change cards too.
    });
  }

  /** Returns what ends the requesters of revoked people. {@link #apply} uses it for each change. */
  public LinkedRequesters linkedRequesters() {
    return new LinkedRequesters(ring(), session.config().requester(), clock.instant());
  }

  private List<String> withSideEffects(List<String> warnings, Configuration after) {
    List<String> all = new ArrayList<>(warnings);
    all.addAll(linkedRequesters().warnings(after));
    if (!ring().policy().selfApproval(RingRecord.SWA)
        && after.policy().selfApproval(RingRecord.SWA)
        && !SafeDefaults.hasSpare(after)) {
      all.add(
          "People will count for their own changes of the ring, or one lost card would end it. With two administrators more than the quorum, run 'countersign key settings swa --no-self-approval'.");
    }
    return all;
  }

  private String active(long record, String done) {
    return "record %d of ring %s is active: %s".formatted(record, ring().name(), done);
  }

  /** People often approve while no command waits, and the coordinator applies the record. */
  private void renewLocksOfFinished() throws IOException, InterruptedException {
    Optional<Long> finished = drafts.finished(ring());
    Custody custody = ring().policy().custody();
    if (finished.isPresent()
        && ring().keys().stream().anyMatch(key -> custody.isLocked(key.name()))) {
      renewLocks(delivery.before(finished.get()));
    }
  }

  private void renewLocks(Configuration before) throws IOException, InterruptedException {
    unlocks.addAll(LockRenewal.file(session, before, note()));
    if (!unlocks.isEmpty()) {
      report(ChangeResult.UNLOCK_REQUESTS, unlocks);
    }
  }

  /** Runs a step that asks for {@link #signatures}. */
  public ChangeResult run(Step step) throws IOException, InterruptedException {
    try {
      step.run();
      laterSteps().end(outcome);
      return result(outcome);
    } catch (Signatures.Unsigned e) {
      return result(e);
    }
  }

  /** Reports why a request is not signed. */
  public ChangeResult result(Signatures.Unsigned unsigned) {
    progress(String.valueOf(unsigned.getMessage()));
    report(ChangeResult.REQUEST, unsigned.request());
    return result(unsigned.outcome());
  }

  private ChangeResult result(Outcome state) {
    return new ChangeResult(
        state, ring().sequence(), ring().hash().hex(), behind, new LinkedHashMap<>(reported));
  }

  /** Returns the changed configuration, or empty if nothing would change. */
  private Optional<Configuration> wanted(Change change) {
    try {
      RingChange made = change.of(ring());
      return made.changesNothing()
          ? bareUpgrade()
          : Optional.of(
              SafeDefaults.survivable(
                  linkedRequesters().endOfLeavers(made), ring(), clock.instant()));
    } catch (EvidenceException e) {
      throw new AdminException(Reason.REFUSED, String.valueOf(e.getMessage()));
    }
  }

  /** Returns the content of a record that only upgrades, if one is due. It keeps the date. */
  private Optional<Configuration> bareUpgrade() {
    return versions.upgrades(ring())
        ? Optional.of(
            new Configuration(RecordDraft.following(ring(), ring().record()), ring().policy()))
        : Optional.empty();
  }

  /** Has the record approved again, and signed, that devices are bound to. */
  public ChangeResult finishPromised() throws IOException, InterruptedException {
    return run(() -> {
      Optional<RecordDelivery.Promised> promised = delivery.promised();
      if (promised.isEmpty()) {
        progress(
            "ring %s is at record %d, and no running device is bound to another"
                .formatted(ring().name(), ring().sequence()));
        return;
      }
      byte[] document = promised.get().document().toByteArray();
      Configuration before = ring().configuration();
      Configuration after = AdminDocument.proposedConfiguration(document, ring());
      confirm(ChangeSummary.lines(proposal.losses(after, losing), before, after, shortened));
      long sequence = ring().sequence() + 1;
      proposal.signAndSubmitPromised(promised.get(), clock);
      behind = delivery.awaitApplied();
      progress("record %d of ring %s is active".formatted(sequence, ring().name()));
      if (!delivery.awaitStatements()) {
        endWith(Outcome.PENDING);
      }
      signatures.forgetObtained();
      renewLocks(before);
    });
  }

  @Override
  public void close() {
    session.close();
  }
}
