package io.countersign.deploy.local;

import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.engine.IdentitySigner;
import java.io.IOException;
import java.time.Clock;
import java.util.List;

/**
 * The party behind a ceremony participant (seat): it supplies public keys and installs the outcome.
 */
public interface SeatParty extends AutoCloseable {
  /** Returns the identity key. The party keeps ownership, so do not close it. */
  IdentitySigner identity();

  /** Returns the DER SubjectPublicKeyInfo of the agreement key. */
  byte[] agreement() throws IOException;

  /** Returns the DER TLS certificate. */
  byte[] tls();

  /** Returns the manufacturer's certificates for the identity key as hex DER, if any. */
  List<String> made() throws IOException;

  /** Returns the cards of an approvers' node in the plan's order. Empty for other roles. */
  List<CeremonyMessage.Card> cards() throws IOException;

  /**
   * Installs the ceremony's outcome atomically, unless it is installed already.
   *
   * @param clock dates the start of the audit log and of the guard's silence timer
   */
  void install(Outcome outcome, Clock clock) throws IOException;

  /** Destroys everything that the ceremony created for the party, staged or installed. */
  void destroy() throws IOException;

  @Override
  void close();
}
