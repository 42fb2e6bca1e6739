package io.countersign.admin.internal.setup.ceremony;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.agent.ApproverCard;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.TableRun;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** The unlocked card of a ceremony's temporary administrator, for as long as the table needs it. */
public record AdministratorCard(Optional<ApproverCard> card) implements AutoCloseable {

  /** A card that is unlocked only if it is needed. */
  @FunctionalInterface
  public interface Source {
    /** Returns the unlocked card, or empty if none was named. */
    Optional<ApproverCard> unlock() throws IOException;
  }

  /**
   * Unlocks the card, unless the plan names none or it has signed everything already.
   *
   * @throws AdminException if it is missing or not the plan's, or the certificates that it would
   *     sign have expired
   */
  public static AdministratorCard unlock(
      Plan plan, CeremonyFolder folder, Source source, Instant now) throws IOException {
    if (!TableRun.needsCard(plan, folder)) {
      return new AdministratorCard(Optional.empty());
    }
    requireInTime(plan, now);
    Enrolment wanted = plan.access().administratorCard().orElseThrow();
    Optional<ApproverCard> given = source.unlock();
    if (given.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "the temporary administrator "
              + wanted.name()
              + " signs with a card: name it with --card");
    }
    ApproverCard card = given.get();
    if (!card.serial().equals(Ring.serial(wanted.publicKey()))) {
      card.close();
      throw new AdminException(
          Reason.REFUSED,
          "this is not the card that the plan names for its temporary administrator "
              + wanted.name()
              + ": use that card, or write a new plan");
    }
    return new AdministratorCard(Optional.of(card));
  }

  /** Refuses to begin a ceremony after the time for which its administrator was appointed. */
  static void requireInTime(Plan plan, Instant now) {
    PlanAccess access = plan.access();
    if (!access.administrator().isEmpty() && now.isAfter(access.temporaryEnd(plan))) {
      throw new AdminException(
          Reason.LOCAL,
          "the temporary certificates of this plan expired at "
              + access.temporaryEnd(plan)
              + ": abort its ceremony if one has begun, and write a new plan");
    }
  }

  public Optional<Jws.Signer> signer() {
    return card.map(one -> one::sign);
  }

  @Override
  public void close() {
    card.ifPresent(ApproverCard::close);
  }
}
