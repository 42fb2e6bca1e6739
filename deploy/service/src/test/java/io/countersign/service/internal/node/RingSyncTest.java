package io.countersign.service.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.ClientException;
import io.countersign.deploy.config.ConfigBlocks;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.assessment.State;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.keys.TestKeys;
import io.countersign.service.internal.logon.Authenticator;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.logon.Logon;
import io.countersign.service.internal.logon.LogonConfig;
import io.countersign.service.internal.policy.DualControl;
import io.countersign.service.internal.policy.ExamplePolicy;
import io.countersign.service.internal.storage.MemoryStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rounds against a coordinator in memory. A fault strikes once, just before a named step. */
class RingSyncTest {
  private static final String TEXT = ExamplePolicy.text("trial", "main");
  private static final Octets POLICY = ServiceRing.bytes(TEXT);

  private final ServiceRing made = new ServiceRing();
  private final Map<String, Runnable> before = new HashMap<>();
  private final List<String> steps = new ArrayList<>();
  private final Coordinator coordinator = new Coordinator();
  private final Stages<Unsealed> stages = new Stages<>(entry -> {}, Unsealed::wipe);
  private final MemoryStorage storage =
      new MemoryStorage() {
        @Override
        public Optional<Row> get(String name) {
          if (name.equals(RootKeys.ROW)) {
            reach("capsules");
          }
          return super.get(name);
        }
      };
  private final Path folder;
  private final Ring applied;
  private final RecordFolder records;
  private final PolicyInForce policy;
  private final RootKeys roots;
  private final RingSync sync;

  private final class Coordinator implements RingSync.Contact {
    Optional<Octets> text = Optional.of(POLICY);
    boolean revoked;

    @Override
    public void fetch(Runnable apply) {
      apply.run();
      reach("fetch");
    }

    @Override
    public void follow() {
      reach("follow");
    }

    @Override
    public boolean isRevoked() {
      reach("isRevoked");
      return revoked;
    }

    @Override
    public Optional<Octets> attachment(String sha256) {
      reach("attachment");
      return text;
    }

    @Override
    public void attach(Octets offered) {
      reach("attach");
      text = Optional.of(offered);
    }
  }

  RingSyncTest(@TempDir Path folder) throws CertificateEncodingException {
    this.folder = folder;
    IdentitySigner identity = made.enrol("one");
    applied = made.ring.snapshot();
    records = RecordFolder.beside(folder.resolve("record.jws"));
    policy = policy();
    roots = new RootKeys(applied, "one", identity, storage, folder, this::log);
    sync = sync(policy);
  }

  private PolicyInForce policy() {
    return new PolicyInForce(
        () -> applied.services().domainOf("one").orElseThrow(), folder, this::log);
  }

  private RingSync sync(PolicyInForce own) {
    return new RingSync(applied, records, coordinator, own, roots, stages, this::log);
  }

  private void reach(String step) {
    Optional.ofNullable(before.remove(step)).ifPresent(Runnable::run);
    steps.add(step);
  }

  private void log(LogEntry entry) {
    reach(
        entry.request().isEmpty() && entry.body().containsKey("sequence")
            ? "record"
            : entry.kind());
  }

  private void failOnce(String step) {
    before.put(
        step,
        () -> {
          throw new ClientException("unreachable", 0, step + " failed");
        });
  }

  /** Puts the next record in the service's folder. */
  private void deliver(UnaryOperator<Services> change) throws IOException {
    Ring former = made.ring.snapshot();
    records.keep(
        former.next(
            new TestPeople(ServiceRing.MADE)
                .take(made.ring, RingChange.of(made.ring).policy(p -> p.services(change)))));
  }

  private void deliverPolicy() throws IOException {
    deliver(all -> all.with(ServiceRing.naming(TEXT, 1)));
  }

  private Unsealed unseal() {
    Clock clock = Clock.systemUTC();
    KeyServer keys = TestKeys.open(storage);
    Authenticator authenticator =
        new Authenticator(
            new CriticalSettings(
                ConfigBlocks.read("logon", "", folder, LogonConfig::read),
                DualControl.NO_SYSLOG,
                () -> DualControl.NONE),
            shown -> Optional.empty(),
            clock);
    Logon logon = new Logon(authenticator, "test", "one", policy::require, keys, clock);
    stages.unseal("ada").orElseThrow().succeeds(new Unsealed(TestKeys.root(), keys, logon, null));
    return stages.keys();
  }

  @AfterEach
  void end() {
    stages.seal("the test ends");
    assertThat(before).as("steps that were not reached").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"fetch", "follow"})
  void aFailedStepDoesNotHoldUpTheOthers(String step) throws IOException {
    deliverPolicy();
    unseal();
    failOnce(step);
    sync.run();

    assertThat(policy.find()).isPresent();
    assertThat(storage.get(RootKeys.ROW)).isPresent();
  }

  @Test
  void aRecordTakesEffectOnlyOnceItIsLogged() throws IOException {
    deliverPolicy();
    failOnce("record");
    sync.run();
    assertThat(applied.sequence()).isLessThan(made.ring.sequence());

    sync.run();
    sync.run();
    assertThat(applied.sequence()).isEqualTo(made.ring.sequence());
    assertThat(steps).containsOnlyOnce("record");
  }

  @ParameterizedTest
  @ValueSource(strings = {"attachment", "policy-adopted"})
  void aPolicyThatFailedToLoadIsLoadedInTheNextRound(String step) throws IOException {
    deliverPolicy();
    failOnce(step);
    sync.run();
    assertThat(policy.find()).isEmpty();

    sync.run();
    assertThat(policy.find()).isPresent();
  }

  @Test
  void aRestartedServiceNeedsNoCoordinatorForItsPolicyAndRestoresItThere() throws IOException {
    deliverPolicy();
    sync.run();
    assertThat(steps).doesNotContain("attach");
    coordinator.text = Optional.empty();
    steps.clear();

    PolicyInForce reloaded = policy();
    RingSync restarted = sync(reloaded);
    restarted.begin();
    assertThat(reloaded.find()).isPresent();
    assertThat(records.readerVersion()).isPresent();
    assertThat(steps).containsExactly("policy-adopted");

    failOnce("attach");
    restarted.run();
    restarted.run();
    restarted.run();
    assertThat(coordinator.text).contains(POLICY);
    assertThat(steps).filteredOn("attachment"::equals).hasSize(2);
  }

  @Test
  void aRootKeyWhoseRowAnotherServiceChangedMeanwhileIsSharedAgain() throws Exception {
    unseal();
    before.put(
        "root-wrapped",
        () ->
            storage.put(
                RootKeys.ROW, 0, ServiceRing.bytes("{\"v\":1,\"capsules\":{}}").toByteArray()));
    sync.run();
    sync.run();

    assertThat(roots.claim().fingerprint()).isPresent();
  }

  @Test
  void theKeysArePreparedOnceForEachRecord() throws IOException {
    unseal();
    sync.run();
    storage.rows.remove(RootKeys.ROW);
    sync.run();
    assertThat(storage.get(RootKeys.ROW)).isEmpty();

    deliver(all -> all.with(DomainRoots.entry(ServiceRing.DOMAIN)));
    sync.run();
    assertThat(storage.get(RootKeys.ROW)).isPresent();
  }

  @Test
  void sealingWhileTheRootKeyIsSharedStoresNoWipedKey() throws IOException {
    unseal();
    before.put("capsules", () -> stages.seal("by bo"));
    sync.run();

    assertThat(roots.accept(roots.claim(), TestKeys.root())).isNotEmpty();
  }

  @Test
  void aRotationOfTheRootKeySealsBeforeTheOldOneIsShared() throws IOException {
    Unsealed old = unseal();
    deliver(all -> all.with(DomainRoots.rotation(ServiceRing.DOMAIN, 2)));
    sync.run();

    assertThat(stages.view().reason()).isEqualTo("the record rotates its root key");
    assertThat(old.withRoot(root -> true)).isFalse();
    assertThat(storage.get(RootKeys.ROW)).isEmpty();
  }

  @Test
  void aRevocationEndsAnUnsealingButSilenceDoesNot() {
    coordinator.revoked = true;
    sync.watchRevocation();
    assertThat(steps).as("a sealed service asks nobody").isEmpty();

    Stages<Unsealed>.Attempt attempt = stages.unseal("ada").orElseThrow();
    failOnce("isRevoked");
    sync.watchRevocation();
    assertThat(attempt.isCurrent()).isTrue();

    sync.watchRevocation();
    assertThat(attempt.isCurrent()).isFalse();
    assertThat(stages.view().revoked()).isTrue();
  }

  @Test
  void aRevocationSealsWhileARoundWaitsForACoordinator() {
    unseal();
    sync.watchRevocation();
    assertThat(stages.view().state()).isEqualTo(State.RUNNING);

    coordinator.revoked = true;
    before.put("fetch", sync::watchRevocation);
    sync.run();
    assertThat(stages.view().state()).isEqualTo(State.SEALED);
    assertThat(storage.get(RootKeys.ROW)).isEmpty();
  }
}
