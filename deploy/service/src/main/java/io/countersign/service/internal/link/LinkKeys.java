package io.countersign.service.internal.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import io.countersign.protocol.internal.link.LinkKey;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.storage.Storage;
import java.text.ParseException;
import java.util.List;

/**
 * The keys of a domain's link, each for one use. They are read for each call, so that none outlasts
 * a sealing. Secrets: all three.
 */
public final class LinkKeys {
  private static final String ROW = "keys";

  private final List<JWK> keys;

  private LinkKeys(List<JWK> keys) {
    this.keys = keys;
  }

  /** Creates the keys unless they exist, and runs {@code audit} before it stores them. */
  public static void provide(Storage rows, int rsaBits, Runnable audit) {
    if (rows.get(ROW).isPresent()) {
      return;
    }
    try {
      RSAKeyGenerator rsa = new RSAKeyGenerator(rsaBits);
      List<JWK> keys =
          List.of(
              new ECKeyGenerator(Curve.P_256)
                  .keyUse(KeyUse.SIGNATURE)
                  .keyIDFromThumbprint(true)
                  .generate(),
              rsa.keyUse(KeyUse.SIGNATURE).keyIDFromThumbprint(true).generate(),
              rsa.keyUse(KeyUse.ENCRYPTION).keyIDFromThumbprint(true).generate());
      audit.run();
      rows.put(ROW, 0, new JWKSet(keys).toString(false).getBytes(UTF_8));
    } catch (JOSEException e) {
      throw new IllegalStateException("this Java runtime cannot generate the link keys", e);
    }
  }

  public static LinkKeys read(Storage rows) {
    Storage.Row row =
        rows.get(ROW)
            .orElseThrow(
                () ->
                    new ServiceException(
                        409,
                        "no-link-keys",
                        "the service has no link keys yet: run 'countersign release trust-service'"));
    try {
      return new LinkKeys(JWKSet.parse(new String(row.value().toByteArray(), UTF_8)).getKeys());
    } catch (ParseException e) {
      // The cause may quote a key.
      throw new IllegalStateException("the stored link keys cannot be read");
    }
  }

  /** Returns the public keys, each a JWK as JSON text. */
  public List<String> published() {
    return keys.stream().map(key -> key.toPublicJWK().toJSONString()).toList();
  }

  ECKey jose() {
    return keys.get(0).toECKey();
  }

  LinkKey signing() {
    return rsa(keys.get(1).toRSAKey());
  }

  LinkKey decrypting() {
    return rsa(keys.get(2).toRSAKey());
  }

  private static LinkKey rsa(RSAKey key) {
    try {
      return LinkKey.of(key.toPublicKey(), key.toPrivateKey());
    } catch (JOSEException e) {
      throw new IllegalStateException("this Java runtime cannot load an RSA key", e);
    }
  }
}
