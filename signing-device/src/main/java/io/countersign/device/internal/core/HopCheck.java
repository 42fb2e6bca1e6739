package io.countersign.device.internal.core;

import io.countersign.device.internal.check.SessionHeaders;
import io.countersign.device.internal.ledger.Attempt;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.BigEndian;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Hop;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Refusal.Code;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Verifies, before any serial-mode arithmetic, that each preceding hop is signed by its signer's
 * identity key. Every device does so, including the last. The proofs and the final result are
 * checked by {@link io.countersign.protocol.thresholdrsa.SerialSigner}.
 */
public final class HopCheck {
  private final SessionHeaders sessions;

  HopCheck(SessionHeaders sessions) {
    this.sessions = sessions;
  }

  /**
   * Verifies and decodes the preceding hops. Their inputs are never taken from the message: the
   * first is u, and each later one is the previous hop's output.
   *
   * @param u the base, from this device's own encoding of the document
   * @throws RefusalException {@code hop:signature}, {@code hop:devices}, {@code hop:length}
   * @throws io.countersign.protocol.thresholdrsa.CheckFailed {@code proof:length}
   */
  public List<Hop> verified(
      Ring.KeySet key,
      PublicRecord record,
      Attempt attempt,
      BigInteger u,
      List<DeviceProtocol.Hop> earlier) {
    checkDevices(attempt, earlier);
    List<Hop> hops = new ArrayList<>();
    BigInteger yIn = u;
    for (DeviceProtocol.Hop told : earlier) {
      Hop hop = read(record, hops.size() + 1, yIn, told);
      Ring.Party maker = sessions.party(key, told.device());
      byte[] signed = SignedOctets.hop(record, attempt.header(), hop).toByteArray();
      if (!maker.verify(signed, told.signature().toByteArray())) {
        throw new RefusalException(
            Code.BAD_CONTRIBUTION,
            "hop:signature",
            "hop " + hop.position() + " is not signed by " + maker.name());
      }
      hops.add(hop);
      yIn = hop.y();
    }
    return hops;
  }

  /** Checks that the hops come from distinct signers other than this device, hence fewer than t. */
  private static void checkDevices(Attempt attempt, List<DeviceProtocol.Hop> earlier) {
    List<Integer> left = new ArrayList<>(attempt.plan().signers());
    left.remove(Integer.valueOf(attempt.index()));
    for (DeviceProtocol.Hop hop : earlier) {
      if (!left.remove(Integer.valueOf(hop.device()))) {
        throw new RefusalException(
            Code.BAD_REQUEST,
            "hop:devices",
            "need different signers of "
                + attempt.plan().signers()
                + " before device "
                + attempt.index()
                + ", got "
                + earlier.stream().map(DeviceProtocol.Hop::device).toList());
      }
    }
  }

  private static Hop read(
      PublicRecord record, int position, BigInteger yIn, DeviceProtocol.Hop told) {
    if (told.y().length() != record.modulusOctets()) {
      throw new RefusalException(
          Code.BAD_REQUEST,
          "hop:length",
          "hop "
              + position
              + " has "
              + told.y().length()
              + " bytes, need "
              + record.modulusOctets());
    }
    Optional<ProofOfCorrectness> proof =
        told.proof().length() == 0
            ? Optional.empty()
            : Optional.of(ProofOfCorrectness.decode(record, told.proof()));
    return new Hop(position, told.device(), yIn, BigEndian.decode(told.y().toByteArray()), proof);
  }

  /**
   * Hashes the values and proofs of the preceding hops. Their signatures are left out because ECDSA
   * signatures are malleable.
   */
  public static Octets digest(List<DeviceProtocol.Hop> earlier) {
    Enc enc = new Enc().text("countersign/earlier-hops");
    for (DeviceProtocol.Hop hop : earlier) {
      enc.nested(new Enc().number(hop.device()).octets(hop.y()).octets(hop.proof()));
    }
    return enc.sha256();
  }
}
