package io.countersign.deploy.guards;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** The encodings in which a program might hold a secret number or byte string. */
@SuppressWarnings("EnumOrdinal") // The order of the constants is part of the test.
enum SecretForm {
  BIG_ENDIAN("raw big-endian", 8) {
    @Override
    List<byte[]> encodings(byte[] secret) {
      return List.of(limbs(secret));
    }
  },
  /** Also matches 64-bit limbs in any order, because each piece is one limb. */
  LITTLE_ENDIAN("raw little-endian", 8) {
    @Override
    List<byte[]> encodings(byte[] secret) {
      byte[] limbs = limbs(secret);
      return List.of(reversed(limbs, limbs.length));
    }
  },
  /** A BigInteger's words as laid out in memory: most significant first, each little-endian. */
  BIG_INTEGER("words of a BigInteger", 8) {
    @Override
    List<byte[]> encodings(byte[] secret) {
      return List.of(reversed(limbs(secret), 4));
    }
  },
  HEX_LOWER("hex lower", 16) {
    @Override
    List<byte[]> encodings(byte[] secret) {
      return List.of(ascii(HexFormat.of().formatHex(secret)));
    }
  },
  HEX_UPPER("hex upper", 16) {
    @Override
    List<byte[]> encodings(byte[] secret) {
      return List.of(ascii(HexFormat.of().formatHex(secret).toUpperCase(Locale.ROOT)));
    }
  },
  BASE64("base64", 12) {
    @Override
    List<byte[]> encodings(byte[] secret) {
      return aligned(secret, Base64.getEncoder());
    }
  },
  BASE64URL("base64url", 12) {
    @Override
    List<byte[]> encodings(byte[] secret) {
      return aligned(secret, Base64.getUrlEncoder());
    }
  },
  DECIMAL("decimal", 20) {
    @Override
    List<byte[]> encodings(byte[] secret) {
      return List.of(ascii(new BigInteger(1, secret).toString()));
    }
  };

  private final String label;
  private final int piece;

  SecretForm(String label, int piece) {
    this.label = label;
    this.piece = piece;
  }

  /** Returns the secret's encodings in this form, without surrounding data. */
  abstract List<byte[]> encodings(byte[] secret);

  boolean isText() {
    return ordinal() >= HEX_LOWER.ordinal();
  }

  /**
   * Splits the encoded secret into pieces of more than 60 bits. Any one piece counts as a match, so
   * alignment, padding and partial overwriting do not matter.
   */
  List<byte[]> pieces(byte[] secret) {
    List<byte[]> pieces = new ArrayList<>();
    for (byte[] encoding : encodings(secret)) {
      for (int end = encoding.length; end - piece >= 0; end -= piece) {
        byte[] one = Arrays.copyOfRange(encoding, end - piece, end);
        if (isTelling(one)) {
          pieces.add(one);
        }
      }
    }
    return pieces;
  }

  /** Widens text to two bytes per character, as strings may store it. */
  static byte[] wide(byte[] text, boolean bigEndian) {
    return new String(text, StandardCharsets.US_ASCII)
        .getBytes(bigEndian ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE);
  }

  @Override
  public String toString() {
    return label;
  }

  /** Returns false for pieces that occur everywhere, such as leading zeros. */
  private static boolean isTelling(byte[] piece) {
    BitSet different = new BitSet();
    for (byte octet : piece) {
      different.set(octet & 0xff);
    }
    return different.cardinality() >= 4;
  }

  /** Returns the trailing bytes of the secret that fill whole 64-bit limbs. */
  private static byte[] limbs(byte[] secret) {
    return Arrays.copyOfRange(secret, secret.length % Long.BYTES, secret.length);
  }

  private static byte[] reversed(byte[] octets, int group) {
    byte[] reversed = new byte[octets.length];
    for (int i = 0; i < octets.length; i++) {
      int first = i - i % group;
      reversed[i] = octets[first + group - 1 - i % group];
    }
    return reversed;
  }

  /**
   * Returns the Base64 text for each of the three alignments, without characters that depend on
   * neighbouring bytes.
   */
  private static List<byte[]> aligned(byte[] secret, Base64.Encoder encoder) {
    List<byte[]> all = new ArrayList<>();
    for (int skipped = 0; skipped < 3; skipped++) {
      int length = (secret.length - skipped) / 3 * 3;
      all.add(encoder.encode(Arrays.copyOfRange(secret, skipped, skipped + length)));
    }
    return all;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
