package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Outputs;
import io.countersign.protocol.thresholdrsa.FrostNonces;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds a device's FROST nonces during a ceremony, from its commitments until its partial
 * signatures with an Ed25519 admin key. Nonces are never stored, so neither a restart nor an older
 * copy of the disk can use one twice.
 *
 * <p>Secrets: the nonces, inside the engine. Thread-safe.
 */
final class SeatNonces {
  /** The unused nonce pairs, each under the header of the only document that it may sign. */
  private final Map<HeaderHash, FrostNonces> open = new HashMap<>();

  /**
   * Erases any earlier nonces, draws a pair for each of the device's documents, and returns the
   * commitments.
   */
  synchronized CeremonyMessage commit(
      SeatMessages messages,
      int round,
      KeyShare share,
      SecretArithmetic engine,
      SecureRandom random) {
    erase();
    List<Octets> commitments = new ArrayList<>();
    for (Outputs.Output output : messages.board().outputs(round, messages.name())) {
      HeaderHash header = output.header().hash();
      FrostNonces pair = FrostNonces.forShare(engine, random, header, share);
      open.put(header, pair);
      commitments.add(pair.commitment());
    }
    return messages.committed(round, commitments);
  }

  /**
   * Signs the device's documents, and erases all nonces whatever the outcome.
   *
   * @throws CeremonyException {@code ceremony:nonces} unless it has those that it committed to
   */
  synchronized CeremonyMessage answer(SeatMessages messages, int round, KeyShare share) {
    Board board = messages.board();
    try {
      List<CeremonyMessage.Part> parts = new ArrayList<>();
      for (Outputs.Output output : board.outputs(round, messages.name())) {
        Map<Integer, Octets> commitments = board.commitments(round, output);
        FrostNonces pair = open.get(output.header().hash());
        if (pair == null
            || !pair.commitment().equals(commitments.getOrDefault(share.device(), Octets.EMPTY))) {
          throw lost(messages.name());
        }
        Octets y =
            pair.sign(board.deal().orElseThrow().swa(), share, commitments, output.toBeSigned());
        parts.add(
            new CeremonyMessage.Part(output.name(), y.hex(), board.commitmentsHash(round, output)));
      }
      return messages.partials(round, parts);
    } finally {
      erase();
    }
  }

  synchronized void erase() {
    open.values().forEach(FrostNonces::close);
    open.clear();
  }

  private static CeremonyException lost(String device) {
    return new CeremonyException(
        "ceremony:nonces",
        "",
        device
            + " was interrupted while it signed, and its nonces are never stored. No ring was made."
            + " Start a new ceremony: repeat 'countersign ring ceremony table' or 'run' with the ring file,"
            + " and have everybody join with the new commands that the table prints");
  }
}
