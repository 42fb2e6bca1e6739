package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Carries out each {@link Event} of a {@link Life}, a simulated history of a ring, by calling the
 * part of the simulation that is responsible for it.
 */
record Events(
    Cast cast,
    Staffing staffing,
    Keeping keeping,
    Crls crls,
    Pausing pausing,
    ForbiddenRequests forbiddenRequests,
    boolean faulty,
    Random random) {
  void happen(Event event) {
    switch (event) {
      case SIGN -> cast.requester().sign(cast.requester().document());
      case BATCH -> new BatchSigning(cast, faulty).run();
      case GRANT -> cast.requester().signUnderGrant();
      case REVOKE_CERTIFICATE -> crls.revoke();
      case ADD_PERSON -> staffing.addPerson();
      case REVOKE_PERSON -> staffing.revokePerson();
      case REPLACE_CARDS -> staffing.replaceCards();
      case EXPIRE_CARDS -> staffing.expireCards();
      case ADD_ROLE -> staffing.addRole();
      case CHANGE_ROLE -> staffing.changeRole();
      case DELEGATE -> staffing.delegate();
      case END_DELEGATION -> staffing.endDelegation();
      case REPLACE_NODE -> staffing.replaceNode();
      case LOCK -> keeping.lock();
      case REFRESH -> keeping.refresh();
      case SCHEDULE -> keeping.schedule();
      case ADD_DEVICE -> keeping.addDevice();
      case REPLACE_DEVICE -> keeping.replaceDevice();
      case REMOVE_DEVICE -> keeping.removeDevice();
      case CANCEL -> keeping.cancel();
      case LOSE_DEVICE -> keeping.loseDevice();
      case BACK_UP -> keeping.backUp();
      case RESTORE -> keeping.restore();
      case ROLL_BACK -> keeping.rollBack();
      case STRAND_LOCK -> strand(1, () -> {});
      case STRAND_ALL_LOCKS -> strand(cast.machines().alive().size(), () -> {});
      case STRAND_LOCK_AND_LOSE_DEVICE ->
          strand(1, () -> keeping.lose(cast.machines().alive().get(1)));
      case ROLL_BACK_OVER_REFRESH -> keeping.rollBackOverRefresh();
      case LOSE_CUSTODIAN -> {
        keeping.backUp();
        staffing.revokePerson();
      }
      case REPLACE_BACKED_UP -> {
        keeping.backUp();
        keeping.replaceDevice();
      }
      case PAUSE -> pausing.pause();
      case RESUME -> pausing.resume();
      case PROTECT ->
          cast.require(keeping::protect, () -> "cannot be set up: " + cast.requester().lastState());
      case OVERSTEP -> forbiddenRequests.tryAll();
      case SEVERAL_TROUBLES -> severalTroubles();
      case COMMIT_TWICE -> commitTwice();
      case WITHHOLD_RECORD -> withholdRecord();
      case FORGET_REVOCATION -> crls.revokeAndForget();
    }
  }

  /** Causes two or three failures in a row, with no repair in between. */
  private void severalTroubles() {
    keeping.repairLosses();
    List<Runnable> troubles =
        new ArrayList<>(
            List.of(
                staffing::revokePerson,
                pausing::pause,
                () -> keeping.refresh(Client.KEY),
                keeping::loseOrRestore));
    for (int count = 2 + random.nextInt(2); troubles.size() > count; ) {
      troubles.remove(random.nextInt(troubles.size()));
    }
    for (Runnable trouble : troubles) {
      if (cast.administrator().forfeited().isEmpty()) {
        trouble.run();
      }
    }
  }

  /**
   * Locks the document key's shares, and then outdates the cards that open them on this many
   * devices.
   */
  private void strand(int locks, Runnable meanwhile) {
    keeping.lock(Client.KEY, Custody.Storage.REQUEST);
    staffing.outdateLocks(cast.machines().alive().subList(0, locks), meanwhile);
  }

  /**
   * Lets the hostile coordinator stall a refresh of shares, and then try to get two different
   * commits of it signed.
   */
  private void commitTwice() {
    cast.impostor().stallResharing(true);
    if (keeping.refresh(Client.KEY)) {
      cast.requester().unlock(Client.KEY);
      cast.impostor().commitTwice(Client.KEY);
    }
    cast.impostor().stallResharing(false);
  }

  /** The hostile coordinator has a record signed and keeps it, perhaps until the cards expire. */
  private void withholdRecord() {
    if (!cast.administrator().renew()) {
      return;
    }
    Ring ring = cast.machines().ring();
    Optional<Client.Order> order =
        cast.administrator().draft("changes a title", ring, this::retitle);
    if (order.isEmpty()) {
      return;
    }
    Errand errand = cast.requester().errand(order.get());
    List<String> approvals = cast.people().approveAside(errand);
    cast.impostor().sign(errand, approvals, cast.impostor().holders(RingRecord.SWA));
    cast.administrator().remember(ring.sequence() + 1, order.get());
    if (random.nextBoolean()) {
      staffing.expireCards();
    }
  }

  /** Returns a change that is harmless, and no renewal. */
  RingChange retitle(Ring ring) {
    AccessPolicy.Person person = ring.policy().person(cast.people().humans().get(0)).orElseThrow();
    var retitled =
        new AccessPolicy.Person(
            person.name(),
            "Since record " + ring.sequence(),
            person.agentClass(),
            person.enrolment());
    return RingChange.of(ring).policy(policy -> policy.with(retitled));
  }
}
