package io.countersign.client.internal.jca;

import io.countersign.client.internal.tool.RingSigner;
import io.countersign.client.internal.tool.ToolSigner;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.function.BiFunction;

/**
 * Creates the provider's services. The provider calls it across class loaders, so its interface has
 * only the JDK's types.
 */
public final class RingServices implements BiFunction<String, String, Object> {
  /**
   * @param settings the provider's argument
   */
  @Override
  public Object apply(String algorithm, String settings) {
    return switch (algorithm) {
      case "COUNTERSIGN" -> new RingKeyStore(() -> open(settings));
      case "SHA256withRSA" -> new RingSignature(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256);
      case "SHA384withRSA" -> new RingSignature(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA384);
      case "SHA512withRSA" -> new RingSignature(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512);
      case "RSASSA-PSS" -> new RingSignature(SignatureAlgorithm.RSASSA_PSS_SHA256);
      case "Ed25519" -> new RingSignature(SignatureAlgorithm.ED25519);
      default -> RingSignature.refusing(algorithm);
    };
  }

  private static ToolSigner open(String settings) throws IOException {
    if (ModuleLayer.boot().findModule("java.net.http").isEmpty()) {
      throw new IOException(
          "the Countersign provider needs the module java.net.http: give jarsigner or keytool the"
              + " option -J--add-modules=java.net.http");
    }
    try {
      return RingSigner.open(
          JcaSettings.read(settings, System::getProperty, System::getenv),
          line -> System.err.println("countersign: " + line));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while asking the ring for its keys");
    }
  }
}
