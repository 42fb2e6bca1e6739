package io.countersign.deploy.judge;

/**
 * Something that must not be.
 *
 * @param request id of the request concerned, or empty
 */
public record Finding(Kind kind, String request, String detail) {
  /** What is wrong. */
  public enum Kind {
    /** A request that was accepted and had its people and devices was never signed. */
    LOST,
    /** One request got two signatures, or a device promised two things for one attempt. */
    DUPLICATE,
    /** A client got two answers to one request. */
    DIFFERING,
    /** A signature without the people that its devices need. */
    UNQUORATE,
    /** Not a signature of the document. */
    UNVERIFIED,
    /** A log has not what its node had signed that it has. */
    FORGOTTEN,
    /** A log that is damaged, or an act that is not in it. */
    UNRECORDED
  }

  @Override
  public String toString() {
    return kind + (request.isEmpty() ? "" : " " + request.substring(0, 12)) + ": " + detail;
  }
}
