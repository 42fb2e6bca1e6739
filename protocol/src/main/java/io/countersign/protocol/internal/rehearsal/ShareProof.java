package io.countersign.protocol.internal.rehearsal;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.ModularPower;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Possession;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;

/** A device's proof of a share. It is signed, because devices of one colour hold the same rows. */
public record ShareProof(Ring ring, PublicRecord record, Question question) {
  /** Proves a share, and signs with the device's identity key. */
  public Answer answer(KeyShare share, SecretArithmetic engine, Jws.Signer identity) {
    Octets proof = Possession.prove(record, share, context(), engine);
    return question.proved(proof, identity.sign(signed(proof)));
  }

  /** Returns true if the answer proves the share of the device with this index. */
  public boolean isProvedBy(Answer answer, int device, ModularPower power) {
    Ring.Party party = ring.party(question.party()).orElseThrow();
    if (!party.verify(signed(answer.proof()), answer.signature().toByteArray())) {
      return false;
    }
    try {
      Possession.verify(record, device, context(), answer.proof(), power);
      return true;
    } catch (CheckFailed wrong) {
      return false;
    }
  }

  private Octets context() {
    return question.statement(ring).sha256();
  }

  private byte[] signed(Octets proof) {
    return question.statement(ring).octets(proof).toOctets().toByteArray();
  }
}
