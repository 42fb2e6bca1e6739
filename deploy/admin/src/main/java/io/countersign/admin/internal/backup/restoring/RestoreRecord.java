package io.countersign.admin.internal.backup.restoring;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.Backups;
import io.countersign.admin.internal.backup.ReceiptExchange;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.ChangeSettings;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.reshare.Follower;
import io.countersign.admin.internal.session.Proposer;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.facts.BoundDevices;
import io.countersign.client.internal.Deadline;
import io.countersign.coordinator.CustodyView;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.internal.record.RecordName;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Proposes the configuration record that confirms restores, by listing their {@link Ticket}s. That
 * record also orders a refresh of the restored key shares.
 */
public final class RestoreRecord {
  private static final Duration START = Duration.ofSeconds(90);
  private static final Duration POLL = Duration.ofSeconds(1);

  /**
   * The wait for a device that seems down. A few missed probes must not cancel the refresh, which
   * would leave a lost disk's shares valid.
   */
  private static final Duration BRIEF_OUTAGE = Duration.ofSeconds(15);

  private static final Set<String> UP = Set.of("up");

  private RestoreRecord() {}

  /** Waits for the restored devices, and has the record signed. */
  public static ChangeResult sign(
      RingFolder folder,
      ChangeSettings settings,
      Listener listener,
      List<Ticket> tickets,
      boolean refresh)
      throws IOException, InterruptedException {
    List<String> up = awaitDevices(folder, settings.proposer(), tickets, refresh, listener);
    try (RingUpdater updater = RingUpdater.open(folder, settings, listener)) {
      List<Ticket> open =
          tickets.stream()
              .filter(ticket -> !ticket.isListed(updater.ring()))
              .sorted(Comparator.comparing(Ticket::text))
              .toList();
      if (!open.isEmpty()) {
        requireSignable(updater.session().api().custody());
      }
      Map<String, String> unsaved =
          refresh && !open.isEmpty() ? unsaved(folder, updater.session()) : Map.of();
      List<String> refreshed = keysToRefresh(updater.session(), open, up, unsaved, refresh);
      if (!refreshed.isEmpty()) {
        listener.progress(
            "The refresh of key %s cannot be undone, and outdates every present backup of its shares; --no-refresh leaves it out."
                .formatted(String.join(", ", refreshed)));
        if (!ContinuityKeys.areUsed(updater.ring())) {
          listener.progress(
              "In this ring, new shares leave a stolen copy of a device useful: afterwards, run 'countersign ring upgrade' and 'countersign key refresh --all'.");
        }
      }
      updater.report("restored", tickets.stream().map(Ticket::text).toList());
      updater.report("refreshing", refreshed);
      if (refresh) {
        updater.whenActive(() -> followRefresh(updater, tickets, refreshed));
        updater.laterSteps().neededOnlyIf(false);
      }
      ChangeResult result =
          updater.apply(
              ring -> listing(ring, open, refreshed),
              tickets.stream()
                  .map(Ticket::party)
                  .collect(Collectors.joining(", ", "restored ", "")));
      if (result.outcome().isUnfinished()) {
        listener.progress(next(tickets, refresh));
      }
      return result;
    }
  }

  /**
   * Throws, with advice, if too few devices could sign the record. This spares people a useless
   * approval.
   */
  private static void requireSignable(CustodyView custody) {
    for (CustodyView.Order order : custody.orders()) {
      if (!BoundDevices.in(order.waitingFor()).isEmpty()) {
        throw new AdminException(
            Reason.CANNOT_SUCCEED,
            SafeText.line(
                "the resharing of key %s stands still, %s".formatted(order.key(), order.text())));
      }
    }
  }

  /** Returns the change that lists restores, and refreshes keys. */
  public static RingChange listing(Ring ring, List<Ticket> tickets, List<String> refreshed) {
    RingChange listed = RingChange.of(ring);
    for (Ticket ticket : tickets) {
      var restore = new Custody.Restore(ticket.id(), ticket.party(), ticket.copy());
      listed.custody(custody -> HotStandbys.withRestore(custody, restore));
    }
    refreshed.forEach(listed::refresh);
    return listed;
  }

  /**
   * Returns the keys to refresh. A request that already waits for approval keeps its keys,
   * whichever devices have started or stopped since.
   */
  private static List<String> keysToRefresh(
      Session session,
      List<Ticket> open,
      List<String> up,
      Map<String, String> unsaved,
      boolean refresh)
      throws IOException, InterruptedException {
    if (open.isEmpty()) {
      return List.of();
    }
    RefreshChoice choice =
        new RefreshChoice(session.keys().records().path(), session.ring().hash(), open);
    Optional<List<String>> earlier = refresh ? choice.read() : Optional.empty();
    if (earlier.isPresent() && hasOpenChange(session)) {
      session
          .listener()
          .progress(
              "continuing the waiting request, which refreshes %s; if a device was lost or restored since, cancel it and repeat this command"
                  .formatted(
                      earlier.get().isEmpty() ? "no key" : String.join(", ", earlier.get())));
      if (!withBackups(session.ring(), earlier.get(), unsaved, Listener.SILENT)
          .equals(earlier.get())) {
        session
            .listener()
            .progress(
                "WARNING: cancel it, because the new shares could get no backup: "
                    + String.join(", ", unsaved.values()));
      }
      return earlier.get();
    }
    List<String> keys =
        refresh
            ? withBackups(
                session.ring(),
                refreshable(session.ring(), open, up, session.listener()),
                unsaved,
                session.listener())
            : List.of();
    choice.write(keys);
    return keys;
  }

  /** Returns the devices that could not back up a new share, each with the reason. */
  private static Map<String, String> unsaved(RingFolder folder, Session session)
      throws InterruptedException {
    Ring ring = session.ring();
    CopyReceipts receipts = new ReceiptExchange(folder, ring).exchange(session.api());
    Map<String, String> reasons = new TreeMap<>();
    for (Ring.Party device : ring.inForce(Role.DEVICE)) {
      if (receipts.report(ring, device.name()).storeFails()) {
        reasons.put(device.name(), "the store of " + device.name() + " fails");
      }
    }
    for (DeviceToken token : session.api().signs().deviceTokens()) {
      if (token.problem().filter(problem -> problem != TokenProblem.SLOW).isPresent()) {
        reasons.put(token.device(), "the token of " + Name.printable(token.device()) + " fails");
      }
    }
    return reasons;
  }

  /** Returns the keys that none of the unsaved devices holds, and reports the others. */
  static List<String> withBackups(
      Ring ring, List<String> keys, Map<String, String> unsaved, Listener listener) {
    List<String> safe = new ArrayList<>();
    for (String key : keys) {
      unsaved.entrySet().stream()
          .filter(device -> ring.key(key).orElseThrow().indexOf(device.getKey()).isPresent())
          .findFirst()
          .ifPresentOrElse(
              device ->
                  listener.progress(
                      "key %1$s is not refreshed while %2$s, so a lost disk's share stays valid: run 'countersign key refresh %1$s' later"
                          .formatted(key, device.getValue())),
              () -> safe.add(key));
    }
    return safe;
  }

  private static boolean hasOpenChange(Session session) throws InterruptedException {
    return session.api().requests().stream()
        .anyMatch(request ->
            !request.over()
                && request.key().equals(RingRecord.SWA)
                && request.name().equals(RecordName.ordinary(session.ring()))
                && request.requester().equals(session.config().requester()));
  }

  /**
   * Follows the refresh, because a lost disk's shares are valid until it is committed, and locked
   * keys wait for their approvers. A repeated command finds the orders in the record.
   */
  private static void followRefresh(RingUpdater updater, List<Ticket> tickets, List<String> ordered)
      throws IOException, InterruptedException {
    Ring ring = updater.ring();
    List<String> keys =
        tickets.stream()
            .flatMap(ticket -> ring.keysOf(ticket.party()).stream())
            .map(Ring.KeySet::name)
            .filter(
                key -> ordered.contains(key) || ring.policy().custody().reshare(key).isPresent())
            .distinct()
            .toList();
    List<String> renewing =
        tickets.stream()
            .map(Ticket::party)
            .filter(node -> RenewingBackups.of(ring, node).isPresent())
            .toList();
    if (!renewing.isEmpty()) {
      updater.progress(Backups.renewalAdvice(ring, renewing));
    }
    if (!keys.isEmpty()) {
      if (renewing.isEmpty()) {
        updater.progress(
            "the refresh makes all backups of key %s stale: make new ones when it is done"
                .formatted(String.join(", ", keys)));
      }
      Follower.follow(updater, keys);
    }
  }

  /** Returns the step that finishes these restores. */
  public static String next(List<Ticket> tickets, boolean refresh) {
    return tickets.stream()
        .sorted(Comparator.comparing(Ticket::party))
        .map(Ticket::text)
        .collect(
            Collectors.joining(
                " ",
                "to finish, run where a requester is: countersign backup restore confirm ",
                refresh ? "" : " --no-refresh"));
  }

  /** Returns the devices that are up. Nodes that were just restored need some time to start. */
  private static List<String> awaitDevices(
      RingFolder folder,
      Optional<Proposer> proposer,
      List<Ticket> tickets,
      boolean refresh,
      Listener listener)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(START);
    try (Session session =
        proposer.isPresent() ? Session.of(proposer.get(), listener) : Session.open(folder)) {
      List<String> devices =
          session.ring().inForce(Role.DEVICE).stream()
              .map(Ring.Party::name)
              .filter(name ->
                  tickets.stream()
                      .anyMatch(one -> one.party().equals(name) && !one.isListed(session.ring())))
              .toList();
      while (true) {
        try {
          List<String> up = Originals.await(session, UP, deadline, now -> now.containsAll(devices));
          List<String> holders = holdersBeside(session.ring(), devices);
          return refresh && !up.containsAll(holders)
              ? Originals.await(
                  session, UP, Deadline.after(BRIEF_OUTAGE), now -> now.containsAll(holders))
              : up;
        } catch (ApiException e) {
          if (!e.transientFailure() || !deadline.pause(POLL)) {
            listener.progress(next(tickets, refresh));
            throw e;
          }
        }
      }
    }
  }

  /** Returns the unrevoked holders of these devices' keys. */
  static List<String> holdersBeside(Ring ring, List<String> devices) {
    return devices.stream()
        .flatMap(device -> ring.keysOf(device).stream())
        .filter(key -> !key.deleted())
        .flatMap(key -> key.record().devices().stream())
        .map(KeyRecord.Device::name)
        .filter(holder -> !ring.revokes(holder))
        .distinct()
        .toList();
  }

  /**
   * Returns the keys of the restored devices whose holders are all up. Refreshing another would
   * make the backup of a device that is still lost useless.
   */
  public static List<String> refreshable(
      Ring ring, List<Ticket> tickets, List<String> up, Listener listener) {
    List<String> keys = new ArrayList<>();
    for (Ring.KeySet key : ring.keys()) {
      if (!key.deleted()
          && tickets.stream().anyMatch(ticket -> key.indexOf(ticket.party()).isPresent())
          && ring.policy().custody().reshare(key.name()).isEmpty()
          && key.sharing(SigningMode.PARALLEL).isPresent()) {
        List<String> down =
            key.record().devices().stream()
                .map(KeyRecord.Device::name)
                .filter(device -> !ring.revokes(device) && !up.contains(device))
                .toList();
        if (down.isEmpty()) {
          keys.add(key.name());
        } else {
          listener.progress(
              "key %s is not refreshed while %s is down: run 'countersign key refresh %s' later"
                  .formatted(key.name(), String.join(", ", down), key.name()));
        }
      }
    }
    return keys;
  }
}
