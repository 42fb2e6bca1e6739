package io.countersign.coordinator.internal.ca;

import static io.countersign.coordinator.internal.ca.UnsignedCertificates.content;
import static io.countersign.coordinator.internal.ca.UnsignedCertificates.serial;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.Rings;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.inventory.X509Facts;
import io.countersign.protocol.internal.x509.PrincipalNames;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests searches, and that the index follows a database that was written without it. */
class InventoryIT {
  private static final Ring.KeySet KEY = Rings.SMALL.ring().key(TestRing.MAIN).orElseThrow();
  private static final CertificateQuery ALL = CertificateQuery.all(CertificateType.X509);
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
  private static final int BEYOND_SEGMENT = 76;
  private static final int COUNT = IndexSegment.ROWS + BEYOND_SEGMENT;
  private static final int HOSTS = 100;

  /** Has {@link #COUNT} certificates, and is never changed. */
  @TempDir private static Path large;

  @TempDir private Path folder;
  private Inventory inventory;
  private int reads;
  private int scans;
  private int failingRead;

  @BeforeAll
  static void fill() throws IOException {
    for (int n = 0; n < COUNT; n++) {
      write(large, n);
    }
  }

  private static Path write(Path journal, int n) throws IOException {
    return UnsignedCertificates.write(journal, KEY, serial(n), numbered(n));
  }

  private static byte[] numbered(int n) throws IOException {
    return content(serial(n), "host-" + n % HOSTS + ".test", START.plusSeconds(n));
  }

  @BeforeEach
  void start() {
    open(large);
  }

  private void open(Path journal) {
    reads = 0;
    scans = 0;
    CertificateArchive archive = new CertificateArchive(new FileCaStorage(journal), folder);
    inventory = new Inventory(new Counting(journal), archive, folder);
  }

  private final class Counting extends ForwardingStorage {
    Counting(Path journal) {
      super(journal);
    }

    @Override
    public Optional<byte[]> read(String in, String name) throws IOException {
      if (++reads == failingRead) {
        throw new IOException("interrupted");
      }
      return super.read(in, name);
    }

    @Override
    public void forEachName(String in, NameAction action) throws IOException {
      scans++;
      super.forEachName(in, action);
    }
  }

  private List<BigInteger> found(CertificateQuery query, int limit) throws IOException {
    List<BigInteger> serials = new ArrayList<>();
    Optional<String> next = Optional.of("");
    for (int pages = 0; next.isPresent() && pages <= COUNT; pages++) {
      CaDatabase.Page page = inventory.search(KEY, query, next.get(), limit);
      page.certificates().forEach(issued -> serials.add(issued.serial()));
      next = page.next();
    }
    return serials;
  }

  private List<BigInteger> named(String... names) throws IOException {
    return found(ALL.withSubjects(List.of(names), List.of(), List.of()), 4);
  }

  private static List<BigInteger> those(IntPredicate which) {
    return IntStream.range(0, COUNT)
        .filter(which)
        .mapToObj(UnsignedCertificates::serial)
        .sorted()
        .toList();
  }

  private List<Path> segments() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve(Inventory.FOLDER))) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  @Test
  void aSearchReadsOnlyWhatItFinds() throws IOException {
    assertThat(found(ALL, 300)).isEqualTo(those(n -> true));
    reads = 0;

    assertThat(named("HOST-7.test.", "host-8.test", "absent.test"))
        .isEqualTo(those(n -> n % HOSTS == 7 || n % HOSTS == 8));
    Octets key = X509Facts.fingerprint(UnsignedCertificates.key("host-9.test").getEncoded());
    CertificateQuery byKey = ALL.withSubjects(List.of(), List.of(), List.of(key));
    assertThat(found(byKey.unexpiredAt(START.plusSeconds(509)), 2))
        .isEqualTo(those(n -> n % HOSTS == 9 && n >= 509));
    assertThat(found(ALL.unexpiredAt(START.plusSeconds(20)).expiredAt(START.plusSeconds(50)), 7))
        .isEqualTo(those(n -> n >= 20 && n < 50));
    assertThat(found(ALL.unexpiredAt(START.plusSeconds(COUNT)), 7)).isEmpty();

    assertThat(reads).isEqualTo(22 + 6 + 30);
    assertThat(scans).isEqualTo(1);
    assertThat(found(byKey.withSubjects(List.of("host-8.test"), List.of(), List.of(key)), 2))
        .isEmpty();
  }

  @Test
  void serialNumbersNeedNoIndex() throws IOException {
    CertificateQuery some = ALL.withSerials(List.of(serial(1), serial(2), serial(60), serial(-1)));

    assertThat(found(some.expiredAt(START.plusSeconds(60)), 1))
        .isEqualTo(those(n -> n == 1 || n == 2));
    assertThat(scans).isZero();
  }

  @Test
  void anInterruptedMigrationGoesOnAndADamagedIndexIsBuiltAgain() throws IOException {
    failingRead = IndexSegment.ROWS + 10;
    assertThatThrownBy(() -> named("host-7.test")).hasMessage("interrupted");
    failingRead = 0;
    open(large);

    assertThat(named("host-7.test")).isEqualTo(those(n -> n % HOSTS == 7));
    assertThat(reads).isEqualTo(BEYOND_SEGMENT + 11);

    byte[] segment = Files.readAllBytes(segments().get(0));
    segment[segment.length / 2] ^= 1;
    Files.write(segments().get(0), segment);
    open(large);

    assertThat(named("host-7.test")).isEqualTo(those(n -> n % HOSTS == 7));
    assertThat(reads).isEqualTo(COUNT + 11);
    assertThat(segments()).hasSize(1);

    // The index stays, and the database goes back to a smaller one.
    write(folder, 107);
    open(folder);
    assertThat(named("host-7.test")).containsExactly(serial(107));
  }

  @Test
  void removedEntriesLeaveTheIndexAndTheOthersOfTheirSegmentStay() throws IOException {
    String name = Inventory.folderOf(KEY, CertificateType.X509);
    Path copy = Files.createDirectories(folder.resolve("ca").resolve(name));
    try (Stream<Path> files = Files.list(large.resolve("ca").resolve(name))) {
      for (Path file : files.toList()) {
        Files.createLink(copy.resolve(file.getFileName()), file);
      }
    }
    open(folder);
    Instant due = START.plusSeconds(HOSTS);
    Set<String> expired = inventory.expiredAt(name, CertificateType.X509, due);
    assertThat(segments()).hasSize(1);
    for (String one : expired) {
      Files.delete(copy.resolve(one));
    }

    inventory.forget(name, CertificateType.X509, expired);

    assertThat(segments()).isEmpty();
    assertThat(inventory.expiredAt(name, CertificateType.X509, due)).isEmpty();
    assertThat(named("host-7.test")).isEqualTo(those(n -> n % HOSTS == 7 && n >= HOSTS));
  }

  @Test
  void searchesWorkWhereTheIndexCannotBeWritten() throws IOException {
    Files.createFile(folder.resolve(Inventory.FOLDER));

    assertThat(named("host-7.test")).isEqualTo(those(n -> n % HOSTS == 7));
  }

  @Test
  void onlyAnotherWritersEntriesCostAScan() throws IOException {
    open(folder);
    assertThat(named("host-7.test")).isEmpty();
    CaEntry own = UnsignedCertificates.entry(numbered(7));
    inventory.store(KEY, CertificateType.X509, Inventory.nameOf(serial(7)), own);
    assertThat(named("host-7.test")).containsExactly(serial(7));
    assertThat(scans).isEqualTo(1);

    Files.setLastModifiedTime(write(folder, 107).getParent(), FileTime.from(Instant.EPOCH));
    inventory.store(KEY, CertificateType.X509, Inventory.nameOf(serial(7)), own);

    assertThat(named("host-7.test")).containsExactlyInAnyOrder(serial(7), serial(107));
  }

  @Test
  void noSearchPassesOverADamagedEntry() throws IOException {
    Files.write(write(folder, 7), new byte[1]);
    open(folder);

    assertThatThrownBy(() -> named("host-7.test")).hasMessageContaining("is damaged");
    write(folder, 7);
    assertThat(named("host-7.test")).containsExactly(serial(7));
  }

  @Test
  void everyKindOfNameIsFoundInItsUsualSpellings() throws IOException {
    byte[] content =
        content(
            BigInteger.TEN,
            "Ada Smith",
            START,
            new GeneralName(GeneralName.dNSName, "*.Example.com"),
            new GeneralName(GeneralName.iPAddress, "2001:db8::1"),
            new GeneralName(GeneralName.iPAddress, "192.0.2.1"),
            new GeneralName(GeneralName.rfc822Name, "ada@example.com"),
            new GeneralName(GeneralName.uniformResourceIdentifier, "spiffe://example.com/a"),
            PrincipalNames.of("ada@corp.example.com"));
    UnsignedCertificates.write(folder, KEY, BigInteger.TEN, content);
    open(folder);

    for (String name :
        List.of(
            "ada smith",
            "DNS:*.example.com",
            "2001:DB8:0::01",
            "IP:192.0.2.1",
            "ada@example.com",
            "spiffe://example.com/a",
            "UPN:ada@corp.example.com")) {
      assertThat(named(name)).as(name).containsExactly(BigInteger.TEN);
    }
    assertThat(named("www.example.com", "example.com", "ada", "")).isEmpty();
  }
}
