package io.countersign.admin.internal.acme;

import io.countersign.client.internal.acme.AccountKey;
import io.countersign.client.internal.acme.AcmeException;
import java.util.List;
import java.util.Map;

/**
 * An account as it is stored.
 *
 * @param orders the creation time of each order that may still be open, by id
 */
record Account(
    int v,
    String id,
    String jwk,
    List<String> contact,
    boolean deactivated,
    Map<String, Long> orders) {
  AccountKey key() {
    return AccountKey.parse(jwk);
  }

  Account requireValid() {
    if (deactivated) {
      throw new AcmeException(
          401, "unauthorized", "the account is deactivated: make one with a new key");
    }
    return this;
  }
}
