package io.countersign.deploy.ceremony;

import io.countersign.agent.Card;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.internal.RequestSpecs;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.CombineResult;
import io.countersign.protocol.thresholdrsa.Combiner;
import io.countersign.protocol.thresholdrsa.EncodedMessage;
import io.countersign.protocol.thresholdrsa.FrostCombiner;
import io.countersign.protocol.thresholdrsa.FrostNonces;
import io.countersign.protocol.thresholdrsa.Hop;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PartialSigner;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SerialSigner;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A signing test of a newly created ring. For each key and mode, every trial set of t devices
 * ({@link io.countersign.protocol.thresholdrsa.Threshold#trials}) signs a document with the shares
 * on its disks. Every agent's card also approves the document: each device must reach its quorum,
 * and agents without the right to the key must be rejected.
 */
public final class RingTrial {
  private static final byte[] DOCUMENT = "a rehearsal".getBytes(StandardCharsets.US_ASCII);

  private final InstalledRing installed;
  private final Ring ring;
  private final SecureRandom random = new SecureRandom();
  private final Clock clock;
  private final List<Signed> signed = new ArrayList<>();
  private final List<Approved> approved = new ArrayList<>();
  private final List<Approved> refused = new ArrayList<>();
  private final List<String> problems;

  /** A signature that verified under the key. */
  public record Signed(String key, String mode, List<String> devices) {}

  /** An agent's approval at their device. */
  public record Approved(String agent, String device, String key) {}

  /**
   * The results of a trial.
   *
   * @param approved approvals that were accepted
   * @param refused approvals that were correctly rejected, because the agent has no right to the
   *     key, or the ring's policy excludes them from the trial's request
   * @param problems one sentence for each failure
   */
  public record Report(
      List<Signed> signed, List<Approved> approved, List<Approved> refused, List<String> problems) {
    static final Report NONE = new Report(List.of(), List.of(), List.of(), List.of());

    public Report {
      signed = List.copyOf(signed);
      approved = List.copyOf(approved);
      refused = List.copyOf(refused);
      problems = List.copyOf(problems);
    }
  }

  private RingTrial(InstalledRing installed, Clock clock) {
    this.installed = installed;
    this.ring = installed.ring();
    this.clock = clock;
    this.problems = new ArrayList<>(installed.problems());
  }

  /** Runs the trial for every key. */
  static Report of(InstalledRing installed, Clock clock) throws IOException, InterruptedException {
    RingTrial trial = new RingTrial(installed, clock);
    for (Ring.KeySet key : installed.ring().keys()) {
      trial.people(key);
      for (PublicRecord record : key.families().values()) {
        trial.devices(key, record);
      }
    }
    return new Report(trial.signed, trial.approved, trial.refused, trial.problems);
  }

  private SignedRequest request(Ring.KeySet key, SigningMode mode) throws IOException {
    SignatureAlgorithm algorithm =
        SignatureAlgorithm.fromLabel(
            key.record().algorithms().getOrDefault(mode.label(), List.of()).get(0));
    Document document =
        Document.read(new ByteArrayInputStream(DOCUMENT), Set.of(algorithm.hashAlgorithm()));
    return installed
        .requests()
        .of(RequestSpecs.of(document, "rehearsal", key, algorithm, mode.label()));
  }

  private void people(Ring.KeySet key) throws IOException {
    SigningMode mode = key.families().keySet().iterator().next().mode();
    SignedRequest request = request(key, mode);
    for (KeyRecord.Device device : key.record().devices()) {
      int counted = 0;
      for (Ring.Agent agent : ring.agentsOf(device.name())) {
        Optional<Card> card = installed.card(agent.name());
        if (card.isPresent() && counts(agent, card.get(), request)) {
          counted++;
        }
      }
      int need = ring.quorum(key, device.name());
      if (counted < need) {
        problems.add(
            "key %s: only %d of the %d required agents approve at %s"
                .formatted(key.name(), counted, need, device.name()));
      }
    }
  }

  /**
   * Returns true if the agent's card works and they have the right to the key. Without that right,
   * or if the policy excludes them from this particular request, they must be rejected.
   */
  private boolean counts(Ring.Agent agent, Card card, SignedRequest request) {
    String key = request.request().key();
    Approved tried = new Approved(agent.name(), agent.device(), key);
    Optional<EvidenceException> wrong = refusal(agent, card, request);
    boolean hasKey = agent.keys().contains(key);
    boolean may = hasKey && Quorum.of(ring, request.request(), agent.device()).isEntitled(agent);
    if (wrong.isEmpty() == may) {
      (may ? approved : refused).add(tried);
    } else {
      problems.add(
          wrong
              .map(e -> "the approval of " + agent.name() + " is rejected: " + e.getMessage())
              .orElse(
                  "the approval of "
                      + agent.name()
                      + " is accepted for "
                      + key
                      + ", which that agent may not use"));
    }
    return hasKey && wrong.isEmpty() == may;
  }

  private Optional<EvidenceException> refusal(Ring.Agent agent, Card card, SignedRequest request) {
    Ring.Party device = ring.party(agent.device()).orElseThrow();
    Instant now = clock.instant();
    Approval approval =
        new Approval(
            Approval.VERSION,
            request.id().hex(),
            device.name(),
            device.serial(),
            request.request().digest(),
            request.request().key(),
            request.request().purpose(),
            agent.name(),
            now.getEpochSecond(),
            request.request().notAfter());
    SignedApproval made =
        !Feature.POLICY.in(ring.formatVersion())
            ? SignedApproval.sign(approval, card.serial(), card::sign)
            : SignedApproval.sign(
                approval, ring.policy().kind(agent.name()), "", card.serial(), card::sign);
    String text = made.jws().text();
    try {
      SignedApproval.verified(text, request, ring, device, now);
      return Optional.empty();
    } catch (EvidenceException e) {
      return Optional.of(e);
    }
  }

  private void devices(Ring.KeySet key, PublicRecord record)
      throws IOException, InterruptedException {
    SigningMode mode = record.family().mode();
    if (!key.record().algorithms().containsKey(mode.label())) {
      return; // Shares for a mode that the key does not allow are never used.
    }
    SignedRequest request = request(key, mode);
    for (List<Integer> signers : record.threshold().trials()) {
      List<String> names = signers.stream().map(index -> key.device(index).name()).toList();
      List<KeyShare> shares =
          signers.stream().flatMap(index -> installed.share(record, index).stream()).toList();
      if (Thread.interrupted()) {
        throw new InterruptedException("interrupted after " + signed.size() + " signatures");
      }
      if (shares.size() < signers.size()) {
        continue; // The unusable share is already listed as a problem.
      }
      Optional<String> problem = sign(key, record, request, signers, shares);
      if (problem.isEmpty()) {
        signed.add(new Signed(key.name(), mode.label(), names));
      } else {
        problems.add(
            "key %s, %s: %s do not sign together: %s"
                .formatted(key.name(), mode.label(), String.join(", ", names), problem.get()));
      }
    }
  }

  /** Signs with these shares. Returns the reason for a failure, or empty on success. */
  private Optional<String> sign(
      Ring.KeySet key,
      PublicRecord record,
      SignedRequest request,
      List<Integer> signers,
      List<KeyShare> shares) {
    int row = record.phf().rowsSeparating(signers).get(0);
    SessionHeader header =
        new AttemptPlan(1, record.family().mode(), record.keyId(), record.epoch(), row, signers)
            .header(key, request.request(), request.id());
    try {
      CombineResult result =
          switch (KeyType.of(key)) {
            case RSA -> rsa(key, record, header, shares);
            case ED25519 -> frost(record, header, shares);
          };
      return result instanceof CombineResult.Combined
          ? Optional.empty()
          : Optional.of(String.valueOf(result));
    } catch (CheckFailed e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private CombineResult rsa(
      Ring.KeySet key, PublicRecord record, SessionHeader header, List<KeyShare> shares) {
    EncodedMessage em = key.record().unwraps() ? capsule(record, header) : record.encode(header);
    Combiner combiner = new Combiner(record, installed.engine().publicPower());
    return header.mode() == SigningMode.SERIAL
        ? combiner.finish(header, em, hops(record, header, em, shares))
        : combiner.combine(header, em, partials(record, header, em, shares));
  }

  private CombineResult frost(PublicRecord record, SessionHeader header, List<KeyShare> shares) {
    Map<KeyShare, FrostNonces> nonces = new HashMap<>();
    for (KeyShare share : shares) {
      nonces.put(share, FrostNonces.forShare(installed.engine(), random, header.hash(), share));
    }
    Map<Integer, Octets> commitments = new HashMap<>();
    nonces.forEach((share, pair) -> commitments.put(share.device(), pair.commitment()));
    Map<Integer, Octets> partials = new HashMap<>();
    nonces.forEach((share, pair) ->
        partials.put(share.device(), pair.sign(record, share, commitments, Octets.of(DOCUMENT))));
    return FrostCombiner.combine(record, commitments, partials, Optional.of(Octets.of(DOCUMENT)));
  }

  /** A key of purpose unwrap never signs, so its trial opens an empty capsule. */
  private EncodedMessage capsule(PublicRecord record, SessionHeader header) {
    Octets label = Octets.of(DOCUMENT);
    try (Capsule.Drawn drawn = Capsule.draw(record.modulus(), label, random)) {
      return drawn.capsule().message(record.modulus(), label, header);
    }
  }

  private List<PartialSignature> partials(
      PublicRecord record, SessionHeader header, EncodedMessage em, List<KeyShare> shares) {
    return shares.stream()
        .map(share -> new PartialSigner(record, share, installed.engine(), random))
        .map(signer -> signer.partial(header, em))
        .toList();
  }

  private List<Hop> hops(
      PublicRecord record, SessionHeader header, EncodedMessage em, List<KeyShare> shares) {
    List<Hop> hops = new ArrayList<>();
    for (KeyShare share : shares) {
      SerialSigner signer = new SerialSigner(record, share, installed.engine(), random);
      hops.add(signer.hop(header, em, List.copyOf(hops)));
    }
    return hops;
  }
}
