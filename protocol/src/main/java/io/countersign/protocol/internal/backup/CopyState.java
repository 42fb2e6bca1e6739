package io.countersign.protocol.internal.backup;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.internal.unlock.Keepers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Whether a copy could still be restored, according to a record. It is the JSON of {@code backup
 * list}.
 *
 * @param state one of the constants; partly stale means that only some keys are affected
 * @param reason why it is not current, what the record cannot tell of it, or empty
 * @param formerCards the custodians whose card was replaced or revoked since. It may be lost
 */
public record CopyState(
    String id,
    String party,
    String kind,
    int need,
    List<String> custodians,
    String state,
    String reason,
    List<String> formerCards) {
  public static final String CURRENT = "current";
  public static final String PARTLY_STALE = "partly-stale";
  public static final String UNCONFIRMED = "unconfirmed";
  public static final String UNOPENABLE = "unopenable";
  public static final String STALE = "stale";
  public static final String REVOKED = "revoked";

  /** By enrolment. One assessment asks for each custodian's key hundreds of times. */
  private static final Memo<String, String> AGREEMENT_KEYS =
      new Memo<>(64, text -> Enrolment.verified(text).agreementKey());

  /** Returns true if it has the party's present keys and shares. */
  public boolean current() {
    return state.equals(CURRENT);
  }

  /** Returns true if it is current, and enough cards in force open it. */
  public boolean restorable() {
    return current() && custodians.size() - formerCards.size() >= need;
  }

  /**
   * Returns true for a backup that its node renews. Only receipts tell whether a file is current.
   */
  public boolean renews() {
    return id.startsWith(RenewingBackups.ID_PREFIX);
  }

  /** Returns true if a new copy would be no better. */
  public boolean whole() {
    return current() && formerCards.isEmpty();
  }

  /** Returns this copy in a state that the record cannot tell. */
  public CopyState with(String found, String why) {
    return new CopyState(id, party, kind, need, custodians, found, why, formerCards);
  }

  /**
   * Returns this copy as unopenable if too few of its cards are in force. A restore does not ask
   * this, because a former card may still exist.
   */
  public CopyState byCards() {
    return current() && !restorable()
        ? with(UNOPENABLE, cardsLeft() + ", and it needs " + need)
        : this;
  }

  private String cardsLeft() {
    return "%s a former card of %s: only %d of its cards are in force"
        .formatted(
            renews() ? "approved for" : "sealed to",
            String.join(", ", formerCards),
            custodians.size() - formerCards.size());
  }

  /** Returns the state with its reason. */
  public String text() {
    if (!current()) {
      return state + ": " + reason;
    }
    return whole()
        ? state + (reason.isEmpty() ? "" : ", but " + reason)
        : "current, but " + cardsLeft();
  }

  /** Returns all copies that can have a file, oldest first. */
  public static List<CopyState> all(Ring ring) {
    return ring.policy().custody().copies().stream()
        .filter(copy -> hasFiles(ring, copy.party()))
        .map(copy -> of(ring, copy))
        .toList();
  }

  /** Returns the best backup and the best standby of each unrevoked party that has any. */
  public static List<CopyState> best(Ring ring) {
    return best(all(ring));
  }

  /** Returns false for a requester for CI jobs, which has no directory and no private key. */
  public static boolean hasFiles(Ring ring, String party) {
    return ring.policy().requester(party).filter(one -> one.oidc() != null).isEmpty();
  }

  /** As {@link #best(Ring)}, among copies that are given oldest first. */
  public static List<CopyState> best(List<CopyState> copies) {
    Map<List<String>, CopyState> best = new LinkedHashMap<>();
    for (CopyState copy : copies) {
      if (!copy.state.equals(REVOKED)) {
        best.merge(
            List.of(copy.party, copy.kind),
            copy,
            (earlier, later) -> earlier.rank() > later.rank() ? earlier : later);
      }
    }
    return List.copyOf(best.values());
  }

  private int rank() {
    return whole() ? 2 : restorable() ? 1 : 0;
  }

  public static CopyState of(Ring ring, Custody.Copy copy) {
    Ring.Party party = ring.party(copy.party()).orElseThrow();
    List<String> usable = usableKeys(ring, copy).stream().map(Ring.KeySet::name).toList();
    List<String> lacking =
        ring.keysOf(party.name()).stream()
            .map(Ring.KeySet::name)
            .filter(key -> !usable.contains(key))
            .toList();
    String state = CURRENT;
    String reason = "";
    if (party.revoked()) {
      state = REVOKED;
      reason = party.name() + " is revoked";
    } else if (HotStandbys.isHot(copy)) {
      reason = "only its own machine can confirm that";
    } else if (RenewingBackups.renews(copy)) {
      if (!RenewingBackups.of(ring, copy.party()).equals(Optional.of(copy))) {
        state = STALE;
        reason = "the backup of " + party.name() + " is now renewed for other custodians";
      }
    } else if (Stream.concat(Stream.of(party.tls()), party.formerTls().stream())
        .noneMatch(tls -> CopyEntries.id(copy, party, tls).equals(copy.id()))) {
      state = STALE;
      reason = party.name() + " has a new identity or TLS key";
    } else if (!lacking.isEmpty()) {
      state = usable.isEmpty() ? STALE : PARTLY_STALE;
      reason = whyLacking(ring, copy, lacking);
    } else if (party.role() == Role.SERVICE) {
      reason = "it may lack keys of the service's store: see 'countersign service status'";
    }
    return new CopyState(
        copy.id(),
        copy.party(),
        RenewingBackups.renews(copy) ? Custody.Copy.BACKUP : copy.kind(),
        copy.need(),
        copy.custodians().stream().map(Custody.Custodian::name).toList(),
        state,
        reason,
        copy.custodians().stream()
            .filter(one -> hasLeft(ring, one))
            .map(Custody.Custodian::name)
            .toList());
  }

  private static String whyLacking(Ring ring, Custody.Copy copy, List<String> keys) {
    List<String> reasons = new ArrayList<>();
    List<String> refreshed = new ArrayList<>();
    keys.forEach(
        key -> lockedOut(ring, copy, key).ifPresentOrElse(reasons::add, () -> refreshed.add(key)));
    if (!refreshed.isEmpty()) {
      reasons.add(
          "the shares of key " + String.join(", ", refreshed) + " were refreshed or added since");
    }
    return String.join(", and ", reasons);
  }

  /** The record knows nothing of the cards of custodians who are not approvers. */
  static boolean hasLeft(Ring ring, Custody.Custodian custodian) {
    return ring.agent(custodian.name()).filter(ring::revokes).isPresent()
        || ring.policy()
            .person(custodian.name())
            .map(person -> AGREEMENT_KEYS.of(person.enrolment()))
            .filter(key -> !key.equalsIgnoreCase(custodian.agreement()))
            .isPresent();
  }

  /** Returns the party's keys of which a copy has the present shares, in a form that opens. */
  public static List<Ring.KeySet> usableKeys(Ring ring, Custody.Copy copy) {
    return ring.keysOf(copy.party()).stream()
        .filter(key ->
            RenewingBackups.follows(copy)
                || copy.keyIds().containsAll(key.record().families().values()))
        .filter(key -> lockedOut(ring, copy, key.name()).isEmpty())
        .toList();
  }

  /** Returns the reason why the cards in force cannot open a copy's share of a key, if so. */
  private static Optional<String> lockedOut(Ring ring, Custody.Copy copy, String key) {
    for (Custody.Lock lock : copy.locks()) {
      if (lock.key().equals(key)) {
        List<String> inForce = CopyEntries.lock(key, Keepers.of(ring, key, copy.party())).cards();
        long left = lock.cards().stream().filter(inForce::contains).count();
        if (left < lock.need()) {
          return Optional.of(
              "its lock of key %s needs %d cards, and has only %d still in force"
                  .formatted(key, lock.need(), left));
        }
      }
    }
    return Optional.empty();
  }
}
