package io.countersign.deploy.bench;

import io.countersign.agent.AgentPolicy;
import io.countersign.agent.Card;
import io.countersign.agent.OwnHand;
import io.countersign.client.internal.PendingRequests;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.internal.RequestSpecs;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Prepares benchmark requests and their approvals before measuring starts, because approvers' cards
 * are not part of the signing machines. Uses the auto-approving cards of a local ring.
 *
 * <p>Holds those cards unlocked until {@link #close()}. Not thread-safe.
 */
public final class Orders implements AutoCloseable {
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final Duration VALIDITY = Duration.ofMinutes(10);
  private static final int DOCUMENT_BYTES = 64;

  private final Ring ring;
  private final Ring.KeySet key;
  private final PendingRequests requests;
  private final SecureRandom random = new SecureRandom();

  /** The cards of one quorum for each device that has enough auto-approving cards. */
  private final List<List<Card>> quorums = new ArrayList<>();

  /** Everything submitted for one signature. */
  record Order(SignedRequest request, Octets content, List<String> approvals) {}

  /**
   * Unlocks the ring's auto-approving cards.
   *
   * @param key a key that signs documents of any content
   * @throws NotSignedException if the ring's directory has too few such cards for a signature
   */
  public Orders(RingFolder folder, Ring ring, Ring.KeySet key, PendingRequests requests) {
    this.ring = ring;
    this.key = key;
    this.requests = requests;
    for (KeyRecord.Device device : key.record().devices()) {
      int need = ring.quorum(key, device.name());
      List<NodeConfig.CardFiles> cards =
          ring.agentsOf(device.name(), key.name()).stream()
              .filter(agent -> !ring.revokes(agent) && !agent.node().isEmpty())
              .flatMap(agent -> automatic(folder, agent))
              .limit(need)
              .toList();
      if (cards.size() == need) {
        quorums.add(cards.stream().map(NodeConfig.CardFiles::open).toList());
      }
    }
    if (quorums.size() < key.record().threshold()) {
      close();
      throw new NotSignedException(
          "this ring has too few auto-approving agents to benchmark: create a trial ring with"
              + " countersign up --machines --ring NAME");
    }
  }

  private static Stream<NodeConfig.CardFiles> automatic(RingFolder folder, Ring.Agent agent) {
    return NodeConfigReader.read(folder.node(agent.node()).config()).part()
            instanceof NodeConfig.AgentsPart node
        ? node.cards().stream()
            .filter(card ->
                card.agent().equals(agent.name()) && card.policy().equals(AgentPolicy.AUTO.label()))
        : Stream.empty();
  }

  /** Returns a new small document. */
  byte[] content() {
    byte[] content = new byte[DOCUMENT_BYTES];
    random.nextBytes(content);
    content[0] = '.'; // Keeps the content from looking like DER or a JWS, which this key refuses.
    return content;
  }

  /** Creates a request without approvals, so that the ring has to ask its agents. Thread-safe. */
  Order plain(SigningMode mode) throws IOException {
    byte[] content = content();
    SignatureAlgorithm algorithm = KeyType.of(key).inPlaceOf(ALGORITHM);
    Document document =
        Document.read(new ByteArrayInputStream(content), List.of(algorithm.hashAlgorithm()));
    SignedRequest request =
        requests.create(RequestSpecs.of(document, "bench", key, algorithm, mode.label(), VALIDITY));
    return new Order(request, Octets.of(content), List.of());
  }

  /** Creates requests approved by the quorums of t devices, rotating through all devices. */
  List<Order> approved(SigningMode mode, int count) throws IOException {
    List<Order> plain = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      plain.add(plain(mode));
    }
    return IntStream.range(0, count)
        .parallel()
        .mapToObj(turn -> approved(plain.get(turn), turn))
        .toList();
  }

  private Order approved(Order order, int turn) {
    SignedRequest request = order.request();
    List<String> approvals = new ArrayList<>();
    for (int i = 0; i < key.record().threshold(); i++) {
      for (Card card : quorums.get((turn + i) % quorums.size())) {
        OwnHand hand = new OwnHand(ring, card, Clock.systemUTC());
        approvals.add(
            hand.approve(request.id(), request.jws().text(), order.content()).jws().text());
      }
    }
    return new Order(request, order.content(), approvals);
  }

  /** Returns true if the signature is valid for the content. */
  boolean verifies(Octets content, Octets signature) {
    if (KeyType.of(key) == KeyType.ED25519) {
      return MessageVerifier.verify(
          key.verificationKey(), SignatureAlgorithm.ED25519, content, signature);
    }
    return SignatureVerifier.verify(
        Engines.best().publicPower(),
        key.modulus(),
        key.publicExponent(),
        ALGORITHM,
        content.sha256(),
        signature);
  }

  @Override
  public void close() {
    quorums.forEach(cards -> cards.forEach(Card::close));
  }
}
