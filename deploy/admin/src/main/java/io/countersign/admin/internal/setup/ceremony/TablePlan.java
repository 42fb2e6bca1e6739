package io.countersign.admin.internal.setup.ceremony;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.Records;
import io.countersign.deploy.ceremony.TableRun;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;

/** Chooses the plan that a table runs, so that its command can always be repeated. */
public record TablePlan(Path home, InetSocketAddress listen, Clock clock, Listener listener) {

  /**
   * Returns the plan in a file. For a ring file, that is the plan of its unfinished ceremony if
   * that can go on. Otherwise that ceremony is ended, and the plan is a new one.
   */
  public Plan of(Path file) throws IOException, InterruptedException {
    Plan fresh = PlanFile.read(file, clock);
    if (PlanFile.isOfOneCeremony(file)) {
      return fresh;
    }
    CeremonyFolder folder = CeremonyFolder.of(home, fresh.ring());
    Optional<Plan> known = folder.known().filter(plan -> !plan.addsKeys());
    if (known.isPresent() && isArchived(known.get(), folder)) {
      folder.leave(known.get().seats());
    } else if (known.isPresent()) {
      Optional<String> obstacle = obstacle(known.get(), file, folder);
      if (obstacle.isEmpty()) {
        listener.progress("resuming the unfinished ceremony of " + file);
        return known.get();
      }
      TableRun.withdraw(home, folder, listen, obstacle.get(), listener::progress, clock);
      listener.progress(
          "the earlier ceremony is ended, because %s. This is a new one, with new commands"
              .formatted(obstacle.get()));
    }
    if (Files.exists(folder.ring().path())) {
      throw new AdminException(
          Reason.LOCAL,
          "ring %s exists already, in %s: use it, or give the new ring another name"
              .formatted(fresh.ring(), folder.ring().path()));
    }
    return fresh;
  }

  /**
   * Returns true if the ceremony of this plan's ring file has ended here, and its requester has its
   * keys.
   */
  public boolean isFinished(Plan fresh) throws IOException {
    CeremonyFolder folder = CeremonyFolder.of(home, fresh.ring());
    Optional<Plan> known = folder.known().filter(plan -> !plan.addsKeys());
    if (!folder.ring().hasRequester()
        || known.filter(one -> !isArchived(one, folder)).isPresent()) {
      return false;
    }
    if (known.isPresent()) {
      folder.leave(known.get().seats());
    }
    try (Session session = Session.open(folder.ring())) {
      Ring ring = session.ring();
      return fresh.seats().stream().allMatch(seat -> ring.party(seat.name()).isPresent())
          && fresh.keys().stream().allMatch(key -> ring.key(key.name()).isPresent());
    }
  }

  /** Returns true if the table has ended, and was interrupted while it cleaned up. */
  private boolean isArchived(Plan plan, CeremonyFolder folder) {
    return Files.notExists(folder.transcript()) && Files.exists(Records.folder(home, plan));
  }

  private Optional<String> obstacle(Plan begun, Path file, CeremonyFolder folder)
      throws IOException {
    if (!PlanFile.readLike(file, begun).equals(begun)) {
      return Optional.of("the ring file has changed");
    }
    if (TableRun.isStopped(folder)) {
      return Optional.of("it was stopped");
    }
    Instant end =
        TableRun.needsCard(begun, folder)
            ? begun.access().temporaryEnd(begun)
            : Instant.ofEpochSecond(begun.notAfter());
    return clock.instant().isAfter(end) ? Optional.of("its plan has expired") : Optional.empty();
  }
}
