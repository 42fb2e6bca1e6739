package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.BackupHeader;
import io.countersign.admin.internal.backup.Parties;
import io.countersign.admin.internal.backup.PartyContent;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * A ring at the latest record that this machine can find, with the texts of its records. The admin
 * key signs them, so only the fingerprint needs a trusted source.
 */
final class KnownRing {
  private final Ring ring;
  private final List<String> records = new ArrayList<>();

  /** The options that say which ring to trust, and bring its later records. */
  static final class Options {
    @Option(
        names = "--fingerprint",
        paramLabel = "HEX",
        description =
            "A file's fingerprint as 'backup' printed it, once for each file; or the ring's. A machine that does not know the ring needs either.")
    private List<String> fingerprints = new ArrayList<>();

    @Option(
        names = "--welcome",
        paramLabel = "FILE",
        description =
            "A file of 'admin welcome' with the ring's latest records, for a machine without a requester.")
    private Optional<Path> welcome = Optional.empty();

    @Option(
        names = "--partial",
        description = "Accept a device's backup that is stale for some of its keys.")
    private boolean partial;

    boolean isPartial() {
      return partial;
    }
  }

  /** The part of a welcome file that matters here. */
  record Welcome(List<String> records) {}

  private KnownRing(String first) {
    ring = Ring.pinned(first, fingerprint(first));
    records.add(first);
  }

  /**
   * Verifies backups, and merges their records with those of this machine and of a coordinator.
   *
   * @throws CommandFailure if a backup is damaged or of another ring
   */
  static KnownRing of(RingOptions where, Options given, List<BackupFile> files)
      throws IOException, InterruptedException {
    return of(where, given, files, /* formerKeys= */ false);
  }

  /**
   * @param formerKeys true to accept backups that a replaced identity key signed
   */
  static KnownRing of(RingOptions where, Options given, List<BackupFile> files, boolean formerKeys)
      throws IOException, InterruptedException {
    RingFolder folder = where.folder();
    Optional<Octets> trusted = trusted(folder, given, files);
    files.forEach(file -> requireOfRing(file, where.ring(), trusted));
    boolean asked = askCoordinator(folder);
    KnownRing known = ofBackups(files);
    if (given.welcome.isPresent()) {
      known.addWelcome(given.welcome.get());
    }
    known.addStored(folder);
    files.forEach(file -> file.verify(known.ring, formerKeys));
    if (!asked && given.welcome.isEmpty()) {
      Console.say(
          "no coordinator was reached, so the backups are judged by record %d; if the ring has later ones, give them with --welcome"
              .formatted(known.ring.sequence()));
    }
    return known;
  }

  private static KnownRing ofBackups(List<BackupFile> files) {
    KnownRing known = null;
    for (BackupFile file : files) {
      try {
        known = known == null ? new KnownRing(file.records().get(0)) : known;
        known.add(file.records());
      } catch (EvidenceException | CheckFailed e) {
        throw BackupFile.damaged(file.path(), String.valueOf(e.getMessage()));
      }
    }
    return Objects.requireNonNull(known);
  }

  /** Returns the ring of a backup as this machine knows it, if it does. */
  static Optional<Ring> local(Path home, BackupHeader header)
      throws IOException, InterruptedException {
    RingFolder folder = RingFolder.of(home, header.ring());
    Optional<KnownRing> known =
        firstRecord(folder)
            .filter(first -> fingerprint(first).hex().equals(header.fingerprint()))
            .map(KnownRing::new);
    if (known.isPresent()) {
      askCoordinator(folder);
      known.get().addStored(folder);
    }
    return known.map(KnownRing::ring);
  }

  private void addStored(RingFolder folder) throws IOException {
    for (Path party : Parties.all(folder)) {
      try {
        add(stored(party.resolve(PartyContent.RECORD)));
      } catch (EvidenceException | IOException e) {
        Console.say("the records in %s are left out: %s".formatted(party, Causes.of(e)));
      }
    }
  }

  private static Optional<String> firstRecord(RingFolder folder) throws IOException {
    Path first =
        folder.exists()
            ? folder.record()
            : folder.clientConfig().resolveSibling(PartyContent.RECORD);
    return Files.exists(first)
        ? Optional.of(TextFile.line(first, Jws.MAX_CHARS))
        : Optional.empty();
  }

  private static Optional<Octets> trusted(RingFolder folder, Options given, List<BackupFile> files)
      throws IOException {
    Optional<Octets> local = firstRecord(folder).map(KnownRing::fingerprint);
    Optional<Octets> pinned = pinned(given.fingerprints, files);
    if (local.isPresent() && pinned.isPresent() && !local.equals(pinned)) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          folder.path() + " holds a ring with another fingerprint: choose another --home");
    }
    return pinned.or(() -> local);
  }

  /**
   * Returns the ring's fingerprint that the user's fingerprints vouch for. A file's covers its
   * ring's.
   *
   * @throws CommandFailure if one matches nothing, or only some files have theirs
   */
  static Optional<Octets> pinned(List<String> given, List<BackupFile> files) {
    List<String> all = given.stream().map(text -> text.strip().toLowerCase(Locale.ROOT)).toList();
    String ring = files.get(0).header().fingerprint();
    for (String digits : all) {
      if (!digits.matches("[0-9a-f]{64}")) {
        throw new CommandFailure(ExitCode.LOCAL, "--fingerprint must be 64 hexadecimal digits");
      }
      if (!digits.equals(ring)
          && files.stream().noneMatch(file -> file.fingerprint().equals(digits))) {
        throw new CommandFailure(
            ExitCode.REFUSED,
            "the fingerprint %s is of another ring or another file: use the files for which 'countersign backup' printed it"
                .formatted(digits));
      }
    }
    for (BackupFile file : files) {
      if (!all.stream().allMatch(ring::equals) && !all.contains(file.fingerprint())) {
        throw new CommandFailure(
            ExitCode.REFUSED,
            file.path() + " has none of these fingerprints: give one --fingerprint for each file");
      }
    }
    return all.isEmpty() ? Optional.empty() : Optional.of(Octets.ofHex(ring));
  }

  private static void requireOfRing(BackupFile file, String name, Optional<Octets> trusted) {
    BackupHeader header = file.header();
    if (!header.ring().equals(name)) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "%s is a backup of another ring, %s: if you mean that one, add --ring %s"
              .formatted(file.path(), header.ring(), header.ring()));
    }
    if (trusted.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "this machine does not know ring %s: add --fingerprint, which 'countersign backup' printed and every node.conf has as record.sha256"
              .formatted(name));
    }
    if (!trusted.get().hex().equals(header.fingerprint())) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "%s is a backup of another ring, which has the same name and the fingerprint %s"
              .formatted(file.path(), header.fingerprint()));
    }
  }

  /**
   * Has the local requester fetch records. Returns false if there is none, or it gets no answer.
   */
  private static boolean askCoordinator(RingFolder folder)
      throws IOException, InterruptedException {
    try (Session session = Session.open(folder)) {
      RecordSync.fetch(session);
      return true;
    } catch (ApiException | ConfigException unavailable) {
      return false;
    }
  }

  private void addWelcome(Path file) throws IOException {
    try {
      byte[] json = Release.compact(file, EvidenceFile.MAX_OCTETS);
      add(Json.readIgnoringUnknown("welcome", json, Welcome.class).records());
    } catch (EvidenceException e) {
      throw new CommandFailure(
          ExitCode.INTEGRITY,
          "%s is not a welcome file of this ring (%s): get one from 'countersign admin welcome'"
              .formatted(file, e.getMessage()));
    }
  }

  private void add(List<String> chain) {
    for (int number = 0; number < chain.size(); number++) {
      String text = chain.get(number);
      if (number == records.size()) {
        ring.take(ring.next(text));
        records.add(text);
      } else if (!text.equals(records.get(number))) {
        throw new EvidenceException("ring-record", "it has another record of number " + number);
      }
    }
  }

  private static List<String> stored(Path recordFile) throws IOException {
    RecordFiles files = new RecordFiles(recordFile);
    List<String> texts = new ArrayList<>();
    for (Optional<String> text = files.text(0); text.isPresent(); text = files.text(texts.size())) {
      texts.add(text.get());
    }
    return texts;
  }

  /** Returns the SHA-256 of the payload of record 0. */
  static Octets fingerprint(String record) {
    return Jws.parse(record, RingRecord.TYPE, Jws.MAX_CHARS).payloadSha256();
  }

  Ring ring() {
    return ring;
  }

  List<String> records() {
    return List.copyOf(records);
  }

  /** Stores all records in a party's new directory. */
  void writeTo(Path directory) throws IOException {
    Path first = directory.resolve(PartyContent.RECORD);
    PrivateFiles.create(first, records.get(0));
    RecordFiles files = new RecordFiles(first);
    for (int number = 1; number < records.size(); number++) {
      files.keep(number, records.get(number));
    }
  }
}
