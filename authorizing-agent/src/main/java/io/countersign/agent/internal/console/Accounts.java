package io.countersign.agent.internal.console;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogUnwritable;
import java.util.List;
import java.util.Optional;

/**
 * The accounts as the audit log, the operator and the record leave them. A change is staged, logged
 * and then committed, so a crash loses nothing that was logged, and a file that is older than the
 * log is never used.
 */
final class Accounts {
  private final KeyStoreService.Parts parts;
  private final ConsoleFolder folder;
  private boolean halted;

  Accounts(KeyStoreService.Parts parts) {
    this.parts = parts;
    this.folder = parts.folder();
  }

  /**
   * Returns the account of any name, after applying what the operator and the record have decided.
   */
  Optional<Account> find(String name) {
    if (!Name.isValid(name)) {
      return Optional.empty();
    }
    if (folder.isMarked(name)) {
      erase(name, "by the node's operator");
    }
    return current(name).map(this::applyConsent).flatMap(this::applyRecord);
  }

  private Optional<Account> current(String name) {
    Optional<Account> stored = folder.account(name);
    Optional<ConsoleHistory.Event> logged = parts.history().latest(name);
    long revision = revision(name);
    if (logged.isEmpty() || stored.filter(one -> one.revision() > revision).isPresent()) {
      return stored;
    }
    if (logged.get().kind() == ConsoleHistory.Kind.ERASED) {
      folder.eraseAccount(name);
      return Optional.empty();
    }
    return stored.filter(one -> one.revision() == revision).or(() -> recover(name, revision));
  }

  private Optional<Account> recover(String name, long revision) {
    Optional<Account> staged = folder.staged(name).filter(one -> one.revision() == revision);
    staged.ifPresent(one -> folder.commit(name));
    return staged;
  }

  private Account applyConsent(Account account) {
    Optional<String> bundle = folder.released(account);
    if (bundle.isEmpty()) {
      return account;
    }
    Account released =
        account.consented()
            ? account
            : save(
                account.with(account.key().with(bundle.get()), List.of()),
                ConsoleHistory.Kind.CONSENTED,
                "");
    folder.eraseConsent(account.name());
    return released;
  }

  private Optional<Account> applyRecord(Account stored) {
    Ring ring = parts.ring().snapshot();
    Account account =
        stored.next().stream()
            .filter(next -> ring.hasListed(next.publicKey()))
            .findFirst()
            .map(next -> replaceKey(stored, next))
            .orElse(stored);
    boolean inForce =
        ring.agent(account.name())
            .filter(agent -> agent.serial().equals(account.key().serial()) && !agent.revoked())
            .isPresent();
    if (inForce || !ring.hasListed(account.key().publicKey())) {
      return Optional.of(account);
    }
    folder.archive(account, parts.clock().instant());
    erase(account.name(), "a record revoked or replaced the card");
    return Optional.empty();
  }

  /** Archives the current enrolment, and makes another key pair the current one. */
  Account replaceKey(Account account, Account.Key next) {
    folder.archive(account, parts.clock().instant());
    return save(
        account.with(next, List.of()),
        ConsoleHistory.Kind.CHANGED,
        "key pair replaces " + account.key().serial());
  }

  /** Returns true if no record has listed an approver's key yet. */
  boolean isWaiting(Account account) {
    return !account.isViewer() && !parts.ring().hasListed(account.key().publicKey());
  }

  /** Returns the reason why this node must not serve an account now, if there is one. */
  Optional<Refusal> objection(Account account) {
    Ring ring = parts.ring().snapshot();
    if (!account.consented()) {
      return Optional.of(
          new Refusal(
              Refusal.Code.CONSENT,
              "Your enrolment is not released yet. Tell your consent phrase to the person who invited you."));
    }
    if (folder.isSuspended(account.name())) {
      return Optional.of(
          new Refusal(
              Refusal.Code.CONSENT,
              "This console was restored from a backup. Ask its operator to release your account again."));
    }
    boolean listed = ring.hasListed(account.key().publicKey());
    if (ring.revokes(parts.node())
        || (listed && !ring.servedAt(parts.node()).contains(account.name()))) {
      return Optional.of(
          new Refusal(
              Refusal.Code.RECORD,
              "Record %d does not let %s serve your key. Ask an administrator of the ring."
                  .formatted(ring.sequence(), parts.node())));
    }
    return Optional.empty();
  }

  Account save(Account changed, ConsoleHistory.Kind kind, String detail) {
    Account next = changed.at(Math.max(changed.revision(), revision(changed.name())) + 1);
    folder.stage(next);
    audit(
        new ConsoleHistory.Event(kind, next.name(), next.key().serial(), next.revision(), detail)
            .entry());
    folder.commit(next.name());
    return next;
  }

  private void erase(String name, String reason) {
    Optional<ConsoleHistory.Event> logged = parts.history().latest(name);
    if (logged.filter(event -> event.kind() == ConsoleHistory.Kind.ERASED).isEmpty()) {
      String serial = logged.map(ConsoleHistory.Event::serial).orElse("");
      audit(
          new ConsoleHistory.Event(
                  ConsoleHistory.Kind.ERASED, name, serial, revision(name) + 1, reason)
              .entry());
    }
    folder.eraseAccount(name);
    folder.unmark(name);
  }

  private long revision(String name) {
    return parts.history().latest(name).map(ConsoleHistory.Event::revision).orElse(0L);
  }

  /**
   * Writes and syncs an audit log entry. After one failure, every call is refused until a restart.
   */
  void audit(LogEntry entry) {
    requireRunning();
    try {
      // The log stops feeding its memory once any writer has failed.
      parts.log().commit(List.of(entry)).forEach(parts.history()::accept);
    } catch (LogUnwritable e) {
      halted = true;
      throw Refusal.halted();
    }
  }

  void requireRunning() {
    if (halted || parts.log().isHalted()) {
      throw Refusal.halted();
    }
  }
}
