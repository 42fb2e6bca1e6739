package io.countersign.deploy.cli.internal.backup;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.thresholdrsa.Enc;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The copies in a ring's record: drafts them, and tells whether they could still be restored. */
public final class Copies {
  private static final int ID_DIGITS = 16;

  private Copies() {}

  /**
   * The state of a copy, as {@code backup list} shows it.
   *
   * @param state one of the constants; partly stale means that only some keys are affected
   * @param reason why it is not current, or empty
   */
  public record View(
      String id,
      String party,
      String kind,
      int need,
      List<String> custodians,
      String state,
      String reason) {
    static final String CURRENT = "current";
    static final String PARTLY_STALE = "partly-stale";
    static final String STALE = "stale";
    static final String REVOKED = "revoked";

    boolean current() {
      return state.equals(CURRENT);
    }

    String line() {
      String holders =
          kind.equals(Custody.Copy.STANDBY)
              ? "on " + custodians.get(0)
              : need + " of " + String.join(", ", custodians);
      return "%-10s %-7s %s  %s  %s%s"
          .formatted(party, kind, id, holders, state, current() ? "" : ": " + reason);
    }
  }

  /** Drafts a copy of a party as it is now. The same wish gives the same entry. */
  static Custody.Copy draft(
      Ring ring, Ring.Party party, String kind, int need, List<Custody.Custodian> custodians) {
    List<Custody.Lock> locks =
        ring.keysOf(party.name()).stream()
            .map(Ring.KeySet::name)
            .filter(ring.policy().custody()::isLocked)
            .map(key -> lock(key, Keepers.of(ring, key, party.name())))
            .toList();
    Custody.Copy content =
        new Custody.Copy(
            "", party.name(), kind, need, custodians, KeyEpochs.keyIds(ring, party.name()), locks);
    return new Custody.Copy(
        id(content, party, party.tls()),
        party.name(),
        kind,
        need,
        custodians,
        content.keyIds(),
        locks);
  }

  static Custody.Lock lock(String key, Keepers keepers) {
    return new Custody.Lock(
        key,
        keepers.need(),
        keepers.cards().stream()
            .map(
                card -> card.name() + ":" + card.agreement().sha256().hex().substring(0, ID_DIGITS))
            .toList());
  }

  /** Returns the reason why the cards in force cannot open a copy's share of a key, if so. */
  private static Optional<String> lockedOut(Ring ring, Custody.Copy copy, String key) {
    for (Custody.Lock lock : copy.locks()) {
      if (lock.key().equals(key)) {
        List<String> inForce = lock(key, Keepers.of(ring, key, copy.party())).cards();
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

  /** The id also covers the party's identity and TLS keys, so it shows when those were replaced. */
  private static String id(Custody.Copy copy, Ring.Party party, X509Certificate tls) {
    Enc all =
        new Enc()
            .text("countersign/copy")
            .text(party.serial())
            .octets(tls.getPublicKey().getEncoded())
            .text(copy.kind())
            .number(copy.need())
            .text(String.join(",", copy.keyIds()));
    copy.custodians().forEach(one -> all.text(one.name()).text(one.agreement()));
    copy.locks()
        .forEach(
            lock -> all.text(lock.key()).number(lock.need()).text(String.join(",", lock.cards())));
    return all.sha256().hex().substring(0, ID_DIGITS);
  }

  /** Returns the party's keys of which a copy has the present shares, in a form that opens. */
  static List<Ring.KeySet> usableKeys(Ring ring, Custody.Copy copy) {
    return ring.keysOf(copy.party()).stream()
        .filter(key -> copy.keyIds().containsAll(key.record().families().values()))
        .filter(key -> lockedOut(ring, copy, key.name()).isEmpty())
        .toList();
  }

  static View view(Ring ring, Custody.Copy copy) {
    Ring.Party party = ring.party(copy.party()).orElseThrow();
    List<String> usable = usableKeys(ring, copy).stream().map(Ring.KeySet::name).toList();
    List<String> lacking =
        ring.keysOf(party.name()).stream()
            .map(Ring.KeySet::name)
            .filter(key -> !usable.contains(key))
            .toList();
    String state = View.CURRENT;
    String reason = "";
    if (party.revoked()) {
      state = View.REVOKED;
      reason = party.name() + " is revoked";
    } else if (Stream.concat(Stream.of(party.tls()), party.formerTls().stream())
        .noneMatch(tls -> id(copy, party, tls).equals(copy.id()))) {
      state = View.STALE;
      reason = party.name() + " has a new identity or TLS key";
    } else if (!lacking.isEmpty()) {
      state = usable.isEmpty() ? View.STALE : View.PARTLY_STALE;
      reason = whyLacking(ring, copy, lacking);
    }
    return new View(
        copy.id(),
        copy.party(),
        copy.kind(),
        copy.need(),
        copy.custodians().stream().map(Custody.Custodian::name).toList(),
        state,
        reason);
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

  /** Returns all copies, oldest first. */
  public static List<View> views(Ring ring) {
    return ring.policy().custody().copies().stream().map(copy -> view(ring, copy)).toList();
  }

  /** Returns the lines for {@code status}: all copies, except stale ones that have a successor. */
  public static List<String> statusLines(Ring ring) {
    List<View> all = views(ring);
    List<String> lines = new ArrayList<>();
    for (View view : all) {
      List<View> alike =
          all.stream()
              .filter(one -> one.party().equals(view.party()) && one.kind().equals(view.kind()))
              .toList();
      if (view.current() || view.state().equals(View.REVOKED)) {
        lines.add("  " + view.line());
      } else if (alike.stream().noneMatch(View::current)
          && alike.get(alike.size() - 1).equals(view)) {
        lines.add("  %s; run 'countersign backup %s'".formatted(view.line(), view.party()));
      }
    }
    if (!lines.isEmpty()) {
      lines.add(0, "copies");
    }
    return lines;
  }

  /**
   * Returns the record's entry for a verified backup.
   *
   * @param partial true to accept one that has the present shares of only some keys
   * @throws CommandFailure if it must not be restored
   */
  static Custody.Copy requireRestorable(Ring ring, BackupFile file, boolean partial) {
    BackupHeader header = file.header();
    Custody.Copy copy =
        ring.policy()
            .custody()
            .copy(header.copy())
            .filter(
                one ->
                    one.party().equals(header.party())
                        && one.need() == header.need()
                        && one.custodians().equals(header.custodians()))
            .orElseThrow(
                () ->
                    refused(
                        file,
                        "is not a copy that record %d lists: use a backup of 'countersign backup list'"
                            .formatted(ring.sequence())));
    View view = view(ring, copy);
    if (view.state().equals(View.REVOKED)) {
      throw refused(
          file,
          "cannot be restored, because " + view.reason() + ": add a new party under another name");
    }
    if (view.state().equals(View.STALE)) {
      throw refused(
          file,
          "is stale, because %s: use a newer backup, or replace %s"
              .formatted(view.reason(), copy.party()));
    }
    if (!view.current() && !partial) {
      throw refused(
          file,
          "is partly stale, because %s: use a newer backup, or add --partial to use its other keys"
              .formatted(view.reason()));
    }
    return copy;
  }

  /**
   * Returns a warning for a custodian who is asked to open a copy that is not current.
   *
   * @throws CommandFailure if its party is revoked
   */
  static Optional<String> requireReleasable(Ring ring, BackupHeader header) {
    if (ring.revokes(header.party())) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "%s is revoked, so its backup cannot be restored: release nothing, and tell the ring's administrators"
              .formatted(header.party()));
    }
    Optional<View> listed =
        ring.policy()
            .custody()
            .copy(header.copy())
            .filter(copy -> copy.party().equals(header.party()))
            .map(copy -> view(ring, copy));
    if (listed.isEmpty()) {
      return Optional.of("record %d does not list this copy".formatted(ring.sequence()));
    }
    return listed
        .filter(view -> !view.current())
        .map(view -> "this copy is %s, because %s".formatted(view.state(), view.reason()));
  }

  private static CommandFailure refused(BackupFile file, String why) {
    return new CommandFailure(ExitCode.REFUSED, file.path() + " " + why);
  }

  static String names(List<Custody.Custodian> custodians) {
    return custodians.stream().map(Custody.Custodian::name).collect(Collectors.joining(", "));
  }
}
