package io.countersign.coordinator.internal.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.Rings;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.inventory.CopyStanding;
import io.countersign.protocol.internal.x509.CopyMessage;
import io.countersign.protocol.internal.x509.CopyMessage.AskCopies;
import io.countersign.protocol.internal.x509.CopyMessage.CopiesKept;
import io.countersign.protocol.internal.x509.CopyMessage.KeepCopies;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.FirstSignature;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a database on files against three devices whose copies are in memory. */
class CopyExchangeTest implements CopyParties {
  private static final TestRing RING = Rings.SMALL;
  private static final Ring CA = authority();
  private static final Ring.KeySet KEY = CA.key(TestRing.MAIN).orElseThrow();
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final List<String> ALL =
      CA.inForce(Role.DEVICE).stream().map(Ring.Party::name).toList();

  @TempDir private Path folder;
  private final Map<String, StringBuilder> files = new HashMap<>();
  private final Set<String> full = new HashSet<>();
  private final List<String> audited = new ArrayList<>();
  private CaDatabase database;
  private CopyExchange exchange;
  private int listings;

  /** Runs once, when the X.509 certificates have been listed and the result is not yet returned. */
  private Meanwhile whileListing = () -> {};

  private interface Meanwhile {
    void run() throws IOException;
  }

  private final class Watched extends ForwardingStorage {
    Watched(Path journal) {
      super(journal);
    }

    @Override
    public void forEachName(String in, NameAction action) throws IOException {
      super.forEachName(in, action);
      if (in.equals(Inventory.folderOf(KEY, CertificateType.X509))) {
        listings++;
        Meanwhile once = whileListing;
        whileListing = () -> {};
        once.run();
      }
    }
  }

  private static Ring authority() {
    Ring ring = RING.freshRing();
    TestPurposes.revise(RING, ring, false, "x509");
    return ring;
  }

  @BeforeEach
  void startAll() {
    start("first", ALL);
  }

  private void start(String journal, List<String> devices) {
    Path path = folder.resolve(journal);
    database = new CaDatabase(new Watched(path), path, InstantSource.fixed(NOW));
    exchange = new CopyExchange(this, CA, InstantSource.fixed(NOW));
    database.onStored(exchange::stored);
    devices.forEach(device -> exchange.reported(device, 1));
  }

  private void sign(byte[] content) throws IOException {
    store(content);
    assertThat(exchange.deposit(KEY)).isCompletedWithValue(true);
  }

  private void store(byte[] content) throws IOException {
    SignedRequest signed = TestPurposes.request(RING, KEY.name(), "x509", "tbs", content, NOW);
    database.record(
        SigningInput.of(KEY, signed, Optional.of(Octets.of(content))).orElseThrow(),
        new FirstSignature(RING.dealing(KEY.name()), Engines.best(), new SecureRandom())
            .sign(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, content)
            .octets());
  }

  private void issue(int serial, int year) throws IOException {
    sign(TestCrls.leaf(serial, KEY.publicKey(), year + "-01-01T00:00:00Z"));
  }

  private List<Octets> listed() throws IOException {
    return database
        .inventory()
        .search(KEY, CertificateQuery.all(CertificateType.X509), "", 100)
        .certificates()
        .stream()
        .map(one -> one.entry().der())
        .toList();
  }

  private CopyStanding standing() {
    return exchange.standing(KEY).toCompletableFuture().join();
  }

  private void lie(CopyLine... lines) {
    files.put(
        ALL.get(0),
        new StringBuilder(Stream.of(lines).map(CopyLine::text).collect(Collectors.joining())));
  }

  @Test
  void devicesThatAreComparedTogetherShareOneListing() throws IOException {
    issue(7, 2040);
    files.clear();
    listings = 0;
    whileListing = () -> ALL.forEach(device -> exchange.reported(device, 1));

    start("first", ALL.subList(0, 1));

    assertThat(listings).isEqualTo(1);
    assertThat(files.values()).hasSize(3).allSatisfy(file -> assertThat(file).contains("x509-7."));
  }

  @Test
  void noDeviceSharesAListingThatLacksANewCertificate() {
    whileListing =
        () -> {
          store(TestCrls.leaf(7, KEY.publicKey(), "2040-01-01T00:00:00Z"));
          ALL.forEach(device -> exchange.reported(device, 1));
        };

    start("first", ALL.subList(0, 1));

    assertThat(files.values()).hasSize(3).allSatisfy(file -> assertThat(file).contains("x509-7."));
  }

  @Test
  void aFolderThatWasMadeAndLostWhileTheCoordinatorRanComesBack() throws IOException {
    sign(TestCrls.root(KEY.publicKey()));
    issue(7, 2040);
    List<Octets> before = listed();
    Files.move(folder.resolve("first/ca"), folder.resolve("gone"));
    assertThat(standing()).isEqualTo(CopyStanding.NONE);
    assertThat(listed()).isEqualTo(before);
    assertThat(database.chain(KEY)).isPresent();
  }

  @Test
  void anEntryThatASearchFindsDamagedComesBackFromADevice() throws IOException {
    issue(7, 2040);
    issue(8, 2040);
    List<Octets> before = listed();
    assertThat(standing()).isEqualTo(CopyStanding.NONE);
    Path entry =
        folder
            .resolve("first/ca")
            .resolve(Inventory.folderOf(KEY, CertificateType.X509))
            .resolve("7");
    byte[] stored = Files.readAllBytes(entry);
    stored[stored.length / 2] ^= 1;
    Files.write(entry, stored);

    assertThatThrownBy(this::listed).hasMessageContaining("is damaged");

    assertThat(standing()).isEqualTo(CopyStanding.NONE);
    assertThat(listed()).isEqualTo(before);
  }

  @Test
  void aRootThatNoInventoryHasShowsALossFromBeforeTheCopies() throws IOException {
    byte[] root = TestCrls.root(KEY.publicKey());
    sign(root);
    KeyChain chain = database.chain(KEY).orElseThrow();
    files.clear();
    start("second", ALL);
    database.replaceChain(KEY, chain);
    assertThat(standing().gap()).isPresent();
    sign(root);
    assertThat(standing().gap()).isEmpty();
  }

  @Test
  void oneDeviceReturnsTheCertificatesAndTwoReturnTheChain() throws IOException {
    sign(TestCrls.root(KEY.publicKey()));
    issue(7, 2040);
    List<Octets> before = listed();
    KeyChain chain = database.chain(KEY).orElseThrow();
    String kept = files.toString();

    start("second", ALL.subList(0, 1));
    assertThat(listed()).hasSize(2).isEqualTo(before);
    assertThat(standing().unread()).isEqualTo(ALL.subList(1, 3));
    assertThat(standing().chainAt()).isEqualTo(ALL.subList(0, 1));
    assertThat(database.chain(KEY)).isEmpty();

    exchange.reported(ALL.get(1), 1);
    assertThat(standing().doubt()).isEmpty();
    assertThat(standing().uncompared()).containsExactly(ALL.get(2));
    assertThat(database.chain(KEY)).contains(chain);
    assertThat(audited).containsExactly(ALL.get(0) + "," + ALL.get(1));
    assertThat(files).hasToString(kept);
  }

  @Test
  void anOldDatabaseTakesTheLaterChainWithItsApproval() throws IOException {
    sign(TestCrls.root(KEY.publicKey()));
    KeyChain later =
        new KeyChain(List.of(listed().get(0), listed().get(0)), Optional.of("its.approval.jws"));
    start("second", ALL);
    database.replaceChain(KEY, later);
    assertThat(exchange.deposit(KEY)).isCompleted();
    start("first", ALL);
    assertThat(database.chain(KEY)).contains(later);
  }

  @Test
  void aDeviceCanNeitherAlterNorRenameACertificate() throws IOException {
    issue(7, 2040);
    issue(8, 2040);
    List<Octets> before = listed();
    byte[] forged = before.get(0).toByteArray();
    Octets padded = Octets.of(Arrays.copyOf(forged, forged.length + 1));
    forged[forged.length - 1] ^= 1;
    lie(
        new CopyLine("x509-7.", padded), new CopyLine("x509-7.", Octets.of(forged)),
        new CopyLine("x509-7.", before.get(1)), new CopyLine("x509-8xab.", before.get(1)),
        new CopyLine("ssh-9.", padded), CopyLine.ofChain(1, padded));
    start("second", ALL);
    assertThat(listed()).isEqualTo(before);
    assertThat(standing().damaged()).containsExactly("ssh 9 at " + ALL.get(0));
    files.remove(ALL.get(0));
    assertThat(standing()).isEqualTo(CopyStanding.NONE);
  }

  @Test
  void aDamagedCopyIsNamedUntilAnotherDeviceReturnsItAndIsThenReplaced() throws IOException {
    issue(7, 2040);
    files.put(ALL.get(0), new StringBuilder("\n?? x509-7.\n"));
    start("second", ALL.subList(0, 1));
    assertThat(standing().damaged()).containsExactly("x509 7 at " + ALL.get(0));
    exchange.reported(ALL.get(1), 1);
    assertThat(standing().damaged()).isEmpty();
    start("third", ALL.subList(0, 1));
    assertThat(listed()).hasSize(1);
  }

  @Test
  void oneSilentDeviceMattersIfTheOthersKeepNoCopies() {
    full.addAll(ALL.subList(1, 3));
    start("second", ALL.subList(1, 3));
    assertThat(standing().unread()).isEqualTo(ALL);
  }

  @Test
  void aDeviceCannotHideOneOfTwoCertificatesWithTheSameSerial() throws IOException {
    issue(7, 2040);
    issue(7, 2041);
    List<Octets> before = listed();
    lie(new CopyLine("x509-7.", before.get(1)));
    start("second", ALL);
    assertThat(listed()).hasSize(2).containsAll(before);
  }

  @Test
  void aDeviceThatFailedOrLostItsCopiesGetsThem() throws IOException {
    full.add(ALL.get(0));
    issue(7, 2040);
    assertThat(standing().failing()).containsExactly(ALL.get(0));
    full.clear();
    files.remove(ALL.get(1));
    assertThat(standing()).isEqualTo(CopyStanding.NONE);
    assertThat(files.values())
        .hasSize(3)
        .allSatisfy(file -> assertThat(file).containsOnlyOnce("x509-7."));
  }

  /** A page has one line. */
  @Override
  public CompletionStage<CopiesKept> call(String device, LongFunction<CopyMessage> message) {
    if (full.contains(device)) {
      return CompletableFuture.failedFuture(new CopyScan.NotKept());
    }
    StringBuilder file = files.computeIfAbsent(device, name -> new StringBuilder());
    CopyMessage asked = message.apply(1);
    String line = "";
    int next = 0;
    if (asked instanceof KeepCopies keep) {
      file.append(new String(keep.lines().toByteArray(), StandardCharsets.US_ASCII));
    } else if (asked instanceof AskCopies ask && ask.from() < file.length()) {
      int from = (int) ask.from();
      next = file.indexOf("\n", from + 1) + 1;
      line = file.substring(ask.namesOnly() ? file.indexOf(" ", from) + 1 : from, next);
    }
    return CompletableFuture.completedFuture(
        new CopiesKept(
            1, file.length(), next, Octets.of(line.getBytes(StandardCharsets.US_ASCII))));
  }

  @Override
  public <T> CompletionStage<T> lookUp(CaService.Work<T> work) {
    try {
      return CompletableFuture.completedFuture(work.on(database));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public <T> CompletionStage<T> search(CaService.Work<T> work) {
    return lookUp(work);
  }

  @Override
  public <T> CompletionStage<T> write(CaService.Work<T> work) {
    return lookUp(work);
  }

  @Override
  public void auditChain(Ring.KeySet key, KeyChain chain, String from) {
    audited.add(from);
  }

  @Override
  public void after(Duration pause, Runnable task) {
    throw new AssertionError("all devices answer at once");
  }
}
