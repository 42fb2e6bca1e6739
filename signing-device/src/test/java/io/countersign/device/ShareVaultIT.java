package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShareVaultIT {
  private static final Passphrase PASSPHRASE =
      Passphrase.of("correct horse".getBytes(StandardCharsets.UTF_8));
  private static final ScryptCost QUICK = new ScryptCost(14, 8, 1);

  private final Path folder;

  /** Writes the shares of device-1. */
  ShareVaultIT(@TempDir Path node) throws IOException {
    folder = node.resolve("shares");
    try (VaultKey key = ShareSealing.newVault(PASSPHRASE, QUICK, Bench.ENGINE)) {
      write(TestRing.MAIN, Family.ADD, key);
      write(TestRing.MAIN, Family.MULT, key);
      write("swa", Family.ADD, key);
    }
  }

  @Test
  void opensWhatWasWritten() {
    try (ShareVault vault = open()) {
      assertThat(vault.problems()).isEmpty();
      assertThat(vault.ready()).containsExactlyInAnyOrder("main/add", "main/mult", "swa/add");
      assertThat(vault.toString()).contains("redacted").doesNotContain("KeyShare");
    }
  }

  @Test
  void opensAndDestroysWhatTheFirstReleaseNamedWithOtherDigits() throws IOException {
    String arabicTwo = "%D9%A2";
    String written = file("main-add-2").toUri().toString();
    Path localized = Path.of(URI.create(written.replace("-add-2-", "-add-" + arabicTwo + "-")));
    Files.move(file("main-add-2"), localized);

    try (ShareVault vault = open()) {
      assertThat(vault.problems()).isEmpty();
    }
    new ShareFiles(folder)
        .destroy(
            "main", Bench.RING.key("main").orElseThrow().family(Family.ADD).orElseThrow().keyId());
    assertThat(localized).doesNotExist();
  }

  @Test
  void writesFilesForItsOwnerAloneAndNothingElse() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      List<Path> all = files.toList();
      assertThat(all).hasSize(9).allMatch(file -> file.toString().endsWith(".share"));
      for (Path file : all) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
            .isEqualTo("rw-------");
      }
    }
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)))
        .isEqualTo("rwx------");
  }

  @Test
  void aKeptPassphraseServesUntilTheVaultDisarms() throws IOException {
    byte[] share = Files.readAllBytes(file("main-add-0"));
    ShareSource withoutToken =
        new ShareSource() {
          @Override
          public ShareVault open() {
            throw new AssertionError();
          }

          @Override
          public boolean has(String key, PublicRecord record) {
            return true;
          }
        };
    try (ShareVault vault = ShareVault.closed(Bench.ENGINE)) {
      ShareVault loaded = open();
      loaded.keep(PASSPHRASE);
      vault.arm(loaded);
      try (VaultKey key = vault.keyOf(share, withoutToken)) {
        key.open(share).close();
      }
      vault.disarm();
      assertThatThrownBy(() -> loaded.keyOf(share, withoutToken))
          .hasMessageContaining("no passphrase");
    }
  }

  @Test
  void neverOverwritesAShare() throws IOException {
    byte[] before = Files.readAllBytes(file("main-add-2"));
    Files.delete(file("main-add-0"));

    try (VaultKey key = ShareSealing.newVault(PASSPHRASE, QUICK, Bench.ENGINE)) {
      assertThatThrownBy(() -> write(TestRing.MAIN, Family.ADD, key))
          .isInstanceOf(FileAlreadyExistsException.class);
    }

    assertThat(file("main-add-0")).doesNotExist();
    assertThat(Files.readAllBytes(file("main-add-2"))).isEqualTo(before);
  }

  @Test
  void doesNotOverwriteAFileThatAppearsMeanwhile() throws IOException {
    Path file = file("main-add-0");

    assertThatThrownBy(() -> new ShareFiles(folder).write(file, new byte[] {1}))
        .isInstanceOf(FileAlreadyExistsException.class);
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files).hasSize(9);
    }
  }

  @Test
  void refusesAWrongPassphrase() {
    Passphrase wrong = Passphrase.of("battery staple".getBytes(StandardCharsets.UTF_8));

    assertThatThrownBy(
            () -> ShareVault.open(folder, Bench.RING, Bench.device(1), wrong, Bench.ENGINE).close())
        .isInstanceOf(ShareFileException.WrongPassphrase.class)
        .hasMessageNotContaining("battery");
  }

  @Test
  void namesAShareThatIsMissingAndUsesTheOthers() throws IOException {
    Files.delete(file("main-mult-1"));

    assertOneProblem("main/mult", "main-mult-1-", "it is missing: restore it");
  }

  @Test
  void namesAShareThatIsDamagedAndUsesTheOthers() throws IOException {
    Path file = file("main-add-0");
    byte[] sealed = Files.readAllBytes(file);
    sealed[sealed.length - 1] ^= 1;
    Files.write(file, sealed);

    assertOneProblem("main/add", "main-add-0-", "damaged");
  }

  @Test
  void namesAFileThatIsNoShare() throws IOException {
    Files.write(file("swa-add-0"), new byte[] {1, 2, 3});

    assertOneProblem("swa/add", "swa-add-0-", "not a share file");
  }

  @Test
  void refusesAShareThatOthersMayRead() throws IOException {
    Path file = file("swa-add-0");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

    assertOneProblem("swa/add", "swa-add-0-", "chmod 600");
  }

  @Test
  void refusesALinkToAShare() throws IOException {
    Path file = file("swa-add-0");
    Path elsewhere = Files.move(file, folder.resolve("elsewhere"));
    Files.createSymbolicLink(file, elsewhere);

    assertOneProblem("swa/add", "swa-add-0-", "it is a link");
  }

  @Test
  void refusesAFileThatIsTooLong() throws IOException {
    Files.write(file("swa-add-0"), new byte[20_000]);

    assertOneProblem("swa/add", "swa-add-0-", "20000 bytes");
  }

  @Test
  void refusesTheShareOfAnotherRow() throws IOException {
    Files.delete(file("main-add-0"));
    Files.copy(file("main-add-1"), file("main-add-0"));

    assertOneProblem("main/add", "main-add-0-", "share:label");
  }

  @Test
  void refusesAShareThatIsNotTheRecordedOne() throws IOException {
    Files.delete(file("main-add-0"));
    try (VaultKey key = ShareSealing.newVault(PASSPHRASE, QUICK, Bench.ENGINE)) {
      DealtShare other = Bench.TEST_RING.dealing(TestRing.MAIN).share(Family.ADD, 1);
      byte[] wrong = other.octets(1);
      byte[] sealed = key.seal(ShareVault.label(other.record(), Bench.party(1).serial(), 0), wrong);
      new ShareFiles(folder).write(file("main-add-0"), sealed);
    }

    assertOneProblem("main/add", "main-add", "share:value");
  }

  @Test
  void opensSharesThatWereSealedInSeveralVaults() throws IOException {
    Files.delete(file("swa-add-0"));
    Files.delete(file("swa-add-1"));
    Files.delete(file("swa-add-2"));
    try (VaultKey key = ShareSealing.newVault(PASSPHRASE, QUICK, Bench.ENGINE)) {
      write("swa", Family.ADD, key);
    }

    try (ShareVault vault = open()) {
      assertThat(vault.ready()).hasSize(3);
    }
  }

  @Test
  void erasesSharesWhenDisarmedEvenIfSomeoneStillHoldsThem() {
    try (ShareVault vault = open()) {
      KeyId key = Bench.TEST_RING.dealing("swa").record(Family.ADD).keyId();
      ShareVault.Held held = vault.held(key).orElseThrow();
      held.share().checkAgainst(held.record());

      vault.disarm();

      assertThat(vault.ready()).isEmpty();
      assertThatThrownBy(() -> held.share().checkAgainst(held.record()))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("closed");
    }
  }

  /** A record starts a reload, and also makes a lock return its share files to the directory. */
  @Test
  void aReloadThatBeganBeforeFilesAppearedLeavesTheVaultOutdated() {
    try (ShareVault vault = open()) {
      ShareVault first = open();
      ShareVault overtaken = open();
      vault.outdate();

      vault.arm(first);
      assertThat(vault.isOf(Bench.RING, Bench.device(1))).isFalse();
      vault.arm(open());
      assertThat(vault.isOf(Bench.RING, Bench.device(1))).isTrue();
      vault.arm(overtaken);
      assertThat(vault.isOf(Bench.RING, Bench.device(1))).isFalse();
    }
  }

  @Test
  void aClosedVaultErasesWhatIsOpenedForItTooLate() {
    ShareVault vault = ShareVault.closed(Bench.ENGINE);
    vault.close();
    ShareVault late = open();
    KeyId key = Bench.TEST_RING.dealing("swa").record(Family.ADD).keyId();
    ShareVault.Held held = late.held(key).orElseThrow();

    vault.arm(late);

    assertThat(vault.ready()).isEmpty();
    assertThatThrownBy(() -> held.share().checkAgainst(held.record()))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
  }

  @Test
  void destroysTheSharesOfADeletedKeyWhenItIsOpenedNext() throws IOException {
    Ring ring = Bench.TEST_RING.freshRing();
    Bench.TEST_RING.take(ring, RingChange.of(ring).deleteKey(TestRing.MAIN));

    try (ShareVault vault =
        ShareVault.open(folder, ring, Bench.device(1), PASSPHRASE, Bench.ENGINE)) {
      assertThat(vault.problems()).isEmpty();
      assertThat(vault.ready()).containsExactly("swa/add");
      assertThat(vault.isOf(ring, Bench.device(1))).isTrue();
      assertThat(vault.isOf(Bench.RING, Bench.device(1))).isFalse();
    }
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files).hasSize(3).allMatch(file -> file.toString().contains("swa-add"));
    }
  }

  /** A file name has only 32 bits of the key id, so a dealer could find a colliding key. */
  @Test
  void destroysNoShareOfAnotherKeyThatHasTheNameOfADeletedOne() throws IOException {
    Ring ring = Bench.TEST_RING.freshRing();
    Bench.TEST_RING.take(ring, RingChange.of(ring).deleteKey(TestRing.MAIN));
    ShareFiles files = new ShareFiles(folder);
    Path swa = files.path("swa", Bench.RING.swa().families().get(Family.ADD), 0);
    Path main =
        files.path(
            TestRing.MAIN,
            Bench.RING.key(TestRing.MAIN).orElseThrow().families().get(Family.ADD),
            0);
    Files.copy(swa, main, StandardCopyOption.REPLACE_EXISTING);

    ShareVault.open(folder, ring, Bench.device(1), PASSPHRASE, Bench.ENGINE).close();

    assertThat(main).hasSameBinaryContentAs(swa);
    Files.write(main, new byte[400]);
    ShareVault.open(folder, ring, Bench.device(1), PASSPHRASE, Bench.ENGINE).close();
    assertThat(main).as("half destroyed when the machine lost its power").doesNotExist();
  }

  @Test
  void doesNotPrintWhatItOpens() {
    assertThat(
            new VaultOpener(
                new ShareFiles(folder), Bench.RING, "device-1", PASSPHRASE, Bench.ENGINE))
        .hasToString("VaultOpener[device-1, redacted]");
  }

  private void assertOneProblem(String unusable, String... statuses) {
    try (ShareVault vault = open()) {
      assertThat(vault.ready()).hasSize(2).doesNotContain(unusable);
      assertThat(vault.problems()).singleElement().asString().contains(statuses);
    }
  }

  /**
   * @param share key, family and row, such as {@code main-add-0}
   */
  private Path file(String share) {
    String[] parts = share.split("-", -1);
    PublicRecord record = Bench.TEST_RING.dealing(parts[0]).record(Family.fromLabel(parts[1]));
    return new ShareFiles(folder).path(parts[0], record, Integer.parseInt(parts[2]));
  }

  private ShareVault open() {
    return ShareVault.open(folder, Bench.RING, Bench.device(1), PASSPHRASE, Bench.ENGINE);
  }

  private void write(String key, Family family, VaultKey vaultKey) throws IOException {
    ShareVault.write(
        folder,
        key,
        Bench.party(1).serial(),
        Bench.TEST_RING.dealing(key).share(family, 1),
        vaultKey);
  }
}
