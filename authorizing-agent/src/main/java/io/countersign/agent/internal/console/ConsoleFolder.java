package io.countersign.agent.internal.console;

import io.countersign.agent.internal.factor.RandomTokens;
import io.countersign.agent.internal.factor.Throttle;
import io.countersign.agent.internal.folder.PrivateFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The folder of the key store. The node reads it for each call, so its operator can invite, consent
 * and erase while it runs. Only the node writes an account: the operator leaves a file beside it,
 * which the node logs before it acts on it. Methods throw {@link UncheckedIOException} if the disk
 * fails.
 */
public final class ConsoleFolder {
  /** The folder's usual name in a node's directory. */
  public static final String NAME = "console";

  private static final String ACCOUNT = ".account";
  private static final String STAGED = ".staged";
  private static final String CONSENT = ".consent";
  private static final String ERASED = ".erased";
  private static final String INVITATION = ".invitation";
  private static final String SUSPENDED = ".suspended";
  private static final String ARCHIVED = ".archived";

  /**
   * A person in the folder.
   *
   * @param device empty for a viewer
   * @param suspended true from a restore until the operator's consent
   * @param enrolment the signed enrolment of the current key
   * @param nextEnrolment that of a new key pair which waits for a record, or empty
   */
  public record Entry(
      String name,
      String device,
      boolean viewer,
      boolean consented,
      boolean suspended,
      String serial,
      String enrolment,
      String nextEnrolment,
      boolean totp,
      int passkeys) {}

  @ReadsUpTo(Account.VERSION)
  record Invitation(int v, String name, String device, long until) {}

  @ReadsUpTo(Account.VERSION)
  private record Consent(int v, String serial, String bundle) {}

  @ReadsUpTo(Account.VERSION)
  private record Archived(int v, String enrolment, long until) {}

  private final PrivateFolder files;

  public ConsoleFolder(Path folder) {
    this.files = new PrivateFolder(folder);
  }

  /**
   * Returns a secret with which one person can enrol under this name. Only its hash is stored.
   * Earlier invitations for the name end.
   *
   * @param device empty for a viewer
   * @throws EvidenceException if the name is malformed or has an account
   */
  public String invite(String name, String device, Instant until) {
    if (!device.isEmpty()) {
      Name.require("device", device);
    }
    if (files.has(Name.require("agent", name) + ACCOUNT) && !isMarked(name)) {
      throw new EvidenceException(
          "console:conflict",
          "%s already has an account on this node: to start again, first run 'countersign member account erase %s'"
              .formatted(name, name));
    }
    eraseInvitations(one -> one.name().equals(name));
    String secret = RandomTokens.fresh();
    files.write(
        RandomTokens.hash(secret) + INVITATION,
        new Invitation(Account.VERSION, name, device, until.getEpochSecond()));
    return secret;
  }

  /**
   * Releases a registration with the phrase that the person's page showed (W2). An account that is
   * already released needs no phrase. A suspension ends.
   *
   * @throws EvidenceException if the person has not enrolled, or the phrase is wrong
   */
  public Entry consent(String name, String phrase) {
    Account account =
        account(Name.require("agent", name))
            .filter(found -> !isMarked(name))
            .orElseThrow(() ->
                new EvidenceException(
                    "console:consent",
                    "%s has not enrolled on this node: they must first open the link from 'countersign member account invite'"
                        .formatted(name)));
    if (!account.consented()) {
      files.write(
          name + CONSENT,
          new Consent(
              Account.VERSION, account.key().serial(), ConsentPhrase.open(account, phrase)));
    }
    files.erase(name + SUSPENDED);
    return entry(account, true);
  }

  /**
   * Suspends every account until its next {@link #consent}. A restored folder cannot know which
   * were erased, revoked or given new credentials after its backup.
   */
  public void suspendAll() {
    names().forEach(name -> files.write(name + SUSPENDED, Map.of("v", Account.VERSION)));
  }

  boolean isSuspended(String name) {
    return files.has(name + SUSPENDED);
  }

  /**
   * Returns the files for a backup, some of which may not exist. Read in this order after the audit
   * log, they include the revision that it names, or a later one, even while the node runs.
   * Invitations are left out, because they may be used afterwards.
   */
  public List<String> filesToBackUp() {
    Stream<String> accounts =
        names().stream()
            .flatMap(name -> Stream.of(CONSENT, STAGED, ACCOUNT, ERASED).map(name::concat));
    return Stream.concat(accounts, files.names(ARCHIVED).stream()).toList();
  }

  /** Returns the accounts whose files can be read, by name. */
  public List<Entry> list() {
    return files.all(ACCOUNT, Account.class).stream()
        .filter(account -> !isMarked(account.name()))
        .map(account -> entry(account, account.consented() || released(account).isPresent()))
        .toList();
  }

  /** Returns the device of each approver who has an account or an open invitation, by name. */
  public Map<String, String> approvers(Instant now) {
    Map<String, String> devices = new TreeMap<>();
    files.all(INVITATION, Invitation.class).stream()
        .filter(one -> one.until() > now.getEpochSecond())
        .forEach(one -> devices.put(one.name(), one.device()));
    list().forEach(one -> devices.put(one.name(), one.device()));
    devices.values().removeIf(String::isEmpty);
    return devices;
  }

  private Entry entry(Account account, boolean consented) {
    return new Entry(
        account.name(),
        account.device(),
        account.isViewer(),
        consented,
        isSuspended(account.name()),
        account.key().serial(),
        account.key().enrolment(),
        account.nextEnrolment(),
        account.factors().hasTotp(),
        account.factors().passkeys().size());
  }

  /**
   * Erases a person's keys, second factors and invitation (W6). The node logs it when it runs.
   *
   * @return false if there was neither an account nor an invitation
   */
  public boolean erase(String name) {
    boolean known = files.has(Name.require("agent", name) + ACCOUNT);
    if (known) {
      // The mark comes first: the node may be about to write the account again.
      files.write(name + ERASED, Map.of("v", Account.VERSION));
      eraseAccount(name);
    }
    boolean invited = eraseInvitations(one -> one.name().equals(name));
    return known || invited;
  }

  Optional<Invitation> invitation(String secret) {
    return files.read(RandomTokens.hash(secret) + INVITATION, Invitation.class);
  }

  /** Returns true if there was such an invitation. */
  boolean eraseInvitations(Predicate<Invitation> which) {
    boolean found = false;
    for (String file : files.names(INVITATION)) {
      if (files.read(file, Invitation.class).filter(which).isPresent()) {
        found |= files.erase(file);
      }
    }
    return found;
  }

  /** Returns the names that have an account, or an unfinished change or erasure. */
  List<String> names() {
    return Stream.of(ACCOUNT, STAGED, ERASED)
        .flatMap(suffix -> files.names(suffix).stream())
        .map(file -> file.substring(0, file.lastIndexOf('.')))
        .distinct()
        .toList();
  }

  Optional<Account> account(String name) {
    return files.read(name + ACCOUNT, Account.class).filter(one -> one.name().equals(name));
  }

  Optional<Account> staged(String name) {
    return files.read(name + STAGED, Account.class);
  }

  /** Writes an account's next revision, which has no effect until {@link #commit}. */
  void stage(Account account) {
    files.write(account.name() + STAGED, account);
  }

  void commit(String name) {
    files.move(name + STAGED, name + ACCOUNT);
  }

  /** Returns the bundle that the operator has freed from its outer wrapping. */
  Optional<String> released(Account account) {
    return files
        .read(account.name() + CONSENT, Consent.class)
        .filter(one -> one.serial().equals(account.key().serial()))
        .map(Consent::bundle);
  }

  void eraseConsent(String name) {
    files.erase(name + CONSENT);
  }

  /** Keeps the enrolment of a key that is no longer used (W5). */
  void archive(Account account, Instant now) {
    files.write(
        account.name() + "." + account.key().serial() + ARCHIVED,
        new Archived(Account.VERSION, account.key().enrolment(), now.getEpochSecond()));
  }

  boolean isMarked(String name) {
    return files.has(name + ERASED);
  }

  void unmark(String name) {
    files.erase(name + ERASED);
  }

  void eraseAccount(String name) {
    List.of(STAGED, CONSENT, ACCOUNT, SUSPENDED).forEach(suffix -> files.erase(name + suffix));
  }

  Throttle throttle(String name) {
    return new Throttle(files.place(name + ".throttle"));
  }
}
