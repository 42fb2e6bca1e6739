package io.countersign.deploy.byzantine;

/** The ways in which a device misbehaves. */
public enum Way {
  /** Any other number of the right group. */
  WRONG,
  /** Another signer's value, presented as its own. */
  ANOTHERS,
  ZERO,
  ONE,
  N_MINUS_ONE,
  /** N itself, which reduces to 0. */
  N,
  /** A multiple of a factor of N. */
  NO_UNIT,
  /** N minus the right value. */
  NEGATED,
  /** All bits set, or far more bytes than N has. */
  HUGE,
  /** The right value, signed for another attempt. */
  OTHER_ATTEMPT,
  /** A value computed and proved with a share from another dealing of the same key. */
  OTHER_EPOCH,
  /** Two values for one attempt. */
  EQUIVOCATION,
  /** No answers from some phase on. */
  SILENCE,
  /** The right answer, close to or after the timeout. */
  LATE,
  /** A value with a valid proof of a different statement. */
  FALSE_STATEMENT,
  /** A flood of answers of all kinds, with the right one among them. */
  FLOOD,
  /** A vote that its key did not sign. */
  FALSE_VOTE,
  /** Always answers that it is busy. */
  BUSY,
  /** Always answers that the attempt number is already used. */
  USED,
  /** Accuses the other devices. */
  ACCUSATION
}
