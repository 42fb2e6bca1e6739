package io.countersign.client.internal.pkcs11;

/** Writes the fixed {@code CK_..._INFO} structures that describe the token. */
final class TokenInfo {
  private static final String MANUFACTURER = "Countersign";
  private static final long CKF_TOKEN_PRESENT = 0x1;
  private static final long CKF_USER_PIN_INITIALIZED = 0x8;
  private static final long CKF_TOKEN_INITIALIZED = 0x400;
  private static final long CKF_SIGN = 0x800;
  private static final long UNAVAILABLE = -1;
  private static final int MIN_BITS = 2048;
  private static final int MAX_BITS = 8192;
  private static final int ED25519_BITS = 255;
  private static final int MAX_PIN = 255;

  private TokenInfo() {}

  static void library(RpcWriter out) {
    out.version(2, 40)
        .padded(MANUFACTURER, 32)
        .ulong(0)
        .padded("Countersign token", 32)
        .version(1, 0);
  }

  static void slot(RpcWriter out) {
    out.padded("Countersign ring", 64).padded(MANUFACTURER, 32).ulong(CKF_TOKEN_PRESENT);
    out.version(1, 0).version(1, 0);
  }

  static void token(RpcWriter out, int maxSessions) {
    // Label, manufacturer, model and serial number.
    out.padded("countersign", 32).padded(MANUFACTURER, 32).padded("ring", 16).padded("1", 16);
    out.ulong(CKF_TOKEN_INITIALIZED | CKF_USER_PIN_INITIALIZED);
    // The largest and the current number of sessions, then the same for read/write sessions.
    out.ulong(maxSessions).ulong(UNAVAILABLE).ulong(maxSessions).ulong(UNAVAILABLE);
    out.ulong(MAX_PIN).ulong(0);
    // Total and free memory, public and private.
    out.ulong(UNAVAILABLE).ulong(UNAVAILABLE).ulong(UNAVAILABLE).ulong(UNAVAILABLE);
    // Hardware and firmware versions, and no clock.
    out.version(1, 0).version(1, 0).padded("", 16);
  }

  static void mechanism(Mechanism mechanism, RpcWriter out) {
    switch (mechanism.keyType()) {
      case RSA -> out.ulong(MIN_BITS).ulong(MAX_BITS);
      case ED25519 -> out.ulong(ED25519_BITS).ulong(ED25519_BITS);
    }
    out.ulong(CKF_SIGN);
  }
}
