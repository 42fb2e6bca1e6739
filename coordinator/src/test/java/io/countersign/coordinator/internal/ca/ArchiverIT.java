package io.countersign.coordinator.internal.ca;

import static io.countersign.coordinator.internal.ca.UnsignedCertificates.content;
import static io.countersign.coordinator.internal.retention.ArchiveCopies.ALONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.Rings;
import io.countersign.coordinator.internal.retention.ArchiveCopies;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.inventory.CertificateFacts;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.RSAPublicKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that archiving loses no certificate, serial number or compromised key. */
class ArchiverIT {
  private static final Ring.KeySet KEY = Rings.SMALL.ring().key(TestRing.MAIN).orElseThrow();
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
  private static final Duration KEPT = Duration.ofDays(30);
  private static final CertificateQuery LIVE = CertificateQuery.all(CertificateType.X509);
  private static final CertificateQuery ALL = LIVE.unexpiredAt(Instant.EPOCH);
  private static final AlgorithmIdentifier USUAL =
      new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
  private static final AlgorithmIdentifier WITHOUT_NULL =
      new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption);

  @TempDir private Path journal;
  private CaDatabase database;
  private Instant now = START;
  private final List<String> outcomes = new ArrayList<>();

  /** The storage fails when this has counted down, before or after a change. */
  private int steps = Integer.MAX_VALUE;

  private final class Crashing extends ForwardingStorage {
    Crashing() {
      super(journal);
    }

    @Override
    public void write(String folder, String name, byte[] value) throws IOException {
      step();
      super.write(folder, name, value);
      step();
    }

    @Override
    public void delete(String folder, String name) throws IOException {
      step();
      super.delete(folder, name);
      step();
    }

    private void step() throws IOException {
      if (steps-- == 0) {
        throw new IOException("crash");
      }
    }
  }

  @BeforeEach
  void start() throws IOException {
    restart();
    database.replaceChain(KEY, new KeyChain(List.of(Octets.of(new byte[] {0x30, 0}))));
  }

  private void restart() {
    database = new CaDatabase(new Crashing(), journal, () -> now);
  }

  private static Instant day(int day) {
    return START.plus(Duration.ofDays(day));
  }

  private static byte[] leaf(int serial, String host, int lastDay) throws IOException {
    return content(BigInteger.valueOf(serial), host, day(lastDay));
  }

  private static SigningInput input(byte[] content) {
    String purpose = ContentKind.ofSigningInput(content).orElseThrow().purpose();
    SignedRequest signed =
        TestPurposes.request(Rings.SMALL, KEY.name(), purpose, "tbs", content, START);
    return SigningInput.of(KEY, signed, Optional.of(Octets.of(content))).orElseThrow();
  }

  private void sign(byte[] content) throws IOException {
    SigningInput input = input(content);
    database.reserve(this, input);
    database.record(input, Octets.of(new byte[256]));
    database.release(this);
  }

  private void archive(int day) throws IOException {
    now = day(day);
    database.archive(KEY, now.minus(KEPT), true, ALONE);
    database.archive(KEY, now.minus(KEPT), true, ALONE);
  }

  private List<Integer> found(CertificateQuery query) throws IOException {
    List<Integer> serials = new ArrayList<>();
    Optional<String> next = Optional.of("");
    for (int pages = 0; next.isPresent() && pages < 100; pages++) {
      CaDatabase.Page page = database.inventory().search(KEY, query, next.get(), 2);
      page.certificates().forEach(issued -> serials.add(issued.serial().intValue()));
      next = page.next();
    }
    return serials;
  }

  private List<Path> files(String directory) throws IOException {
    try (Stream<Path> all = Files.walk(journal.resolve(directory))) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  @Test
  void aCrashAtAnyStepLosesNothingAndRepeatsNothing() throws IOException {
    Path parent = journal;
    // One listing and three deletions, each with a step before and after it.
    for (int crash = 0; crash < 8; crash++) {
      journal = Files.createDirectory(parent.resolve("crash" + crash));
      start();
      for (int serial = 1; serial <= 4; serial++) {
        byte[] content = leaf(serial, "a.test", serial < 4 ? serial : 90);
        UnsignedCertificates.write(journal, KEY, BigInteger.valueOf(serial), content);
      }
      steps = crash;
      assertThatThrownBy(() -> archive(60)).hasMessage("crash");
      restart();

      assertThat(found(ALL)).containsExactlyInAnyOrder(1, 2, 3, 4);
      assertThatThrownBy(() -> sign(leaf(1, "b.test", 99))).hasMessageStartingWith("ca:serial");
      archive(60);
      assertThat(found(LIVE)).containsExactly(4);
      assertThat(found(ALL)).containsExactlyInAnyOrder(1, 2, 3, 4);
      assertThat(files("ca-archive")).hasSize(1);
    }
  }

  @Test
  void steadyRenewalsUnderAJumpingClockLeaveAsManyCertificatesLive() throws IOException {
    ArchiveSchedule schedule =
        new ArchiveSchedule(database, () -> List.of(KEY), ALONE, KEPT, () -> now, outcomes::add);
    schedule.serve();
    for (int month = 1; month <= 24; month++) {
      now = day(28 * month);
      sign(leaf(month, "host" + month % 2 + ".test", 28 * month + 90));
      schedule.run();
      assertThat(found(LIVE)).hasSize(Math.min(month, 6));
    }

    assertThat(found(ALL)).hasSize(24).doesNotHaveDuplicates();
    assertThat(found(ALL.withSubjects(List.of("host1.test"), List.of(), List.of()))).hasSize(12);
    assertThat(found(LIVE.withSerials(List.of(BigInteger.ONE)))).containsExactly(1);
    assertThat(database.expired(KEY, BigInteger.TWO)).isPresent();
  }

  @Test
  void nothingIsRemovedUntilAStandbyWithAnotherSettingHasTheFile(@TempDir Path own)
      throws IOException {
    Set<String> confirmed = new HashSet<>();
    CaDatabase standby = new CaDatabase(new Crashing(), own, () -> now);
    sign(leaf(1, "a.test", 1));
    sign(leaf(2, "a.test", 2));
    for (int run = 0; run < 3; run++) {
      assertThat(database.archive(KEY, day(30), true, copies(new HashSet<>(), confirmed))).isZero();
    }

    standby.archive(KEY, day(-300), false, copies(confirmed, Set.of()));
    assertThat(found(LIVE)).containsExactly(1, 2);
    assertThat(database.archive(KEY, day(30), true, copies(new HashSet<>(), confirmed)))
        .isEqualTo(2);
    database = standby;

    assertThat(found(LIVE)).isEmpty();
    assertThat(found(ALL)).containsExactly(1, 2);
  }

  private static ArchiveCopies copies(Set<String> own, Set<String> others) {
    return new ArchiveCopies() {
      @Override
      public boolean othersHave(String file) {
        return others.contains(file);
      }

      @Override
      public void confirm(Set<String> files) {
        own.addAll(files);
      }
    };
  }

  @Test
  void aKeyThatIsAddedLaterIsArchivedToo() throws IOException {
    AtomicReference<List<Ring.KeySet>> keys = new AtomicReference<>(List.of());
    ArchiveSchedule schedule =
        new ArchiveSchedule(database, keys::get, ALONE, KEPT, () -> now, outcomes::add);
    schedule.serve();
    schedule.run();
    keys.set(List.of(KEY));
    sign(leaf(1, "a.test", 1));
    for (int day : List.of(60, 61)) {
      now = day(day);
      schedule.run();
    }

    assertThat(found(LIVE)).isEmpty();
  }

  @Test
  void aFailureIsReportedUntilARunAMinuteLaterSucceeds() throws IOException {
    sign(leaf(1, "a.test", -60));
    Path obstacle = Files.createFile(journal.resolve("ca-archive"));
    ArchiveSchedule schedule =
        new ArchiveSchedule(database, () -> List.of(KEY), ALONE, KEPT, () -> now, outcomes::add);
    schedule.serve();
    schedule.run();
    Files.delete(obstacle);
    schedule.run();
    now = now.plusSeconds(60);
    schedule.run();

    assertThat(outcomes).hasSize(2).endsWith("");
    assertThat(outcomes.get(0)).contains("certificates of key main", "ca-archive");
  }

  @Test
  void whatAWrongClockArchivedIsStillFoundAsUnexpired() throws IOException {
    sign(leaf(1, "a.test", 90));
    archive(900);

    assertThat(found(LIVE)).isEmpty();
    assertThat(found(LIVE.unexpiredAt(START))).containsExactly(1);
  }

  @Test
  void aSearchBySerialTellsADamagedEntryFromAFailingStorage() throws IOException {
    new FileCaStorage(journal)
        .write(Inventory.folderOf(KEY, CertificateType.X509), "1", new byte[9]);

    assertThatThrownBy(() -> found(LIVE.withSerials(List.of(BigInteger.ONE))))
        .isInstanceOf(Inventory.Damaged.class);
  }

  @Test
  void nothingIsRemovedForADamagedFile() throws IOException {
    sign(leaf(1, "a.test", 1));
    database.archive(KEY, day(30), true, ALONE);
    Files.write(files("ca-archive").get(0), new byte[9]);

    assertThat(database.archive(KEY, day(30), true, ALONE)).isZero();
    assertThat(database.archive(KEY, day(30), true, ALONE)).isEqualTo(1);
    assertThat(found(ALL)).containsExactly(1);
  }

  @Test
  void aCoordinatorWithoutTheFileKnowsItsSerialsAndNamesIt() throws IOException {
    sign(leaf(1, "a.test", 1));
    sign(leaf(2, "a.test", 90));
    archive(60);
    Path file = files("ca-archive").get(0);
    Files.delete(file);
    restart();

    assertThatThrownBy(() -> sign(leaf(1, "b.test", 99))).hasMessageStartingWith("ca:serial");
    assertThatThrownBy(() -> found(ALL)).hasMessageContaining(file.getFileName() + " is missing");
    assertThat(found(LIVE.unexpiredAt(now))).containsExactly(2);
    sign(TestCrls.crl(1, 1, 2));
  }

  @Test
  void aCompromisedKeyIsRefusedAlsoWhenItsEntryAndCertificateHaveGone() throws IOException {
    sign(leaf(1, "stolen.test", 1));
    sign(leaf(2, "fine.test", 1));
    sign(TestCrls.crl(1, CRLReason.cACompromise, LongStream.of(1, 2)));
    sign(leaf(3, "stolen.test", 1));
    now = day(2);
    sign(TestCrls.crl(2, CRLReason.keyCompromise, LongStream.of(1)));
    archive(60);
    assertThat(found(LIVE)).as("it stays while the CRL lists it").containsExactly(1);
    sign(TestCrls.crl(3));
    archive(60);
    restart();

    assertThat(found(LIVE)).isEmpty();
    assertThatThrownBy(() -> sign(leaf(4, "stolen.test", 99)))
        .hasMessageStartingWith("ca:compromised-key")
        .hasMessageContaining("serial 1 ");
    sign(leaf(5, "fine.test", 99));
    sign(leaf(3, "stolen.test", 1));
  }

  private static SubjectPublicKeyInfo rsa(AlgorithmIdentifier label) throws IOException {
    return new SubjectPublicKeyInfo(
        label, new RSAPublicKey(BigInteger.ONE.setBit(2047), BigInteger.valueOf(65537)));
  }

  private static byte[] rsaLeaf(int serial, AlgorithmIdentifier label) throws IOException {
    return content(BigInteger.valueOf(serial), "rsa.test", rsa(label), day(90));
  }

  @Test
  void anRsaKeyIsTheSameUnderEveryLabel() throws IOException {
    sign(rsaLeaf(1, WITHOUT_NULL));
    sign(rsaLeaf(2, USUAL));
    sign(rsaLeaf(3, new AlgorithmIdentifier(PKCSObjectIdentifiers.id_RSASSA_PSS)));
    Octets key = Octets.of(rsa(USUAL).getEncoded()).sha256();
    assertThat(found(LIVE.withSubjects(List.of(), List.of(), List.of(key))))
        .containsExactly(1, 2, 3);
    sign(TestCrls.crl(1, CRLReason.keyCompromise, LongStream.of(2)));
    assertThatThrownBy(() -> sign(rsaLeaf(4, WITHOUT_NULL)))
        .hasMessageStartingWith("ca:compromised-key");
  }

  /** Stores a certificate, and archives it as release 0.4.0 does. */
  private void archiveWithTheHashOfItsLabel(Path directory) throws IOException {
    byte[] content = rsaLeaf(1, WITHOUT_NULL);
    Path entry = UnsignedCertificates.write(journal, KEY, BigInteger.ONE, content);
    Octets key = Octets.of(rsa(WITHOUT_NULL).getEncoded()).sha256();
    IndexRow row =
        new IndexRow(
            new CertificateFacts(
                BigInteger.ONE,
                List.of("rsa.test"),
                false,
                Optional.empty(),
                key,
                day(90).getEpochSecond()));
    String folder = Inventory.folderOf(KEY, CertificateType.X509);
    CertificateArchive earlier = new CertificateArchive(new FileCaStorage(journal), directory);
    earlier.write(
        folder, List.of(new ArchiveFile.Item("1", row, Octets.of(Files.readAllBytes(entry)))));
    earlier.listNewFiles(folder);
  }

  @Test
  void aKeyThatWasArchivedUnderAnotherLabelIsFound() throws IOException {
    archiveWithTheHashOfItsLabel(journal);
    archive(200);
    Octets key = Octets.of(rsa(USUAL).getEncoded()).sha256();

    assertThat(found(LIVE)).isEmpty();
    assertThat(found(ALL.withSubjects(List.of(), List.of(), List.of(key)))).containsExactly(1);
  }

  @Test
  void aStandbyWritesTheSameFileAsAnEarlierRelease(@TempDir Path other) throws IOException {
    Set<String> confirmed = new HashSet<>();
    archiveWithTheHashOfItsLabel(other);

    database.archive(KEY, day(200), false, copies(confirmed, Set.of()));

    assertThat(confirmed).hasSize(1);
  }

  @Test
  void aServingCoordinatorWritesTheSameFileAsAnEarlierRelease() throws IOException {
    UnsignedCertificates.write(journal, KEY, BigInteger.ONE, rsaLeaf(1, WITHOUT_NULL));
    database.archive(KEY, day(200), true, ALONE);
    List<Path> own = files("ca-archive");

    archiveWithTheHashOfItsLabel(journal);

    assertThat(files("ca-archive")).isEqualTo(own);
  }

  @Test
  void aCompromiseThatAnEarlierReleaseNotedUnderAnotherLabelCounts() throws IOException {
    sign(TestCrls.crl(1));
    new FileCaStorage(journal)
        .write(
            "compromised" + KEY.serial(),
            Octets.of(rsa(WITHOUT_NULL).getEncoded()).sha256().hex(),
            UnsignedCertificates.entry(rsaLeaf(1, WITHOUT_NULL)).encode());
    restart();
    archive(0);
    for (AlgorithmIdentifier label : List.of(USUAL, WITHOUT_NULL)) {
      assertThatThrownBy(() -> sign(rsaLeaf(2, label)))
          .hasMessageStartingWith("ca:compromised-key");
    }
  }

  @Test
  void theCompromisesOfAnEarlierReleasesCrlCount() throws IOException {
    sign(leaf(1, "stolen.test", 90));
    new FileCaStorage(journal)
        .write(KEY.serial(), "crl", UnsignedCertificates.entry(TestCrls.crl(1, 1)).encode());
    archive(0);

    assertThatThrownBy(() -> sign(leaf(2, "stolen.test", 99)))
        .hasMessageStartingWith("ca:compromised-key");
  }
}
