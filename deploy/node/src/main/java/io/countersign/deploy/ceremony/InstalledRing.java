package io.countersign.deploy.ceremony;

import io.countersign.agent.Card;
import io.countersign.agent.CardException;
import io.countersign.agent.PinFile;
import io.countersign.client.internal.PendingRequests;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.RingFolder;
import io.countersign.device.ShareVault;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A ring whose parties are all on this machine, loaded for a signing trial. Each node is loaded
 * from its own {@code node.conf}, configuration record and keys, as at startup. No node may be
 * running.
 *
 * <p>Secrets: every share and every card of the ring. Use it only for a ring whose keys will be
 * discarded. Not thread-safe.
 */
final class InstalledRing implements AutoCloseable {
  private final SecretArithmetic engine;
  private final Clock clock;
  private final ClientConfig client;
  private final NodeKeys requester;
  private final Map<Place, KeyShare> shares = new HashMap<>();
  private final Map<String, Card> cards = new HashMap<>();
  private final List<String> problems = new ArrayList<>();

  /**
   * Identifies a share.
   *
   * @param device the device's index in the key
   */
  private record Place(KeyId key, int device) {}

  private InstalledRing(RingFolder folder, SecretArithmetic engine, Clock clock) {
    this.engine = engine;
    this.clock = clock;
    this.client = NodeConfigReader.readClient(folder.clientConfig());
    this.requester = NodeKeys.open(client.sources(), clock);
  }

  /**
   * @throws IOException if a file cannot be read
   * @throws io.countersign.deploy.config.ConfigException if a node could not start with its files
   */
  static InstalledRing open(RingFolder folder, SecretArithmetic engine, Clock clock)
      throws IOException {
    InstalledRing ring = new InstalledRing(folder, engine, clock);
    boolean whole = false;
    try {
      for (String node : folder.nodeNames()) {
        ring.openNode(NodeConfigReader.read(folder.node(node).config()));
      }
      whole = true;
      return ring;
    } finally {
      if (!whole) {
        ring.close();
      }
    }
  }

  private void openNode(NodeConfig config) throws IOException {
    try (NodeKeys keys = NodeKeys.open(config, clock)) {
      if (config.part() instanceof NodeConfig.DevicePart device) {
        openShares(config.node(), device, keys.ring());
      } else if (config.part() instanceof NodeConfig.AgentsPart agents) {
        openCards(agents.cards());
      }
    }
  }

  private void openShares(String device, NodeConfig.DevicePart files, Ring ring)
      throws IOException {
    List<Ring.KeySet> held = ring.keysOf(device);
    if (held.isEmpty()) {
      return; // This device will only hold keys that are added later.
    }
    Ring.KeySet any = held.get(0);
    PublicRecord first = any.families().values().iterator().next();
    try (Passphrase passphrase = files.passphrase().open();
        VaultKey vault =
            ShareVault.vaultKey(files.shares(), any.name(), first, passphrase, engine)) {
      for (Ring.KeySet key : held) {
        for (PublicRecord record : key.families().values()) {
          openShare(ring.party(device).orElseThrow(), files.shares(), key, record, vault);
        }
      }
    } catch (ShareFileException e) {
      problems.add("the shares of " + device + " cannot be used: " + e.getMessage());
    }
  }

  private void openShare(
      Ring.Party device, Path folder, Ring.KeySet key, PublicRecord record, VaultKey vault)
      throws IOException {
    int index = key.indexOf(device.name()).orElseThrow();
    try {
      shares.put(
          new Place(record.keyId(), index),
          ShareVault.load(folder, key.name(), device.serial(), record, index, vault));
    } catch (CheckFailed | ShareFileException e) {
      problems.add(
          "key %s: the share of %s cannot be used: %s"
              .formatted(key.name(), device.name(), e.getMessage()));
    }
  }

  private void openCards(List<NodeConfig.CardFiles> files) throws IOException {
    for (NodeConfig.CardFiles one : files) {
      char[] pin = PinFile.read(one.pinFile());
      try {
        cards.put(one.agent(), Card.open(one.card(), one.agent(), pin));
      } catch (CardException e) {
        problems.add("the card of " + one.agent() + " cannot be used: " + e.getMessage());
      } finally {
        Arrays.fill(pin, '\0');
      }
    }
  }

  /**
   * Returns the ring as the requester knows it. Each node was loaded with its own copy of the
   * record.
   */
  Ring ring() {
    return requester.ring();
  }

  SecretArithmetic engine() {
    return engine;
  }

  /** Returns one message for each share or card that could not be opened. */
  List<String> problems() {
    return List.copyOf(problems);
  }

  /** Returns the share of the device with this index, or empty if it could not be opened. */
  Optional<KeyShare> share(PublicRecord record, int device) {
    return Optional.ofNullable(shares.get(new Place(record.keyId(), device)));
  }

  /** Adds cards that are on no node, and closes them with this ring. */
  void add(Map<String, Card> others) {
    cards.putAll(others);
  }

  /** Returns an agent's card, or empty if it could not be opened. */
  Optional<Card> card(String agent) {
    return Optional.ofNullable(cards.get(agent));
  }

  /** Returns a request builder for the ring's requester. */
  PendingRequests requests() {
    return new PendingRequests(
        client.folder().resolve("requests"),
        requester.ring(),
        client.requester(),
        requester.identity(),
        clock);
  }

  @Override
  public void close() {
    shares.values().forEach(KeyShare::close);
    cards.values().forEach(Card::close);
    requester.close();
  }

  @Override
  public String toString() {
    return "InstalledRing[redacted]";
  }
}
