package io.countersign.deploy.judge;

/**
 * A violation found by the judge.
 *
 * @param request the id of the affected request, or empty
 */
public record Finding(Kind kind, String request, String detail) {
  /** The kinds of violation. */
  public enum Kind {
    /** An acknowledged request or approval is gone, or an approved request was never signed. */
    LOST,
    /**
     * One request or slot got two signatures, or a device voted for two different headers in one
     * attempt.
     */
    DUPLICATE,
    /** A client got two different answers to one request. */
    DIFFERING,
    /** A signature was made without the required quorums of approvals. */
    UNQUORATE,
    /**
     * A signature does not verify against its document, or a record does not continue the chain.
     */
    UNVERIFIED,
    /**
     * A node's log lacks a log head that the node had signed, and no approved restore explains it.
     */
    FORGOTTEN,
    /** A log is damaged, or an action is missing from it. */
    UNRECORDED,
    /** The ring did not become whole by itself after a fault. */
    STRANDED,
    /** A node's process ended, and no fault explains it. */
    DIED
  }

  @Override
  public String toString() {
    return kind + (request.isEmpty() ? "" : " " + request.substring(0, 12)) + ": " + detail;
  }
}
