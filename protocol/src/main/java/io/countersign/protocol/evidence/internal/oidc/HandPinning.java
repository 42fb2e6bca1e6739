package io.countersign.protocol.evidence.internal.oidc;

import io.countersign.protocol.evidence.OidcIdentity;
import java.util.Map;
import java.util.TreeMap;

/**
 * The record's mark for an issuer that nobody is to ask for its keys. It lists one of the pinned
 * keys again under a reserved id. That trusts no further key, and every release reads and shows it,
 * whereas older ones would refuse a new field.
 */
public final class HandPinning {
  private static final String ID = "pinned-by-hand";

  private HandPinning() {}

  public static boolean isMarked(OidcIdentity identity) {
    return identity.keys().containsKey(ID);
  }

  /** Returns these moduli, of which there is at least one, with or without the mark. */
  public static Map<String, String> keys(Map<String, String> moduli, boolean marked) {
    TreeMap<String, String> keys = new TreeMap<>(moduli);
    if (marked) {
      keys.putIfAbsent(ID, keys.values().iterator().next());
    } else {
      keys.remove(ID);
    }
    return keys;
  }
}
