package io.countersign.deploy.drill;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.guard.BootClock;
import io.countersign.deploy.guard.MarkFile;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.deploy.local.internal.ConfigText;
import io.countersign.deploy.local.internal.PartyKeys;
import io.countersign.deploy.local.internal.Ports;
import io.countersign.deploy.node.LogOwners;
import io.countersign.device.DeviceLog;
import io.countersign.device.ShareVault;
import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A disposable ring for drills: heartbeat sources, and devices with shares of one key that signs
 * only configuration records. Each device can be copied any number of times in order to be erased;
 * each copy has its own limits and so its own record. The agents have no cards and cannot approve.
 *
 * <p>Secrets: the ring's disposable keys, until {@link #close}.
 */
public final class ThrowAwayRing implements AutoCloseable {
  /** Modulus length of its key: the minimum that nodes accept. */
  public static final int BITS = 2048;

  /** The lowest cost that a vault accepts, because a drill opens thousands. */
  private static final ScryptCost COST = new ScryptCost(14, 8, 1);

  private static final String HOST = "127.0.0.1";

  /** Name of a node's log file in its run directory. */
  private static final String NODE_LOG = "node.log";

  static final String AGENTS = "agents";

  /** Upper bound on the time that a process takes to open its devices. */
  private static final Duration OPENING = Duration.ofHours(1);

  private final RingFolder folder;
  private final RingPlan plan;
  private final Dealing dealing;
  private final DrillRecordSigner records;
  private final Octets pin;
  private final Map<String, Endpoint> addresses;

  private ThrowAwayRing(
      RingFolder folder,
      RingPlan plan,
      Dealing dealing,
      DrillRecordSigner records,
      Octets pin,
      Map<String, Endpoint> addresses) {
    this.folder = folder;
    this.plan = plan;
    this.dealing = dealing;
    this.records = records;
    this.pin = pin;
    this.addresses = Map.copyOf(addresses);
  }

  /**
   * Creates a ring.
   *
   * @param home the home directory in which it is created
   * @param devices 2 to 16
   * @param sources heartbeat sources, 1 to 9
   */
  public static ThrowAwayRing make(
      Path home, int devices, int sources, SeatWorker.PrimeSource primes, Clock clock)
      throws IOException, InterruptedException {
    RingPlan.Guarding guarding =
        new RingPlan.Guarding(
            sources, Duration.ofSeconds(1), Duration.ofSeconds(15), Duration.ofDays(1));
    RingPlan plan = new RingPlan("drill", BITS, new Threshold(2, devices), guarding);
    RingFolder folder = RingFolder.of(home, plan.ring());
    Map<String, GeneratedParty> parties = new LinkedHashMap<>();
    Map<String, Endpoint> addresses = new LinkedHashMap<>();
    SecureRandom random = new SecureRandom();
    Instant now = clock.instant();
    Iterator<Integer> ports = Ports.free(devices + sources + 1, random).iterator();
    try {
      Map<String, Role> roles = new LinkedHashMap<>();
      plan.devices().forEach(device -> roles.put(device, Role.DEVICE));
      guarding.names().forEach(source -> roles.put(source, Role.HEARTBEAT));
      roles.put(AGENTS, Role.AGENTS);
      for (Map.Entry<String, Role> party : roles.entrySet()) {
        String name = party.getKey();
        Endpoint address = new Endpoint(HOST, ports.next());
        addresses.put(name, address);
        Path keys = folder.node(name).keys();
        parties.put(
            name,
            GeneratedParty.make(name, party.getValue(), address.toString(), keys, now, random));
      }
      SecretArithmetic engine = Engines.best();
      Dealing dealing =
          new Dealer(engine, random)
              .deal(
                  primes.find(RingRecord.SWA, BITS, random), plan.threshold(), Set.of(Family.ADD));
      boolean made = false;
      try {
        DrillRecordSigner records =
            DrillRecordSigner.of(plan, parties, dealing, engine, random, now);
        Jws record = records.with(guarding.policies(plan.devices()));
        for (String node : roles.keySet()) {
          PrivateFiles.create(folder.node(node).path().resolve("ring.jws"), record.text());
        }
        for (String device : plan.devices()) {
          writeShares(folder.node(device), of(parties, device), plan, dealing, engine, random);
        }
        made = true;
        return new ThrowAwayRing(folder, plan, dealing, records, record.payloadSha256(), addresses);
      } finally {
        if (!made) {
          dealing.close();
        }
      }
    } finally {
      parties.values().forEach(GeneratedParty::close);
    }
  }

  private static void writeShares(
      RingFolder.NodeFolder node,
      GeneratedParty keys,
      RingPlan plan,
      Dealing dealing,
      SecretArithmetic engine,
      SecureRandom random)
      throws IOException {
    char[] passphrase = PartyKeys.passphrase(random);
    Path file = node.keys().resolve("shares.passphrase");
    try {
      PartyKeys.secret(file, passphrase);
    } finally {
      Arrays.fill(passphrase, '\0');
    }
    try (Passphrase secret = Passphrase.read(file);
        VaultKey vault = ShareSealing.newVault(secret, COST, engine)) {
      ShareVault.write(
          node.path().resolve("shares"),
          RingRecord.SWA,
          keys.identity().publicKey().serial(),
          dealing.share(Family.ADD, plan.devices().indexOf(node.name()) + 1),
          vault);
    }
  }

  private static GeneratedParty of(Map<String, GeneratedParty> parties, String name) {
    GeneratedParty keys = parties.get(name);
    if (keys == null) {
      throw new IllegalStateException("no keys were made for " + name);
    }
    return keys;
  }

  /** Returns the names of the devices. */
  public List<String> devices() {
    return plan.devices();
  }

  /** Returns the names of the heartbeat sources. */
  public List<String> sources() {
    return plan.guarding().names();
  }

  /** Returns the number of sources that a device must hear, as in a local ring. */
  public int need() {
    return plan.guarding().need();
  }

  private Endpoint address(String party) {
    Endpoint address = addresses.get(party);
    if (address == null) {
      throw new IllegalArgumentException("no address was chosen for " + party);
    }
    return address;
  }

  /**
   * Creates a fresh copy of a device, with its own audit log and guard mark. Its silence timer
   * starts at {@link #beginSilence}.
   *
   * @param target the copy's directory, which must not exist
   * @param device the device to copy
   * @param beats the address on which it receives heartbeats
   */
  public void copy(
      Path target,
      String device,
      Endpoint beats,
      Duration disarmAfter,
      Duration eraseAfter,
      Clock clock)
      throws IOException {
    RingFolder.NodeFolder from = folder.node(device);
    copyFolder(from.path(), target);
    copyFolder(from.keys(), target.resolve("keys"));
    copyFolder(from.path().resolve("shares"), target.resolve("shares"));
    RingPlan.Guarding guarding =
        new RingPlan.Guarding(
            plan.guarding().sources(), plan.guarding().period(), disarmAfter, eraseAfter);
    Jws record = records.with(guarding.policies(List.of(device)));
    PrivateFiles.replace(target.resolve("ring.jws"), record.text());
    PrivateFiles.create(
        target.resolve("node.conf"),
        ConfigText.device(
            plan.ring(),
            device,
            record.payloadSha256(),
            address(device),
            false,
            ConfigText.guard(Optional.of(beats))));
    try (IdentitySigner identity = identity(target)) {
      DeviceLog.create(target.resolve("log"), device, identity, clock);
    }
    PrivateFiles.folder(target.resolve("guard"));
    // Date the mark ahead: opening the device may take longer than its silence limit, and a device
    // past that limit ignores heartbeats.
    Reading now = BootClock.ofThisMachine(clock).get();
    mark(target, device, new Reading(now.boot().plus(OPENING), now.bootId(), now.wall()));
  }

  private static void mark(Path target, String device, Reading at) throws IOException {
    try (IdentitySigner identity = identity(target)) {
      new MarkFile(target.resolve("guard"), device, identity).create(at);
    }
  }

  /**
   * Restarts the silence timer of a device whose guard is not yet running, by writing a fresh mark.
   */
  public void beginSilence(Path target, String device, Clock clock) throws IOException {
    Path guard = target.resolve("guard");
    try (Stream<Path> marks = Files.list(guard)) {
      for (Path mark : marks.toList()) {
        Files.delete(mark);
      }
    }
    mark(target, device, BootClock.ofThisMachine(clock).get());
  }

  private static IdentitySigner identity(Path target) throws IOException {
    return PartyKeys.readIdentity(target.resolve("keys").resolve("identity.pem"));
  }

  private static void copyFolder(Path from, Path to) throws IOException {
    PrivateFiles.folder(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        PrivateFiles.create(to.resolve(file.getFileName()), Files.readAllBytes(file));
      }
    }
  }

  /** Starts a heartbeat source as an ordinary node process, which exits with this one. */
  public Process start(String source, Duration period, List<NodeConfig.Target> targets)
      throws IOException {
    RingFolder.NodeFolder node = folder.node(source);
    makeLog(node);
    PrivateFiles.folder(node.run());
    Files.deleteIfExists(node.run().resolve(NODE_LOG));
    PrivateFiles.replace(
        node.config(),
        ConfigText.heartbeat(plan.ring(), source, pin, address(source), period, targets));
    return new JavaCommand(true).start(node);
  }

  private static void makeLog(RingFolder.NodeFolder source) throws IOException {
    Path log = source.path().resolve("log");
    if (!NodeLog.exists(log)) {
      try (IdentitySigner identity = identity(source.path())) {
        NodeLog.create(log, LogOwners.of(source.name(), identity), Clock.systemUTC()).close();
      }
    }
  }

  /** Returns true once a started source has logged that it is sending. */
  public boolean isSending(String source) throws IOException {
    Path log = folder.node(source).run().resolve(NODE_LOG);
    return Files.exists(log) && Files.readString(log).contains("heartbeat for");
  }

  @Override
  public void close() {
    dealing.close();
  }

  @Override
  public String toString() {
    return "ThrowAwayRing[" + folder.path() + ", redacted]";
  }
}
