package io.countersign.deploy.crash;

import io.countersign.coordinator.StatusView;
import io.countersign.deploy.ceremony.TestRing;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.Requests;
import io.countersign.deploy.client.Signing;
import io.countersign.deploy.client.SigningOutcome;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.NodeCommand;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.deploy.local.Supervisor;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A ring built on insecure 2048-bit test primes, with one process per node, some of them test
 * builds. Closing it stops all its processes.
 */
final class TestRingProcesses implements AutoCloseable {
  /** True with -Dcountersign.split=on, which runs each device behind a separate message server. */
  static final boolean SPLIT = System.getProperty("countersign.split", "off").equals("on");

  private static final Duration START = Duration.ofSeconds(120);

  private final RingFolder folder;
  private final Supervisor supervisor;
  private final ClientConfig config;
  private final NodeKeys keys;
  private final ApiClient api;
  private final Clock clock = Clock.systemUTC();

  /**
   * Creates the ring. {@code builds} maps node names to the first argument of {@code TestBuild};
   * other nodes run the product.
   */
  TestRingProcesses(Path home, Threshold threshold, Map<String, String> builds)
      throws IOException, InterruptedException {
    this(home, threshold, builds, "");
  }

  /** Creates the ring with {@code deviceConf} added to each device's configuration. */
  TestRingProcesses(Path home, Threshold threshold, Map<String, String> builds, String deviceConf)
      throws IOException, InterruptedException {
    RingPlan plan = new RingPlan("crash", 2048, threshold, RingPlan.Guarding.NONE, SPLIT);
    folder = TestRing.make(home, plan);
    for (String name : folder.nodeNames()) {
      Path conf = folder.node(name).config();
      String text = Files.readString(conf);
      Files.writeString(
          conf,
          text.replace("device {\n", "device {\n" + deviceConf)
              .replace("message-server {}", "message-server {\n" + deviceConf + "}"));
    }
    JavaCommand product = new JavaCommand(true);
    NodeCommand command =
        node -> {
          String build = builds.get(node.name());
          return build == null ? product.start(node) : start(node, build);
        };
    supervisor = new Supervisor(folder, command, event -> {});
    config = NodeConfigReader.readClient(folder.clientConfig());
    keys = NodeKeys.open(config.sources(), clock);
    api = new ApiClient(config, keys, clock);
    supervisor.start();
  }

  private static Process start(RingFolder.NodeFolder node, String build) throws IOException {
    List<String> command = new ArrayList<>(JavaCommand.java(256));
    command.add("-Dcountersign.run=" + node.run());
    command.addAll(List.of("io.countersign.deploy.node.TestBuild", build, node.path().toString()));
    File out = node.run().resolve("node.out").toFile();
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(out))
        .start();
  }

  RingFolder folder() {
    return folder;
  }

  Ring ring() {
    return keys.ring();
  }

  /** Waits until the coordinator answers and all devices and agents' nodes are up. */
  void awaitAll() throws InterruptedException {
    long deadline = System.nanoTime() + START.toNanos();
    String seen = "nothing yet";
    while (System.nanoTime() < deadline) {
      try {
        StatusView status = api.status();
        seen = status.toString();
        if (status.devices().stream().allMatch(d -> d.state().equals("up"))
            && status.agents().stream().allMatch(a -> a.state().equals("up"))) {
          return;
        }
      } catch (ApiException e) {
        seen = String.valueOf(e.getMessage());
      }
      TimeUnit.MILLISECONDS.sleep(200);
    }
    throw new IllegalStateException("the ring is not up after " + START + ": " + seen);
  }

  /** Signs a document through {@code /v1}, retrying after lost responses. */
  SigningOutcome sign(byte[] document, String mode, Duration wait)
      throws IOException, InterruptedException {
    Requests requests =
        new Requests(
            config.folder().resolve("requests"),
            keys.ring(),
            config.requester(),
            keys.identity(),
            clock);
    SignatureAlgorithm algorithm = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
    Document read =
        Document.read(new ByteArrayInputStream(document), List.of(algorithm.hashAlgorithm()));
    Ring.KeySet key = keys.ring().key("main").orElseThrow();
    Requests.Wish wish = new Requests.Wish(read, "crash.txt", key, algorithm, mode);
    long deadline = System.nanoTime() + wait.toNanos();
    while (true) {
      try {
        // Resubmitting the same wish gives the same request.
        return new Signing(api, requests, clock, view -> {}).run(wish, wait);
      } catch (ApiException e) {
        if (!e.transientFailure() || System.nanoTime() > deadline) {
          throw e;
        }
      }
    }
  }

  @Override
  public void close() {
    supervisor.close();
    keys.close();
  }
}
