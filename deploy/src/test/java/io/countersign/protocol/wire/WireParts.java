package io.countersign.protocol.wire;

import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.TreeMap;

/** The fuzz target for every type of wire message. */
public final class WireParts {
  private WireParts() {}

  public static Part messages() {
    List<WireMessage> all = List.copyOf(new TreeMap<>(Messages.all()).values());
    return Part.of(
            Form.MESSAGE,
            input -> {
              String type = Wire.typeOf(Part.selected(all, input));
              byte[] written = Wire.encode(Wire.decode(type, Part.rest(input)));
              Part.same(Octets.of(written), Octets.of(Wire.encode(Wire.decode(type, written))));
            },
            Part.numbered(all, Wire::encode))
        .refusing(WireException.class);
  }
}
