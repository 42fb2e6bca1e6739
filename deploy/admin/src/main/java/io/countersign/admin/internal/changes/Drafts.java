package io.countersign.admin.internal.changes;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.internal.record.ProposedRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The unsigned records that a requester has begun. A repeated command finds its draft here, so it
 * keeps its approvals and never asks the admin key to sign two records with one number.
 */
final class Drafts {
  private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();

  /** How long after a draft the same command still counts as a repetition. */
  private static final long REPEAT_SECONDS = 14 * DAY_SECONDS;

  private final Path directory;
  private final Clock clock;

  /**
   * A draft that changes the policy, or is for a record of version 4. Any other draft is stored as
   * a plain {@link RingRecord}.
   */
  @ReadsUpTo(Versions.RECORDS)
  record WithPolicy(int v, RingRecord record, AccessPolicy policy) {}

  Drafts(Path directory, Clock clock) {
    this.directory = directory;
    this.clock = clock;
  }

  /** Returns the stored draft of the same change, if it can still become the next record. */
  Optional<Configuration> begun(Ring ring, Configuration wanted) throws IOException {
    for (Path file : files(wanted.record().sequence())) {
      Configuration draft = read(file, ring);
      if (draft.record().sequence() == wanted.record().sequence()
          && draft.record().previous().equals(wanted.record().previous())
          && isSameApartFromCards(draft, wanted)
          && isSameCardChange(ring.record(), draft.record(), wanted.record())
          && hasAcceptableDates(ring, draft)) {
        return Optional.of(draft);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns true if the last draft was approved and applied while no command waited, and the wanted
   * change only repeats it with the dates of a later day.
   */
  boolean isFinished(Ring ring, Configuration wanted) throws IOException {
    if (!Files.exists(latest())) {
      return false;
    }
    Configuration draft = read(latest(), ring);
    RingRecord was = draft.record();
    RingRecord is = wanted.record();
    return was.sequence() <= ring.sequence()
        && is.issued() - was.issued() < REPEAT_SECONDS
        && was.agents().equals(ring.record().agents())
        && isSameApartFromCards(draft, ring.configuration())
        && isSameApartFromCards(draft, wanted)
        && movesOnlyDates(was, is, i -> extendedBy(was, i));
  }

  /** Returns true for a card that ends at midnight, as all do that a command has extended. */
  private static boolean extendedBy(RingRecord draft, int card) {
    return draft.agents().get(card).notAfter() % DAY_SECONDS == 0;
  }

  /** Stores a draft. An earlier one of that number is kept, as devices may have voted for it. */
  void keep(Ring ring, Configuration draft, int version) throws IOException {
    PrivateFiles.folder(directory);
    if (Files.exists(latest())) {
      Configuration before = read(latest(), ring);
      RingRecord old = before.record();
      if (!before.equals(draft) && old.sequence() == draft.record().sequence()) {
        Files.move(
            latest(),
            directory.resolve("begun-" + old.sequence() + "-" + old.issued() + ".json"),
            StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Object stored =
        draft.policy().equals(ring.policy()) && version < Versions.PROOFS
            ? draft.record()
            : new WithPolicy(
                Math.max(AccessPolicy.RECORD_VERSION, version), draft.record(), draft.policy());
    PrivateFiles.replace(latest(), new String(Json.write(stored), StandardCharsets.UTF_8));
  }

  /** Returns the version in which a draft is stored, or 0 if it is not. */
  int version(Ring ring, Configuration draft) throws IOException {
    for (Path file : files(draft.record().sequence())) {
      if (read(file, ring).equals(draft)) {
        return Json.version(file.toString(), Files.readAllBytes(file), Versions.RECORDS);
      }
    }
    return 0;
  }

  /** Returns true if the last draft is for the ring's next record. */
  boolean hasOpen(Ring ring) throws IOException {
    return Files.exists(latest()) && finished(ring).isEmpty();
  }

  /** Returns the number of the last draft, if the ring has a record of that number by now. */
  Optional<Long> finished(Ring ring) throws IOException {
    return Files.exists(latest())
        ? Optional.of(read(latest(), ring).record().sequence()).filter(n -> n <= ring.sequence())
        : Optional.empty();
  }

  /** Returns true if an applied record came from one of these drafts. */
  boolean includes(Ring ring, Configuration applied) throws IOException {
    for (Path file : files(applied.record().sequence())) {
      Configuration draft = read(file, ring);
      if (draft.record().agents().equals(applied.record().agents())
          && isSameApartFromCards(draft, applied)) {
        return true;
      }
    }
    return false;
  }

  /** Removes the last draft, unless it can still become the next record. */
  void forgetFinished(Ring ring) throws IOException {
    if (finished(ring).isPresent()) {
      Files.deleteIfExists(latest());
    }
  }

  private Path latest() {
    return directory.resolve("begun.json");
  }

  private List<Path> files(long sequence) throws IOException {
    List<Path> files = new ArrayList<>();
    if (Files.exists(latest())) {
      files.add(latest());
    }
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> earlier =
          Files.newDirectoryStream(directory, "begun-" + sequence + "-*.json")) {
        earlier.forEach(files::add);
      }
    }
    return files;
  }

  private static Configuration read(Path file, Ring ring) throws IOException {
    byte[] json = Files.readAllBytes(file);
    if (Json.version(file.toString(), json, Versions.RECORDS) == RingRecord.VERSION) {
      return new Configuration(Json.read(file.toString(), json, RingRecord.class), ring.policy());
    }
    WithPolicy stored = Json.read(file.toString(), json, WithPolicy.class);
    return new Configuration(stored.record(), stored.policy());
  }

  /**
   * Returns false for a record that devices now refuse, such as one made while the clock was ahead.
   */
  private boolean hasAcceptableDates(Ring ring, Configuration draft) {
    try {
      ProposedRecord.check(draft, ring, clock.instant(), /* asIssued= */ true);
      return true;
    } catch (EvidenceException e) {
      return !e.check().equals(ProposedRecord.DATE);
    }
  }

  private static boolean isSameApartFromCards(Configuration one, Configuration other) {
    return one.policy().equals(other.policy())
        && one.record().parties().equals(other.record().parties())
        && one.record().guards().equals(other.record().guards())
        && unsignedKeys(one).equals(unsignedKeys(other));
  }

  /** Returns the keys without the signatures of their metadata, which differ from run to run. */
  private static List<RingRecord.KeyEntry> unsignedKeys(Configuration content) {
    return content.record().keys().stream()
        .map(key ->
            new RingRecord.KeyEntry(
                key.record().substring(0, key.record().lastIndexOf('.') + 1),
                key.families(),
                key.holders(),
                key.deleted()))
        .toList();
  }

  /**
   * Returns true if two drafts make the same change to approvers' cards. Validity counts from the
   * day of the command, so a later draft may give a new or extended card a correspondingly later
   * end.
   *
   * @param current the record that both drafts follow
   */
  static boolean isSameCardChange(RingRecord current, RingRecord begun, RingRecord wanted) {
    List<RingRecord.AgentEntry> now = current.agents();
    return movesOnlyDates(
        begun,
        wanted,
        i -> i >= now.size() || begun.agents().get(i).notAfter() != now.get(i).notAfter());
  }

  /** Returns true if the cards differ only in that the dated ones end later by the time between. */
  private static boolean movesOnlyDates(RingRecord begun, RingRecord wanted, IntPredicate dated) {
    long since = wanted.issued() - begun.issued();
    boolean same = begun.agents().size() == wanted.agents().size();
    for (int i = 0; same && i < begun.agents().size(); i++) {
      RingRecord.AgentEntry was = begun.agents().get(i);
      RingRecord.AgentEntry is = wanted.agents().get(i);
      long later = is.notAfter() - was.notAfter();
      same =
          is.until(was.notAfter()).equals(was)
              && (later == 0 || (dated.test(i) && Math.abs(later - since) < DAY_SECONDS));
    }
    return same;
  }
}
