package io.countersign.protocol.evidence;

import java.util.Locale;

/** The role of a party in the ring. */
public enum Role {
  DEVICE,
  AGENTS,
  COORDINATOR,
  REQUESTER,
  /** A heartbeat source. Not a cluster member. */
  HEARTBEAT,
  /** A device's message server, when it runs as a separate node. */
  MESSAGE_SERVER,
  /** A satellite, which is a remote off switch for devices. Not a cluster member. */
  SATELLITE,
  /** A node of the crypto service. Not a cluster member; it submits requests like a requester. */
  SERVICE;

  /** Returns true if parties with this role submit signing requests at the coordinator's API. */
  public boolean submitsRequests() {
    return this == REQUESTER || this == SERVICE;
  }

  /**
   * Returns the name used in {@code node.conf} and the configuration record, such as {@code
   * message-server}.
   */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Parses a {@link #label}.
   *
   * @throws EvidenceException check {@code role} for an unknown label
   */
  public static Role ofLabel(String label) {
    for (Role role : values()) {
      if (role.label().equals(label)) {
        return role;
      }
    }
    throw new EvidenceException(
        "role",
        "must be device, agents, coordinator, requester, heartbeat, message-server, satellite or"
            + " service, got '"
            + Name.printable(label)
            + "'");
  }
}
