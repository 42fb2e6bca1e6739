package io.countersign.admin.internal.index;

import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** The hash functions that apt knows, from the weakest to the strongest. */
enum AptHash {
  MD5("MD5", "MD5Sum", "files", 32),
  SHA1("SHA-1", "SHA1", "checksums-sha1", 40),
  SHA256("SHA-256", "SHA256", "checksums-sha256", 64),
  SHA512("SHA-512", "SHA512", "checksums-sha512", 128);

  static final List<AptHash> ALL = List.of(values());

  final String javaName;

  /** Its directory below {@code by-hash}. */
  final String directory;

  /** Its field in a {@code Release} or {@code Packages}. */
  final String field;

  /** Its field in a {@code Sources} or {@code .dsc}. */
  final String sourceField;

  private final int digits;

  AptHash(String javaName, String directory, String sourceField, int digits) {
    this.javaName = javaName;
    this.directory = directory;
    this.field = directory.toLowerCase(Locale.ROOT);
    this.sourceField = sourceField;
    this.digits = digits;
  }

  /** Returns a hash that a file states, in lower case. */
  String hex(String path, String stated) {
    boolean valid = stated.length() == digits;
    for (int i = 0; valid && i < digits; i++) {
      valid = HexFormat.isHexDigit(stated.charAt(i));
    }
    if (!valid) {
      throw StanzaReader.malformed(
          path, "this is no " + javaName + " hash: " + IndexPaths.shown(stated));
    }
    return stated.toLowerCase(Locale.ROOT);
  }
}
