package io.countersign.agent.internal;

import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.PublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Compares a request's files with those that this node's own site has built. Thread-safe. */
@FunctionalInterface
public interface Builds {
  /** Reports every build as missing, for a node without a builder. */
  Builds NONE = question -> new Finding(State.MISSING, "its node has no builder");

  /** A request or an entry of a batch, with the bytes that it encloses. */
  record Wanted(SigningRequest request, Optional<Octets> content) {}

  /** The files of a verified request, which one machine is to approve. */
  record Question(
      String agent,
      Octets request,
      PublicKey key,
      Instant keyAdded,
      List<Wanted> files,
      Instant now) {}

  enum State {
    MATCHES,
    COMPARING,
    MISSING,
    DIFFERS
  }

  /** The answer for all files of a question. */
  record Finding(State state, String detail) {}

  /**
   * Returns the result of comparing the files. Never blocks: the caller repeats a question whose
   * answer is {@link State#COMPARING}.
   */
  Finding look(Question question);
}
