package io.countersign.protocol.ceremony;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/** A device's FROST nonce commitments in a key ceremony; see {@link CeremonyMessage#committed}. */
record Committed(
    int v, String ceremony, String from, String roster, int round, List<Octets> commitments)
    implements CeremonyMessage {
  Committed {
    CeremonyMessage.requireVersion(v);
    commitments = List.copyOf(commitments);
  }
}
