package io.countersign.protocol.internal.ed25519;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import java.util.List;

/**
 * The binding of libsodium, 1.0.18 or later. The system property {@code countersign.libsodium}
 * names another file. Scalars and points have 32 bytes, little-endian; a {@code long} is an
 * address.
 */
public final class Sodium {
  public static final String MISSING =
      "Ed25519 keys need libsodium 1.0.18 or later on each device's machine: install it (Debian: apt-get install libsodium23), then restart the device or repeat the command";
  private static final List<String> NAMES =
      List.of("libsodium.so.26", "libsodium.so.23", "/opt/homebrew/lib/libsodium.dylib", "sodium");
  private static final boolean USABLE = load();

  private Sodium() {}

  public static boolean isUsable() {
    return USABLE;
  }

  private static boolean load() {
    String forced = System.getProperty("countersign.libsodium");
    return (forced == null ? NAMES : List.of(forced)).stream().anyMatch(Sodium::bind);
  }

  private static boolean bind(String name) {
    try {
      Native.register(Sodium.class, NativeLibrary.getInstance(name));
      return Native.POINTER_SIZE == Long.BYTES && sodium_init() >= 0;
    } catch (LinkageError missing) {
      return false;
    }
  }

  /**
   * Fills the result by scrypt, outside the Java heap. The function is looked up on use, because
   * minimal builds of the library lack it.
   *
   * @param salt 32 bytes
   * @return false if the function or the memory is missing
   */
  public static boolean scrypt(
      byte[] result, byte[] passphrase, byte[] salt, long operations, long memory) {
    Object[] arguments = {
      result, (long) result.length, passphrase, (long) passphrase.length, salt, operations, memory
    };
    try {
      return Native.getNativeLibrary(Sodium.class)
              .getFunction("crypto_pwhash_scryptsalsa208sha256")
              .invokeInt(arguments)
          == 0;
    } catch (UnsatisfiedLinkError minimal) {
      return false;
    }
  }

  private static native int sodium_init();

  public static native void sodium_stackzero(long bytes);

  public static native void crypto_core_ed25519_scalar_reduce(long result, long wide);

  public static native void crypto_core_ed25519_scalar_mul(long result, long x, byte[] y);

  public static native void crypto_core_ed25519_scalar_add(long result, long x, long y);

  /** Returns -1 if the result is the identity. */
  public static native int crypto_scalarmult_ed25519_base_noclamp(byte[] result, long scalar);

  public static native int crypto_scalarmult_ed25519_base_noclamp(byte[] result, byte[] scalar);

  /** Returns -1 if the point is invalid or the result is the identity. */
  public static native int crypto_scalarmult_ed25519_noclamp(
      byte[] result, byte[] scalar, byte[] point);

  public static native int crypto_core_ed25519_add(byte[] result, byte[] p, byte[] q);

  /** Serves only as a yardstick; see {@link Point#decode(byte[])}. */
  public static native int crypto_core_ed25519_is_valid_point(byte[] point);
}
