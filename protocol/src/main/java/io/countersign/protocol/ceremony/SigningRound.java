package io.countersign.protocol.ceremony;

import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Validates the devices' nonce commitments and partial signatures in one round of a key ceremony,
 * in which they sign the ceremony's outputs with the ring's admin key.
 */
record SigningRound(Board board, int round) {
  /**
   * Requires one valid nonce commitment for each of the sender's documents. None may repeat an
   * earlier one, because a nonce that signs twice reveals the share.
   */
  void checkCommitments(Said next) {
    List<Octets> given = commitmentsIn(next);
    int wanted = board.outputs(round, next.from()).size();
    if (given.size() != wanted) {
      throw wrongCommitment(
          next, "it sent %d commitments for %d documents".formatted(given.size(), wanted));
    }
    Set<Octets> seen = new HashSet<>();
    for (int before = 1; before < round; before++) {
      board
          .said(Kind.COMMITTED, before, next.from())
          .ifPresent(said -> seen.addAll(commitmentsIn(said)));
    }
    for (Octets commitment : given) {
      try {
        NonceCommitment.decode(commitment.toByteArray());
      } catch (IllegalArgumentException e) {
        throw wrongCommitment(next, "a commitment is outside of its group");
      }
      if (!seen.add(commitment)) {
        throw wrongCommitment(next, "it committed to the same nonces twice");
      }
    }
  }

  /** Requires one partial signature for each of the sender's documents. */
  void checkPartials(Said next) {
    List<Outputs.Output> outputs = board.outputs(round, next.from());
    List<CeremonyMessage.Part> parts = ((CeremonyMessage.Partials) next.message()).parts();
    List<String> wanted = outputs.stream().map(Outputs.Output::name).toList();
    if (!parts.stream().map(CeremonyMessage.Part::output).toList().equals(wanted)) {
      throw new CeremonyException(
          new Fault("ceremony:partial", next.from(), "it did not sign exactly " + wanted),
          List.of(next.text()));
    }
    // A signer that saw other commitments gives a partial signature that looks wrong. It may be
    // honest, so this fault names no culprit.
    if (board.plan().swa().type().needsNonces()
        && !parts.stream()
            .map(CeremonyMessage.Part::proof)
            .toList()
            .equals(outputs.stream().map(this::hash).toList())) {
      throw new CeremonyException(
          new Fault(
              "ceremony:committed",
              "",
              next.from()
                  + " answered other commitments than are here: it lies, or another signer has sent two versions"),
          List.of(next.text()));
    }
  }

  Map<Integer, Octets> commitments(Outputs.Output output) {
    List<Outputs.Output> all = board.outputs(round);
    List<Outputs.Output> earlier = all.subList(0, all.indexOf(output));
    Map<Integer, Octets> commitments = new TreeMap<>();
    for (int signer : output.header().signers()) {
      Said said =
          board
              .said(Kind.COMMITTED, round, board.plan().swa().devices().get(signer - 1))
              .orElseThrow(IllegalStateException::new);
      int place =
          (int) earlier.stream().filter(one -> one.header().signers().contains(signer)).count();
      commitments.put(signer, commitmentsIn(said).get(place));
    }
    return commitments;
  }

  String hash(Outputs.Output output) {
    Enc all =
        new Enc().text("countersign/ceremony-commitments").octets(output.header().hash().octets());
    commitments(output).values().forEach(all::octets);
    return all.sha256().hex();
  }

  private static List<Octets> commitmentsIn(Said said) {
    return ((Committed) said.message()).commitments();
  }

  private static CeremonyException wrongCommitment(Said said, String how) {
    return new CeremonyException(
        new Fault("ceremony:committed", said.from(), how), List.of(said.text()));
  }
}
