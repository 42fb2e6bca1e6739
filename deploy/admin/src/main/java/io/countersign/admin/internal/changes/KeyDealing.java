package io.countersign.admin.internal.changes;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.setup.ceremony.CeremonyFailure;
import io.countersign.admin.internal.setup.ceremony.KeyTable;
import io.countersign.admin.internal.setup.ceremony.Table;
import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.ceremony.FurtherKeys;
import io.countersign.deploy.ceremony.TranscriptFile;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.keyfile.internal.KeyLocation;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.PublicDataSize;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Deals new keys to the ring's devices, once: while the record that adds them waits for approval, a
 * repeated command gets the same keys.
 */
public final class KeyDealing {
  private final Ceremony ceremony;
  private final DealtKeys before;

  /** The ceremony for one description of keys, and the ring that gets them. */
  interface Ceremony {
    Ring ring();

    void progress(String line);

    /** Brings {@link #ring} up to date. */
    void fetch() throws IOException, InterruptedException;

    /** Plans the keys for the ring as it is now. */
    Plan plan() throws IOException;

    /** Runs or resumes it, and returns its transcript once the devices have their shares. */
    Path run() throws IOException, InterruptedException;

    Plan planOf(Path transcript) throws IOException;

    Outcome outcomeOf(Path transcript) throws IOException, InterruptedException;
  }

  KeyDealing(Ceremony ceremony, DealtKeys before) {
    this.ceremony = ceremony;
    this.before = before;
  }

  /** Prepares an RSA key with the admin key's size, devices and quorums. */
  public static KeyDealing ofPurpose(RingUpdater updater, Path home, String name, String purpose)
      throws IOException {
    return of(updater, home, name, KeyType.RSA, Purposes.ofField(purpose));
  }

  /** Prepares a key of any type in the same way. */
  public static KeyDealing of(
      RingUpdater updater, Path home, String name, KeyType type, Purposes purposes)
      throws IOException {
    return of(updater, home, name, type, purposes, List.of());
  }

  /**
   * Prepares a key for these approvers; with none, for all. The devices must be on this machine.
   */
  public static KeyDealing of(
      RingUpdater updater,
      Path home,
      String name,
      KeyType type,
      Purposes purposes,
      List<String> approvers)
      throws IOException {
    return ofKeys(
        updater, home, List.of(new NewKey(name, type, purposes, approvers)), Optional.empty());
  }

  /** Prepares keys for one ceremony. */
  public static KeyDealing of(RingUpdater updater, Path home, List<NewKey> keys, Endpoint listen)
      throws IOException {
    return ofKeys(updater, home, keys, Optional.of(listen));
  }

  /**
   * Prepares the keys that a file describes.
   *
   * @param listen where devices on other machines join the ceremony
   * @param stages receives the progress of a ceremony that stays on this machine
   */
  public static KeyDealing of(
      RingUpdater updater, Path home, Path file, Endpoint listen, Consumer<String> stages)
      throws IOException {
    return ofFile(updater, home, file, Optional.of(listen), stages, List.of());
  }

  /** Prepares a key from its secret file. Once it is dealt, a repeated command needs no file. */
  public static KeyDealing ofImport(
      RingUpdater updater,
      Path home,
      NewKey key,
      boolean typeIsStated,
      Path secret,
      Optional<Path> passphrase,
      Endpoint listen)
      throws IOException, InterruptedException {
    try {
      return of(
          updater, home, List.of(key.importing(secret, passphrase, typeIsStated, updater)), listen);
    } catch (NoSuchFileException gone) {
      Path file = description(updater, key);
      if (Files.exists(file)
          && Files.readString(file)
              .contains(KeyLocation.of(secret).file().toAbsolutePath().toString())) {
        KeyDealing earlier = of(updater, home, file, listen, line -> {});
        if (earlier.isRepeated()) {
          return earlier;
        }
      }
      throw gone;
    }
  }

  private static Path description(RingUpdater updater, NewKey key) throws IOException {
    return PrivateFiles.folder(updater.folder().run()).resolve(key.name() + ".conf");
  }

  private static KeyDealing ofKeys(
      RingUpdater updater, Path home, List<NewKey> keys, Optional<Endpoint> listen)
      throws IOException {
    String text = NewKey.describe(keys, updater.ring());
    Path file = description(updater, keys.get(0));
    PrivateFiles.replace(file, text);
    return ofFile(updater, home, file, listen, line -> {}, keys);
  }

  private static KeyDealing ofFile(
      RingUpdater updater,
      Path home,
      Path file,
      Optional<Endpoint> listen,
      Consumer<String> stages,
      List<NewKey> announced)
      throws IOException {
    Clock clock = Clock.systemUTC();
    return new KeyDealing(
        new OfFile(
            updater,
            new FurtherKeys(home, updater.ring(), stages, clock),
            new KeyTable(
                home, updater.ring(), listen.orElse(Table.EVERYWHERE), clock, updater::progress),
            listen.isPresent(),
            file,
            announced),
        DealtKeys.of(file, updater.session().keys().records()));
  }

  /** Returns true if an earlier run has dealt the keys. */
  public boolean isRepeated() throws IOException {
    return before.transcript().read().isPresent() || added().isPresent();
  }

  /** Returns the plan of the ceremony that would deal the keys now. */
  public Plan plan() throws IOException {
    return ceremony.plan();
  }

  /** Returns true if the ring has all the keys of a ceremony. */
  public static boolean isAdded(Outcome made, Ring ring) {
    return made.further().stream().allMatch(key -> DealtKeys.isIn(ring, key.record()));
  }

  /** Returns the names of the keys, if an earlier run has added them all. */
  public Optional<List<String>> added() throws IOException {
    return before.namesIn(ceremony.ring());
  }

  /**
   * Deals the keys, unless an earlier run did.
   *
   * @param dealt receives the transcript of a ceremony that has just ended
   */
  public Outcome deal(Consumer<Path> dealt) throws IOException, InterruptedException {
    Optional<Path> earlier = before.transcript().read().map(Path::of).filter(Files::exists);
    Path transcript = earlier.isPresent() ? earlier.get() : dealAnew(dealt);
    while (isForOtherDevices(transcript)) {
      ceremony.progress(
          "the ring's devices have changed since the keys were dealt, so they are dealt again");
      transcript = dealAnew(dealt);
    }
    Outcome made = ceremony.outcomeOf(transcript);
    before.remember(made.further());
    return made;
  }

  private Path dealAnew(Consumer<Path> dealt) throws IOException, InterruptedException {
    Path transcript = runCeremony();
    // At once: without the note, a repeated command deals a second set of shares.
    before.transcript().write(transcript.toAbsolutePath().toString());
    dealt.accept(transcript);
    // The record that adds the keys must follow those that landed during the ceremony.
    ceremony.fetch();
    return transcript;
  }

  /** Runs the ceremony, and again if it fails while the ring changes, which outdates a plan. */
  private Path runCeremony() throws IOException, InterruptedException {
    while (true) {
      long planned = ceremony.ring().sequence();
      try {
        return ceremony.run();
      } catch (IOException failure) {
        try {
          ceremony.fetch();
        } catch (IOException | ApiException unknown) {
          failure.addSuppressed(unknown);
        }
        if (ceremony.ring().sequence() == planned) {
          throw failure;
        }
        ceremony.progress("the ring has changed during the ceremony, so it is run again");
      }
    }
  }

  /** Returns true if the description now stands for other devices than got the shares. */
  private boolean isForOtherDevices(Path transcript) throws IOException {
    Plan dealt = ceremony.planOf(transcript);
    return dealt.before().sequence() < ceremony.ring().sequence()
        && !devices(dealt).equals(devices(ceremony.plan()));
  }

  private static List<Set<String>> devices(Plan plan) {
    return plan.keys().stream().map(key -> Set.copyOf(key.devices())).toList();
  }

  /** Returns the keys of a finished ceremony, for the people that the ring has now. */
  public static Outcome ofTranscript(Path transcript, RingUpdater updater)
      throws IOException, InterruptedException {
    Outcome made = FurtherKeys.ofTranscript(transcript);
    long sequence = TranscriptFile.read(transcript, /* whole= */ true).plan().before().sequence();
    if (sequence >= updater.ring().sequence()) {
      return made;
    }
    Configuration planned = updater.configurationAt(sequence);
    Configuration now = updater.ring().configuration();
    return new Outcome(
        made.record(),
        made.pin(),
        made.certificates(),
        made.further().stream()
            .map(key ->
                new Outcome.FurtherKey(
                    key.record(),
                    key.families(),
                    key.holders(),
                    KeyApprovers.of(key, planned, now)))
            .toList());
  }

  /** Forgets the dealt keys unless the command is to be repeated, and returns the exit code. */
  public ChangeResult endWith(ChangeResult result) throws IOException {
    return before.transcript().endWith(result);
  }

  /** Adds those keys of a ceremony that the ring lacks to a change, and returns their names. */
  public static List<String> addTo(RingChange change, Outcome made, Session session) {
    List<String> added = new ArrayList<>();
    for (Outcome.FurtherKey key : made.further()) {
      if (!DealtKeys.isIn(session.ring(), key.record())) {
        requireStaying(key.record(), session.ring());
        change.addKey(
            session.keys().vouchFor(key.record()), key.families(), key.holders(), key.agents());
        added.add(key.record().name());
      }
    }
    return added;
  }

  /** Refuses a key of which a share would be lost from the start. */
  static void requireStaying(KeyRecord key, Ring ring) {
    for (KeyRecord.Device device : key.devices()) {
      if (ring.revokes(device.name())
          || ring.policy().custody().leaving().contains(device.name())) {
        throw new AdminException(
            Reason.REFUSED,
            "key %s was dealt to %s, which has left the ring or is leaving it: once that is done, deal the key again with 'countersign key add'"
                .formatted(key.name(), device.name()));
      }
    }
  }

  /** Requires the record version that a key's type, purposes and origin need. */
  public static void requireVersion(
      KeyType type, Purposes purposes, boolean imported, RingUpdater updater) throws IOException {
    if (imported && !type.isImportableIn(updater.ring().formatVersion())) {
      throw new AdminException(Reason.REFUSED, KeyType.IMPORT_NEEDS_UPGRADE);
    }
    updater.requireVersion(type.recordVersion(purposes));
    if (purposes.contains(Purposes.UNWRAP) || purposes.contains(Purposes.LICENCE)) {
      updater.requireVersion(Feature.CUSTODY.version());
    }
  }

  /**
   * Rejects a plan whose keys would not fit in the configuration record, before any share is dealt.
   */
  public static Plan checked(Plan plan, RingUpdater updater) throws IOException {
    Ring ring = updater.ring();
    List<PlanKey> added =
        plan.keys().stream().filter(key -> !key.name().equals(RingRecord.SWA)).toList();
    for (Plan.Seat device : plan.seats()) {
      long held =
          ring.keysOf(device.name()).size()
              + added.stream().filter(key -> key.devices().contains(device.name())).count();
      if (held > Ring.MAX_KEYS_PER_DEVICE) {
        throw new AdminException(
            Reason.LOCAL,
            "%s would hold shares of %s keys, at most %s: delete keys first, or use other devices"
                .formatted(device.name(), held, Ring.MAX_KEYS_PER_DEVICE));
      }
    }
    for (PlanKey key : plan.keys()) {
      requireVersion(KeyType.ofBits(key.bits()), key.purposes(), key.existed(), updater);
    }
    long json =
        Json.write(ring.record()).length + added.stream().mapToLong(PublicDataSize::of).sum();
    if (json / 3 * 4 > Wire.MAX_CONTENT) { // A record is signed in base64.
      updater.requireVersion(2);
    }
    return plan;
  }

  private record OfFile(
      RingUpdater updater,
      FurtherKeys further,
      KeyTable table,
      boolean mayWait,
      Path file,
      List<NewKey> announced)
      implements Ceremony {
    @Override
    public Ring ring() {
      return updater.ring();
    }

    @Override
    public void progress(String line) {
      updater.progress(line);
    }

    @Override
    public void fetch() throws IOException, InterruptedException {
      updater.fetch();
    }

    @Override
    public Plan plan() throws IOException {
      return further.plan(file);
    }

    @Override
    public Path run() throws IOException, InterruptedException {
      Plan plan = checked(plan(), updater);
      announced.forEach(key -> progress(key.announcement()));
      if (!KeyType.of(ring().swa().record()).hasDealer()) {
        plan.keys().stream()
            .filter(key -> KeyType.ofBits(key.bits()).hasDealer())
            .forEach(key ->
                progress(
                    "an RSA key has a dealer: %s knows key %s while it generates it. A new Ed25519 key has none"
                        .formatted(plan.leadOf(key), key.name())));
      }
      List<PlanKey> here =
          plan.keys().stream()
              .filter(PlanKey::existed)
              .filter(key -> updater.folder().nodeNames().contains(plan.leadOf(key)))
              .toList();
      ImportedCertificates.keep(updater.folder(), ExistingKey.identities(here, this::progress));
      if (table.isNeededFor(plan, mayWait)) {
        return further.transcript(table.run(file));
      }
      if (plan.keys().stream().anyMatch(key -> KeyType.ofBits(key.bits()).needsSodium())
          && !Sodium.isUsable()) {
        throw new AdminException(Reason.LOCAL, Sodium.MISSING);
      }
      Plan local = table.plan(file);
      CeremonyFailure.requireNone(further.deal(local));
      return further.transcript(local);
    }

    @Override
    public Plan planOf(Path transcript) throws IOException {
      return TranscriptFile.read(transcript, /* whole= */ true).plan();
    }

    @Override
    public Outcome outcomeOf(Path transcript) throws IOException, InterruptedException {
      return ofTranscript(transcript, updater);
    }
  }
}
