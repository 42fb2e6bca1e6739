package io.countersign.deploy.cluster;

/** A frame that no honest node sends. The message completes the sentence "the peer sent ...". */
final class ForbiddenFrameException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ForbiddenFrameException(String what) {
    super(what);
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new ForbiddenFrameException(otherwise);
    }
  }
}
