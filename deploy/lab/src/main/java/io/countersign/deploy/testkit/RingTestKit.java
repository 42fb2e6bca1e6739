package io.countersign.deploy.testkit;

import akka.actor.typed.ActorSystem;
import io.countersign.client.SigningResult;
import io.countersign.client.internal.Deadline;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * A ring of real actors inside Akka's {@code ActorTestKit}, whose nodes a test stops, cuts off and
 * brings back. Create the kit with {@link #settings}, then call {@link #start}. The ring ends with
 * the kit. Thread-safe.
 *
 * <p>The nodes are {@code coordinator}, the devices {@code device-1} to {@code device-N}, and their
 * approvers' nodes {@code agents-1} to {@code agents-N}, which approve everything. Another name
 * causes an {@link IllegalArgumentException}. <b>All keys are published and protect nothing.</b>
 *
 * <p>Each ring needs its own directory and its own kit, in which a test's actors and probes can run
 * too.
 */
public final class RingTestKit {
  /** A message between the coordinator and another node. A later release may add steps. */
  public enum Step {
    /** An approvers' node is asked for an approval. */
    APPROVE,
    /** An approvers' node sends an approval. */
    APPROVED,
    /** A device is asked to vote for an attempt. */
    VOTE,
    /** A device sends its vote. */
    VOTED,
    /** A device is asked to use its share. */
    SIGN,
    /** A device sends what it made with its share. */
    SIGNED
  }

  private final RingKeys keys;
  private final Network network;
  private final DrillFiles files;
  private final Requester requester;

  private RingTestKit(ActorSystem<?> system, Path directory, RingKeys keys) throws IOException {
    this.keys = keys;
    files = new DrillFiles(directory, keys);
    network = new Network(system, keys, new NodeBehaviors(system, keys, files.logs()));
    requester = new Requester(system, keys, network, files);
  }

  /**
   * Returns the configuration of an actor system that can run one ring, for {@code
   * ConfigFactory.parseMap}. It sets the persistence plugins and the list {@code akka.extensions};
   * keep them if you add configuration.
   *
   * @param directory a new or empty directory for the ring's files
   */
  public static Map<String, Object> settings(Path directory) {
    return HostSystem.settings(directory);
  }

  /**
   * Starts a ring in the actor system that has this directory's {@link #settings}. It has one RSA
   * key for documents.
   *
   * @param threshold how many devices make a signature, at least 2
   * @param devices how many there are, at most 7
   * @throws IllegalStateException if no such system runs, or the directory has had a ring before
   */
  public static RingTestKit start(Path directory, int threshold, int devices) throws IOException {
    return launch(directory, RingKeys.of(threshold, devices, KeyType.RSA));
  }

  /**
   * Like {@link #start}, with Ed25519 keys. They need libsodium, and sign documents of up to 1 MiB
   * in the mode {@code parallel}.
   */
  public static RingTestKit startWithoutDealer(Path directory, int threshold, int devices)
      throws IOException {
    if (!Sodium.isUsable()) {
      throw new IllegalStateException(Sodium.MISSING);
    }
    return launch(directory, RingKeys.of(threshold, devices, KeyType.ED25519));
  }

  private static RingTestKit launch(Path directory, RingKeys keys) throws IOException {
    var ring = new RingTestKit(HostSystem.of(directory), directory, keys);
    ring.nodes().forEach(ring::bringBack);
    return ring;
  }

  /** Returns the names of all nodes, running or not. */
  public List<String> nodes() {
    return keys.nodes();
  }

  /**
   * Returns the key that verifies the ring's signatures, with {@code SHA256withRSA} or {@code
   * Ed25519}.
   */
  public PublicKey publicKey() {
    return keys.publicKey();
  }

  /**
   * Stops a node, if it runs. It loses its memory and its messages under way, and keeps its files.
   */
  public void stop(String node) {
    network.stop(node);
  }

  /**
   * Drops all messages between a node and the other nodes. The node keeps running, and the test
   * still reaches a coordinator that is cut off.
   */
  public void cut(String node) {
    network.cut(node);
  }

  /** Ends a node's cut, and starts it from its files if it is stopped. */
  public void bringBack(String node) {
    network.bringBack(node);
  }

  /**
   * Runs an action once, when a message of this step is next under way. If the action stops or cuts
   * off either end, the message is lost. Actions for one step take one message each, in order.
   *
   * @param action gets the name of the device or approvers' node, which can differ between runs,
   *     and may harm any node. It runs on another thread, and no message is delivered meanwhile, so
   *     it must not wait for a signature
   * @return that name, once the action has run. Wait for it before you bring the node back
   */
  public Future<String> at(Step step, Consumer<String> action) {
    return network.at(step, action);
  }

  /**
   * Asks for a signature, and returns the request's id once the coordinator has accepted it.
   *
   * @param mode {@code parallel} or {@code serial}
   * @throws IllegalStateException if the coordinator is stopped, or does not accept the request
   */
  public String submit(byte[] document, String mode) throws IOException, InterruptedException {
    return requester.submit(Octets.of(document), mode);
  }

  /**
   * Returns a request's state, and its verified signature if it has one, as soon as it has ended or
   * the wait is over.
   *
   * @throws IllegalStateException if the coordinator is stopped at the end of the wait
   * @throws AssertionError if the coordinator has lost the request, or the signature is wrong
   */
  public SigningResult await(String id, Duration wait) throws IOException, InterruptedException {
    return requester.await(id, Deadline.after(wait));
  }

  /**
   * Waits for all accepted requests, stops every node, and has the chaos drill's judge read the
   * logs. It mends nothing first, so a request that the remaining nodes cannot sign counts as lost.
   * It needs the {@code openssl} command.
   *
   * @throws AssertionError if the judge finds a broken promise, no request was accepted, a node
   *     failed by itself, or an action of {@link #at} failed or never ran
   * @throws IllegalStateException if the coordinator is stopped at the end of the wait
   */
  public void judge(Duration wait) throws IOException, InterruptedException {
    requester.awaitAll(Deadline.after(wait));
    nodes().forEach(this::stop);
    files.judge(network.problems());
  }
}
