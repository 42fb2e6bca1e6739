package io.countersign.deploy.simulate.internal.site;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;

/** Verifies signatures with the JDK, independently of the product's code. */
public final class JavaVerifier {
  private JavaVerifier() {}

  public static boolean verifies(
      PublicKey key, SignatureAlgorithm algorithm, byte[] document, Octets signature) {
    String hash = algorithm.hashAlgorithm();
    try {
      Signature verifier =
          Signature.getInstance(
              algorithm == SignatureAlgorithm.ED25519
                  ? "Ed25519"
                  : algorithm.isPss() ? "RSASSA-PSS" : hash.replace("-", "") + "withRSA");
      if (algorithm.isPss()) {
        verifier.setParameter(
            new PSSParameterSpec(
                hash, "MGF1", new MGF1ParameterSpec(hash), algorithm.digestLength(), 1));
      }
      verifier.initVerify(key);
      verifier.update(document);
      return verifier.verify(signature.toByteArray());
    } catch (GeneralSecurityException e) {
      return false; // For example, the signature has the wrong length.
    }
  }
}
