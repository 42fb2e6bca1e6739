package io.countersign.device.internal.core;

import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.thresholdrsa.Hop;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Refusal;
import java.util.List;
import java.util.Map;

/**
 * A computation with a share, as requested by the {@link DeviceCore}. A job contains no secret: the
 * share stays in the vault.
 */
public sealed interface Job {
  /** The identity of a job. At most one job per id runs at a time. */
  record Id(Octets request, int attempt, Kind kind) {}

  /** Kinds of computation. */
  enum Kind {
    PARTIAL,
    HOP,
    PROOF
  }

  default Id id() {
    Kind kind =
        switch (this) {
          case Partial _, SlicePartials _, FrostPartial _, Decrypt _, Sealed _ -> Kind.PARTIAL;
          case NextHop _ -> Kind.HOP;
          case Proof _, HopProof _ -> Kind.PROOF;
        };
    return new Id(request(), attempt(), kind);
  }

  Octets request();

  int attempt();

  /** Returns the id of the sharing whose share is needed. */
  KeyId keyId();

  /** Returns the attempt's session header. */
  SessionHeader header();

  /** Computes the partial signature and signs it with the identity key. */
  record Partial(Octets request, int attempt, KeyId keyId, SessionHeader header, boolean offsets)
      implements Job {}

  /** Computes the partial signatures of a slice of an RSA key, and signs a receipt for them. */
  record SlicePartials(
      Octets request,
      int attempt,
      KeyId keyId,
      SessionHeader header,
      List<SessionHeader> entries,
      boolean offsets)
      implements Job {}

  /** Computes the partial signatures of an Ed25519 key, for the signers' nonce commitments. */
  record FrostPartial(
      Octets request,
      int attempt,
      KeyId keyId,
      SessionHeader header,
      Map<Integer, Octets> commitments)
      implements Job {}

  /**
   * Computes a partial signature of either type of key, seals it to the requester and signs that.
   *
   * @param commitments the signers' nonce commitments, which are empty for an RSA key
   */
  record Sealed(
      Octets request,
      int attempt,
      KeyId keyId,
      SessionHeader header,
      Map<Integer, Octets> commitments,
      Octets recipient)
      implements Job {}

  /** Computes a partial decryption with its proof, seals them to the requester and signs that. */
  record Decrypt(
      Octets request,
      int attempt,
      KeyId keyId,
      SessionHeader header,
      SigningRequest asked,
      UnwrapDocument document)
      implements Job {}

  /**
   * Computes the next serial hop and signs it with the identity key.
   *
   * @param earlier the preceding hops, whose signatures are already verified
   */
  record NextHop(Octets request, int attempt, KeyId keyId, SessionHeader header, List<Hop> earlier)
      implements Job {
    public NextHop {
      earlier = List.copyOf(earlier);
    }
  }

  /** Computes the proof of correctness of a partial signature. */
  record Proof(Octets request, int attempt, KeyId keyId, SessionHeader header) implements Job {}

  /** Computes the proof of a hop that was sent without one. */
  record HopProof(Octets request, int attempt, KeyId keyId, SessionHeader header, List<Hop> earlier)
      implements Job {
    public HopProof {
      earlier = List.copyOf(earlier);
    }
  }

  /** The result of a job. */
  sealed interface Outcome {}

  /**
   * A partial signature.
   *
   * @param y its value, as long as the modulus; or a sealed value
   */
  record PartialMade(Octets y, Octets signature) implements Outcome {}

  /** A hop. */
  record HopMade(DeviceProtocol.Hop hop) implements Outcome {}

  /**
   * A proof of correctness.
   *
   * @param proof the challenge and the response, c || z
   */
  record ProofMade(Octets proof) implements Outcome {}

  /**
   * A failed job: a cryptographic check failed, or the engine did.
   *
   * @param culprit index of the device whose contribution was wrong, or 0
   */
  record Failed(Refusal refusal, int culprit) implements Outcome {}
}
