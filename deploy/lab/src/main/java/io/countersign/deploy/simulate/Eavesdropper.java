package io.countersign.deploy.simulate;

import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.WireMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Decrypts every message for the invariant checks, using all parties' keys, and detects nonce
 * reuse.
 */
final class Eavesdropper implements AutoCloseable {
  private static final Set<Role> SPEAKERS = Set.of(Role.COORDINATOR, Role.DEVICE, Role.AGENTS);

  private final FixtureRing known;
  private final Trace trace;
  private final Map<String, EnvelopeOpener> openers = new HashMap<>();
  private final Set<String> nonces = new HashSet<>();

  Eavesdropper(Trace trace, FixtureRing known) {
    this.trace = trace;
    this.known = known;
  }

  /** Decrypts a node's message. Call in the order of sending. */
  WireMessage hear(Node from, String to, SealedEnvelope envelope) {
    if (!nonces.add(envelope.sequence() + " " + envelope.opening().sha256())) {
      trace.broken("I1", from.name(), "seals two messages under one nonce");
    }
    return openers
        .computeIfAbsent(
            from.name() + "-" + from.incarnation() + ">" + to,
            line ->
                new EnvelopeOpener(to, known.ring(), SPEAKERS, known.agreement(to), from.clock()))
        .open(envelope)
        .message();
  }

  @Override
  public void close() {
    openers.values().forEach(EnvelopeOpener::close);
  }
}
