package io.countersign.client.internal;

import io.countersign.protocol.evidence.SigningRequest;

/** A note's effect on a request: which stored one it resumes. */
final class Notes {

  private Notes() {}

  /** Tells whether a call with this note continues a stored request. One without a note does. */
  static boolean resumes(String note, SigningRequest stored) {
    return note.isEmpty() || note.equals(stored.note());
  }
}
