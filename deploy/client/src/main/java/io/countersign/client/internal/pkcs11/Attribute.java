package io.countersign.client.internal.pkcs11;

import java.util.Arrays;
import java.util.Optional;

/** The {@code CKA_} attributes of the token's objects. */
enum Attribute {
  CLASS(0x0, Kind.NUMBER),
  TOKEN(0x1, Kind.FLAG),
  PRIVATE(0x2, Kind.FLAG),
  LABEL(0x3, Kind.BYTES),
  VALUE(0x11, Kind.BYTES),
  CERTIFICATE_TYPE(0x80, Kind.NUMBER),
  ISSUER(0x81, Kind.BYTES),
  SERIAL_NUMBER(0x82, Kind.BYTES),
  TRUSTED(0x86, Kind.FLAG),
  CERTIFICATE_CATEGORY(0x87, Kind.NUMBER),
  KEY_TYPE(0x100, Kind.NUMBER),
  SUBJECT(0x101, Kind.BYTES),
  ID(0x102, Kind.BYTES),
  SENSITIVE(0x103, Kind.FLAG),
  ENCRYPT(0x104, Kind.FLAG),
  DECRYPT(0x105, Kind.FLAG),
  WRAP(0x106, Kind.FLAG),
  UNWRAP(0x107, Kind.FLAG),
  SIGN(0x108, Kind.FLAG),
  SIGN_RECOVER(0x109, Kind.FLAG),
  VERIFY(0x10a, Kind.FLAG),
  VERIFY_RECOVER(0x10b, Kind.FLAG),
  DERIVE(0x10c, Kind.FLAG),
  MODULUS(0x120, Kind.BYTES),
  MODULUS_BITS(0x121, Kind.NUMBER),
  PUBLIC_EXPONENT(0x122, Kind.BYTES),
  PUBLIC_KEY_INFO(0x129, Kind.BYTES),
  EXTRACTABLE(0x162, Kind.FLAG),
  LOCAL(0x163, Kind.FLAG),
  NEVER_EXTRACTABLE(0x164, Kind.FLAG),
  ALWAYS_SENSITIVE(0x165, Kind.FLAG),
  MODIFIABLE(0x170, Kind.FLAG),
  EC_PARAMS(0x180, Kind.BYTES),
  EC_POINT(0x181, Kind.BYTES),
  ALWAYS_AUTHENTICATE(0x202, Kind.FLAG);

  /** How a value travels: as one byte, as eight, or after its length. */
  enum Kind {
    FLAG,
    NUMBER,
    BYTES
  }

  private static final int PRIVATE_EXPONENT = 0x123;
  private static final int COEFFICIENT = 0x128;

  final int type;
  final Kind kind;

  Attribute(int type, Kind kind) {
    this.type = type;
    this.kind = kind;
  }

  static Optional<Attribute> of(int type) {
    return Arrays.stream(values()).filter(attribute -> attribute.type == type).findFirst();
  }

  /** Returns true for the private exponent, the primes and the values derived from them. */
  static boolean isSecret(int type) {
    return type >= PRIVATE_EXPONENT && type <= COEFFICIENT;
  }
}
