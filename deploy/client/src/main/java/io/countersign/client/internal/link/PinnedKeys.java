package io.countersign.client.internal.link;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.KeyUse;
import io.countersign.protocol.internal.licence.Trust;
import java.security.PublicKey;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;

/**
 * The public link keys of a service, as a terminal's trust file has them.
 *
 * @param id the thumbprint of {@code jose}, by which requests name the service
 * @param jose signs deliveries in the JOSE suite
 * @param signing signs in the other suites
 * @param encryption receives secrets in the other suites
 */
record PinnedKeys(String id, PublicKey jose, PublicKey signing, PublicKey encryption) {
  static PinnedKeys of(Trust trust) {
    try {
      List<JWK> keys = new ArrayList<>();
      for (String key : trust.linkKeys()) {
        keys.add(JWK.parse(key));
      }
      JWK jose = one(keys, KeyType.EC, KeyUse.SIGNATURE);
      return new PinnedKeys(
          jose.computeThumbprint().toString(),
          ((AsymmetricJWK) jose).toPublicKey(),
          one(keys, KeyType.RSA, KeyUse.SIGNATURE).toRSAKey().toPublicKey(),
          one(keys, KeyType.RSA, KeyUse.ENCRYPTION).toRSAKey().toPublicKey());
    } catch (ParseException | JOSEException e) {
      throw new IllegalArgumentException(
          "a link key in the trust file is damaged: run 'countersign release trust-service' on it",
          e);
    }
  }

  private static JWK one(List<JWK> keys, KeyType type, KeyUse use) {
    List<JWK> found =
        keys.stream()
            .filter(key -> type.equals(key.getKeyType()) && use.equals(key.getKeyUse()))
            .toList();
    if (found.size() != 1) {
      throw new IllegalArgumentException(
          "the trust file needs the link keys of one service: run 'countersign release trust-service' on it");
    }
    return found.get(0);
  }
}
