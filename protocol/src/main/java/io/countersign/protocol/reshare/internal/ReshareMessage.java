package io.countersign.protocol.reshare.internal;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Wire;
import java.util.List;

/**
 * Messages of a resharing run. Each travels in a {@link DeviceProtocol.Reshare}.
 *
 * <pre>
 *   coordinator   to                    reply
 *   Invite        old and new holders   Joined
 *   Deal          t sources             Dealt
 *   Deliver       each target, t times  Received, Complained; to the last one Acknowledged or Tried
 *   Confirm       each target (plain)   Acknowledged
 *   AskApplied    all devices           Applied
 *   Settle        old holders           Destroyed, if the statements allow it
 *   AskReceipt    old holders           Destroyed, once the device has no old share
 *   AskPromise    admin key's holders   Promised
 * </pre>
 *
 * <p>Every request may be repeated, and may be answered with {@link Declined}.
 */
public sealed interface ReshareMessage {
  /** Returns the 32-byte id of the order; empty for a message that belongs to no run. */
  Octets order();

  /** Returns the number of the new epoch, which also numbers the runs of an order. */
  int epoch();

  /** Wraps this message for sending. */
  default DeviceProtocol.Reshare wire() {
    return new DeviceProtocol.Reshare(getClass().getSimpleName(), Octets.of(Wire.encode(this)));
  }

  /**
   * Unwraps a received message.
   *
   * @throws io.countersign.protocol.wire.WireException {@code wire:type} or {@code wire:payload}
   */
  static ReshareMessage of(DeviceProtocol.Reshare carrier) {
    return Wire.decodeCase(ReshareMessage.class, carrier.type(), carrier.payload());
  }

  /** A device's ability to deal from its old share. */
  enum Source {
    READY,
    /** The device's approvers must unlock the share first. */
    LOCKED,
    /** It has no usable share of the ending epoch. */
    NONE
  }

  /** Starts a run, and asks a target for a fresh encryption key. */
  record Invite(Octets order, int epoch) implements ReshareMessage {}

  /**
   * The reply to an invitation.
   *
   * @param keys the device's key if it is a target, and otherwise empty
   */
  record Joined(Octets order, int epoch, Source source, List<SignedKey> keys)
      implements ReshareMessage {
    public Joined {
      keys = List.copyOf(keys);
    }
  }

  /** A request that carries the run's header. */
  interface InRun {
    RunHeader header();
  }

  /** Asks a source to split its share. */
  record Deal(RunHeader header) implements ReshareMessage, InRun {
    @Override
    public Octets order() {
      return header.order();
    }

    @Override
    public int epoch() {
      return header.epoch();
    }
  }

  /**
   * A source's dealing.
   *
   * @param run HR, the hash of the header
   * @param ciphertexts the sub-shares of each target, in the order of the header's keys
   */
  record Dealt(Octets order, int epoch, Octets run, SignedDealing dealing, List<Octets> ciphertexts)
      implements ReshareMessage {
    public Dealt {
      ciphertexts = List.copyOf(ciphertexts);
    }
  }

  /** Gives a target one source's dealing, with the ciphertext that is meant for it. */
  record Deliver(RunHeader header, SignedDealing dealing, Octets ciphertext)
      implements ReshareMessage, InRun {
    @Override
    public Octets order() {
      return header.order();
    }

    @Override
    public int epoch() {
      return header.epoch();
    }
  }

  /**
   * Confirms a valid delivery, while others are still missing.
   *
   * @param sources all sources whose dealings the device has
   */
  record Received(Octets order, int epoch, Octets run, List<String> sources)
      implements ReshareMessage {
    public Received {
      sources = List.copyOf(sources);
    }
  }

  /**
   * Accuses a source of a wrong sub-share; see {@link Run#judge}.
   *
   * @param opening lets anyone decrypt that one ciphertext, and no other
   * @param signature the complaining device's, over {@link Run#complaint}
   */
  record Complained(
      Octets order, int epoch, Octets run, String source, Octets opening, Octets signature)
      implements ReshareMessage {}

  /**
   * A target's partial signatures on the run's challenge. Only family {@code plain} needs them.
   *
   * @param answer a partial signature and its proof for each row
   * @param signature over {@link Run#trial}
   */
  record Trial(String device, Octets answer, Octets signature) {}

  /** The reply to the last delivery for family {@code plain}. */
  record Tried(Octets order, int epoch, Octets run, Trial trial) implements ReshareMessage {}

  /**
   * Asks a target of family {@code plain} to verify the trial signatures and then acknowledge.
   *
   * @param trials one from each target
   */
  record Confirm(RunHeader header, List<Trial> trials) implements ReshareMessage, InRun {
    public Confirm {
      trials = List.copyOf(trials);
    }

    @Override
    public Octets order() {
      return header.order();
    }

    @Override
    public int epoch() {
      return header.epoch();
    }
  }

  /**
   * States that a target has verified and durably stored its new shares.
   *
   * @param keyId of the new sharing
   * @param signature over the order's acknowledgement, for the commit record
   */
  record Acknowledged(Octets order, int epoch, Octets run, Octets keyId, Octets signature)
      implements ReshareMessage {}

  /** Asks a device which record it has applied. Sent only if it reads records of version 4. */
  record AskApplied() implements ReshareMessage {
    @Override
    public Octets order() {
      return Octets.EMPTY;
    }

    @Override
    public int epoch() {
      return 0;
    }
  }

  /**
   * The reply to {@link AskApplied}.
   *
   * @param promised the next record, if people approved it and the device gave a partial signature
   *     for it; otherwise empty
   */
  record Applied(AppliedStatement statement, Octets promised) implements ReshareMessage {
    @Override
    public Octets order() {
      return Octets.EMPTY;
    }

    @Override
    public int epoch() {
      return 0;
    }
  }

  /**
   * An {@link AskReceipt} with the statements that let a device destroy its old shares. Sent only
   * if it reads records of version 4.
   */
  record Settle(String key, int epoch, List<AppliedStatement> statements)
      implements ReshareMessage {
    public Settle {
      statements = List.copyOf(statements);
    }

    @Override
    public Octets order() {
      return Octets.EMPTY;
    }
  }

  /** Asks a device to confirm that it has no share of a key from before this epoch. */
  record AskReceipt(String key, int epoch) implements ReshareMessage {
    @Override
    public Octets order() {
      return Octets.EMPTY;
    }
  }

  /** The reply to {@link AskReceipt}. Its epoch may be later than the one asked for. */
  record Destroyed(DestructionReceipt receipt) implements ReshareMessage {
    @Override
    public Octets order() {
      return Octets.EMPTY;
    }

    @Override
    public int epoch() {
      return receipt.epoch();
    }
  }

  /** Asks for the automatic record of this number for which a device gave a partial signature. */
  record AskPromise(long sequence) implements ReshareMessage {
    @Override
    public Octets order() {
      return Octets.EMPTY;
    }

    @Override
    public int epoch() {
      return 0;
    }
  }

  /**
   * The reply to {@link AskPromise}.
   *
   * @param document the only record of this number that the device still signs; empty if none
   */
  record Promised(long sequence, Octets document) implements ReshareMessage {
    @Override
    public Octets order() {
      return Octets.EMPTY;
    }

    @Override
    public int epoch() {
      return 0;
    }
  }

  /**
   * A refusal. After {@code reshare:epoch}, only a run numbered above {@code highest} can succeed.
   * Other refusals with the code {@code NOT_READY} or {@code BUSY} may pass with time.
   *
   * @param step the type of the refused message, such as {@code Deal}
   * @param highest the highest epoch number that the device has used for this order, or 0
   */
  record Declined(Octets order, int epoch, String step, Refusal refusal, int highest)
      implements ReshareMessage {
    public Declined {
      step = Refusal.shown(step, Refusal.MAX_CHECK);
    }
  }
}
