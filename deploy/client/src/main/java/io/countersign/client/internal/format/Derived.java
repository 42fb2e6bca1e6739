package io.countersign.client.internal.format;

import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import java.util.Map;

/**
 * The bytes to sign and the parameters that a format derives from a file.
 *
 * @param parameters those that went into the bytes, and facts that were read from the file. A
 *     request for this file must state exactly these
 */
public record Derived(ToBeSigned toBeSigned, Map<String, String> parameters) {
  public Derived {
    parameters = Map.copyOf(parameters);
  }

  public Prepared prepared() {
    return prepared(toBeSigned.purpose());
  }

  public Prepared prepared(String purpose) {
    return new Prepared(toBeSigned.withPurpose(purpose), Map.of(), parameters);
  }
}
