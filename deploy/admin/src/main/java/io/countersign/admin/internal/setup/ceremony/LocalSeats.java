package io.countersign.admin.internal.setup.ceremony;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.deploy.ceremony.BroughtKeys;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.DealingProcess;
import io.countersign.deploy.ceremony.SeatProcess;
import io.countersign.deploy.ceremony.internal.SeatFolders;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The parties of a ceremony that one process acts as. */
public record LocalSeats(Plan plan, List<Plan.Seat> seats, FirstToken token) {
  /** Returns the parties with these names, all of which the plan must have. */
  public static LocalSeats named(Plan plan, List<String> names) {
    return new LocalSeats(
        plan, names.stream().map(name -> seat(plan, name)).toList(), FirstToken.NONE);
  }

  /**
   * Returns these parties with a token for their new keys, which at least one must be able to use.
   */
  public LocalSeats under(FirstToken chosen) {
    chosen.requireUse(plan.addsKeys() ? List.of() : seats.stream().map(Plan.Seat::kind).toList());
    return new LocalSeats(plan, seats, chosen);
  }

  /** Gives the token to each party that has no keys yet. */
  void enrol(CeremonyFolder folder) throws IOException {
    for (Plan.Seat seat : seats) {
      Optional<Path> made =
          Stream.of(
                  folder.ring().node(seat.name()).path(),
                  SeatFolders.staging(folder.path(), seat.name()))
              .filter(Files::exists)
              .findFirst();
      if (made.isPresent()) {
        token.requireProtected(made.get(), seat.name(), seat.kind());
      } else {
        token.enrol(SeatFolders.working(folder.path(), seat.name()), seat.name(), seat.kind());
      }
    }
  }

  private static Plan.Seat seat(Plan plan, String name) {
    return plan.seat(name)
        .orElseThrow(() ->
            new AdminException(
                Reason.LOCAL,
                "the plan has no party '"
                    + name
                    + "'; it has "
                    + plan.seats().stream().map(Plan.Seat::name).toList()));
  }

  /** Returns true unless a party is a requester, or the caller's own home has this ring already. */
  public boolean belongsToService(Path ownHome) {
    RingFolder own = RingFolder.of(ownHome, plan.ring());
    return seats.stream().noneMatch(seat -> seat.kind() == Role.REQUESTER)
        && Files.notExists(own.nodes())
        && Files.notExists(own.ceremony());
  }

  /** Returns the nodes that the ceremony installs for these parties. */
  public List<String> nodes() {
    return plan.addsKeys()
        ? List.of()
        : seats.stream()
            .filter(seat -> seat.kind() != Role.REQUESTER)
            .map(Plan.Seat::name)
            .toList();
  }

  /** Refuses an expired plan, unless its ceremony has begun here. */
  public void requireInTime(Path home, Clock clock) throws IOException {
    if (CeremonyFolder.of(home, plan.ring()).known().isEmpty()) {
      AdministratorCard.requireInTime(plan, clock.instant());
    }
  }

  /** Refuses nodes whose systemd units something else has. */
  public void requireFreeUnits(Path home) throws IOException {
    Optional<SystemPlace> system = SystemPlace.forHome(home);
    if (system.isPresent()) {
      for (String node : nodes()) {
        system.get().requireFree(plan.ring(), node);
      }
    }
  }

  /**
   * Takes part until the ceremony ends, and returns the fault that stopped it, if any.
   *
   * @param made a directory of manufacturer-certified keys for the parties
   * @param table the relay's address, as HOST:PORT
   */
  public Optional<Fault> run(
      Path home,
      Optional<Path> made,
      String table,
      Ceremonies.PersonSource person,
      Clock clock,
      Listener listener)
      throws IOException, InterruptedException {
    CeremonyFolder folder = CeremonyFolder.of(home, plan.ring());
    requireFreeUnits(home);
    if (plan.addsKeys() && folder.makeWayFor(plan)) {
      listener.progress("destroyed what an earlier, unfinished ceremony of this ring left here");
    }
    folder.begin(plan);
    enrol(folder);
    if (made.isPresent()) {
      new BroughtKeys(made.get()).give(folder, plan, seats);
    }
    try (SeatProcess process =
        new SeatProcess(
            plan,
            folder,
            person.open(),
            new DealingProcess(home, plan.ring()),
            listener::progress,
            clock)) {
      return process.run(seats, Endpoint.parse(table));
    }
  }
}
