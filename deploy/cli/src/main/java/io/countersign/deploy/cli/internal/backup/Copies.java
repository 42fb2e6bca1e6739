package io.countersign.deploy.cli.internal.backup;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Enc;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The copies in a ring's record: drafts them, and tells whether they could still be restored. */
public final class Copies {
  private static final int ID_DIGITS = 16;

  private Copies() {}

  /**
   * The state of a copy, as {@code backup list} shows it.
   *
   * @param state one of the constants; partly stale means that only some keys have new shares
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
    Custody.Copy content =
        new Custody.Copy(
            "", party.name(), kind, need, custodians, KeyEpochs.keyIds(ring, party.name()));
    return new Custody.Copy(
        id(content, party, party.tls()), party.name(), kind, need, custodians, content.keyIds());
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
    return all.sha256().hex().substring(0, ID_DIGITS);
  }

  /** Returns the party's keys of which a copy has the present shares. */
  static List<Ring.KeySet> usableKeys(Ring ring, Custody.Copy copy) {
    return ring.keysOf(copy.party()).stream()
        .filter(key -> copy.keyIds().containsAll(key.record().families().values()))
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
      reason = "the shares of key " + String.join(", ", lacking) + " were refreshed or added since";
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

  private static CommandFailure refused(BackupFile file, String why) {
    return new CommandFailure(ExitCode.REFUSED, file.path() + " " + why);
  }

  static String names(List<Custody.Custodian> custodians) {
    return custodians.stream().map(Custody.Custodian::name).collect(Collectors.joining(", "));
  }
}
