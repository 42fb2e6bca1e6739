package io.countersign.device;

import io.countersign.device.internal.core.Job;
import io.countersign.device.internal.core.Job.NextHop;
import io.countersign.device.internal.core.Job.Outcome;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.internal.unwrap.PartialSealing;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.EncodedMessage;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Hop;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PartialSigner;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SerialSigner;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Performs the computations that the core has authorized. This is the only place where a running
 * device signs or decrypts for a request.
 *
 * <p>Secrets: the shares, in the vault's engine, and the identity key. Thread-safe. A call costs
 * one or more exponentiations, so it belongs on the compute dispatcher.
 */
final class ShareSigner {
  private final String device;
  private final ShareVault vault;
  private final IdentitySigner identity;
  private final SecureRandom random;
  private final Gate gate;
  private final NonceBook nonces;
  private final Optional<ShareLocks> locks;

  ShareSigner(
      String device, ShareVault vault, IdentitySigner identity, SecureRandom random, Gate gate) {
    this(
        device,
        vault,
        identity,
        random,
        gate,
        Optional.empty(),
        new NonceBook(vault.engine(), random, identity, () -> Duration.ofNanos(System.nanoTime())));
  }

  ShareSigner(
      String device,
      ShareVault vault,
      IdentitySigner identity,
      SecureRandom random,
      Gate gate,
      Optional<ShareLocks> locks,
      NonceBook nonces) {
    this.nonces = nonces;
    this.locks = locks;
    this.device = device;
    this.gate = gate;
    this.vault = vault;
    this.identity = identity;
    this.random = random;
  }

  /**
   * Runs a job, and withholds its result unless the gate is open before and after. A failed
   * cryptographic check is an outcome; any exception is a bug or an engine failure.
   */
  Outcome run(Job job) {
    Outcome outcome = vault.using(() -> gate.isOpen() ? computed(job) : shut());
    return gate.isOpen() ? outcome : shut();
  }

  /**
   * Precomputes one proof for a serial-mode share. Only serial mode needs proofs routinely.
   *
   * @return true if more can be precomputed
   */
  boolean prepare() {
    return vault.using(() ->
        gate.isOpen()
            && vault.held().stream()
                .filter(held -> held.record().family().mode() == SigningMode.SERIAL)
                .anyMatch(held -> held.share().prepareProof(held.record(), vault.engine())));
  }

  /** Calls {@link SerialSigner#expect}, unless the share is no longer loaded. */
  void expect(SessionHeader header) {
    vault
        .held(header.keyId())
        .ifPresent(held -> serialSigner(held).expect(held.record().encode(header)));
  }

  private Outcome shut() {
    return new Job.Failed(gate.shut(device), 0);
  }

  private Outcome computed(Job job) {
    try {
      Optional<Ring.KeySet> locked = locks.flatMap(all -> all.keyOf(job.keyId()));
      if (locked.isPresent()) {
        return locks.orElseThrow().withShare(locked.get(), job, held -> computed(job, held));
      }
      return computed(
          job,
          vault
              .held(job.keyId())
              .orElseThrow(() -> new CheckFailed("share", "no share of key " + job.keyId())));
    } catch (RefusalException refusing) {
      return new Job.Failed(refusing.refusal(), 0);
    } catch (CheckFailed failed) {
      return new Job.Failed(RefusalException.of(failed), failed.culprit().orElse(0));
    }
  }

  private Outcome computed(Job job, ShareVault.Held held) {
    if (job instanceof Job.Decrypt decrypt) {
      EncodedMessage capsule =
          decrypt.document().message(decrypt.asked(), held.record(), job.header());
      return sealedPartial(held, job.header(), capsule, decrypt.document().recipient());
    }
    if (job instanceof Job.Sealed sealed) {
      return sealedSignature(held, sealed);
    }
    if (job instanceof Job.FrostPartial frost) {
      HeaderHash header = job.header().hash();
      Octets partial =
          nonces.sign(frost.request(), header, frost.commitments(), held.record(), held.share());
      if (Objects.requireNonNull(frost.commitments().get(held.share().device())).length()
          > NonceCommitment.BYTES) {
        return withReceipt(held, job, frost.commitments(), partial);
      }
      return new Job.PartialMade(
          partial,
          sign(
              Contributions.frostPartial(
                  header, held.share().device(), frost.commitments(), partial)));
    }
    if (job instanceof Job.SlicePartials slice) {
      return partials(held, slice);
    }
    EncodedMessage em = held.record().encode(job.header());
    if (job instanceof NextHop next) {
      return hop(held, em, next);
    }
    if (job instanceof Job.HopProof asked) {
      return new Job.ProofMade(
          serialSigner(held).prove(asked.header(), em, asked.earlier()).encode(held.record()));
    }
    if (job instanceof Job.Partial asked) {
      return partial(held, em, asked);
    }
    if (job instanceof Job.Proof) {
      return proof(held, em, job);
    }
    throw new IllegalStateException("no handler for " + job.getClass().getName());
  }

  /** Computes y and signs {@code Enc("countersign/partial", H, i, y)}. */
  private Outcome partial(ShareVault.Held held, EncodedMessage em, Job.Partial job) {
    PublicRecord record = held.record();
    PartialSignature partial = partialSigner(held).partial(job.header(), em, job.offsets());
    Octets signature = sign(SignedOctets.partial(record, job.header().hash(), partial));
    return new Job.PartialMade(partial.encode(record), signature);
  }

  /** Stops once the gate is shut, since erasing the shares waits for this computation. */
  private Outcome partials(ShareVault.Held held, Job.SlicePartials job) {
    PartialSigner signer = partialSigner(held);
    List<Octets> values =
        job.entries().stream()
            .takeWhile(_ -> gate.isOpen())
            .map(entry ->
                signer
                    .partial(entry, held.record().encode(entry), job.offsets())
                    .encode(held.record()))
            .toList();
    return values.size() < job.entries().size()
        ? shut()
        : withReceipt(held, job, Map.of(), Octets.join(values));
  }

  private Outcome withReceipt(
      ShareVault.Held held, Job job, Map<Integer, Octets> commitments, Octets values) {
    Octets statement = Contributions.statement(commitments, values);
    return new Job.PartialMade(
        values, sign(Contributions.receipt(job.header().hash(), held.share().device(), statement)));
  }

  /** Computes a partial signature and seals it. */
  private Outcome sealedSignature(ShareVault.Held held, Job.Sealed job) {
    if (!KeyType.of(held.record().family()).needsNonces()) {
      return sealedPartial(held, job.header(), held.record().encode(job.header()), job.recipient());
    }
    HeaderHash header = job.header().hash();
    int index = held.share().device();
    Octets partial =
        nonces.sign(job.request(), header, job.commitments(), held.record(), held.share());
    Octets sealed = PartialSealing.seal(job.recipient(), header, index, partial.toByteArray());
    return new Job.PartialMade(
        sealed, sign(PartialSealing.signed(header, index, job.commitments(), sealed)));
  }

  /** Seals an RSA value with its proof, because only the requester can tell that it is wrong. */
  private Outcome sealedPartial(
      ShareVault.Held held, SessionHeader header, EncodedMessage message, Octets recipient) {
    PartialSigner signer = partialSigner(held);
    PartialSignature partial = signer.partial(header, message);
    Octets sealed =
        PartialSealing.seal(
            recipient, held.record(), header.hash(), partial, signer.prove(header, message));
    return new Job.PartialMade(
        sealed, sign(PartialSealing.signed(header.hash(), partial.device(), Map.of(), sealed)));
  }

  private Outcome proof(ShareVault.Held held, EncodedMessage em, Job job) {
    return new Job.ProofMade(partialSigner(held).prove(job.header(), em).encode(held.record()));
  }

  /** Computes the hop and signs {@code Enc("countersign/hop", H, q, i, y_in, y_q, c, z)}. */
  private Outcome hop(ShareVault.Held held, EncodedMessage em, NextHop job) {
    PublicRecord record = held.record();
    HeaderHash header = job.header().hash();
    Hop hop = serialSigner(held).hop(job.header(), em, job.earlier());
    Octets y = new PartialSignature(hop.device(), hop.y()).encode(record);
    Octets proof = hop.proof().map(made -> made.encode(record)).orElse(Octets.EMPTY);
    Octets signature = sign(SignedOctets.hop(record, header, hop));
    return new Job.HopMade(new DeviceProtocol.Hop(hop.device(), y, proof, signature));
  }

  private PartialSigner partialSigner(ShareVault.Held held) {
    return new PartialSigner(held.record(), held.share(), vault.engine(), random);
  }

  private SerialSigner serialSigner(ShareVault.Held held) {
    return new SerialSigner(held.record(), held.share(), vault.engine(), random);
  }

  private Octets sign(Octets signed) {
    return Octets.of(identity.sign(signed.toByteArray()));
  }

  @Override
  public String toString() {
    return "ShareSigner[redacted]";
  }
}
