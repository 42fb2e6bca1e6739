package io.countersign.protocol.evidence;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The file from which a request's bytes were made. The requester signs it, and devices check only
 * its form. It is a claim until somebody has made the same bytes from their own copy.
 *
 * @param name 1 to 255 characters, without {@code /} or control characters
 * @param size in bytes
 * @param sha256 in lower-case hex
 * @param format {@code raw}, or a value of {@code sign --as}
 * @param parameters the format's further inputs, and facts from the file; at most 1024 bytes as
 *     JSON
 */
public record FileSubject(
    String name, long size, String sha256, String format, Map<String, String> parameters) {
  private static final int PARAMETER_BYTES = 1024;

  /**
   * Copies the parameters, sorted by name.
   *
   * @throws IllegalArgumentException if a field is malformed
   */
  public FileSubject {
    parameters = Collections.unmodifiableMap(new TreeMap<>(parameters));
    require(isName(name), "a name of 1 to 255 characters, without '/' or control characters");
    require(size >= 0 && Hex.spells(sha256, 32), "a size, and a SHA-256 in lower-case hex");
    require(
        Name.isValid(format) && parameters.keySet().stream().allMatch(Name::isValid),
        "a format and parameters whose names are of a-z, 0-9 and '-'");
    require(
        parameters.values().stream().flatMapToInt(String::codePoints).noneMatch(Name::isControl)
            && Json.write(parameters).length <= PARAMETER_BYTES,
        "parameters of at most " + PARAMETER_BYTES + " bytes, without control characters");
  }

  static boolean isName(String name) {
    return !name.isEmpty()
        && name.length() <= 255
        && name.indexOf('/') < 0
        && name.codePoints().noneMatch(Name::isControl);
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new IllegalArgumentException("a request's subject needs " + what);
    }
  }
}
