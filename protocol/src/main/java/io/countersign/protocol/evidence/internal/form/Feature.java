package io.countersign.protocol.evidence.internal.form;

/** The features of ring records, each with the first record version that has it. */
public enum Feature {
  /** Record 0 may have this version, and a record may move a ring to it and do nothing else. */
  DIRECT_UPGRADE(5),

  /** An administrator's card proposes a change, with no requester. */
  CARD_PROPOSALS(5),

  /** Nothing is taken away until those who remain have shown that they suffice. */
  SURVIVAL_PROOFS(5);

  private final int version;

  Feature(int version) {
    this.version = version;
  }

  public int version() {
    return version;
  }

  /** Returns true if records of this version have the feature. */
  public boolean in(int recordVersion) {
    return recordVersion >= version;
  }

  /** Returns true if a record of version {@code to} gives the feature to a ring that lacks it. */
  public boolean begins(int from, int to) {
    return !in(from) && in(to);
  }
}
