package io.countersign.protocol.testing;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Handout;
import io.countersign.protocol.offline.LineStatement;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.CombineResult;
import io.countersign.protocol.thresholdrsa.Combiner;
import io.countersign.protocol.thresholdrsa.EncodedMessage;
import io.countersign.protocol.thresholdrsa.Hop;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PartialSigner;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SerialSigner;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Builds real evidence for a request from the shares of devices {@code 1..t} of a {@link TestRing}
 * and its approvers' cards, without running any node. One device may send a wrong, signed value.
 */
public final class TestEvidence {
  private final TestRing ring;
  private final SignedRequest request;
  private final Instant at;
  private final int attempt;
  private final int liar;
  private final Ring.KeySet key;
  private final PublicRecord record;
  private final SessionHeader header;
  private final EncodedMessage message;
  private final List<Integer> signers;
  private final List<Hop> hops = new ArrayList<>();
  private final SecureRandom random = new SecureRandom();

  /**
   * @param liar index of the device whose value is wrong; 0 if all are right
   */
  private TestEvidence(TestRing ring, SignedRequest request, Instant at, int attempt, int liar) {
    this(ring, request, at, attempt, liar, OptionalInt.empty());
  }

  private TestEvidence(
      TestRing ring,
      SignedRequest request,
      Instant at,
      int attempt,
      int liar,
      OptionalInt grantSlot) {
    this.ring = ring;
    this.request = request;
    this.at = at;
    this.attempt = attempt;
    this.liar = liar;
    this.key = ring.ring().key(request.request().key()).orElseThrow();
    String asked = request.request().mode();
    SigningMode mode = asked.equals("any") ? SigningMode.PARALLEL : SigningMode.fromLabel(asked);
    this.record = key.sharing(mode).orElseThrow();
    this.signers = IntStream.rangeClosed(1, key.record().threshold()).boxed().toList();
    int row = record.phf().rowsSeparating(signers).get(0);
    this.header =
        new AttemptPlan(attempt, mode, record.keyId(), record.epoch(), row, signers)
            .header(key, request.request(), request.id(), grantSlot);
    this.message = record.encode(header);
  }

  /** Evidence of a first attempt. */
  public static EvidenceFile of(TestRing ring, SignedRequest request, Instant at) {
    return new TestEvidence(ring, request, at, 1, 0).file();
  }

  /** The same for a request that may have a slot in a grant. */
  public static EvidenceFile of(
      TestRing ring, SignedRequest request, Instant at, OptionalInt grantSlot) {
    return new TestEvidence(ring, request, at, 1, 0, grantSlot).file();
  }

  /** The same of another attempt. */
  public static EvidenceFile of(TestRing ring, SignedRequest request, Instant at, int attempt) {
    return new TestEvidence(ring, request, at, attempt, 0).file();
  }

  /**
   * Returns evidence that no coordinator would issue.
   *
   * @param liar the index of a device that sends a wrong value; it is detected in serial mode, or
   *     if the others prove theirs
   */
  public static EvidenceFile withLiar(TestRing ring, SignedRequest request, Instant at, int liar) {
    return new TestEvidence(ring, request, at, 1, liar).file();
  }

  /** Returns a document in the form that a verifier takes. */
  public static Subject subject(byte[] document) {
    return new Subject(
        document.length,
        algorithm -> {
          try {
            return Octets.of(MessageDigest.getInstance(algorithm.hashAlgorithm()).digest(document));
          } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  /** The ordinary signature that evidence is of. */
  public static Octets signature(TestRing ring, SignedRequest request) {
    TestEvidence made =
        new TestEvidence(ring, request, Instant.ofEpochSecond(request.request().notBefore()), 1, 0);
    made.signers.forEach(made::signer);
    return made.signature();
  }

  /**
   * Returns the coordinator's signed statement that it logged an entry for a request.
   *
   * @param kind the kind of the log entry
   */
  public static String logged(
      TestRing ring, Instant at, SignedRequest request, String kind, Map<String, Object> body) {
    LogEntry entry = LogEntry.of(kind, request.id().hex(), body);
    LogRecord line =
        new LogRecord(
            7,
            at.truncatedTo(ChronoUnit.MILLIS),
            "0".repeat(64),
            entry.kind(),
            entry.request(),
            entry.body());
    return statement(ring, TestRing.COORDINATOR, line.line());
  }

  /** Returns a party's signed statement about an arbitrary log line. */
  public static String statement(TestRing ring, String node, String line) {
    var identity = ring.identity(node);
    return LineStatement.sign(node, line, identity.publicKey().serial(), identity::sign);
  }

  private EvidenceFile file() {
    List<EvidenceFile.Signer> given = signers.stream().map(this::signer).toList();
    Octets signature = liar == 0 ? signature() : Octets.EMPTY;
    List<String> names = signers.stream().map(i -> key.device(i).name()).toList();
    Map<String, Object> release = Handout.body(attempt, names, signature, 0);
    return new EvidenceFile(
        EvidenceFile.TYPE,
        EvidenceFile.VERSION,
        List.of(ring.text()),
        request.jws().text(),
        attempt,
        header.mode().label(),
        header.row(),
        given,
        logged(ring, at, request, Handout.KIND, release));
  }

  private Octets signature() {
    Combiner combiner = new Combiner(record);
    List<PartialSignature> partials =
        hops.stream().map(hop -> new PartialSignature(hop.device(), hop.y())).toList();
    CombineResult result =
        header.mode() == SigningMode.PARALLEL
            ? combiner.combine(header, message, partials)
            : combiner.finish(header, message, hops);
    return ((CombineResult.Combined) result).signature().octets();
  }

  private EvidenceFile.Signer signer(int device) {
    boolean parallel = header.mode() == SigningMode.PARALLEL;
    Hop hop = parallel ? partial(device) : hop(device);
    hops.add(hop);
    PartialSignature value = new PartialSignature(device, hop.y());
    Octets signed =
        parallel
            ? SignedOctets.partial(record, header.hash(), value)
            : SignedOctets.hop(record, header.hash(), hop);
    return new EvidenceFile.Signer(
        device,
        approvals(device),
        signed(device, SignedOctets.vote(header.hash(), device)),
        value.encode(record),
        hop.proof().map(proof -> proof.encode(record)).orElse(Octets.EMPTY),
        signed(device, signed));
  }

  /** Includes a proof only if some device cheats, since proofs are not requested otherwise. */
  private Hop partial(int device) {
    try (KeyShare share = share(device)) {
      PartialSigner signer = new PartialSigner(record, share, Engines.best(), random);
      Optional<ProofOfCorrectness> proof =
          liar == 0 ? Optional.empty() : Optional.of(signer.prove(header, message));
      BigInteger y = signer.partial(header, message).y();
      return new Hop(1, device, record.base(message), bent(device, y), proof);
    }
  }

  private Hop hop(int device) {
    try (KeyShare share = share(device)) {
      SerialSigner signer = new SerialSigner(record, share, Engines.best(), random);
      Hop hop = signer.hop(header, message, hops);
      // The hop before the last may bring its proof unasked; in a ring of two it is the only one.
      Optional<ProofOfCorrectness> proof =
          hop.position() == record.threshold().t() - 1
              ? Optional.of(signer.prove(header, message, hops))
              : hop.proof();
      return new Hop(hop.position(), device, hop.yIn(), bent(device, hop.y()), proof);
    }
  }

  private KeyShare share(int device) {
    return ring.dealing(key.name()).share(record.family(), device).load(Engines.best());
  }

  /** Another element of the same group. */
  private BigInteger bent(int device, BigInteger y) {
    BigInteger square = y.multiply(y).mod(record.modulus());
    return device == liar ? square.min(record.modulus().subtract(square)) : y;
  }

  private Octets signed(int device, Octets octets) {
    return Octets.of(ring.identity(key.device(device).name()).sign(octets.toByteArray()));
  }

  private List<String> approvals(int device) {
    String name = key.device(device).name();
    int need = key.record().quorums().getOrDefault(name, 0);
    return ring.ring().agentsOf(name).stream()
        .limit(need)
        .map(agent -> approval(ring, request, agent, at))
        .toList();
  }

  /** Returns an approval that is valid as long as the request. */
  public static String approval(
      TestRing ring, SignedRequest request, Ring.Agent agent, Instant at) {
    Approval approval =
        new Approval(
            Approval.VERSION,
            request.id().hex(),
            agent.device(),
            ring.ring().party(agent.device()).orElseThrow().serial(),
            request.request().digest(),
            request.request().key(),
            request.request().purpose(),
            agent.name(),
            at.getEpochSecond(),
            request.request().notAfter());
    return SignedApproval.sign(approval, agent.serial(), ring.cardSigner(agent.name()))
        .jws()
        .text();
  }
}
