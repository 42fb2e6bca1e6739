package io.countersign.device;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.RecordTaker;
import java.security.SecureRandom;
import java.time.Clock;

/**
 * The dependencies and settings of a message server. It has its own keys and none of its device's.
 *
 * <p>Secrets: identity and agreement hold them, and neither prints them. The server closes link and
 * log when it stops; the caller closes identity and agreement afterwards.
 *
 * @param name name of a party with role {@code message-server}
 * @param ring the ring's verified configuration
 * @param identity its signature key, as listed in the configuration record
 * @param agreement its key-agreement key, as listed in the configuration record
 * @param log its opened audit log of forwarded messages
 * @param link the connection to its device
 * @param outbox sends its own and its device's messages
 * @param clock wall clock, for validity checks
 * @param random randomness for the channel id of this incarnation
 * @param limits resource limits, of which it uses those on queues, notices and lock-outs
 * @param records stores the configuration records after number 0
 * @param lockOuts the lock-outs recovered from its log
 */
public record MessageServerSetup(
    String name,
    Ring ring,
    IdentitySigner identity,
    AgreementKey agreement,
    NodeLog log,
    DeviceLink link,
    Outbox outbox,
    Clock clock,
    SecureRandom random,
    DeviceLimits limits,
    RecordTaker.Keeper records,
    LockOutMemory lockOuts) {
  /**
   * Checks that the identity and agreement keys match the configuration record.
   *
   * @throws IllegalArgumentException if the ring has no such message server, or another key for it
   */
  public MessageServerSetup {
    Ring.Party self =
        ring.party(name)
            .filter(party -> party.role() == Role.MESSAGE_SERVER)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "ring " + ring.name() + " has no message server named " + name));
    if (!self.serial().equals(identity.publicKey().serial())
        || !self.agreement().equals(Octets.of(agreement.spki()))) {
      throw new IllegalArgumentException(
          "the keys of " + name + " are not those that the ring's record names");
    }
  }

  @Override
  public String toString() {
    return "MessageServerSetup[" + name + ", redacted]";
  }
}
