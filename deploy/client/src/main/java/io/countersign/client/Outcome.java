package io.countersign.client;

/** The state of an operation that needs the ring's signature, when the wait for it is over. */
public enum Outcome {
  DONE,
  /** Accepted, and still waiting, usually for approvals. */
  PENDING,
  /** Ended without a signature. */
  REFUSED,
  /** Still open, but it cannot be signed until devices or approvers return. */
  CANNOT_SUCCEED,
  /** The coordinator answered with something that is not the signature. */
  WRONG_SIGNATURE;

  /** Returns true if the same call, made again later, continues the operation. */
  public boolean isUnfinished() {
    return this == PENDING || this == CANNOT_SUCCEED;
  }
}
