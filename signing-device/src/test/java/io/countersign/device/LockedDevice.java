package io.countersign.device;

import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.unlock.OffersAtCard;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Unlocking;
import io.countersign.protocol.wire.LockState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Device 1 of the bench with real share files and locks, in a ring of three people. */
final class LockedDevice {
  static final String SELF = Bench.device(1);
  static final List<String> DEVICES = IntStream.rangeClosed(1, 5).mapToObj(Bench::device).toList();
  static final Passphrase PASSPHRASE =
      Passphrase.of("correct horse".getBytes(StandardCharsets.UTF_8));

  private static final VaultKey VAULT_KEY =
      ShareSealing.newVault(PASSPHRASE, new ScryptCost(14, 8, 1), Bench.ENGINE);

  private static final TestPeople PEOPLE = new TestPeople(Bench.TEST_RING);
  private static final Ring HANDED_OVER = Bench.RING.snapshot();

  /** Each key's first lock file. Later devices start with it, which saves making a group key. */
  private static final Map<String, byte[]> LOCKS = new HashMap<>();

  static {
    PEOPLE.take(HANDED_OVER, PEOPLE.handOver(HANDED_OVER, "ada", "bo", "cy"));
  }

  final TestPeople people = PEOPLE;
  final Ring ring = HANDED_OVER.snapshot();
  final List<LogEntry> audit = new ArrayList<>();
  final Path folder;
  Instant now = Bench.NOW;
  ShareVault vault;
  ShareLocks locks;
  CoreDevice core;

  private UnlockHandler desk;

  private final ShareSource source =
      new ShareSource() {
        @Override
        public ShareVault open() {
          return ShareVault.open(folder, ring, SELF, PASSPHRASE, Bench.ENGINE);
        }

        @Override
        public boolean has(String key, PublicRecord record) {
          return ShareVault.has(folder, key, record);
        }

        @Override
        public Optional<Path> folder() {
          return Optional.of(folder);
        }

        @Override
        public VaultKey vaultKey(byte[] file) {
          return ShareSealing.vaultOf(file, PASSPHRASE, Bench.ENGINE);
        }
      };

  /** Starts a device whose record has just given a key this setting. */
  @SuppressWarnings("NullAway.Init") // Starting sets the fields.
  LockedDevice(Path folder, String key, String unlock) throws IOException {
    this.folder = folder;
    writeShares();
    RingChange change = RingChange.of(ring);
    people.take(ring, change.custody(custody -> custody.with(new Custody.Storage(key, unlock, 0))));
    Path lock = folder.resolve(key + ".lock");
    if (LOCKS.containsKey(key)) {
      DurableFiles.create(lock, LOCKS.get(key));
    }
    restart();
    LOCKS.putIfAbsent(key, Files.readAllBytes(lock));
    audit.clear();
  }

  /** Writes the share files that are missing, as the ceremony left them. */
  void writeShares() throws IOException {
    for (Ring.KeySet key : Bench.RING.keysOf(SELF)) {
      for (PublicRecord record : key.families().values()) {
        if (Files.notExists(new ShareFiles(folder).path(key.name(), record, 0))) {
          DealtShare share = Bench.TEST_RING.dealing(key.name()).share(record.family(), 1);
          ShareVault.write(folder, key.name(), Bench.party(1).serial(), share, VAULT_KEY);
        }
      }
    }
  }

  /** Stores a new share as a resharing does. */
  void store(String key, PublicRecord sharing, SecretList rows) throws IOException {
    Map<String, byte[]> sealed = new HashMap<>();
    for (int row = 0; row < rows.secrets().size(); row++) {
      sealed.put(
          new ShareFiles(folder).path(key, sharing, row).getFileName().toString(),
          VAULT_KEY.seal(ShareVault.label(sharing, Bench.party(1).serial(), row), rows.get(row)));
    }
    locks.store(key, sealed);
  }

  /** Destroys the shares of ended epochs, as a settled commit does. */
  void destroyOldShares() throws IOException {
    for (Ring.KeySet former : KeyEpochs.former(ring)) {
      for (PublicRecord sharing : former.families().values()) {
        locks.destroy(former.name(), sharing.keyId());
      }
    }
    settle();
  }

  void restart() {
    ShareVault loaded = source.open();
    Clock clock =
        new Clock() {
          @Override
          public Instant instant() {
            return now;
          }

          @Override
          public ZoneOffset getZone() {
            return ZoneOffset.UTC;
          }

          @Override
          public Clock withZone(ZoneId zone) {
            return this;
          }
        };
    LockSetup setup =
        new LockSetup(
            SELF,
            ring,
            Bench.identity(1),
            loaded,
            source,
            Gate.ALWAYS,
            clock,
            new SecureRandom(),
            audit::add,
            () -> {});
    vault = loaded;
    locks = new ShareLocks(setup);
    desk = new UnlockHandler(setup, locks, Runnable::run, DeviceLimits.DEFAULT.approvals());
    core = new CoreDevice(1, ring, loaded, locks);
    settle();
  }

  void take(RingChange change) {
    people.take(ring, change);
    settle();
  }

  /** Does what the device actor does after a record and on a tick. */
  void settle() {
    desk.settle();
    if (!vault.isOf(ring, SELF)) {
      vault.arm(source.open());
    }
  }

  <T> T ask(DeviceProtocol message, Class<T> reply) {
    List<DeviceProtocol> replies = new ArrayList<>();
    boolean handled = desk.answer(message, core.state().ledger(), replies::add);
    return reply.cast(handled ? replies.get(0) : core.ask(message).get(0));
  }

  LockState state() {
    return ask(new DeviceProtocol.AskLocks(List.of()), DeviceProtocol.Locks.class).keys().get(0);
  }

  /** Returns a card's answer to the current offer. */
  UnlockAnswer answer(SignedRequest request, String name) {
    return OffersAtCard.answer(
        OffersAtCard.verified(state().offer(), ring, SELF, request.request().key()),
        request.id(),
        name,
        people.agreement(name));
  }

  Unlocking give(SignedRequest request, UnlockAnswer... answers) {
    return ask(
        new DeviceProtocol.Unlock(
            request.id(), request.jws().text(), Octets.EMPTY, List.of(), List.of(answers)),
        Unlocking.class);
  }

  Unlocking answered(SignedRequest request, String... names) {
    return give(
        request, Stream.of(names).map(name -> answer(request, name)).toArray(UnlockAnswer[]::new));
  }

  List<String> approvals(SignedRequest request, String... names) {
    return Stream.of(names)
        .map(name -> people.approve(ring, name, SELF, request, "").jws().text())
        .toList();
  }

  /** Returns the message for a new unlock request that ada and bo answer. */
  DeviceProtocol.Unlock unlockRequest(String key, String order, String... approvers) {
    Octets content = UnlockDocument.of(ring, key, List.of(SELF), order).encode();
    SigningRequest usual =
        Bench.TEST_RING.request(content.toByteArray(), Bench.PKCS1, "any", now).request();
    SignedRequest request =
        Bench.sign(
            new SigningRequest(
                usual.v(),
                key,
                UnlockDocument.PURPOSE,
                usual.alg(),
                usual.mode(),
                usual.digest(),
                usual.size(),
                "unlock",
                usual.form(),
                usual.requester(),
                usual.notBefore(),
                usual.notAfter(),
                usual.nonce()));
    return new DeviceProtocol.Unlock(
        request.id(),
        request.jws().text(),
        content,
        approvals(request, approvers),
        List.of(answer(request, "ada"), answer(request, "bo")));
  }

  List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }
}
