package io.countersign.client.internal.http;

import io.countersign.protocol.internal.text.Causes;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;

/** Explains the failure of an HTTPS call that relies on the JVM's trust store. */
public final class TrustAdvice {
  private TrustAdvice() {}

  /** Returns the failure's cause, and the next step if the server's CA is unknown. */
  public static String describe(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertPathBuilderException) {
        return "Java does not trust the CA of its TLS certificate. If that is your own CA, add it with '%s -importcert -cacerts -alias own-ca -file CA.pem'"
            .formatted(Path.of(System.getProperty("java.home"), "bin", "keytool"));
      }
    }
    return Causes.of(failure);
  }
}
