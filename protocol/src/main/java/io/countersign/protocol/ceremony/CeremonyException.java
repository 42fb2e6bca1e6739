package io.countersign.protocol.ceremony;

import java.util.List;

/**
 * Thrown when a ceremony check fails, naming the party at fault. The party that detects it stops
 * the ceremony. Nothing that an unfinished ceremony has produced is valid.
 */
public final class CeremonyException extends RuntimeException {
  private final Fault fault;
  private final List<String> evidence;

  /**
   * Creates an exception without evidence.
   *
   * @param check the check code, such as {@code ceremony:seed}
   * @param who the party at fault; empty if the check blames nobody
   * @param detail the actual value, the expected value and the next step; never a secret
   */
  public CeremonyException(String check, String who, String detail) {
    this(new Fault(check, who, detail), List.of());
  }

  /**
   * Creates an exception with evidence.
   *
   * @param evidence compact JWS messages, signed by the party at fault, that prove the fault
   */
  public CeremonyException(Fault fault, List<String> evidence) {
    super(fault.toString());
    this.fault = fault;
    this.evidence = List.copyOf(evidence);
  }

  public Fault fault() {
    return fault;
  }

  /** Returns the signed messages that prove the fault. */
  public List<String> evidence() {
    return evidence;
  }

  public String check() {
    return fault.check();
  }

  /** The party at fault, or empty. */
  public String who() {
    return fault.who();
  }
}
