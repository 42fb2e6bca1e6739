package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The hops of one serial attempt so far, with the checks that bind them to the document. Public
 * values only.
 */
final class HopChain {
  private final ValueGroup group;
  private final PublicRecord record;
  private final SessionHeader header;
  private final BigInteger u;
  private final List<Hop> hops;

  /**
   * Checks that the hops form a chain.
   *
   * @throws CheckFailed {@code hop:devices} if positions do not count up from 1, or a device occurs
   *     twice or is not a signer; {@code hop:input} if a hop's input is not the previous hop's
   *     result
   */
  HopChain(
      ValueGroup group,
      PublicRecord record,
      SessionHeader header,
      EncodedMessage em,
      List<Hop> hops) {
    this.group = group;
    this.record = record;
    this.header = header;
    this.u = record.base(em, group);
    this.hops = List.copyOf(hops);
    checkDevices();
    checkInputs();
  }

  int size() {
    return hops.size();
  }

  /** Returns u, the first hop's input, computed locally from the document hash. */
  BigInteger base() {
    return u;
  }

  /** Returns the next device's input: the last hop's result, or u if there is no hop yet. */
  BigInteger output() {
    return hops.isEmpty() ? u : hops.get(hops.size() - 1).y();
  }

  /**
   * Rejects a device that already has a hop, and therefore every device once the chain is complete.
   */
  void checkNext(int device) {
    if (hops.stream().anyMatch(hop -> hop.device() == device)) {
      throw new CheckFailed("hop:devices", "device " + device + " has made its hop");
    }
  }

  /** Checks that every hop's result is in the group. */
  void checkMembership() {
    for (Hop hop : hops) {
      group.check("hop", hop.y(), hop.device());
    }
  }

  /**
   * Verifies every hop's proof, starting from u. This shows that the output is exactly u raised to
   * the product of the earlier shares.
   */
  void checkProofs() {
    for (Hop hop : hops) {
      ProofOfCorrectness proof =
          hop.proof()
              .orElseThrow(() ->
                  new CheckFailed(
                      "hop:no-proof", "hop " + hop.position() + " has no proof", hop.device()));
      verify(hop, proof).ifPresent(HopChain::raise);
    }
  }

  /** Lists the devices whose value or proof is invalid, and the others that sent no proof. */
  Blame blame() {
    List<Culprit> culprits = new ArrayList<>();
    List<Integer> unproven = new ArrayList<>();
    for (Hop hop : hops) {
      hop.proof()
          .ifPresentOrElse(
              proof ->
                  verify(hop, proof)
                      .ifPresent(failed -> culprits.add(new Culprit(hop.device(), failed.check()))),
              () ->
                  outsideOfGroup(hop)
                      .ifPresentOrElse(culprits::add, () -> unproven.add(hop.device())));
    }
    return new Blame(culprits, unproven);
  }

  private Optional<Culprit> outsideOfGroup(Hop hop) {
    return group.outside("hop", hop.device(), hop.y());
  }

  private Optional<CheckFailed> verify(Hop hop, ProofOfCorrectness proof) {
    CorrectnessStatement statement =
        CorrectnessStatement.ofSession(
            group, record, header, hop.device(), hop.position(), input(hop), hop.y());
    try {
      statement.verify(proof);
      return Optional.empty();
    } catch (CheckFailed failed) {
      return Optional.of(new CheckFailed(failed.check(), failed.detail(), hop.device()));
    }
  }

  private static void raise(CheckFailed failed) {
    throw failed;
  }

  /** Returns a hop's expected input. For the first hop that is the locally computed u. */
  private BigInteger input(Hop hop) {
    return hop.position() == 1 ? u : hops.get(hop.position() - 2).y();
  }

  private void checkDevices() {
    Set<Integer> devices = new HashSet<>();
    for (int i = 0; i < hops.size(); i++) {
      Hop hop = hops.get(i);
      if (hop.position() != i + 1) {
        throw new CheckFailed(
            "hop:devices", "need hop " + (i + 1) + " next, got hop " + hop.position());
      }
      if (!header.signers().contains(hop.device()) || !devices.add(hop.device())) {
        throw new CheckFailed(
            "hop:devices",
            "hop %d is of device %d, signers are %s, hops so far %s"
                .formatted(hop.position(), hop.device(), header.signers(), devices));
      }
    }
  }

  private void checkInputs() {
    for (Hop hop : hops) {
      if (!hop.yIn().equals(input(hop))) {
        throw new CheckFailed(
            "hop:input",
            "hop " + hop.position() + " does not continue the one before",
            hop.device());
      }
    }
  }
}
