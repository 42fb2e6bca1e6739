package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.sheets.internal.KeyNames;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The terms on which a person wants to delegate.
 *
 * @param name if present, the card must be this person's
 * @param need the number of delegates who must act together
 * @param keys empty for all but the admin key
 * @param count the number of approved requests after which it ends
 * @param plain whether a delegate signs with their own card, and not with the person's held key
 */
public record NewDelegation(
    Optional<String> name,
    List<String> to,
    int need,
    Instant until,
    List<String> keys,
    Optional<Integer> count,
    boolean plain) {
  /** An issued delegation: the id of the signed certificate, and the coordinator's view of it. */
  public record Result(String id, DelegationView view) {}

  public NewDelegation {
    if (count.filter(most -> most < 1).isPresent()) {
      throw new AdminException(
          Reason.LOCAL, "--count must be at least 1; leave it out for no limit");
    }
  }

  /** Signs and registers the certificate, once the listener has confirmed its effect. */
  public Result issue(Approver person, Listener listener) throws InterruptedException {
    if (name.filter(typed -> !typed.equals(person.name())).isPresent()) {
      throw new AdminException(
          Reason.REFUSED,
          "this is the card of %s, and only '%s' can delegate their own right: a delegate cannot pass it on"
              .formatted(person.name(), Name.printable(name.get())));
    }
    DelegationCertificate terms = draft(person);
    if (!listener.confirm(consequences(terms, person.ring()))) {
      throw new AdminException(Reason.LOCAL, RingUpdater.NOT_CONFIRMED);
    }
    // Said first, because a failed call may still have installed the delegation.
    listener.progress("to end it early: countersign card revoke-delegation " + terms.id());
    return new Result(terms.id(), person.delegating().issue(terms));
  }

  private DelegationCertificate draft(Approver person) throws InterruptedException {
    try {
      return person
          .delegating()
          .draft(plain, stripped(to), need, until, stripped(keys), count.orElse(0));
    } catch (EvidenceException e) {
      throw new AdminException(
          e.check().startsWith("delegation:") ? Reason.REFUSED : Reason.LOCAL,
          "nothing is signed: " + e.getMessage());
    }
  }

  private static List<String> stripped(List<String> names) {
    return names.stream().map(String::strip).toList();
  }

  /** Returns what the delegates can do, and the locked keys for which they can do nothing. */
  private static List<String> consequences(DelegationCertificate terms, Ring ring) {
    if (!terms.kind().equals(DelegationCertificate.PLAIN)) {
      return List.of(consequence(terms));
    }
    List<String> locked =
        Names.activeKeys(ring).stream()
            .filter(key ->
                terms.keys().isEmpty() ? !key.equals(RingRecord.SWA) : terms.keys().contains(key))
            .filter(key -> ring.policy().custody().unlock(key).equals(Custody.Storage.REQUEST))
            .toList();
    return List.of(
        consequence(terms),
        "A plain delegation unlocks nothing"
            + (locked.isEmpty()
                ? "."
                : ", so it does not count for %s. For a locked key, delegate a held card, or add a person."
                    .formatted(KeyNames.of(locked))));
  }

  private static String consequence(DelegationCertificate terms) {
    return "%s%s can approve and refuse for %s until %s, for %s%s"
        .formatted(
            terms.names().size() > 1 ? "any " + terms.need() + " of " : "",
            String.join(", ", terms.names()),
            terms.principal(),
            Instant.ofEpochSecond(terms.until()),
            terms.keys().isEmpty()
                ? "all keys except the admin key"
                : "key " + String.join(", ", terms.keys()),
            terms.count() == 0 ? "" : "; approved requests: at most " + terms.count());
  }
}
