package io.countersign.deploy.keyfile;

import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.jce.provider.BouncyCastleProvider;

/**
 * Extracts the single private key of a PKCS#12 file (RFC 7292).
 *
 * <p>Secrets: passphrase and key; the library's copies of both cannot be wiped.
 */
final class Pkcs12Key {
  private Pkcs12Key() {}

  /**
   * Returns the key as PKCS#8.
   *
   * @throws CheckFailed {@code import:type} unless there is exactly one key, or as {@link
   *     KeyPassphrase#open}
   */
  static ASN1Sequence read(ASN1Sequence pfx, Optional<Path> passphrase) throws IOException {
    byte[] file = pfx.getEncoded();
    return KeyPassphrase.open(passphrase, secret -> keys(file, secret).map(Pkcs12Key::only));
  }

  private static Optional<List<ASN1Sequence>> keys(byte[] file, byte[] secret) {
    char[] password = KeyPassphrase.characters(secret);
    try {
      KeyStore store = KeyStore.getInstance("PKCS12", new BouncyCastleProvider());
      store.load(new ByteArrayInputStream(file), password);
      List<ASN1Sequence> keys = new ArrayList<>();
      for (String alias : Collections.list(store.aliases())) {
        if (store.isKeyEntry(alias)) {
          keys.add(ASN1Sequence.getInstance(store.getKey(alias, password).getEncoded()));
        }
      }
      return Optional.of(keys);
    } catch (IOException | GeneralSecurityException | RuntimeException wrong) {
      // A wrong passphrase and a damaged file look alike, and the library throws many types.
      return Optional.empty();
    } finally {
      Arrays.fill(password, '\0');
    }
  }

  private static ASN1Sequence only(List<ASN1Sequence> keys) {
    if (keys.size() != 1) {
      throw new CheckFailed(
          "import:type",
          "it is a PKCS#12 file with " + keys.size() + " private keys: give one with exactly one");
    }
    return keys.get(0);
  }
}
