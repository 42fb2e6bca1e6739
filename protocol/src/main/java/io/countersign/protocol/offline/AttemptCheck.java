package io.countersign.protocol.offline;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.unwrap.PartialSealing;
import io.countersign.protocol.internal.unwrap.SealedPartials;
import io.countersign.protocol.offline.EvidenceFile.Signer;
import io.countersign.protocol.thresholdrsa.Blame;
import io.countersign.protocol.thresholdrsa.CombineResult;
import io.countersign.protocol.thresholdrsa.Combiner;
import io.countersign.protocol.thresholdrsa.Culprit;
import io.countersign.protocol.thresholdrsa.EncodedMessage;
import io.countersign.protocol.thresholdrsa.FrostCombiner;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Hop;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.Signature;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.thresholdrsa.SliceEntries;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Verifies the devices' contributions to one attempt: it derives the session header, checks each
 * device's vote and signed partial signature or hop, and combines them into the signature.
 */
final class AttemptCheck {
  private final Ring ring;
  private final Ring.KeySet key;
  private final PublicRecord record;
  private final List<Signer> signers;
  private final AttemptPlan plan;
  private final SessionHeader header;

  /**
   * @throws EvidenceException {@code header:signers} if the key has no such device, {@code
   *     header:mode} if it has no sharing for the mode
   * @throws io.countersign.protocol.thresholdrsa.CheckFailed if the header is invalid
   */
  AttemptCheck(
      Ring ring, Ring.KeySet key, SignedRequest request, EvidenceFile file, OptionalInt grantSlot) {
    this.ring = ring;
    this.key = key;
    this.signers = file.signers();
    SigningMode mode = file.signingMode();
    this.record =
        key.sharing(mode)
            .orElseThrow(() ->
                new EvidenceException("header:mode", key.name() + " has no shares for that mode"));
    List<Integer> indices = signers.stream().map(Signer::device).sorted().toList();
    if (indices.stream().anyMatch(index -> index < 1 || index > key.n())) {
      throw new EvidenceException(
          "header:signers", "need devices of 1 to " + key.n() + ", got " + indices);
    }
    int row = record.phf().number(file.row());
    this.plan = new AttemptPlan(file.attempt(), mode, record.keyId(), record.epoch(), row, indices);
    this.header = plan.header(key, request.request(), request.id(), grantSlot);
    record.checkHeader(header);
  }

  /** Returns the devices in signing order. */
  List<Ring.Party> devices() {
    return signers.stream().map(this::party).toList();
  }

  /**
   * @throws EvidenceException {@code evidence:missing} or {@code vote:signature}
   */
  void requireVotes(int commitmentBytes) {
    for (Signer signer : signers) {
      require(
          signer,
          "the vote",
          "vote:signature",
          signer.vote(),
          party ->
              Contributions.isVote(
                  key, party, header.hash(), signer.device(), signer.vote(), commitmentBytes));
    }
  }

  /**
   * Combines and verifies the signature.
   *
   * @throws EvidenceException {@code evidence:missing}; {@code partial:signature} or {@code
   *     hop:signature} if a value was altered; {@code partial:wrong} or {@code hop:wrong} naming a
   *     device proven wrong; {@code partial:unproven} if a value is wrong and no proof shows which
   * @throws io.countersign.protocol.thresholdrsa.CheckFailed {@code partial:length}, {@code
   *     proof:length}
   */
  Signature signature(Subject document) {
    return switch (KeyType.of(record.family())) {
      case RSA -> header.mode() == SigningMode.PARALLEL ? combined() : finished();
      case ED25519 -> aggregated(document.content().get());
    };
  }

  /**
   * Verifies the devices' receipts for a slice, and returns what they all state of its entries.
   *
   * @throws EvidenceException {@code evidence:missing}, {@code partial:signature}, {@code
   *     partial:unproven}
   */
  List<Octets> receipts(int entries) {
    int length =
        HeaderHash.LENGTH
            + (KeyType.of(key).needsNonces() ? entries * SliceEntries.STATED_BYTES : 0);
    Set<List<Octets>> stated = new HashSet<>();
    for (Signer signer : signers) {
      require(
          signer,
          "the receipt",
          "partial:signature",
          signer.signature(),
          Contributions.receipt(header.hash(), signer.device(), signer.y()));
      if (signer.y().length() != length || signer.proof().length() > 0) {
        throw new EvidenceException("partial:signature", "a receipt is not that of a slice");
      }
      stated.add(SliceEntries.statedIn(signer.y()));
    }
    if (stated.size() != 1) {
      throw new EvidenceException("partial:unproven", "the devices state different signatures");
    }
    return stated.iterator().next();
  }

  /**
   * Verifies the signature of a slice's entry.
   *
   * @param stated returns the entry's part of the {@link #receipts}
   * @throws EvidenceException {@code signature:other}
   */
  Signature entrySignature(
      SigningRequest entry, Supplier<Octets> stated, Subject document, Octets signature) {
    Optional<Signature> verified =
        switch (KeyType.of(key)) {
          case RSA ->
              SliceEntries.verified(
                  record,
                  Engines.best().publicPower(),
                  record.encode(plan.header(key, entry, Slice.id(entry))),
                  signature);
          case ED25519 ->
              SliceEntries.verified(record, stated.get(), signature, document.content().get());
        };
    return verified.orElseThrow(
        () -> new EvidenceException("signature:other", "the devices did not make this signature"));
  }

  /**
   * Returns the result of an unwrap request or a sealed one, as the coordinator handed it out.
   *
   * @throws EvidenceException {@code evidence:missing}, {@code partial:signature}
   */
  Octets sealed(int attempt) {
    List<SealedPartials.Part> parts = new ArrayList<>();
    Map<Integer, Octets> commitments = commitments();
    for (Signer signer : signers) {
      Octets signed =
          PartialSealing.signed(header.hash(), signer.device(), commitments, signer.y());
      require(signer, "the sealed value", "partial:signature", signer.signature(), signed);
      parts.add(
          new SealedPartials.Part(
              signer.device(), signer.y(), signer.signature(), commitments.get(signer.device())));
    }
    return new SealedPartials(attempt, record.keyId().octets(), header.row(), parts).encode();
  }

  private Map<Integer, Octets> commitments() {
    Map<Integer, Octets> commitments = new HashMap<>();
    signers.forEach(
        signer -> commitments.put(signer.device(), Contributions.commitment(signer.vote())));
    return commitments;
  }

  private Signature aggregated(Optional<Octets> message) {
    Map<Integer, Octets> commitments = commitments();
    Map<Integer, Octets> partials = new HashMap<>();
    for (Signer signer : signers) {
      require(
          signer,
          "the partial signature",
          "partial:signature",
          signer.signature(),
          Contributions.frostPartial(header.hash(), signer.device(), commitments, signer.y()));
      if (signer.proof().length() > 0) {
        throw new EvidenceException("partial:proof", "a proof was added: Ed25519 has none");
      }
      partials.put(signer.device(), signer.y());
    }
    CombineResult result = FrostCombiner.combine(record, commitments, partials, message);
    if (result instanceof CombineResult.BadPartials bad) {
      throw wrong("partial:wrong", bad.culprits());
    }
    return ((CombineResult.Combined) result).signature();
  }

  private Signature combined() {
    EncodedMessage message = record.encode(header);
    List<PartialSignature> partials = new ArrayList<>();
    Map<Integer, ProofOfCorrectness> proofs = new HashMap<>();
    for (Signer signer : signers) {
      PartialSignature partial = PartialSignature.decode(record, signer.device(), signer.y());
      Octets signed = SignedOctets.partial(record, header.hash(), partial);
      require(signer, "the partial signature", "partial:signature", signer.signature(), signed);
      partials.add(partial);
      proof(signer).ifPresent(proof -> proofs.put(signer.device(), proof));
    }
    Combiner combiner = combiner();
    CombineResult result = combiner.combine(header, message, partials);
    if (result instanceof CombineResult.BadPartials bad) {
      throw wrong("partial:wrong", bad.culprits());
    }
    Blame blame = combiner.blame(header, message, partials, proofs);
    if (result instanceof CombineResult.Combined combined) {
      if (!blame.culprits().isEmpty()) {
        throw new EvidenceException(
            "partial:proof", "a proof was altered: the partial signatures are right");
      }
      return combined.signature();
    }
    throw byElimination(blame);
  }

  /**
   * Assigns blame by elimination. These proofs are unsigned, so an invalid one proves nothing, but
   * a valid one clears its device. If only one device remains, its signed value is wrong.
   */
  private EvidenceException byElimination(Blame blame) {
    List<Culprit> left = new ArrayList<>(blame.culprits());
    blame.unproven().forEach(device -> left.add(new Culprit(device, "no proof")));
    if (left.size() == 1) {
      return wrong("partial:wrong", left);
    }
    return new EvidenceException(
        "partial:unproven",
        "the values make no signature, and no proofs here show which of "
            + names(left)
            + " gave a wrong one: ask the ring for the signature");
  }

  private Signature finished() {
    EncodedMessage message = record.encode(header);
    List<Hop> hops = new ArrayList<>();
    BigInteger yIn = record.base(message);
    for (Signer signer : signers) {
      BigInteger y = PartialSignature.decode(record, signer.device(), signer.y()).y();
      Hop hop = new Hop(hops.size() + 1, signer.device(), yIn, y, proof(signer));
      Octets signed = SignedOctets.hop(record, header.hash(), hop);
      require(signer, "the hop", "hop:signature", signer.signature(), signed);
      hops.add(hop);
      yIn = y;
    }
    Combiner combiner = combiner();
    Blame blame = combiner.blameHops(header, message, hops);
    if (!blame.culprits().isEmpty()) {
      throw wrong("hop:wrong", blame.culprits());
    }
    CombineResult result = combiner.finish(header, message, hops);
    if (result instanceof CombineResult.Combined combined) {
      return combined.signature();
    }
    throw wrong(
        "hop:wrong", result instanceof CombineResult.BadPartials bad ? bad.culprits() : List.of());
  }

  private Combiner combiner() {
    return new Combiner(record, Engines.best().publicPower(), KeyEpochs.usesOffsets(ring, record));
  }

  private Optional<ProofOfCorrectness> proof(Signer signer) {
    return signer.proof().length() == 0
        ? Optional.empty()
        : Optional.of(ProofOfCorrectness.decode(record, signer.proof()));
  }

  private EvidenceException wrong(String check, List<Culprit> culprits) {
    return new EvidenceException(
        check, "a wrong value was given, and signed, by " + names(culprits));
  }

  private String names(List<Culprit> devices) {
    return devices.stream()
        .sorted(Comparator.comparingInt(Culprit::device))
        .map(device -> key.device(device.device()).name() + " (" + device.check() + ")")
        .collect(Collectors.joining(", "));
  }

  private void require(
      Signer signer, String what, String check, Octets signature, Octets signedOctets) {
    require(
        signer,
        what,
        check,
        signature,
        party -> party.verify(signedOctets.toByteArray(), signature.toByteArray()));
  }

  private void require(
      Signer signer, String what, String check, Octets signature, Predicate<Ring.Party> isSigner) {
    Ring.Party party = party(signer);
    if (signature.length() == 0) {
      throw EvidenceFile.missing(what + " of " + party.name());
    }
    if (!isSigner.test(party)) {
      throw new EvidenceException(
          check, what + " is not what the identity key of " + party.name() + " signed");
    }
  }

  /**
   * Returns the signer's party. The configuration record ensures that it has the identity key named
   * in the key metadata.
   */
  private Ring.Party party(Signer signer) {
    return ring.party(key.device(signer.device()).name()).orElseThrow();
  }
}
