package io.countersign.protocol.wire;

import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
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
              WireMessage read = Wire.decode(type, Part.rest(input));
              Part.same(read, Wire.decode(type, Wire.encode(read)));
            },
            Part.numbered(all, Wire::encode))
        .refusing(WireException.class);
  }
}
