package io.countersign.deploy.local;

import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.engine.IdentitySigner;
import java.io.IOException;
import java.time.Clock;
import java.util.List;

/** A party of a ring as its seat in a ceremony has it: what it shows, and what it gets. */
public interface SeatParty extends AutoCloseable {
  /** Stays the party's own. */
  IdentitySigner identity();

  /** SubjectPublicKeyInfo of its agreement key, DER. */
  byte[] agreement() throws IOException;

  /** Its TLS certificate, DER. */
  byte[] tls();

  /** The manufacturer's certificates of its identity key, DER in hex; empty if it has none. */
  List<String> made() throws IOException;

  /** The cards of an agents' node, in the plan's order; else empty. */
  List<CeremonyMessage.Card> cards() throws IOException;

  /**
   * Gives the party what the ceremony brought it, as one act. Does nothing if it has it.
   *
   * @param clock for the beginnings of its log and of its guard's silence
   */
  void install(Outcome outcome, Clock clock) throws IOException;

  /** Destroys what the ceremony made of it, wherever that is. */
  void destroy() throws IOException;

  @Override
  void close();
}
