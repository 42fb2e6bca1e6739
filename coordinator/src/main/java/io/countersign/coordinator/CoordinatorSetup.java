package io.countersign.coordinator;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.RecordTaker;
import java.time.Clock;
import java.util.random.RandomGenerator;

/**
 * The dependencies of a coordinator. The only secrets are the identity and agreement keys for its
 * envelopes, which give no authority to sign documents.
 *
 * @param name its name in the configuration record
 * @param ring the ring's configuration
 * @param identity signs with the coordinator's identity key
 * @param agreement the agreement key named in the configuration record; the caller keeps ownership
 * @param outbox sends sealed messages
 * @param clock wall clock
 * @param random source of this incarnation's channel id
 * @param directory lists the requests in the journal
 * @param log its audit log; the coordinator becomes the only writer and closes it when it stops
 * @param limits every bound and deadline
 * @param records stores the configuration records after record 0
 * @param standbys true if other coordinators can take over. This one then stands by until {@link
 *     CoordinatorCommand.Serve}, and stops instead of waiting when its disk fails
 */
public record CoordinatorSetup(
    String name,
    Ring ring,
    EnvelopeSealer.Signer identity,
    AgreementKey agreement,
    Outbox outbox,
    Clock clock,
    RandomGenerator random,
    RequestDirectory directory,
    CoordinatorLog log,
    CoordinatorLimits limits,
    RecordTaker.Keeper records,
    boolean standbys) {}
