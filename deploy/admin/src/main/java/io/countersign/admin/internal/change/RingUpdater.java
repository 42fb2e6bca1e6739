package io.countersign.admin.internal.change;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.Outcome;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Requests;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.review.internal.ConfigurationDiff;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.MemberCertificate;
import io.countersign.protocol.evidence.internal.RecordName;
import io.countersign.protocol.evidence.internal.Renewal;
import io.countersign.protocol.evidence.internal.Roster;
import io.countersign.protocol.evidence.internal.Versions;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Applies a change to a ring: drafts the next configuration record, has the admin key sign it like
 * any document, submits it to the coordinator, and waits until the nodes apply it (I3). Approval
 * may take days; the same change, applied again, continues where it stopped.
 */
public final class RingUpdater implements AutoCloseable {
  /** The usual reason for records of version 2. */
  public static final String TOO_LARGE = "a record of version 1 would be longer than 1 MiB";

  public static final String NOT_CONFIRMED =
      "not confirmed, so nothing was changed: answer yes, or add --yes";

  private final Session session;
  private final RingFolder folder;
  private final ChangeSettings asked;
  private final Clock clock = Clock.systemUTC();
  private final RecordDelivery delivery;
  private final Drafts drafts;
  private final Signatures signatures;
  private final Map<String, Object> reported = new LinkedHashMap<>();
  private final Set<String> unlocks = new TreeSet<>();
  private Step whenSigned = () -> {};
  private Step whenActive = () -> {};
  private UnaryOperator<ConfigurationDiff> shortened = UnaryOperator.identity();
  private List<String> behind = List.of();
  private int earliestVersion = RingRecord.VERSION;
  private boolean confirmed;
  private boolean revokes;
  private Outcome outcome = Outcome.DONE;

  /** A change to the current configuration. It must be empty if the ring already has it. */
  @FunctionalInterface
  public interface Change {
    RingChange of(Ring ring);
  }

  /** Further work of a command. */
  @FunctionalInterface
  public interface Step {
    void run() throws IOException, InterruptedException;
  }

  private RingUpdater(Session session, RingFolder folder, ChangeSettings asked) {
    this.session = session;
    this.folder = folder;
    this.asked = asked;
    this.delivery = new RecordDelivery(session, folder);
    this.drafts = new Drafts(session.keys().records().path(), clock);
    this.signatures = new Signatures(session, asked.timeout(), clock);
  }

  /** Opens the requester's keys and fetches the records that it lacks. */
  public static RingUpdater open(RingFolder folder, ChangeSettings asked, Listener listener)
      throws IOException, InterruptedException {
    RingUpdater updater = new RingUpdater(Session.open(folder, listener), folder, asked);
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
  }

  /** Sets a step that runs once the nodes have the record. It may ask for further signatures. */
  public void whenActive(Step step) {
    whenActive = step;
  }

  /** Lets the command succeed only once no key could sign under an earlier record. */
  public RingUpdater revoking() {
    revokes = true;
    return this;
  }

  /** Sets how the difference is shortened for the administrator, but not for approvers. */
  public void summarizeBy(UnaryOperator<ConfigurationDiff> shortening) {
    shortened = shortening;
  }

  /** Returns how long the command waits for each of its stages. */
  public Duration timeout() {
    return asked.timeout();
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
   * Refuses unless every node reads a version of records, and writes at least that version from now
   * on. A change that earlier builds would not accept calls this before {@link #apply}.
   *
   * @param reason why the version is needed, as a clause
   * @throws AdminException naming the nodes that are older or unknown, and the next step
   */
  public void requireVersion(int version, String reason) throws IOException, InterruptedException {
    requireReaders(session.ring().record(), version, reason);
    earliestVersion = Math.max(earliestVersion, version);
  }

  /**
   * Checks that all nodes read a format version. A version that the ring already uses passes, even
   * if nodes are down.
   */
  private void requireReaders(RingRecord record, int version, String reason)
      throws IOException, InterruptedException {
    if (version > Math.max(earliestVersion, ring().formatVersion())) {
      RecordReaders.of(session, folder()).require(record, version, reason);
      progress(
          "this needs records of version %s, because %s; requesters, approvers and each machine's installed package have to upgrade too"
              .formatted(version, reason));
    }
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
   * repeated, succeeds.
   *
   * @param warnings lines to show and confirm with the difference
   * @param done the message to report on success
   */
  public ChangeResult apply(Change change, List<String> warnings, String done)
      throws IOException, InterruptedException {
    return run(
        () -> {
          Optional<Configuration> wanted = wanted(change);
          if (wanted.isEmpty() || drafts.isFinished(ring(), wanted.get())) {
            whenSigned.run();
            if (drafts.finished(ring()).isPresent()) {
              behind = delivery.awaitApplied(); // The coordinator may only just have applied it.
            }
            progress(
                "nothing was changed, because record %s of ring %s already has this: %s"
                    .formatted(ring().sequence(), ring().name(), done));
            renewLocksOfFinished();
          } else {
            Configuration before = ring().configuration();
            signAndSubmit(wanted.get(), warnings);
            whenSigned.run();
            behind = delivery.awaitApplied();
            progress(
                "record %d of ring %s is active: %s"
                    .formatted(ring().sequence(), ring().name(), done));
            renewLocks(before);
          }
          if (revokes && !delivery.awaitStatements()) {
            endWith(Outcome.PENDING);
          }
          drafts.forgetFinished(ring());
          signatures.forgetObtained();
          Configuration active = ring().configuration();
          whenActive.run();
          renewLocks(active); // The commit of a resharing can change cards too.
        });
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
    unlocks.addAll(LockRenewal.file(session, before));
    if (!unlocks.isEmpty()) {
      report("unlockRequests", unlocks);
    }
  }

  /** Runs a step that asks for {@link #signatures}. */
  public ChangeResult run(Step step) throws IOException, InterruptedException {
    try {
      step.run();
      return result(outcome);
    } catch (Signatures.Unsigned e) {
      return result(e);
    }
  }

  /** Reports why a request is not signed. */
  public ChangeResult result(Signatures.Unsigned unsigned) {
    progress(String.valueOf(unsigned.getMessage()));
    report("request", unsigned.request());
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
          ? Optional.empty()
          : Optional.of(made.configuration(clock.instant()));
    } catch (EvidenceException e) {
      throw new AdminException(Reason.REFUSED, String.valueOf(e.getMessage()));
    }
  }

  /** Has the changes signed and submits them, split over as many records as they need. */
  private void signAndSubmit(Configuration wanted, List<String> warnings)
      throws IOException, InterruptedException {
    Duration validity = validity();
    Optional<Configuration> begun = drafts.begun(ring(), wanted);
    Configuration content = begun.orElse(wanted);
    if (earliestVersion < Versions.PROOFS && ring().formatVersion() < Versions.PROOFS) {
      chooseVersion(content, begun.isPresent());
    }
    int version = RecordDraft.of(ring(), content, earliestVersion, Wire.MAX_CONTENT).version();
    requireReaders(withPresentParties(content.record()), version, whyNotVersion1(content, version));
    List<String> lines =
        new ArrayList<>(ChangeSummary.lines(ring().configuration(), content, shortened));
    lines.addAll(warnings);
    List<String> reminders = LockChanges.reminders(ring().configuration(), content);
    if (!reminders.isEmpty()) {
      LockChanges.requireOpenable(ring().configuration(), content, session.api().locks());
      lines.addAll(reminders);
    }
    if (!warnings.isEmpty() || (begun.isEmpty() && version >= AccessPolicy.RECORD_VERSION)) {
      confirm(lines);
    } else {
      lines.forEach(this::progress);
    }
    drafts.keep(ring(), content, version);
    Map<String, Octets> consents;
    try {
      consents = Consents.obtain(session, signatures, content, version);
    } catch (ApiException e) {
      if (e.refused() && isAppliedMeanwhile(content)) {
        return;
      }
      throw e;
    }
    while (signNextPart(content, consents, validity) > 0) {
      delivery.awaitApplied();
      content =
          new Configuration(RecordDraft.following(ring(), content.record()), content.policy());
      drafts.keep(ring(), content, version);
    }
  }

  /** A begun change keeps its version, and so its approvals. */
  private void chooseVersion(Configuration content, boolean begun)
      throws IOException, InterruptedException {
    RingRecord present = withPresentParties(content.record());
    Optional<String> reason =
        new Version4(ring(), content, RecordReaders.of(session, folder()), session.listener())
            .reason(present, begun);
    if (begun && drafts.version(ring(), content) >= Versions.PROOFS) {
      earliestVersion = Versions.PROOFS;
    } else if (reason.isPresent()) {
      requireReaders(present, Versions.PROOFS, reason.get());
      earliestVersion = Versions.PROOFS;
    }
  }

  /** Has the record approved again, and signed, that devices are bound to. */
  public ChangeResult finishPromised() throws IOException, InterruptedException {
    return run(
        () -> {
          Optional<byte[]> promised = delivery.promised();
          if (promised.isEmpty()) {
            progress(
                "ring %s is at record %d, and no running device is bound to another"
                    .formatted(ring().name(), ring().sequence()));
            return;
          }
          byte[] document = promised.get();
          Configuration before = ring().configuration();
          confirm(
              ChangeSummary.lines(before, AdminDocument.proposedConfiguration(document, ring())));
          long sequence = ring().sequence() + 1;
          // Under the ordinary name, devices that have not voted for it can take part too.
          Roster roster = Roster.of(before);
          boolean expired =
              roster.administeringDevices(clock.instant().getEpochSecond())
                  < roster.administeringDevices(0);
          String name = expired ? Renewal.resumingName(ring()) : RecordName.ordinary(ring());
          Requests.Wish wish = signatures.ofAdminKey(name, document, Purposes.ADMIN, validity());
          try {
            delivery.submit(AdminDocument.signed(document, signatures.obtain(wish).toByteArray()));
          } catch (ApiException e) {
            fetch();
            if (!e.refused() || ring().sequence() < sequence) {
              throw e;
            }
          }
          behind = delivery.awaitApplied();
          progress("record %d of ring %s is active".formatted(sequence, ring().name()));
          if (!delivery.awaitStatements()) {
            endWith(Outcome.PENDING);
          }
          signatures.forgetObtained();
          renewLocks(before);
        });
  }

  /** The coordinator applies a signed record by itself, and then refuses its repeated consents. */
  private boolean isAppliedMeanwhile(Configuration content)
      throws IOException, InterruptedException {
    delivery.fetch();
    return drafts.isFinished(ring(), content);
  }

  /**
   * Returns a draft without the parties that it adds. Those, and the ones that it revokes, cannot
   * be asked which format they read.
   */
  private RingRecord withPresentParties(RingRecord draft) {
    return new RingRecord(
        draft.v(),
        draft.ring(),
        draft.sequence(),
        draft.previous(),
        draft.issued(),
        draft.parties().subList(0, ring().parties().size()),
        draft.agents(),
        draft.keys(),
        draft.guards());
  }

  /** Returns the number of records that the change needs after this one. */
  private int signNextPart(Configuration content, Map<String, Octets> consents, Duration validity)
      throws IOException, InterruptedException {
    RecordDraft draft =
        RecordDraft.of(ring(), content, consents, earliestVersion, Wire.MAX_CONTENT);
    if (draft.remaining() > 0) {
      progress(
          "this change is too large for one record: record %s and %s more have to be approved"
              .formatted(content.record().sequence(), draft.remaining()));
    }
    String name = asked.isNotLocal() ? RecordName.ordinary(ring()) : RecordName.of(ring(), draft);
    Requests.Wish wish =
        signatures.ofAdminKey(name, draft.unsigned().octets(), Purposes.ADMIN, validity);
    settleCompetitors(wish);
    try {
      delivery.submit(draft.unsigned().with(signatures.obtain(wish).toByteArray()).text());
    } catch (ApiException e) {
      // The coordinator applies a signed record by itself, and then refuses the repeated request.
      if (!e.refused() || !delivery.isApplied(content.record().sequence(), draft.unsigned())) {
        throw e;
      }
    }
    return draft.remaining();
  }

  /** Names or cancels this requester's open requests for other records of the same number. */
  private void settleCompetitors(Requests.Wish wish) throws IOException, InterruptedException {
    if (!asked.replacesPending() && ring().policy().people().isEmpty()) {
      return;
    }
    String own = session.requests().of(wish).id().hex();
    for (RequestView other : session.api().requests()) {
      boolean competes =
          !other.over()
              && !other.id().equals(own)
              && other.key().equals(RingRecord.SWA)
              && other.name().contains("-" + (ring().sequence() + 1) + "-")
              && !other.name().startsWith(MemberCertificate.NAME_PREFIX)
              && other.requester().equals(session.config().requester());
      if (competes && asked.replacesPending()) {
        progress(
            "the earlier change, request %s, is %s"
                .formatted(other.id(), session.api().cancel(other.id()).state()));
      } else if (competes) {
        progress(
            "another change still waits, request %s. Whichever is approved first ends the other, whose command must then be run again; --replace-pending cancels it now"
                .formatted(other.id()));
      }
    }
  }

  private String whyNotVersion1(Configuration content, int version) {
    if (version >= AccessPolicy.RECORD_VERSION) {
      return "it changes members or their rights";
    }
    return RingChange.unsigned(ring(), content.record()).input().length() > Wire.MAX_CONTENT
        ? TOO_LARGE
        : "one of its keys is of that version";
  }

  @Override
  public void close() {
    session.close();
  }
}
