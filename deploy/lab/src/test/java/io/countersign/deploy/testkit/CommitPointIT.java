package io.countersign.deploy.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.BootstrapSetup;
import akka.actor.ExtendedActorSystem;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.countersign.client.ToBeSigned;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorCommand.Found;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.VerifiedSignature;
import io.countersign.coordinator.internal.ca.CaDatabase;
import io.countersign.coordinator.internal.ca.CaEntry;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.SigningInput;
import io.countersign.coordinator.internal.replication.OpenRequestCloser;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.coordinator.journal.JournalSetup;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.deploy.testkit.RingTestKit.Step;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.offline.Handout;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V2TBSCertListGenerator;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Halts a coordinator between each two steps of a release, and starts it again from its files (I6).
 * The key is Ed25519, so a second signature would differ from the first.
 */
class CommitPointIT {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final RingKeys KEYS =
      new RingKeys(new Threshold(2, 2), KeyType.ED25519, "document,x509,crl");
  private static final Ring.KeySet KEY = KEYS.fixture().ring().key(RingKeys.KEY).orElseThrow();
  private static final X500Name CA = new X500Name("CN=Test CA");
  private static final Time START = new Time(Date.from(Instant.parse("2020-01-01T00:00:00Z")));
  private static final Time END = new Time(Date.from(Instant.parse("2049-01-01T00:00:00Z")));
  private static final int SERIAL = 7;
  private static final String WITH_SIGNATURE = "combined/1|signed/3";
  private static final String ENDING = "signed/3";

  enum Halt {
    BEFORE_THE_COMMIT,
    BEFORE_THE_LOG,
    BEFORE_THE_CA_DATABASE,
    BEFORE_THE_ENDING,
    BEFORE_THE_ANSWER
  }

  @TempDir private Path dir;
  private HaltingJournal journal;
  private ActorSystem<Void> system;
  private Network network;
  private final List<SignedRequest> submitted = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    journal = new HaltingJournal();
    var config =
        ConfigFactory.parseMap(HostSystem.settings(dir)).withFallback(ConfigFactory.load());
    system =
        ActorSystem.create(
            Behaviors.<Void>empty(),
            "ring",
            ActorSystemSetup.create(
                BootstrapSetup.create(config), new JournalSetup(journal::around)));
    Path logs = Files.createDirectories(dir.resolve("logs"));
    network = new Network(system, KEYS, new NodeBehaviors(system, KEYS, logs));
    KEYS.nodes().forEach(network::bringBack);
  }

  @AfterEach
  void stop() throws Exception {
    KEYS.nodes().reversed().forEach(network::stop);
    journal.abandon();
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(WAIT.toSeconds(), TimeUnit.SECONDS);
    assertThat(network.problems()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "document, BEFORE_THE_COMMIT",
    "document, BEFORE_THE_LOG",
    "document, BEFORE_THE_ENDING",
    "document, BEFORE_THE_ANSWER",
    "x509, BEFORE_THE_COMMIT",
    "x509, BEFORE_THE_LOG",
    "x509, BEFORE_THE_CA_DATABASE",
    "x509, BEFORE_THE_ENDING",
    "x509, BEFORE_THE_ANSWER",
    "crl, BEFORE_THE_COMMIT",
    "crl, BEFORE_THE_LOG",
    "crl, BEFORE_THE_CA_DATABASE",
    "crl, BEFORE_THE_ENDING",
    "crl, BEFORE_THE_ANSWER"
  })
  void releasesOneSignatureAlthoughNobodyAsksAgain(String purpose, Halt halt) throws Exception {
    ToBeSigned item = item(purpose);
    Octets id = submitAndHalt(item, halt);
    stop();
    repairCaDatabase();
    List<String> loggedBefore = released(id);
    start();

    until(() -> hasEnded(id));
    Optional<Octets> stored = stored(purpose);
    Octets signature = await(id).signature().orElseThrow().octets();

    assertThat(item.isSignedBy(KEYS.publicKey(), signature)).isTrue();
    assertThat(released(id)).containsOnly(signature.sha256().hex());
    assertThat(stored).isEqualTo(Optional.of(signature).filter(_ -> !purpose.equals("document")));
    assertThat(loggedBefore).hasSize(halt.compareTo(Halt.BEFORE_THE_LOG) > 0 ? 1 : 0);
  }

  @Test
  void aCommittedCertificateKeepsItsSerialUntilItIsStored() throws Exception {
    assertThat(await(submit(certificate(1, CA))).signature()).isPresent();
    Octets first = submitAndHalt(item("x509"), Halt.BEFORE_THE_LOG);
    stop();
    start();
    Found rival = await(submit(certificate(SERIAL, new X500Name("CN=Rival"))));

    assertThat(rival.view().reason()).startsWith("ca:serial");
    assertThat(stored("x509")).contains(await(first).signature().orElseThrow().octets());
  }

  @ParameterizedTest
  @ValueSource(strings = {"x509", "crl"})
  void storedContentGetsNoSecondSignature(String purpose) throws Exception {
    assertThat(await(submit(certificate(1, CA))).signature()).isPresent();
    Octets first = submit(item(purpose));
    Octets signature = await(first).signature().orElseThrow().octets();

    Found second = await(submit(item(purpose)));

    assertThat(second.signature()).isEmpty();
    assertThat(second.view().reason()).startsWith("ca:").contains(first.hex());
    assertThat(stored(purpose)).contains(signature);
  }

  @Test
  void aCertificateThatAnEarlierReleaseStoredBeforeItsJournalIsNotSignedAgain() throws Exception {
    ToBeSigned item = item("x509");
    Octets id = submitAndHalt(item, Halt.BEFORE_THE_COMMIT);
    Octets signature = Octets.of(new byte[64]);
    var request = submitted.getLast();
    SigningInput input = SigningInput.of(KEY, request, item.content()).orElseThrow();
    CaService.get(system).record(input, signature, () -> true).toCompletableFuture().get();
    stop();
    start();

    assertThat(await(id).view().reason()).startsWith("ca:serial").contains(id.hex());
    assertThat(released(id)).isEmpty();
    assertThat(stored("x509")).contains(signature);
  }

  @Test
  void aRestoreEndsNoRequestWhoseSignatureIsCommitted() throws Exception {
    Octets id = submitAndHalt(item("crl"), Halt.BEFORE_THE_LOG);
    stop();
    var closing = ActorSystem.create(Behaviors.empty(), "restore");
    try (JournalFile file = JournalFile.open(dir.resolve("journal"), Clock.systemUTC())) {
      var classic = (ExtendedActorSystem) closing.classicSystem();
      assertThat(new OpenRequestCloser(file, classic, Clock.systemUTC()).closeAll()).isZero();
    } finally {
      closing.terminate();
    }
    start();

    assertThat(await(id).signature().map(VerifiedSignature::octets))
        .isPresent()
        .isEqualTo(stored("crl"));
    stop();
    start();
    assertThat(await(submit(crl(2))).view().state()).isEqualTo("signed");
  }

  private Octets submitAndHalt(ToBeSigned item, Halt halt) throws Exception {
    switch (halt) {
      case BEFORE_THE_COMMIT -> journal.haltAt(WITH_SIGNATURE, false);
      case BEFORE_THE_LOG -> journal.haltAt(WITH_SIGNATURE, true);
      case BEFORE_THE_CA_DATABASE -> {
        var _ = network.at(Step.SIGNED, _ -> breakCaDatabase());
      }
      case BEFORE_THE_ENDING -> journal.haltAt(ENDING, false);
      case BEFORE_THE_ANSWER -> journal.haltAt(ENDING, true);
    }
    Octets id = submit(item);
    until(() -> halt == Halt.BEFORE_THE_CA_DATABASE ? !released(id).isEmpty() : journal.isHalted());
    return id;
  }

  /** Puts a file in place of the database's directory, so that a write waits and tries again. */
  private void breakCaDatabase() {
    try {
      Path folder = Files.createDirectories(dir.resolve("journal/ca"));
      Files.move(folder, dir.resolve("ca"));
      Files.createFile(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void repairCaDatabase() throws IOException {
    if (Files.exists(dir.resolve("ca"))) {
      Files.delete(dir.resolve("journal/ca"));
      Files.move(dir.resolve("ca"), dir.resolve("journal/ca"));
    }
  }

  private Octets submit(ToBeSigned item) throws Exception {
    SignedRequest request = Requester.request(KEYS, item, "parallel", submitted.size());
    submitted.add(request);
    Octets content = item.content().orElseThrow();
    until(() ->
        ask(replyTo -> new CoordinatorCommand.Submit(request, content, replyTo))
            instanceof CoordinatorCommand.Accepted);
    return request.id();
  }

  private Found await(Octets id) throws Exception {
    return (Found)
        ask(replyTo -> new CoordinatorCommand.Show(id, RingKeys.REQUESTER, WAIT, replyTo));
  }

  private Reply ask(Function<ActorRef<Reply>, CoordinatorCommand> question) throws Exception {
    return AskPattern.<CoordinatorCommand, Reply>ask(
            network.coordinator().orElseThrow(), question::apply, WAIT, system.scheduler())
        .toCompletableFuture()
        .get();
  }

  /** Reads the journal, because a question to the coordinator would start the request's actor. */
  private boolean hasEnded(Octets id) {
    return !SyncedJournal.get(system)
        .file()
        .persistenceIds(RequestDirectory.PREFIX + id.hex(), ENDING::equals)
        .isEmpty();
  }

  /** Returns the hashes of the signatures that the coordinator has logged as released. */
  private List<String> released(Octets id) throws IOException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.list(dir.resolve("logs").resolve(RingKeys.COORDINATOR))) {
      for (Path file : files.filter(one -> one.toString().endsWith(".jsonl")).toList()) {
        String text = Files.readString(file);
        text.substring(0, text.lastIndexOf('\n') + 1).lines().forEach(lines::add);
      }
    }
    return lines.stream()
        .filter(line -> line.contains(Handout.KIND) && line.contains(id.hex()))
        .map(line -> LogRecord.ofLine(line).text("signature"))
        .toList();
  }

  /** Returns the signature of the CA database's CRL, or of its certificate {@link #SERIAL}. */
  private Optional<Octets> stored(String purpose) throws Exception {
    CaService.Work<Optional<CaEntry>> read =
        database ->
            purpose.equals("crl")
                ? database.crl(KEY).map(CaDatabase.Crl::entry)
                : database
                    .certificate(KEY, BigInteger.valueOf(SERIAL))
                    .map(CaDatabase.Issued::entry);
    return CaService.get(system)
        .lookUp(read)
        .toCompletableFuture()
        .get()
        .map(entry -> SignedDer.of(entry.der()).signature());
  }

  private void until(Callable<Boolean> condition) {
    TestProbe.create(system).awaitAssert(WAIT, () -> assertThat(condition.call()).isTrue());
  }

  private static ToBeSigned item(String purpose) throws IOException {
    return switch (purpose) {
      case "x509" -> certificate(SERIAL, new X500Name("CN=Leaf"));
      case "crl" -> crl(1);
      default -> ToBeSigned.of("file", purpose, SignatureAlgorithm.ED25519, new byte[] {1, 2, 3});
    };
  }

  private static ToBeSigned certificate(int serial, X500Name subject) throws IOException {
    V3TBSCertificateGenerator tbs = new V3TBSCertificateGenerator();
    tbs.setSerialNumber(new ASN1Integer(serial));
    tbs.setSignature(KeyType.ED25519.certificateAlgorithm());
    tbs.setIssuer(CA);
    tbs.setSubject(subject);
    tbs.setStartDate(START);
    tbs.setEndDate(END);
    tbs.setSubjectPublicKeyInfo(SubjectPublicKeyInfo.getInstance(KEYS.publicKey().getEncoded()));
    byte[] constraints = new BasicConstraints(subject.equals(CA)).getEncoded();
    tbs.setExtensions(new Extensions(new Extension(Extension.basicConstraints, true, constraints)));
    return ToBeSigned.of(
        "tbs", "x509", SignatureAlgorithm.ED25519, tbs.generateTBSCertificate().getEncoded());
  }

  private static ToBeSigned crl(int number) throws IOException {
    V2TBSCertListGenerator tbs = new V2TBSCertListGenerator();
    tbs.setSignature(KeyType.ED25519.certificateAlgorithm());
    tbs.setIssuer(CA);
    tbs.setThisUpdate(START);
    tbs.setExtensions(
        new Extensions(
            new Extension(Extension.cRLNumber, false, new ASN1Integer(number).getEncoded())));
    return ToBeSigned.of(
        "tbs", "crl", SignatureAlgorithm.ED25519, tbs.generateTBSCertList().getEncoded());
  }
}
