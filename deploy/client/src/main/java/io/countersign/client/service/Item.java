package io.countersign.client.service;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One input of {@link ServiceClient#performAll}. The arrays are not copied. */
public final class Item {
  private final Map<String, Object> fields;

  /**
   * @param context the associated data of the ciphertext, or null for none
   */
  public Item(byte[] data, byte @Nullable [] context) {
    fields = context == null ? Map.of("data", data) : Map.of("data", data, "context", context);
  }

  Map<String, Object> fields() {
    return fields;
  }
}
