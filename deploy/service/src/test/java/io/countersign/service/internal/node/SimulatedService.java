package io.countersign.service.internal.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import io.countersign.deploy.config.ConfigException;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.assessment.ServiceFacts;
import io.countersign.service.internal.assessment.State;
import io.countersign.service.internal.assessment.StoreFacts;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.keys.Label;
import io.countersign.service.internal.keys.Roots;
import io.countersign.service.internal.keys.TestKeys;
import io.countersign.service.internal.ops.Call;
import io.countersign.service.internal.ops.Input;
import io.countersign.service.internal.ops.KeyLabels;
import io.countersign.service.internal.ops.MockRing;
import io.countersign.service.internal.ops.Result;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Operation;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.PolicyReader;
import io.countersign.service.internal.policy.Sentence;
import io.countersign.service.internal.storage.FailingStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.text.ParseException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A crypto service's keys, operations and assessment, on stores in memory. It stands in for the
 * ring, which gives root keys and lists backups, and for the commands that copy a directory.
 */
final class SimulatedService implements AutoCloseable {
  static final String NODE = "one";
  static final String MAC = "orders";
  static final String IMPORTABLE = "invoices";
  static final String SCHEDULED = "backups";
  static final List<String> LABELS = List.of(IMPORTABLE, SCHEDULED, MAC);

  /**
   * @param store empty if the service used a database
   */
  record Backup(
      String id, int identity, Optional<FailingStorage> store, Path folder, Set<String> uids) {}

  final List<Backup> backups = new ArrayList<>();
  final Map<String, Integer> minVersions = new TreeMap<>();
  final Set<String> lenient = new TreeSet<>();
  FailingStorage store = new FailingStorage(/* shared= */ false);
  Path folder;
  Policy policy;
  int rootVersion = 1;
  int minRoot = 1;
  int identity;
  Instant now = Instant.EPOCH;

  private final Path home;
  private final List<FailingStorage> copies = new ArrayList<>();
  private Optional<KeyServer> keys = Optional.empty();
  private StoreSurvey survey;
  private int serial;

  SimulatedService(Path home) throws IOException {
    this.home = home;
    folder = Files.createTempDirectory(home, "service");
    policy = nextPolicy();
    survey = newSurvey();
  }

  Policy nextPolicy() {
    StringBuilder labels = new StringBuilder();
    StringBuilder rules = new StringBuilder();
    for (String label : LABELS) {
      String own =
          switch (label) {
            case IMPORTABLE -> "A256GCM, importable = true";
            case SCHEDULED -> "A256CBC-HS512, rotate-after = 30 days";
            default -> "HS256";
          };
      labels.append(
          "%s { mechanism = %s, min-version = %d, retired-roots = %s }\n"
              .formatted(label, own, minVersion(label), lenient.contains(label) ? "all" : "seen"));
      rules.append(
          "{ who = app, op = [%s], from = a, to = %s, type = doc, label = %2$s }\n"
              .formatted(
                  label.equals(MAC) ? "mac, verify-mac" : "encrypt, decrypt, rewrap", label));
    }
    try {
      return PolicyReader.parse(
          """
          domain = test, serial = %d
          groups { app = ["local:app"] }
          types { doc { max-size = 1 KiB } }
          labels { %s }
          rules = [ %s ]
          """
              .formatted(++serial, labels, rules));
    } catch (ConfigException e) {
      throw new AssertionError(e);
    }
  }

  int minVersion(String label) {
    return minVersions.getOrDefault(label, 1);
  }

  private StoreSurvey newSurvey() {
    return new StoreSurvey(
        folder, store, this::read, this::lineage, () -> Optional.of(policy), () -> true);
  }

  private Lineage lineage() {
    List<CopyState> listed =
        backups.stream()
            .map(one ->
                new CopyState(
                    one.id(),
                    NODE,
                    "backup",
                    1,
                    List.of("ada"),
                    one.identity() == identity ? CopyState.CURRENT : CopyState.STALE,
                    "",
                    List.of()))
            .toList();
    return new Lineage(NODE, identity > 0, listed, minRoot);
  }

  boolean isUnsealed() {
    return keys.isPresent();
  }

  KeyServer keys() {
    return keys.orElseThrow();
  }

  void unseal() throws IOException {
    List<byte[]> roots =
        IntStream.rangeClosed(1, rootVersion)
            .mapToObj(n -> Octets.of(new byte[] {(byte) n}).sha256().toByteArray())
            .toList();
    boolean askedForEarlier =
        survey.needsRetiredRoots()
            || Roots.before(rootVersion, roots.get(rootVersion - 1), TestKeys.DOMAIN, store)
                .isEmpty();
    KeyServer opened =
        survey.open(
            rootVersion,
            () ->
                KeyServer.open(
                    new Roots(roots, () -> minRoot, askedForEarlier),
                    TestKeys.DOMAIN,
                    store,
                    TestKeys.SETTINGS,
                    TestKeys.SETTINGS.openEngines(),
                    engine -> true,
                    event -> {},
                    new Time()));
    opened.retireBelow(label -> policy.minVersion(label));
    keys = Optional.of(opened);
  }

  private final class Time extends Clock {
    @Override
    public Instant instant() {
      return now;
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  void seal() {
    keys.ifPresent(KeyServer::close);
    keys = Optional.empty();
  }

  void restart() {
    seal();
    survey = newSurvey();
  }

  ServiceFacts facts() {
    survey.update(keys);
    ServiceFacts.Stage stage =
        new ServiceFacts.Stage(isUnsealed() ? State.RUNNING : State.SEALED, "", false, false);
    return new ServiceFacts(
        NODE,
        folder,
        /* onSite= */ false,
        stage,
        Optional.empty(),
        Optional.empty(),
        Duration.ZERO,
        Duration.ofMinutes(15),
        survey.facts(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of());
  }

  Result call(String op, String label, byte[] data) {
    Call call =
        new Call(
            policy,
            Caller.named("local:app"),
            new Sentence(Operation.parse(op), "a", label, "doc"));
    return MockRing.operations(keys()).perform(call, Input.of(data));
  }

  Label label(String name) {
    return KeyLabels.of(policy, Objects.requireNonNull(policy.labels().get(name)));
  }

  void importKey(byte[] secret) throws JOSEException, ParseException {
    JWEObject jwe =
        new JWEObject(
            new JWEHeader(JWEAlgorithm.ECDH_ES_A256KW, EncryptionMethod.A256GCM),
            new Payload(new OctetSequenceKey.Builder(secret).build().toJSONString()));
    jwe.encrypt(new ECDHEncrypter(ECKey.parse(keys().importKey())));
    keys().put(label(IMPORTABLE), jwe.serialize(), "officer");
  }

  /**
   * @param uids the keys that the store has
   */
  void backUp(Set<String> uids) throws IOException {
    String id = "b" + backups.size();
    Optional<List<String>> listed = StoreOnly.listed(folder);
    Optional<FailingStorage> rows =
        store.shared() ? Optional.empty() : Optional.of(store.copy(/* asShared= */ false));
    backups.add(
        new Backup(
            id, identity, rows, copyOf(folder), rows.isEmpty() ? Set.of() : Set.copyOf(uids)));
    if (listed.isPresent() && rows.isPresent()) {
      StoreOnly.saved(folder, id, listed.get());
    }
  }

  /** Goes on as a new node. A database stays. */
  void replace() throws IOException {
    identity++;
    folder = Files.createTempDirectory(home, "service");
    store = store.shared() ? store : new FailingStorage(/* shared= */ false);
    restart();
  }

  /**
   * @param overOld true if the directory is still there, as for {@code --replace}
   */
  void restore(Backup backup, boolean overOld) throws IOException {
    List<FailingStorage> old = new ArrayList<>();
    if (overOld) {
      EarlierStores.placed(folder).forEach(one -> old.add(read(one)));
      old.add(store);
    }
    folder = copyOf(backup.folder());
    if (backup.store().isPresent()) {
      store = backup.store().get().copy(/* asShared= */ false);
      EarlierStores.restored(folder, backup.id());
    }
    for (FailingStorage one : old) {
      place(one, folder.resolve(StoreFacts.EARLIER_STORES).resolve("replaced-" + copies.size()));
    }
    restart();
  }

  void moveToDatabase() {
    store = store.copy(/* asShared= */ true);
    restart();
  }

  /** Puts a copy of a store into a directory, as a file with the copy's number. */
  void place(FailingStorage rows, Path directory) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("copy"),
        Integer.toString(copies.size()),
        UTF_8,
        StandardOpenOption.CREATE_NEW);
    copies.add(rows.copy(/* asShared= */ false));
  }

  private FailingStorage read(Path directory) {
    try {
      Path file = directory.resolve("copy");
      return Files.exists(file)
          ? copies.get(Integer.parseInt(Files.readString(file)))
          : new FailingStorage(/* shared= */ false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path copyOf(Path directory) throws IOException {
    Path copy = Files.createTempDirectory(home, "service");
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path one : all.skip(1).toList()) {
        Files.copy(one, copy.resolve(directory.relativize(one)));
      }
    }
    return copy;
  }

  @Override
  public void close() {
    seal();
  }
}
