package io.countersign.deploy.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import com.typesafe.config.ConfigFactory;
import io.countersign.agent.AgentLimits;
import io.countersign.agent.AgentNode;
import io.countersign.agent.AgentPolicy;
import io.countersign.agent.AgentSetup;
import io.countersign.agent.ApprovalHistory;
import io.countersign.agent.Card;
import io.countersign.coordinator.Coordinator;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.CoordinatorLog;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.deploy.node.LogOwners;
import io.countersign.device.DeviceLimits;
import io.countersign.device.DeviceLog;
import io.countersign.device.DeviceSetup;
import io.countersign.device.Gate;
import io.countersign.device.ShareSource;
import io.countersign.device.ShareVault;
import io.countersign.device.SigningDevice;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A 2-of-3 ring loses a device in the middle of a signature, and signs with the other two. */
class LoseADeviceTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final TestRing keys = TestRing.of(2, 3);
  private final Ring ring = keys.ring();
  private final Clock clock = Clock.systemUTC();
  private final SecureRandom random = new SecureRandom();

  private final Map<String, ActorRef<SealedEnvelope>> network = new HashMap<>();
  private final Map<String, EnvelopeOpener> wiretaps = new HashMap<>();
  private final List<String> lost = new ArrayList<>();

  @Test
  void signsAlthoughASignerIsLost(@TempDir Path dir) throws Exception {
    var journal =
        Map.of(
            "akka.persistence.journal.plugin",
            SyncedJournal.PLUGIN_ID,
            "akka.persistence.snapshot-store.plugin",
            "akka.persistence.no-snapshot-store",
            "countersign.journal.dir",
            dir.resolve("journal").toString());
    var kit =
        ActorTestKit.create(ConfigFactory.parseMap(journal).withFallback(ConfigFactory.load()));
    try {
      ActorRef<CoordinatorCommand> coordinator = startRing(kit, dir);
      byte[] document = "Release 1.0".getBytes(UTF_8);
      var algorithm = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
      var request = keys.request(document, algorithm, "parallel", clock.instant());
      TestProbe<CoordinatorCommand.Reply> client = kit.createTestProbe();

      coordinator.tell(new CoordinatorCommand.Submit(request, Octets.of(document), client.ref()));
      client.expectMessageClass(CoordinatorCommand.Accepted.class, TIMEOUT);

      // The device has voted, so this attempt cannot finish without it.
      String victim = client.awaitAssert(TIMEOUT, this::lostDevice);
      kit.stop(unplugged(victim), TIMEOUT);
      coordinator.tell(
          new CoordinatorCommand.Show(request.id(), TestRing.REQUESTER, TIMEOUT, client.ref()));
      var found =
          client.expectMessageClass(CoordinatorCommand.Found.class, TIMEOUT.multipliedBy(2));

      assertThat(found.view().state()).isEqualTo("signed");
      assertThat(found.view().attempts()).isGreaterThan(1);
      assertThat(found.view().signers()).hasSize(2).doesNotContain(victim);
      Signature verifier = Signature.getInstance("SHA256withRSA");
      verifier.initVerify(ring.key(TestRing.MAIN).orElseThrow().publicKey());
      verifier.update(document);
      assertThat(verifier.verify(found.signature().orElseThrow().octets().toByteArray())).isTrue();
    } finally {
      kit.shutdownTestKit();
    }
  }

  /** The network. It cuts off the first device that is asked for a partial signature. */
  private synchronized void deliver(String to, SealedEnvelope envelope) {
    EnvelopeOpener wiretap = wiretaps.get(to);
    if (lost.isEmpty()
        && wiretap != null
        && wiretap.open(envelope).message() instanceof DeviceProtocol.SignPartially) {
      lost.add(to);
    }
    ActorRef<SealedEnvelope> node = network.get(to);
    if (node != null && !lost.contains(to)) {
      node.tell(envelope);
    }
  }

  private synchronized String lostDevice() {
    assertThat(lost).hasSize(1);
    return lost.get(0);
  }

  private synchronized ActorRef<SealedEnvelope> unplugged(String name) {
    return Objects.requireNonNull(network.remove(name));
  }

  private synchronized ActorRef<CoordinatorCommand> startRing(ActorTestKit kit, Path dir)
      throws IOException {
    for (Ring.Party party : ring.parties(Role.DEVICE)) {
      String name = party.name();
      wiretaps.put(
          name,
          new EnvelopeOpener(name, ring, Set.of(Role.COORDINATOR), keys.agreement(name), clock));
      network.put(name, kit.spawn(device(name, dir.resolve(name)), name));
    }
    for (Ring.Party party : ring.parties(Role.AGENTS)) {
      network.put(party.name(), kit.spawn(agents(party.name(), dir), party.name()));
    }
    String name = TestRing.COORDINATOR;
    var coordinator = kit.spawn(coordinator(name, dir.resolve(name)), name);
    network.put(name, kit.spawn(Coordinator.mailbox(coordinator)));
    return coordinator;
  }

  private Behavior<SealedEnvelope> device(String name, Path logDir) throws IOException {
    int index = ring.key(TestRing.MAIN).orElseThrow().indexOf(name).orElseThrow();
    ShareSource shares =
        new ShareSource() {
          @Override
          public ShareVault open() {
            return ShareVault.dealt(ring, name, sharing -> share(sharing, index), Engines.best());
          }

          @Override
          public boolean has(String key, PublicRecord sharing) {
            return true;
          }
        };
    DeviceLog.create(logDir, name, keys.identity(name), clock);
    DeviceLog log = DeviceLog.open(logDir, name, keys.identity(name), clock);
    return SigningDevice.create(
        new DeviceSetup(
            name,
            ring,
            keys.identity(name),
            keys.agreement(name),
            shares.open(),
            shares,
            log,
            this::deliver,
            clock,
            random,
            DeviceLimits.DEFAULT,
            Gate.ALWAYS,
            next -> {}));
  }

  private DealtShare share(PublicRecord sharing, int index) {
    Ring.KeySet key =
        ring.keys().stream()
            .filter(k -> k.families().containsValue(sharing))
            .findAny()
            .orElseThrow();
    return keys.dealing(key.name()).share(sharing.family(), index);
  }

  private Behavior<SealedEnvelope> agents(String name, Path dir) throws IOException {
    List<AgentSetup.Seat> cards = new ArrayList<>();
    for (Ring.Agent agent : ring.agentsAt(name)) {
      Path file = dir.resolve(agent.name() + ".p12");
      Card.create(file, agent.name(), "012345".toCharArray(), keys.card(agent.name()));
      cards.add(
          new AgentSetup.Seat(
              Card.open(file, agent.name(), "012345".toCharArray()), AgentPolicy.AUTO));
    }
    LogOwner owner = LogOwners.of(name, keys.identity(name));
    var history = new ApprovalHistory(AgentLimits.DEFAULT, clock);
    NodeLog.create(dir.resolve(name), owner, clock).close();
    NodeLog log = NodeLog.open(dir.resolve(name), owner, clock, history);
    return AgentNode.create(
        new AgentSetup(
            name,
            ring,
            keys.identity(name),
            keys.agreement(name),
            cards,
            List.of(),
            log,
            history,
            this::deliver,
            clock,
            random,
            () -> 4096,
            AgentLimits.DEFAULT,
            next -> {}));
  }

  private Behavior<CoordinatorCommand> coordinator(String name, Path logDir) throws IOException {
    NodeLog.create(logDir, LogOwners.of(name, keys.identity(name)), clock).close();
    var log =
        CoordinatorLog.open(
            FileLogStore.open(logDir), name, ring, keys.identity(name)::sign, clock);
    return Coordinator.create(
        new CoordinatorSetup(
            name,
            ring,
            keys.identity(name)::sign,
            keys.agreement(name),
            this::deliver,
            clock,
            random,
            List::of,
            log,
            CoordinatorLimits.defaults(),
            next -> {},
            false));
  }
}
