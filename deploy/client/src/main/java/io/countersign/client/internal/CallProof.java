package io.countersign.client.internal;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The header that protects a call to the crypto service against replay: a counter, a dot, and the
 * counter's HMAC-SHA256 in hex. Key and counter enter as text, so that {@code openssl dgst -hmac}
 * can compute it.
 */
public final class CallProof {
  public static final String HEADER = "Countersign-Proof";

  private static final int DIGITS_MAX = 18;

  private CallProof() {}

  public static String of(String key, long counter) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.US_ASCII), "HmacSHA256"));
      byte[] tag = mac.doFinal(Long.toString(counter).getBytes(StandardCharsets.US_ASCII));
      return counter + "." + HexFormat.of().formatHex(tag);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks HMAC-SHA256", e);
    }
  }

  /** Returns the unverified counter of a proof, or 0 if it has none. */
  public static long counter(String proof) {
    int dot = proof.indexOf('.');
    try {
      return dot < 1 || dot > DIGITS_MAX ? 0 : Long.parseLong(proof, 0, dot, 10);
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
