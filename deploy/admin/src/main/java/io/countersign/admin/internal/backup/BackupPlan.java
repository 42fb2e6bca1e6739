package io.countersign.admin.internal.backup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.backup.content.PartyDirectories;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parties to back up, and who can open their copies. With neither custodians nor a standby,
 * each party's last copies are renewed.
 *
 * @param names the parties, or none for all except satellites and requesters for CI jobs
 * @param custodians people of the ring, custodians of its backups, or paths of enrolment files
 * @param need how many custodians can open a copy; empty for a majority
 * @param standby the enrolment file of a standby machine's card
 * @param hot true if that standby is to follow its device
 * @param renew true if the nodes are to renew their backups by themselves
 */
public record BackupPlan(
    List<String> names,
    List<String> custodians,
    Optional<Integer> need,
    Optional<Path> standby,
    boolean hot,
    boolean renew) {
  /** The check that an enrolment file, whose card the record does not know, is from its maker. */
  @FunctionalInterface
  public interface WordsCheck {
    /** Accepts every file, for cards that the caller made. */
    WordsCheck NONE = (maker, words) -> {};

    /** Throws an {@link AdminException} unless the maker has the same words. */
    void require(String maker, String words) throws IOException;
  }

  public BackupPlan(
      List<String> names, List<String> custodians, Optional<Integer> need, Optional<Path> standby) {
    this(names, custodians, need, standby, /* hot= */ false);
  }

  public BackupPlan(
      List<String> names,
      List<String> custodians,
      Optional<Integer> need,
      Optional<Path> standby,
      boolean hot) {
    this(names, custodians, need, standby, hot, /* renew= */ false);
  }

  public BackupPlan {
    if (renew && standby.isPresent()) {
      throw mistake("--renew goes with custodians: a standby follows its device with --hot");
    }
    if (hot && (standby.isEmpty() || names.size() != 1)) {
      throw mistake("--hot goes with one device and --standby");
    }
    if (standby.isPresent() && (names.isEmpty() || !custodians.isEmpty())) {
      throw mistake(
          "--standby goes with neither --all nor --custodians: name the party that it stands by for");
    }
    if (need.isPresent() && custodians.isEmpty()) {
      throw mistake("--need goes with --custodians");
    }
  }

  /** Drafts the record's entries. */
  public List<Custody.Copy> copies(Ring ring, WordsCheck words) throws IOException {
    if (renew && !Feature.RENEWING_BACKUPS.in(ring.formatVersion())) {
      throw new AdminException(
          Reason.REFUSED, "--renew needs record version 6: first run 'countersign ring upgrade'");
    }
    List<Ring.Party> parties =
        names.isEmpty()
            ? ring.parties().stream()
                .filter(party -> !party.revoked() && party.role() != Role.SATELLITE)
                .filter(party -> CopyState.hasFiles(ring, party.name()))
                .toList()
            : names.stream()
                .distinct()
                .map(name -> PartyDirectories.requireEligible(ring, name))
                .toList();

    if (hot) {
      EnrolmentFile file = EnrolmentFile.read(standby.orElseThrow());
      Custody.Copy copy = CopyEntries.hot(ring, parties.get(0).name(), file.jws());
      if (!ring.policy().custody().copies().contains(copy)) {
        words.require(file.name(), file.words());
      }
      return List.of(copy);
    }
    if (standby.isPresent()) {
      List<Custody.Custodian> one = List.of(enrolled(ring, standby.get(), words));
      return parties.stream()
          .map(party -> CopyEntries.draft(ring, party, Custody.Copy.STANDBY, 1, one))
          .toList();
    }
    if (custodians.isEmpty()) {
      return parties.stream().flatMap(party -> renewed(ring, party)).toList();
    }
    int needed = need.orElse(custodians.size() / 2 + 1);
    if (needed < 2 || needed > custodians.size()) {
      throw mistake(
          "a backup needs at least 2 custodians to open it, and at most all %d: correct --need or --custodians"
              .formatted(custodians.size()));
    }
    List<Custody.Custodian> chosen = new ArrayList<>();
    for (String custodian : custodians) {
      chosen.add(custodian(ring, custodian.strip(), words));
    }
    if (chosen.stream().map(Custody.Custodian::agreement).distinct().count() < chosen.size()) {
      throw mistake("--custodians names one card twice");
    }
    return parties.stream()
        .map(party -> draft(ring, party, Custody.Copy.BACKUP, needed, chosen))
        .toList();
  }

  /**
   * Drafts one entry. A requester or crypto service never renews: no refresh outdates their files,
   * and an older file may have keys that a service has lost.
   */
  private Custody.Copy draft(
      Ring ring, Ring.Party party, String kind, int needed, List<Custody.Custodian> chosen) {
    boolean asked =
        renew
            && kind.equals(Custody.Copy.BACKUP)
            && party.role() != Role.REQUESTER
            && party.role() != Role.SERVICE;
    return asked || kind.equals(RenewingBackups.KIND)
        ? CopyEntries.renewing(ring, party.name(), needed, chosen)
        : CopyEntries.draft(ring, party, kind, needed, chosen);
  }

  /**
   * Repeats a party's last backup and last standby. A person of the ring gets their present card.
   */
  private Stream<Custody.Copy> renewed(Ring ring, Ring.Party party) {
    Map<String, Custody.Copy> last = new LinkedHashMap<>();
    ring.policy().custody().copiesOf(party.name()).forEach(copy -> last.put(copy.kind(), copy));
    last.remove(Custody.Copy.HOT_STANDBY);
    if (last.containsKey(RenewingBackups.KIND)) {
      last.remove(Custody.Copy.BACKUP);
    }
    if (last.isEmpty()) {
      throw mistake(party.name() + " has no copy to renew: give --custodians or --standby");
    }
    return last.values().stream()
        .map(copy ->
            draft(
                ring,
                party,
                copy.kind(),
                copy.need(),
                copy.custodians().stream()
                    .map(was -> person(ring, was.name()).orElse(was))
                    .toList()));
  }

  private static Custody.Custodian custodian(Ring ring, String given, WordsCheck words)
      throws IOException {
    Optional<Custody.Custodian> person = person(ring, given);
    if (person.isPresent()) {
      return person.get();
    }
    if (Name.isValid(given) && !Files.exists(Path.of(given))) {
      return ring.policy().custody().copies().stream()
          .filter(copy -> copy.kind().equals(Custody.Copy.BACKUP) || RenewingBackups.renews(copy))
          .flatMap(copy -> copy.custodians().stream())
          .filter(known -> known.name().equals(given))
          .reduce((earlier, later) -> later)
          .orElseThrow(() ->
              mistake(
                  "'%s' is neither a person of the ring, a custodian, nor a file: name one of %s, or an enrolment file of 'countersign card new'"
                      .formatted(
                          given,
                          ring.policy().people().stream()
                              .map(AccessPolicy.Person::name)
                              .toList())));
    }
    return enrolled(ring, Path.of(given), words);
  }

  private static Optional<Custody.Custodian> person(Ring ring, String name) {
    Optional<AccessPolicy.Person> person = ring.policy().person(name);
    if (person.isPresent() && ring.agent(name).filter(ring::revokes).isPresent()) {
      throw new AdminException(
          Reason.REFUSED, name + " is revoked, and cannot be a custodian: give other --custodians");
    }
    return person.map(
        one -> new Custody.Custodian(name, Enrolment.verified(one.enrolment()).agreementKey()));
  }

  /** Reads an enrolment file, and has it confirmed unless the record lists its card. */
  private static Custody.Custodian enrolled(Ring ring, Path path, WordsCheck words)
      throws IOException {
    EnrolmentFile file = EnrolmentFile.read(path);
    Custody.Custodian custodian =
        new Custody.Custodian(file.name(), file.enrolment().agreementKey());
    if (ring.policy().custody().copies().stream()
        .noneMatch(copy -> copy.custodians().contains(custodian))) {
      words.require(file.name(), file.words());
    }
    return custodian;
  }

  private static AdminException mistake(String message) {
    return new AdminException(Reason.LOCAL, message);
  }
}
