package io.countersign.deploy.simulate.internal.site;

import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.WireException;
import io.countersign.protocol.wire.WireMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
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
    List<AgreementKey> keys = known.agreements(to);
    for (int i = 0; ; i++) {
      AgreementKey key = keys.get(i);
      try {
        return openers
            .computeIfAbsent(
                from.name() + "-" + from.incarnation() + ">" + to + "-" + (keys.size() - i),
                line -> new EnvelopeOpener(to, from.ringAtStart(), SPEAKERS, key, from.clock()))
            .open(envelope)
            .message();
      } catch (WireException e) {
        // The sender may not know yet that the recipient has new keys.
        if (i == keys.size() - 1) {
          throw e;
        }
      }
    }
  }

  @Override
  public void close() {
    openers.values().forEach(EnvelopeOpener::close);
  }
}
