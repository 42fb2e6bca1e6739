package io.countersign.admin.internal.changes;

import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.PendingRequests;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.survival.Survival;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.change.LocalChange;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.internal.record.RecordName;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import io.countersign.sheets.internal.changes.ConfigurationDiff;
import io.countersign.sheets.internal.changes.Loss;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The proposal of a configuration: its stored draft, its consents, and the requests for its
 * records.
 */
final class RecordProposal {
  private final Session session;
  private final ChangeSettings asked;
  private final Drafts drafts;
  private final DraftVersion versions;
  private final Signatures signatures;
  private final RecordDelivery delivery;

  RecordProposal(
      Session session,
      ChangeSettings asked,
      Drafts drafts,
      DraftVersion versions,
      Signatures signatures,
      RecordDelivery delivery) {
    this.session = session;
    this.asked = asked;
    this.drafts = drafts;
    this.versions = versions;
    this.signatures = signatures;
    this.delivery = delivery;
  }

  /** Has the changes signed and submits them, split over as many records as they need. */
  void signAndSubmit(
      Configuration wanted,
      List<String> warnings,
      Set<String> losing,
      UnaryOperator<ConfigurationDiff> shortened,
      Consumer<List<String>> confirmation)
      throws IOException, InterruptedException {
    Duration validity = asked.validity(ring());
    Optional<Configuration> begun = drafts.begun(ring(), wanted);
    Configuration content = begun.orElse(wanted);
    int version = versions.of(ring(), content);
    Configuration before = ring().configuration();
    GroupMajority.of(before.record(), content.record()).require(session);
    List<Loss> losses = losses(content, losing);
    List<String> lines = new ArrayList<>(ChangeSummary.lines(losses, before, content, shortened));
    lines.addAll(warnings);
    lines.addAll(LockChanges.reminders(before, content, losses));
    if (!warnings.isEmpty()
        || losses.stream().anyMatch(Loss::isGrave)
        || (begun.isEmpty() && version >= AccessPolicy.RECORD_VERSION)) {
      confirmation.accept(lines);
    } else {
      lines.forEach(this::progress);
    }
    drafts.keep(ring(), content, version);
    Consents consents = new Consents(session, signatures, content, version);
    Map<String, Octets> embedded;
    try {
      embedded = consents.forPayload();
    } catch (ApiException e) {
      if (e.refused() && isAppliedMeanwhile(content)) {
        return;
      }
      throw e;
    }
    while (signNextPart(content, version, consents, embedded, validity) > 0) {
      delivery.awaitApplied();
      content =
          new Configuration(RecordDraft.following(ring(), content.record()), content.policy());
      drafts.keep(ring(), content, version);
    }
  }

  /** Returns a change's warnings, and has its requests name those of its keys that may be lost. */
  List<Loss> losses(Configuration content, Set<String> losing) throws InterruptedException {
    Optional<Loss> ownRight = LossCheck.ofProposer(ring(), content, session.config().requester());
    Set<String> affected = new TreeSet<>(Survival.affected(ring(), content));
    ownRight.ifPresent(loss -> affected.addAll(loss.keys()));
    signatures.losing(affected.stream().filter(losing::contains).toList());
    List<Loss> losses =
        new ArrayList<>(LossCheck.of(ring(), content, LossCheck.signs(session, content), losing));
    ownRight.ifPresent(losses::add);
    losses.sort(Comparator.comparing(Loss::kind));
    return losses;
  }

  /** Has the record that devices are bound to signed, and submits it. */
  void signAndSubmitPromised(RecordDelivery.Promised promised, Clock clock)
      throws IOException, InterruptedException {
    byte[] document = promised.document().toByteArray();
    long sequence = ring().sequence() + 1;
    // Under the ordinary name, devices that have not voted for it can take part too.
    Roster roster = Roster.of(ring().configuration());
    boolean expired =
        roster.administeringDevices(clock.instant().getEpochSecond())
            < roster.administeringDevices(0);
    String name = expired ? Renewal.resumingName(ring()) : RecordName.ordinary(ring());
    PendingRequests.Spec wish =
        signatures.ofAdminKey(name, document, Purposes.ADMIN, asked.validity(ring()));
    try {
      delivery.submit(
          AdminDocument.signed(document, signatures.obtain(wish).toByteArray())
              + promised.consents());
    } catch (ApiException e) {
      delivery.fetch();
      if (!e.refused() || ring().sequence() < sequence) {
        throw e;
      }
    }
  }

  /** The coordinator applies a signed record by itself, and then refuses its repeated consents. */
  private boolean isAppliedMeanwhile(Configuration content)
      throws IOException, InterruptedException {
    delivery.fetch();
    return drafts.isFinished(ring(), content);
  }

  /** Returns the number of records that the change needs after this one. */
  private int signNextPart(
      Configuration content,
      int version,
      Consents consents,
      Map<String, Octets> embedded,
      Duration validity)
      throws IOException, InterruptedException {
    RecordDraft draft = RecordDraft.of(ring(), content, embedded, version, Wire.MAX_CONTENT);
    signatures.laterSteps().leadTo(content);
    if (draft.remaining() > 0) {
      signatures.laterSteps().expect();
      progress(
          "this change is too large for one record: record %s and %s more have to be approved"
              .formatted(content.record().sequence(), draft.remaining()));
    }
    String name = asked.isNotLocal() ? RecordName.ordinary(ring()) : RecordName.of(ring(), draft);
    PendingRequests.Spec wish =
        signatures.ofAdminKey(name, draft.unsigned().octets(), Purposes.ADMIN, validity);
    settleCompetitors(wish, consents);
    OrderUnlocks unlocks = new OrderUnlocks(session);
    if (draft.remaining() == 0) {
      unlocks.file(content, wish, asked.note());
    }
    try {
      if (consents.toAttach().isEmpty()) {
        delivery.submit(draft.unsigned().with(signatures.obtain(wish).toByteArray()).text());
      } else {
        signatures.obtainTogether(consents.toAttach(), wish);
        delivery.awaitRecord(content.record().sequence(), draft.unsigned());
      }
    } catch (Signatures.Unsigned e) {
      if (!e.outcome().isUnfinished()) {
        unlocks.cancel();
      }
      throw e;
    } catch (ApiException e) {
      // The coordinator applies a signed record by itself, and then refuses the repeated request.
      if (!e.refused() || !delivery.isApplied(content.record().sequence(), draft.unsigned())) {
        if (e.refused()) {
          unlocks.cancel();
        }
        throw e;
      }
    }
    return draft.remaining();
  }

  /** Names or cancels this requester's open requests for other records of the same number. */
  private void settleCompetitors(PendingRequests.Spec wish, Consents consents)
      throws IOException, InterruptedException {
    if (!asked.replacesPending() && ring().policy().people().isEmpty()) {
      return;
    }
    String own = session.requests().of(wish).id().hex();
    Set<String> names = namesOfNextRecord(ring());
    for (RequestView other : session.api().requests()) {
      boolean competes =
          !other.over()
              && !other.id().equals(own)
              && other.key().equals(RingRecord.SWA)
              && names.contains(other.name())
              && other.requester().equals(session.config().requester());
      if (competes && asked.replacesPending()) {
        progress(
            "the earlier change, request %s, is %s"
                .formatted(other.id(), session.api().cancel(other.id()).state()));
      } else if (competes) {
        progress(
            "another change still waits, request %s. Whichever is approved first ends the other, whose command must then be run again; --replace-pending cancels it now"
                .formatted(other.id()));
      } else if (asked.replacesPending()
          && !other.over()
          && other.requester().equals(session.config().requester())
          && consents.isSuperseded(other)) {
        var _ = session.api().cancel(other.id());
      }
    }
  }

  /** Returns every name that a requester gives to a request for the next record. */
  static Set<String> namesOfNextRecord(Ring ring) {
    long sequence = ring.sequence() + 1;
    Set<String> names = new TreeSet<>();
    names.add(RecordName.ordinary(ring));
    names.add("renewal-" + sequence + "-of-" + ring.name());
    names.add(Renewal.resumingName(ring));
    ring.policy()
        .classes()
        .forEach(one -> names.add(LocalChange.requestName(sequence, one.name())));
    return names;
  }

  private Ring ring() {
    return session.ring();
  }

  private void progress(String line) {
    session.listener().progress(line);
  }
}
