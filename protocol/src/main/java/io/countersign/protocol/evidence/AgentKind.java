package io.countersign.protocol.evidence;

import java.util.Locale;

/** The kind of an approver, as the ring's {@link AccessPolicy} states it. */
public enum AgentKind {
  /** A person, whose card was created on their own machine or token. */
  PERSON,
  /** A card that was created on, or is hosted by, an approvers' node. */
  MACHINE;

  /** Returns {@code person} or {@code machine}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
