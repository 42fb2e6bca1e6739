package io.countersign.agent.internal.factor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Locale;
import java.util.OptionalLong;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.util.encoders.Base32;

/**
 * Time-based one-time passwords (RFC 6238) as every authenticator app has them: HMAC-SHA1, six
 * digits, 30 seconds.
 */
public final class Totp {
  public static final int SECRET_BYTES = 20;
  private static final int STEP_SECONDS = 30;
  private static final int MODULUS = 1_000_000;

  private Totp() {}

  public static long step(Instant time) {
    return time.getEpochSecond() / STEP_SECONDS;
  }

  public static String code(byte[] secret, long step) {
    try {
      Mac mac = Mac.getInstance("HmacSHA1");
      mac.init(new SecretKeySpec(secret, "HmacSHA1"));
      byte[] hash = mac.doFinal(ByteBuffer.allocate(Long.BYTES).putLong(step).array());
      int value = ByteBuffer.wrap(hash).getInt(hash[hash.length - 1] & 0xf) & Integer.MAX_VALUE;
      return String.format(Locale.ROOT, "%06d", value % MODULUS);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks HMAC-SHA1", e);
    }
  }

  /**
   * Checks a code against the current step and its two neighbours. Spaces are ignored.
   *
   * @param used the step of the last accepted code; neither it nor an earlier one is accepted
   * @return the code's step, which the caller stores before it acts; empty for a wrong code
   */
  public static OptionalLong verify(byte[] secret, String code, Instant now, long used) {
    byte[] given = code.replaceAll("\\s", "").getBytes(UTF_8);
    OptionalLong found = OptionalLong.empty();
    for (long step = step(now) - 1; step <= step(now) + 1; step++) {
      if (MessageDigest.isEqual(code(secret, step).getBytes(UTF_8), given) && step > used) {
        found = OptionalLong.of(step);
      }
    }
    return found;
  }

  /** Returns a secret as people type it into an app. */
  public static String base32(byte[] secret) {
    return Base32.toBase32String(secret);
  }

  /** Returns the {@code otpauth} URI that an app reads from a link or QR code. */
  public static String uri(byte[] secret, String issuer, String account) {
    return "otpauth://totp/%s:%s?secret=%s&issuer=%s"
        .formatted(escape(issuer), escape(account), base32(secret), escape(issuer));
  }

  private static String escape(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }
}
