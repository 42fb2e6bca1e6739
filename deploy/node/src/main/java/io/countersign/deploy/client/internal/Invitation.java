package io.countersign.deploy.client.internal;

import java.nio.file.Path;

/**
 * An operator's permission to create one held key at their node. It also tells the invited person,
 * who cannot read the ring's records yet, where the node is and how to recognize it.
 *
 * @param ring hash of the ring's record 0, in hex
 * @param name the approver whom it invites
 * @param code the one-time secret
 */
public record Invitation(int v, String type, String ring, HeldAt at, String name, String code) {
  public static final String TYPE = "countersign-invitation";

  public static Invitation of(String ring, HeldAt at, String name, String code) {
    return new Invitation(1, TYPE, ring, at, name, code);
  }

  public static Invitation read(Path file) {
    return HeldFiles.read(
        file,
        TYPE,
        Invitation.class,
        "the node's operator writes one with 'countersign member invite'");
  }

  @Override
  public String toString() {
    return "Invitation[" + name + " at " + at.node() + "]";
  }
}
