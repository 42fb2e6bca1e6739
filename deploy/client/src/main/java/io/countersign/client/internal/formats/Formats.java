package io.countersign.client.internal.formats;

import io.countersign.client.internal.format.SignatureFormat;
import java.util.List;

/** The signature formats that this build knows. */
public final class Formats {
  private static final List<SignatureFormat> ALL = List.of();

  private Formats() {}

  public static List<SignatureFormat> all() {
    return ALL;
  }
}
