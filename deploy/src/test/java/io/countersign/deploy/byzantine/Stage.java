package io.countersign.deploy.byzantine;

import io.countersign.device.DealtVault;
import io.countersign.device.DeviceOnBench;
import io.countersign.device.ShareVault;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.UncheckedRing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.InsecureExistingKeys;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SafePrimes;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.thresholdrsa.Threshold;
import io.countersign.protocol.wire.AgentProtocol;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * An in-memory ring shared by many trials. It caches requests and approvals, which take longer to
 * create than everything else. Thread-safe.
 */
final class Stage {
  /** The time at which each trial starts. */
  static final Instant START = Instant.parse("2026-12-01T00:00:00Z");

  static final Octets DOCUMENT = Octets.of("Pay the bearer.".getBytes(StandardCharsets.UTF_8));

  /** The number of distinct requests per mode, so that different devices and rows are chosen. */
  static final int REQUESTS = 48;

  final TestRing people;
  final Threshold threshold;
  final Loot loot;
  private final Ring ring;
  private final IntFunction<ShareVault> vaultOf;
  private final Map<String, ShareVault> vaults = new ConcurrentHashMap<>();
  private final Map<String, SignedRequest> requests = new ConcurrentHashMap<>();
  private final Map<String, Opening> openings = new ConcurrentHashMap<>();
  private final Map<String, String> approvals = new ConcurrentHashMap<>();

  private Stage(TestRing people, Threshold threshold, Loot loot) {
    this(people, people.ring(), index -> DealtVault.of(people, index), threshold, loot);
  }

  private Stage(
      TestRing people, Ring ring, IntFunction<ShareVault> vaultOf, Threshold threshold, Loot loot) {
    this.people = people;
    this.ring = ring;
    this.vaultOf = vaultOf;
    this.threshold = threshold;
    this.loot = loot;
  }

  /** Uses a 512-bit key, so that many trials are affordable. */
  static Stage small(TestRing ring, Threshold threshold) {
    return dealt(ring, threshold, InsecureTestPrimes::small);
  }

  /** Uses a 2048-bit key. */
  static Stage real(TestRing ring, Threshold threshold) {
    return dealt(ring, threshold, InsecureTestPrimes::third);
  }

  /** Uses an imported 2048-bit key, for which values may be any unit modulo N. */
  static Stage plain(TestRing ring, Threshold threshold) {
    Supplier<Dealing> deal =
        () ->
            dealer()
                .deal(
                    ImportedKey.of(InsecureExistingKeys.plain()), threshold, Set.of(Family.PLAIN));
    Dealing now = deal.get();
    BigInteger factor = InsecureExistingKeys.plain().getPrimeP();
    return new Stage(ring.withMain(now), threshold, new Loot(now, deal.get(), factor));
  }

  /**
   * Uses a key that was dealt with another threshold, reshared and then refreshed. The liars also
   * have the shares from before the refresh.
   */
  static Stage reshared(TestRing people, Threshold from, Threshold to, SafePrimes primes) {
    Shares former = Shares.of(dealer().deal(primes, from, Set.of(Family.ADD))).reshared(to);
    Shares now = former.reshared(to);
    return new Stage(
        people,
        UncheckedRing.with(people.ring(), TestRing.MAIN, now.records()),
        index -> DealtVault.of(TestRing.MAIN, now.record(Family.ADD), now.share(Family.ADD, index)),
        to,
        new Loot(now, former, InsecureTestPrimes.factor(primes)));
  }

  private static Stage dealt(TestRing ring, Threshold threshold, Supplier<SafePrimes> primes) {
    Set<Family> families = Set.of(Family.ADD, Family.MULT);
    Dealing now = dealer().deal(primes.get(), threshold, families);
    Dealing former = dealer().deal(primes.get(), threshold, families);
    BigInteger factor = InsecureTestPrimes.factor(primes.get());
    return new Stage(ring.withMain(now), threshold, new Loot(now, former, factor));
  }

  private static Dealer dealer() {
    return new Dealer(Engines.best(), new SecureRandom());
  }

  Ring ring() {
    return ring;
  }

  /** Returns false for an imported or reshared key, which signs only in parallel mode. */
  boolean signsSerially() {
    return ring.key(TestRing.MAIN).orElseThrow().sharing(SigningMode.SERIAL).isPresent();
  }

  List<String> devices() {
    return ring().key(TestRing.MAIN).orElseThrow().record().devices().stream()
        .map(device -> device.name())
        .toList();
  }

  /** Returns a real device with empty state. */
  DeviceOnBench device(String name) {
    int index = ring().key(TestRing.MAIN).orElseThrow().indexOf(name).orElseThrow();
    ShareVault vault = vaults.computeIfAbsent(name, n -> vaultOf.apply(index));
    return new DeviceOnBench(ring(), name, vault, people.identity(name));
  }

  /** Returns a cached request; {@code number} is from 0 to {@link #REQUESTS} - 1. */
  SignedRequest request(String mode, int number) {
    return requests.computeIfAbsent(
        mode + number,
        name ->
            people.request(
                DOCUMENT.toByteArray(),
                SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
                mode,
                START,
                new byte[] {(byte) number, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0}));
  }

  /** Returns a cached request for which all votes are in. */
  Opening voted(String mode, int number) {
    return openings.computeIfAbsent(
        mode + number, name -> Opening.voted(this, request(mode, number)));
  }

  /** Returns the replies of an approvers' node that approves. */
  List<AgentProtocol> honest(SignedRequest request, AgentProtocol.AskApproval ask) {
    return List.of(
        new AgentProtocol.Approved(
            ask.request(), ask.agent(), ask.device(), approval(request, ask.agent())));
  }

  /** Returns the agent's cached honest approval for its own device. */
  String approval(SignedRequest request, String agent) {
    return approvals.computeIfAbsent(
        agent + request.id(),
        name ->
            signed(agent, approval(request, agent, ring().agent(agent).orElseThrow().device())));
  }

  /** Returns the approval that an agent would sign for a device. */
  Approval approval(SignedRequest request, String agent, String device) {
    SigningRequest asked = request.request();
    return new Approval(
        Approval.VERSION,
        request.id().hex(),
        device,
        ring().party(device).orElseThrow().serial(),
        asked.digest(),
        asked.key(),
        asked.purpose(),
        agent,
        asked.notBefore(),
        asked.notAfter());
  }

  /** Signs an arbitrary approval with an agent's card. */
  String signed(String card, Approval approval) {
    Ring.Agent agent = ring().agent(card).orElseThrow();
    return SignedApproval.sign(approval, agent.serial(), people.cardSigner(card)).jws().text();
  }

  /** Returns true if a standard verifier accepts the signature for the document. */
  boolean verifies(Octets signature) {
    try {
      PublicKey key = ring().key(TestRing.MAIN).orElseThrow().publicKey();
      Signature verifier = Signature.getInstance("SHA256withRSA");
      verifier.initVerify(key);
      verifier.update(DOCUMENT.toByteArray());
      return verifier.verify(signature.toByteArray());
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
