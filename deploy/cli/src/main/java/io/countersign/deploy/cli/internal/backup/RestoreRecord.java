package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.RefreshChoice;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.change.ChangeResult;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.device.Follower;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.RecordName;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the steps of the record that lists restores, and refreshes their shares. */
final class RestoreRecord {
  private static final Duration START = Duration.ofSeconds(90);
  private static final Duration POLL = Duration.ofSeconds(1);

  @Mixin private ChangeOptions change = new ChangeOptions();

  @Option(
      names = "--no-refresh",
      description = "Keep the shares, and with them the other devices' backups.")
  private boolean noRefresh;

  ChangeOptions change() {
    return change;
  }

  /** Waits for the restored devices, and has the record signed. Returns the exit code. */
  int sign(RingOptions options, List<Ticket> tickets) throws IOException, InterruptedException {
    List<String> up = awaitDevices(options.existing(), tickets);
    try (RingUpdater updater = change.open(options)) {
      List<Ticket> open =
          tickets.stream()
              .filter(ticket -> !ticket.isListed(updater.ring()))
              .sorted(Comparator.comparing(Ticket::text))
              .toList();
      List<String> refreshed = keysToRefresh(updater.session(), open, up);
      updater.report("restored", tickets.stream().map(Ticket::text).toList());
      updater.report("refreshing", refreshed);
      if (!noRefresh) {
        updater.whenActive(() -> followRefresh(updater, tickets, refreshed));
      }
      ChangeResult result =
          updater.apply(
              ring -> {
                RingChange listed = RingChange.of(ring);
                open.forEach(
                    ticket ->
                        listed.custody(
                            custody ->
                                custody.with(
                                    new Custody.Restore(
                                        ticket.id(), ticket.party(), ticket.copy()))));
                refreshed.forEach(listed::refresh);
                return listed;
              },
              tickets.stream()
                  .map(Ticket::party)
                  .collect(Collectors.joining(", ", "restored ", "")));
      if (result.outcome().isUnfinished()) {
        Console.say(next(tickets));
      }
      return options.report(result);
    }
  }

  /** A request that waits keeps its keys, whichever devices have started or stopped since. */
  private List<String> keysToRefresh(Session session, List<Ticket> open, List<String> up)
      throws IOException, InterruptedException {
    if (open.isEmpty()) {
      return List.of();
    }
    RefreshChoice choice =
        new RefreshChoice(session.keys().records().path(), session.ring().hash(), open);
    Optional<List<String>> earlier = noRefresh ? Optional.empty() : choice.read();
    if (earlier.isPresent() && hasOpenChange(session)) {
      Console.say(
          "continuing the waiting request, which refreshes %s; if a device was lost or restored since, cancel it and repeat this command"
              .formatted(earlier.get().isEmpty() ? "no key" : String.join(", ", earlier.get())));
      return earlier.get();
    }
    List<String> keys = noRefresh ? List.of() : refreshable(session.ring(), open, up);
    choice.write(keys);
    return keys;
  }

  private static boolean hasOpenChange(Session session) throws InterruptedException {
    return session.api().requests().stream()
        .anyMatch(
            request ->
                !request.over()
                    && request.key().equals(RingRecord.SWA)
                    && request.name().equals(RecordName.ordinary(session.ring()))
                    && request.requester().equals(session.config().requester()));
  }

  /**
   * A lost disk's shares are valid until the refresh is committed, and locked keys wait for people.
   * A repeated command finds the orders in the record.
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
    if (!keys.isEmpty()) {
      Console.say(
          "the refresh makes all backups of key %s stale: make new ones when it is done"
              .formatted(String.join(", ", keys)));
      Follower.follow(updater, keys);
    }
  }

  static String next(List<Ticket> tickets) {
    return tickets.stream()
        .map(Ticket::text)
        .collect(
            Collectors.joining(
                " ", "to finish, run where a requester is: countersign restore confirm ", ""));
  }

  /** Returns the devices that are up. Nodes that were just restored need some time to start. */
  private static List<String> awaitDevices(RingFolder folder, List<Ticket> tickets)
      throws InterruptedException {
    long deadline = System.nanoTime() + START.toNanos();
    try (Session session = Session.open(folder)) {
      List<String> devices =
          session.ring().inForce(Role.DEVICE).stream()
              .map(Ring.Party::name)
              .filter(
                  name ->
                      tickets.stream()
                          .anyMatch(
                              one -> one.party().equals(name) && !one.isListed(session.ring())))
              .toList();
      while (true) {
        try {
          return Originals.await(
              session,
              Set.of("up"),
              Duration.ofNanos(deadline - System.nanoTime()),
              up -> up.containsAll(devices));
        } catch (ApiException e) {
          if (!e.transientFailure() || System.nanoTime() - deadline > 0) {
            Console.say(next(tickets));
            throw e;
          }
          Thread.sleep(POLL.toMillis());
        }
      }
    }
  }

  /**
   * Returns the keys of the restored devices whose holders are all up. Refreshing another would
   * make the backup of a device that is still lost useless.
   */
  private static List<String> refreshable(Ring ring, List<Ticket> tickets, List<String> up) {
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
          Console.say(
              "key %s is not refreshed while %s is down: run 'countersign admin refresh %s' later"
                  .formatted(key.name(), String.join(", ", down), key.name()));
        }
      }
    }
    return keys;
  }
}
