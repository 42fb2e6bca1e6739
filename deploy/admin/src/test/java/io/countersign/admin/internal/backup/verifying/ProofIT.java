package io.countersign.admin.internal.backup.verifying;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.backup.BackupTrust;
import io.countersign.admin.internal.backup.content.PartyContent;
import io.countersign.admin.internal.backup.custodians.CustodianCards;
import io.countersign.admin.internal.backup.custodians.CustodianRequest;
import io.countersign.admin.internal.backup.custodians.ProofRequest;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.format.BackupHeader;
import io.countersign.admin.internal.backup.format.Box;
import io.countersign.admin.internal.backup.restoring.Restore;
import io.countersign.agent.ApproverCard;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.engine.ShareLabel;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.LockFile;
import io.countersign.protocol.internal.unlock.UnlockGroup;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A proof on Ada's empty machine. Ada and Ben are custodians; Ben and Cy lock the main key. */
class ProofIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String DEVICE = "device-1";
  private static final String PASSPHRASE = "correct horse";
  private static final Holder ADA = new Holder("ada");
  private static final Holder BEN = new Holder("ben");
  private static final Holder CY = new Holder("cy");
  private static final UnlockGroup GROUP =
      UnlockGroup.deal(
          MADE.ring(),
          DEVICE,
          TestRing.MAIN,
          new Keepers(
              2,
              Stream.of(BEN, CY).map(one -> new Keepers.Keeper(one.name(), one.spki())).toList()),
          Engines.best(),
          new SecureRandom());

  private final Ring ring = MADE.freshRing();
  private final List<String> records = new ArrayList<>(List.of(MADE.text()));
  private final List<String> lines = new ArrayList<>();
  @TempDir private Path folder;

  private record Holder(String name, KeyPair pair) implements ApproverCard {
    Holder(String name) {
      this(name, Box.freshKey());
    }

    Octets spki() {
      return Octets.of(pair.getPublic().getEncoded());
    }

    @Override
    public Optional<ApproverCard.Agreement> agreement() {
      return Optional.of(Box.agreement(pair));
    }

    @Override
    public RSAPublicKey publicKey() {
      throw new AssertionError("a proof needs no signing key");
    }

    @Override
    public byte[] sign(byte[] message) {
      throw new AssertionError("a proof signs nothing");
    }

    @Override
    public void close() {}
  }

  private Map<String, byte[]> shares(String key, int index) {
    Map<String, byte[]> files = new HashMap<>();
    try (Passphrase secret = Passphrase.of(PASSPHRASE.getBytes(StandardCharsets.UTF_8));
        VaultKey vault = ShareSealing.newVault(secret, new ScryptCost(14, 8, 1), Engines.best())) {
      for (PublicRecord record : ring.key(key).orElseThrow().families().values()) {
        DealtShare share = MADE.dealing(key).share(record.family(), index);
        String id = record.keyId().toString();
        for (int row = 0; row < share.size(); row++) {
          var label =
              new ShareLabel(id, "0".repeat(32), record.family().label(), row, record.shareBits());
          files.put(
              "%s-%d-%s.share".formatted(key, row, id.substring(0, 8)),
              vault.seal(label, share.octets(row)));
        }
      }
    }
    return files;
  }

  private LockFile lock(int index) {
    try (P256KeyPair pair = P256Keys.generate()) {
      return LockFile.create(GROUP, 1, pair, new SecureRandom()).with(shares(TestRing.MAIN, index));
    }
  }

  private Path backup(String device, LockFile lock) throws IOException {
    List<Custody.Custodian> custodians =
        Stream.of(ADA, BEN)
            .map(one -> new Custody.Custodian(one.name(), one.spki().hex()))
            .toList();
    Custody.Copy copy =
        CopyEntries.draft(
            ring, ring.party(device).orElseThrow(), Custody.Copy.BACKUP, 2, custodians);
    records.add(
        new TestPeople(MADE)
            .take(ring, RingChange.of(ring).custody(custody -> custody.with(copy))));
    return backup(copy, lock);
  }

  private Path backup(Custody.Copy copy, LockFile lock) throws IOException {
    String device = copy.party();
    List<Custody.Custodian> custodians = copy.custodians();
    Map<String, byte[]> files = shares(RingRecord.SWA, 1);
    files.put("main.lock", Json.write(lock));
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(content)) {
      zip.putNextEntry(new ZipEntry(PartyContent.PASSPHRASE));
      zip.write(PASSPHRASE.getBytes(StandardCharsets.UTF_8));
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry("shares/" + file.getKey()));
        zip.write(file.getValue());
      }
    }
    var header =
        new BackupHeader(
            1,
            ring.name(),
            ring.genesis().hex(),
            device,
            copy.id(),
            1,
            ring.sequence(),
            2,
            List.of());
    Path path = folder.resolve(device + ".backup");
    try (OutputStream out = Files.newOutputStream(path)) {
      BackupFile.write(out, header, custodians, records, MADE.identity(device), content::writeTo);
    }
    return path;
  }

  private Proof proof(List<Holder> present, Path... answers) {
    return new Proof(
        folder.resolve("ada"),
        ring.name(),
        new BackupTrust(List.of(ring.genesis().hex()), Optional.empty(), false),
        new CustodianCards(
            present.stream().<Supplier<ApproverCard>>map(card -> () -> card).toList()),
        List.of(answers),
        lines::add);
  }

  /** Answers on another machine, with the request as a mail program leaves it. */
  private Path release(Proof.Waiting waiting, Holder card) throws Exception {
    String mailed =
        new String(Json.write(waiting.request()), StandardCharsets.UTF_8)
            .replaceAll(".{72}", "$0\r\n");
    CustodianRequest request =
        Restore.reviewRequest(
            folder.resolve(card.name()),
            Files.writeString(folder.resolve("request"), "\uFEFF" + mailed),
            lines::add);
    assertThat(request.words()).isEqualTo(waiting.request().words());
    return Files.write(
        folder.resolve(card.name() + ".piece"), Json.write(request.answer(request.open(card))));
  }

  @Test
  void peopleWhoAreElsewhereOpenTheFileAndThenItsLock() throws Exception {
    List<Path> files = List.of(backup(DEVICE, lock(1)));
    var first = (Proof.Waiting) proof(List.of(ADA)).of(files);
    assertThat(first.needs()).containsExactly("device-1 needs 1 of ben");
    assertThatThrownBy(() -> release(first, CY)).hasMessageContaining("not a custodian's");

    var second = (Proof.Waiting) proof(List.of(ADA), release(first, BEN)).of(files);
    assertThat(second.request().words()).isNotEqualTo(first.request().words());
    assertThatThrownBy(() -> release(second, new Holder("cy"))).hasMessageContaining("no part");
    Path ben = release(second, BEN);
    assertThat(lines).contains("This unlocks the share of key main of device-1.");
    assertThat(((Proof.Waiting) proof(List.of(ADA), ben, ben).of(files)).needs())
        .containsExactly("device-1 opens, and its lock of key main needs 1 of cy");

    Proof last = proof(List.of(ADA), ben, release(second, CY));
    assertThat(((Proof.Proved) last.of(files)).backups().get(0).shares())
        .containsExactlyInAnyOrder(
            "key swa: the share matches the record",
            "key main: its lock opens, and the share matches the record");
    assertThat(RingFolder.of(last.home(), ring.name()).stagedRestores()).isEmpty();
    assertThatThrownBy(() -> last.of(files)).hasMessageContaining("no open request");
    proof(List.of()).of(files);
    assertThatThrownBy(() -> last.of(files)).hasMessageContaining("answers another request");
  }

  @Test
  void neitherAPartialProofNorSharesAloneGiveTheCommandThatPrunes() throws Exception {
    TestPeople people = new TestPeople(MADE);
    records.add(people.upgrade(ring, 6));
    Custody.Copy copy =
        new Custody.Copy(
            "auto-01234567",
            DEVICE,
            RenewingBackups.KIND,
            2,
            Stream.of(ADA, BEN)
                .map(one -> new Custody.Custodian(one.name(), one.spki().hex()))
                .toList(),
            List.of(),
            List.of());
    records.add(people.take(ring, RingChange.of(ring).custody(all -> all.with(copy))));
    List<Path> files = List.of(backup(copy, lock(1)));
    for (Proof part : List.of(proof(List.of()), proof(List.of(ADA, BEN)))) {
      assertThat(
              VerifiedBackup.of(
                      part.home(), part.ring(), part.trust(), files, part.cards(), lines::add)
                  .get(0)
                  .prune())
          .isEmpty();
    }
    assertThatThrownBy(() -> proof(List.of(ADA, BEN, CY)).of(files))
        .hasMessageContaining("cannot be restored");
  }

  @Test
  void aWrongShareInsideALockIsFound() throws IOException {
    List<Path> files = List.of(backup(DEVICE, lock(2)));
    assertThatThrownBy(() -> proof(List.of(ADA, BEN, CY)).of(files))
        .hasMessageContaining("no usable share of key main");
  }

  @Test
  void aLockThatDoesNotOpenIsFound() throws IOException {
    LockFile good = lock(1);
    var bad =
        new LockFile(
            1,
            GROUP,
            1,
            good.capsule(),
            good.local().sha256(),
            good.lockKey(),
            good.blob(),
            good.sample(),
            good.files());
    List<Path> files = List.of(backup(DEVICE, bad));
    assertThatThrownBy(() -> proof(List.of(ADA, BEN, CY)).of(files))
        .hasMessageContainingAll("lock of key main", "damaged");
  }

  @Test
  void oneMachineNeverSeesAWholeKey() throws Exception {
    Path one = backup(DEVICE, lock(1));
    Path two = backup("device-2", lock(2));
    Proof proof = proof(List.of(ADA, BEN, CY));
    assertThatThrownBy(() -> proof.of(List.of(one, two))).hasMessageContaining("together are key");
    assertThat(proof.of(List.of(one))).isInstanceOf(Proof.Proved.class);
    assertThatThrownBy(() -> proof.of(List.of(two))).hasMessageContaining("together are key");
  }

  @Test
  void aRequestCannotCarryTheLockOfAnotherDevice() throws Exception {
    LockFile lock = lock(1);
    var waiting = (Proof.Waiting) proof(List.of()).of(List.of(backup("device-2", lock)));
    assertThatThrownBy(() ->
            new ProofRequest(1, waiting.request().proof(), List.of(ProofRequest.Lock.of(lock))))
        .hasMessageContaining("none of its backups");
  }
}
