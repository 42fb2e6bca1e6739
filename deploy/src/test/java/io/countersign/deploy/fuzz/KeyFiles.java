package io.countersign.deploy.fuzz;

import io.countersign.deploy.keyfile.RsaKeyFile;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.InsecureExistingKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Fuzzes private key files: a node's own keys, and keys imported in a ceremony. */
final class KeyFiles implements Entry {
  private final Path file = ScratchFile.make("key.pem");
  private final byte[] own = P256Keys.generate().pkcs8Pem();

  @Override
  public Form form() {
    return Form.OCTETS;
  }

  /**
   * Returns samples that mostly have composite factors, which are rejected quickly; confirming a
   * prime is slow.
   */
  @Override
  public List<byte[]> samples() {
    try {
      KeyFactory rsa = KeyFactory.getInstance("RSA");
      byte[] good = rsa.generatePrivate(InsecureExistingKeys.plain()).getEncoded();
      byte[] der = rsa.generatePrivate(InsecureExistingKeys.composite()).getEncoded();
      String pem =
          "-----BEGIN PRIVATE KEY-----\n"
              + Base64.getMimeEncoder().encodeToString(der)
              + "\n-----END PRIVATE KEY-----\n";
      byte[] ed25519 =
          HexFormat.of().parseHex("302e020100300506032b657004220420" + "07".repeat(32));
      String minisign =
          "untrusted comment: insecure\nRWQAAEIyAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAF3TFpRJvGcdUJFyjEXRQehIVajW3c86v2FcuI4pnGua6WOCKPxcQkSRGzD7Wj4apvIH5pZTk2AeB4UXPcMckd8Nd+3yHJJUCAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=\n";
      return List.of(
          good,
          ed25519,
          Scene.utf8(minisign),
          der,
          der,
          der,
          Scene.utf8(pem),
          Scene.utf8(pem),
          own,
          own);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the size limit above which the product does not read the file. */
  @Override
  public int most() {
    return 1 << 16;
  }

  @Override
  public boolean take(byte[] octets) throws IOException {
    boolean taken = false;
    try {
      IdentitySigner.fromPem(octets).close();
      AgreementKey.fromPem(octets).close();
      taken = true;
    } catch (IllegalArgumentException refused) {
      taken = false;
    }
    try {
      RsaKeyFile.read(ScratchFile.write(file, octets), Optional.empty());
      return true;
    } catch (CheckFailed refused) {
      return taken;
    }
  }
}
