package io.countersign.client.internal.ssh;

import static io.countersign.protocol.internal.ssh.SshEncoding.string;
import static io.countersign.protocol.internal.ssh.SshEncoding.text;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.bouncycastle.crypto.ec.CustomNamedCurves;

/** Checks that somebody can log in with a public key. */
public final class SshKeys {
  private static final int LEAST_BITS = 2048;

  /** OpenSSH's limit. */
  private static final int MOST_BITS = 16384;

  /** A mistyped modulus has an odd factor below this in about five cases of six. */
  private static final int SMALL_FACTORS = 1000;

  private static final byte UNCOMPRESSED = 4;

  private SshKeys() {}

  /**
   * @throws IllegalArgumentException with the cause, unless an encoded key can be certified
   */
  public static void require(Octets key) {
    if (SshCertificate.resembles(key.toByteArray())) {
      throw new IllegalArgumentException(
          "the subject is a certificate already: give the key's own .pub file, without -cert in its name");
    }
    ByteBuffer in = key.asBuffer();
    try {
      String type = text(in);
      switch (type) {
        case SshEncoding.RSA -> requireRsa(string(in), string(in));
        case SshEncoding.ED25519, "sk-ssh-ed25519@openssh.com" -> requirePoint(string(in));
        case "ecdsa-sha2-nistp256", "sk-ecdsa-sha2-nistp256@openssh.com" -> requireEcdsa(256, in);
        case "ecdsa-sha2-nistp384" -> requireEcdsa(384, in);
        case "ecdsa-sha2-nistp521" -> requireEcdsa(521, in);
        default ->
            throw new IllegalArgumentException(
                "the subject's key has the type '%s', and is no Ed25519, ECDSA or RSA key: make one with 'ssh-keygen -t ed25519'"
                    .formatted(Name.printable(type)));
      }
      if (isSecurityKey(key)) {
        intact(text(in).indexOf('\0') < 0, "its application has a zero byte");
      }
      intact(!in.hasRemaining(), "other bytes follow it");
    } catch (BufferUnderflowException e) {
      throw damaged("it is cut, perhaps by a line break");
    }
  }

  public static boolean isSecurityKey(Octets key) {
    return text(key.asBuffer()).startsWith("sk-");
  }

  private static void requireRsa(byte[] exponent, byte[] modulus) {
    intact(exponent.length > 0 && modulus.length > 0, "a number is missing");
    BigInteger e = new BigInteger(exponent);
    BigInteger n = new BigInteger(modulus);
    intact(e.compareTo(BigInteger.ONE) > 0 && e.testBit(0), "its exponent is invalid");
    intact(
        n.compareTo(e) > 0
            && IntStream.range(2, SMALL_FACTORS)
                .noneMatch(factor -> n.mod(BigInteger.valueOf(factor)).signum() == 0),
        "its modulus is invalid");
    if (n.bitLength() < LEAST_BITS || n.bitLength() > MOST_BITS) {
      throw new IllegalArgumentException(
          "the subject's RSA key has %d bits, and needs %d to %d: make a new one with ssh-keygen"
              .formatted(n.bitLength(), LEAST_BITS, MOST_BITS));
    }
  }

  private static void requirePoint(byte[] point) {
    try {
      var _ = Point.decode(point);
    } catch (IllegalArgumentException e) {
      throw damaged("it is no valid point of its curve");
    }
  }

  private static void requireEcdsa(int bits, ByteBuffer in) {
    intact(text(in).equals("nistp" + bits), "it names two different curves");
    byte[] point = string(in);
    intact(point.length > 0 && point[0] == UNCOMPRESSED, "its point has an invalid form");
    try {
      var _ = CustomNamedCurves.getByName("secp" + bits + "r1").getCurve().decodePoint(point);
    } catch (IllegalArgumentException e) {
      throw damaged("it is no valid point of its curve");
    }
  }

  private static void intact(boolean holds, String otherwise) {
    if (!holds) {
      throw damaged(otherwise);
    }
  }

  private static IllegalArgumentException damaged(String how) {
    return new IllegalArgumentException(
        "the subject's key is damaged (" + how + "): get its .pub file again");
  }
}
