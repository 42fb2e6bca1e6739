package io.countersign.deploy.chaos;

import io.countersign.admin.internal.hosts.survey.CoordinatorSurvey;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.PendingRequests;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.Supervisor;
import io.countersign.deploy.node.LogOwners;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.Rollback;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ring under test: its node processes and the API client that reaches them. */
final class ChaosRing implements Closeable {
  static final String ED25519_KEY = "ed";

  private static final long POLL_MILLIS = 300;
  private static final String UP = "up";
  private static final int TOO_MANY = 429;
  private static final Duration FORK_NOTICED = Duration.ofSeconds(30);

  private final RingFolder folder;
  private final ClientConfig config;
  private final NodeKeys keys;
  private final ApiClient api;
  private final Supervisor supervisor;
  private final Clock clock;

  /**
   * Opens the ring's client configuration; {@link #start} starts the nodes.
   *
   * @param events receives the supervisor's messages about nodes
   */
  ChaosRing(
      RingFolder folder,
      JavaCommand.Surroundings surroundings,
      Consumer<String> events,
      Clock clock) {
    this.folder = folder;
    this.clock = clock;
    this.config = NodeConfigReader.readClient(folder.clientConfig());
    this.keys = NodeKeys.open(config.sources(), clock);
    this.api = new ApiClient(config, keys, clock);
    this.supervisor = new Supervisor(folder, new JavaCommand(true, surroundings), events);
  }

  void start() {
    supervisor.start();
  }

  RingFolder folder() {
    return folder;
  }

  Ring ring() {
    return keys.ring();
  }

  /** Returns the names of the keys that clients use. */
  List<String> documentKeys() {
    return Stream.of(LocalPlan.MAIN, ED25519_KEY)
        .filter(key -> ring().key(key).isPresent())
        .toList();
  }

  String anyDocumentKey(Random random) {
    List<String> all = documentKeys();
    return all.get(random.nextInt(all.size()));
  }

  ApiClient api() {
    return api;
  }

  /** Returns a client with connections of its own. */
  ApiClient newApi() {
    return new ApiClient(config, keys, clock);
  }

  /** Returns true if a fault or the load explains a failed call. */
  static boolean mayPass(ApiException failure) {
    return failure.transientFailure() || failure.status() == TOO_MANY;
  }

  List<String> coordinators() {
    return config.coordinators().stream().map(ClientConfig.Coordinator::name).toList();
  }

  /** Returns the coordinator that serves, if one answers. */
  Optional<String> serving() throws InterruptedException {
    try {
      return Optional.of(status().coordinator());
    } catch (ApiException e) {
      return Optional.empty();
    }
  }

  /** Returns those of several coordinators that could not take over, or do not vote. */
  private List<String> absentCoordinators() throws InterruptedException {
    List<String> absent = new ArrayList<>();
    if (coordinators().size() > 1) {
      for (CoordinatorConnection line : api.connections().connections()) {
        if (!isReady(line) || !saysItVotes(line) || !isVoter(line.coordinator())) {
          absent.add(line.coordinator());
        }
      }
    }
    return absent;
  }

  private static boolean isReady(CoordinatorConnection line) throws InterruptedException {
    try {
      byte[] _ = line.send("/v1/health", CoordinatorConnection.ANSWER, HttpRequest.Builder::GET);
      return true;
    } catch (ClientException e) {
      String why = String.valueOf(e.getMessage());
      return why.contains("answers for the ring") && !why.contains("not yet among");
    }
  }

  private static boolean saysItVotes(CoordinatorConnection line) throws InterruptedException {
    return CoordinatorSurvey.reportOf(line)
        .flatMap(report -> report.member(line.coordinator()))
        .filter(CoordinatorReport.Member::votes)
        .isPresent();
  }

  private boolean isVoter(String coordinator) {
    JournalFolder own = JournalFolder.of(folder.node(coordinator));
    return coordinators().stream()
        .allMatch(name -> JournalFolder.of(folder.node(name)).countsVoteOf(own));
  }

  PendingRequests requests() {
    return new PendingRequests(
        config.folder().resolve("requests"), ring(), config.requester(), keys.identity(), clock);
  }

  /** Returns the ring's status, after applying the configuration records that the drill lacks. */
  StatusView status() throws InterruptedException {
    StatusView status = api.status();
    while (ring().sequence() < status.record()) {
      long next = ring().sequence() + 1;
      take(next, api.record(next).orElseThrow());
    }
    return status;
  }

  private synchronized void take(long sequence, String record) {
    if (ring().sequence() < sequence) {
      ring().take(ring().next(record));
    }
  }

  /** Waits for a coordinator, and applies its records. */
  void awaitRecords() throws IOException, InterruptedException {
    if (!await(List.of(), Operator.TIMEOUT, () -> false)) {
      throw new IOException(
          "no coordinator answered for " + Operator.TIMEOUT.toMinutes() + " minutes");
    }
  }

  /**
   * Waits until no resharing is under way, and the devices that missed one are back.
   *
   * @return the keys of which a holder has no share
   */
  List<String> awaitOrders() throws IOException, InterruptedException {
    long end = System.nanoTime() + Operator.TIMEOUT.toNanos();
    String obstacle = "";
    while (System.nanoTime() < end) {
      try {
        CustodyView custody = api.custody();
        StatusView status = status();
        obstacle =
            Stream.concat(
                    custody.orders().stream().map(CustodyView.Order::text),
                    status.devices().stream()
                        .filter(device -> !isAnswering(device) && isAbsent(custody, device))
                        .map(device -> device.name() + " is " + device.state()))
                .collect(Collectors.joining("; "));
        if (obstacle.isEmpty() && custody.record() == status.record()) {
          return Stream.concat(
                  custody.keys().stream()
                      .filter(key -> !key.absent().isEmpty())
                      .map(CustodyView.Key::name),
                  status.devices().stream()
                      .filter(ChaosRing::isAnswering)
                      .flatMap(this::missingShares))
              .distinct()
              .toList();
        }
      } catch (ApiException e) {
        obstacle = String.valueOf(e.getMessage());
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    throw new IOException("the devices did not get their shares: " + obstacle);
  }

  private static boolean isAnswering(StatusView.DeviceView device) {
    return device.state().equals(UP) || device.state().equals("no-shares");
  }

  private static boolean isAbsent(CustodyView custody, StatusView.DeviceView device) {
    return custody.keys().stream().anyMatch(key -> key.absent().contains(device.name()));
  }

  /** Waits until every node is up. Returns false on timeout. */
  boolean awaitAll(Duration wait) throws InterruptedException {
    return await(folder.nodeNames(), wait, () -> false);
  }

  /**
   * Waits until the given nodes are up. A coordinator counts as up once it votes and the ring has t
   * devices, and a device once it has all its shares.
   *
   * @param over ends the wait early when true
   */
  boolean await(List<String> nodes, Duration wait, BooleanSupplier over)
      throws InterruptedException {
    long end = System.nanoTime() + wait.toNanos();
    while (System.nanoTime() < end && !over.getAsBoolean()) {
      try {
        StatusView status = status();
        if (nodes.stream().allMatch(node -> isUp(status, node))
            && (Collections.disjoint(nodes, coordinators()) || absentCoordinators().isEmpty())) {
          return true;
        }
      } catch (ApiException e) {
        if (!mayPass(e)) {
          throw e;
        }
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return false;
  }

  /** Returns what keeps the ring from being whole now. */
  List<String> missing() throws IOException, InterruptedException {
    List<String> missing = new ArrayList<>();
    for (String node : folder.nodeNames()) {
      if (new NodeProcess(folder.node(node)).alive().isEmpty()) {
        missing.add(node + " does not run");
      }
    }
    absentCoordinators().forEach(name -> missing.add(name + " is not in the group"));
    try {
      StatusView status = status();
      if (!status.halted().isEmpty()) {
        missing.add(status.coordinator() + " is halted");
      }
      for (StatusView.DeviceView device : status.devices()) {
        if (device.state().equals(UP)) {
          missingShares(device).forEach(key -> missing.add(device.name() + " lacks key " + key));
        } else {
          missing.add(device.name() + " is " + device.state());
        }
      }
      status.agents().stream()
          .filter(agent -> !agent.node().isEmpty())
          .filter(agent -> !agent.state().equals(UP) && !agent.state().equals("revoked"))
          .map(agent -> agent.node() + " is " + agent.state())
          .distinct()
          .forEach(missing::add);
    } catch (ApiException e) {
      missing.add("no coordinator gives its status (" + e.code() + ")");
    }
    return missing;
  }

  /**
   * Attends a device that has its newest disk back. If it signed a log head while on the old disk,
   * it halts once a coordinator tells it, and whoever changed the disks must accept the rollback.
   */
  void attendFork(String device) throws InterruptedException {
    long end = System.nanoTime() + FORK_NOTICED.toNanos();
    while (System.nanoTime() < end) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      acceptRollback(device);
    }
  }

  private void acceptRollback(String device) {
    NodeProcess process = new NodeProcess(folder.node(device));
    if (!process.givenUp() || process.held()) {
      return;
    }
    NodeConfig node = NodeConfigReader.read(folder.node(device).config());
    try (NodeKeys own = NodeKeys.open(node, clock)) {
      LogOwner owner = LogOwners.of(device, own.identity());
      if (Rollback.accept(FileLogStore.open(node.log()), owner, clock, "drill", "old-disk")
          .isPresent()) {
        process.release();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the rollback of " + device + " cannot be accepted", e);
    }
  }

  private boolean isUp(StatusView status, String node) {
    if (coordinators().contains(node)) {
      int need = ring().key(LocalPlan.MAIN).orElseThrow().record().threshold();
      return status.devices().stream().filter(d -> d.state().equals(UP)).count() >= need;
    }
    return status.devices().stream()
            .filter(d -> d.name().equals(node))
            .allMatch(d -> d.state().equals(UP) && missingShares(d).findAny().isEmpty())
        && status.agents().stream()
            .filter(a -> a.node().equals(node))
            .noneMatch(a -> a.state().equals("down"));
  }

  /** Returns the keys that a device holds by the record, and did not report as usable. */
  private Stream<String> missingShares(StatusView.DeviceView device) {
    return ring().keysOf(device.name()).stream()
        .map(Ring.KeySet::name)
        .filter(key -> device.keys().stream().noneMatch(share -> share.startsWith(key + "/")));
  }

  /** Stops the nodes. */
  @Override
  public void close() {
    supervisor.close();
    keys.close();
  }
}
