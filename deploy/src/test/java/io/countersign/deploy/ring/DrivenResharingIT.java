package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.internal.custody.CustodyDriver;
import io.countersign.coordinator.internal.custody.CustodyEffect;
import io.countersign.coordinator.internal.custody.CustodyInput;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.device.internal.reshare.OrderJournal;
import io.countersign.device.internal.reshare.Participant;
import io.countersign.device.internal.reshare.ReshareStorage;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the coordinator's driver against the devices' participants, without threads or disks. */
class DrivenResharingIT {
  private static final String KEY = "imported";

  private final TestRing made = TestRing.shared(2, 3);
  private final TestPeople admin = new TestPeople(made);
  private final Ring ring = made.ring();
  private final Map<String, Device> devices = new TreeMap<>();
  private Instant now = Instant.now();
  private CustodyDriver driver = newDriver();
  private int replies;
  private String locked = "";

  @Test
  void anImportedKeyIsResharedAlthoughCoordinatorAndDevicesRestartInTheMiddle() {
    FurtherKey key = importKey();
    List<Custody.Holder> all = ReshareOrder.holders(ring.configuration(), key.record());

    admin.take(ring, RingChange.of(ring).reshare(KEY, 2, all.subList(1, 3)));
    run(Integer.MAX_VALUE);
    assertHolders("device-2", "device-3");

    // Three invitations, two dealings and six deliveries come before the first acknowledgement.
    admin.take(ring, RingChange.of(ring).reshare(KEY, 3, all));
    run(12);
    assertThat(driver.view(context()).orders().get(0).acknowledged()).hasSize(1);
    driver = newDriver();
    devices.values().forEach(Device::restart);
    run(Integer.MAX_VALUE);
    assertHolders("device-1", "device-2", "device-3");
    assertThat(ring.key(KEY).orElseThrow().record().threshold()).isEqualTo(3);
  }

  @Test
  @Tag("slow")
  void aWaitingRunFollowsTheContinuityKeysOfAnotherKeysCommit() {
    importKey();
    Ring.KeySet main = ring.key(TestRing.MAIN).orElseThrow();
    PublicRecord sharing = main.sharing(SigningMode.PARALLEL).orElseThrow();
    devices.forEach((name, device) ->
        device.shares.put(
            sharing.keyId(),
            made.dealing(TestRing.MAIN)
                .share(sharing.family(), main.indexOf(name).orElseThrow())
                .load(Engines.best())));
    locked = KEY;
    admin.takeInVersion4(ring, RingChange.of(ring).refresh(KEY).refresh(TestRing.MAIN));
    run(Integer.MAX_VALUE);
    assertThat(KeyEpochs.continuityKey(ring, TestRing.MAIN, "device-3")).isPresent();

    locked = "";
    now = now.plusSeconds(3);
    run(Integer.MAX_VALUE);

    assertThat(KeyEpochs.epoch(ring.key(KEY).orElseThrow())).as("the first run").isEqualTo(1);
    assertThat(KeyEpochs.absent(ring, KEY)).isEmpty();
  }

  private FurtherKey importKey() {
    FurtherKey key = FurtherKey.plain(made, KEY);
    List<String> agents = ring.record().agents().stream().map(RingRecord.AgentEntry::name).toList();
    admin.take(ring, key.addedTo(made, ring, agents, made.identity(TestRing.REQUESTER)));
    for (var holder : key.record().devices()) {
      Device device = new Device(holder.name());
      device.shares.put(
          key.shared().keyId(),
          key.dealing().share(key.shared().family(), holder.index()).load(Engines.best()));
      devices.put(holder.name(), device);
    }
    return key;
  }

  /** Checks that the holders have the share of the current epoch, and that nobody has another. */
  private void assertHolders(String... names) {
    CustodyView view = driver.view(context());
    assertThat(view.orders()).isEmpty();
    assertThat(view.keys()).allMatch(key -> key.undestroyed().isEmpty());
    KeyId current = ring.key(KEY).orElseThrow().families().values().iterator().next().keyId();
    devices.forEach((name, device) ->
        assertThat(device.shares.keySet())
            .containsExactlyElementsOf(
                List.of(names).contains(name) ? List.of(current) : List.of()));
  }

  private CustodyDriver newDriver() {
    return new CustodyDriver(TestRing.COORDINATOR, made.identity(TestRing.COORDINATOR)::sign);
  }

  /** Runs until nothing is left to do. Messages after the given number are lost. */
  private void run(int messages) {
    replies = messages;
    Deque<CustodyInput> inputs = new ArrayDeque<>(List.of(new CustodyInput.Recovered()));
    while (!inputs.isEmpty()) {
      driver.step(inputs.remove(), context()).forEach(e -> carryOut(e).ifPresent(inputs::add));
    }
  }

  private boolean isAnswered(ReshareMessage question) {
    return !(question instanceof ReshareMessage.AskPromise)
        && (question instanceof ReshareMessage.AskApplied
            || question instanceof ReshareMessage.Settle
            || replies-- > 0);
  }

  private Optional<CustodyInput> carryOut(CustodyEffect effect) {
    if (effect instanceof CustodyEffect.Compute compute) {
      return Optional.of(compute.job().get());
    }
    if (effect instanceof CustodyEffect.Send send
        && isAnswered(ReshareMessage.of((DeviceProtocol.Reshare) send.message()))) {
      ReshareMessage answer =
          Objects.requireNonNull(devices.get(send.device()))
              .participant
              .answer(ReshareMessage.of((DeviceProtocol.Reshare) send.message()), ring, now);
      return Optional.of(new CustodyInput.FromDevice(send.device(), answer.wire()));
    }
    if (effect instanceof CustodyEffect.Submit submit) {
      String input = new String(submit.content().toByteArray(), StandardCharsets.US_ASCII);
      ring.take(ring.next(admin.signed(new Jws.Unsigned(input, "", "", "", Octets.EMPTY))));
      devices.values().forEach(Device::recordApplied);
      return Optional.of(new CustodyInput.Tick());
    }
    return Optional.empty();
  }

  private CustodyDriver.Context context() {
    Map<String, Health.Device> health = new HashMap<>();
    for (String name : devices.keySet()) {
      var state =
          new DeviceProtocol.DeviceState(
              1,
              name,
              List.of(),
              "",
              false,
              ring.sequence(),
              ring.hash(),
              1,
              Octets.EMPTY,
              0,
              1,
              1,
              -1,
              List.of(),
              List.of());
      health.put(name, new Health.Device(true, false, now, now, state));
    }
    return new CustodyDriver.Context(
        ring.snapshot(), new Health(health, Map.of(), Map.of(), Map.of()), now, now);
  }

  /** A participant with its storage. */
  private final class Device implements ReshareStorage {
    private final String name;
    private final Map<KeyId, KeyShare> shares = new HashMap<>();
    private final Map<Octets, OrderJournal> journals = new HashMap<>();
    private final Map<String, byte[]> continuityKeys = new HashMap<>();
    private final Participant participant;

    Device(String name) {
      this.name = name;
      this.participant =
          new Participant(
              name,
              statement -> Octets.of(made.identity(name).sign(statement.toByteArray())),
              Engines.best(),
              new SecureRandom(),
              this,
              Optional::empty);
    }

    void recordApplied() {
      try {
        participant.clean(ring, now);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Loses the secrets of unfinished runs. */
    void restart() {
      participant.close();
    }

    @Override
    public void writeContinuityKey(String file, byte[] pem) {
      continuityKeys.put(file, pem.clone());
    }

    @Override
    public Optional<byte[]> continuityKey(String file) {
      return Optional.ofNullable(continuityKeys.get(file)).map(byte[]::clone);
    }

    @Override
    public void retainContinuityKeys(Set<String> names) {
      continuityKeys.keySet().retainAll(names);
    }

    @Override
    public void log(LogEntry entry) {}

    @Override
    public List<OrderJournal> journals() {
      return List.copyOf(journals.values());
    }

    @Override
    public void write(OrderJournal journal) {
      journals.put(journal.order(), journal);
    }

    @Override
    public void delete(Octets order) {
      journals.remove(order);
    }

    @Override
    public ReshareMessage.Source source(Ring current, ReshareOrder order) {
      if (order.name().equals(locked)) {
        return ReshareMessage.Source.LOCKED;
      }
      return isLoaded(order.source().keyId())
          ? ReshareMessage.Source.READY
          : ReshareMessage.Source.NONE;
    }

    @Override
    public <T> T withOldShare(ReshareOrder order, Function<KeyShare, T> deal) {
      return deal.apply(Objects.requireNonNull(shares.get(order.source().keyId())));
    }

    @Override
    public void store(Ring current, ReshareOrder order, PublicRecord next, SecretList rows) {
      shares.put(
          next.keyId(), KeyShare.of(next, order.indexOf(name).orElseThrow(), rows.secrets()));
    }

    @Override
    public boolean isStored(String key, KeyId id) {
      return isLoaded(id);
    }

    @Override
    public boolean isLoaded(KeyId id) {
      return shares.containsKey(id);
    }

    @Override
    public void destroy(String key, KeyId id) {
      Optional.ofNullable(shares.remove(id)).ifPresent(KeyShare::close);
    }
  }
}
