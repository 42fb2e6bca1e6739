package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds and parses the name of an advance unlock: a request to open a key's locked shares,
 * submitted together with the proposed configuration record that reshares the key. The name only
 * groups the two requests. Devices rely on {@link UnlockDocument#order}, the record's hash.
 */
public final class AdvanceUnlock {
  private static final int DIGITS = 16;
  private static final Pattern NAME =
      Pattern.compile("unlock-for-record-([0-9]{1,18})-([0-9a-f]{16})");

  private AdvanceUnlock() {}

  /** Returns the name for a record's number and the digest, in hex, that its request has. */
  public static String name(long sequence, String digest) {
    return "unlock-for-record-" + sequence + "-" + digest.substring(0, DIGITS);
  }

  /** Returns the number of the record that a request's name refers to, if any. */
  public static Optional<Long> sequence(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches() ? Optional.of(Long.parseLong(parts.group(1))) : Optional.empty();
  }

  /** As {@link #sequence(String)}, but empty for a request of another purpose. */
  public static Optional<Long> sequence(SigningRequest request) {
    return UnlockDocument.isRequested(request) ? sequence(request.name()) : Optional.empty();
  }

  /** Returns true if the ring does not have a record of the request's number yet. */
  public static boolean isEarly(Ring ring, SigningRequest request) {
    return sequence(request).filter(number -> number > ring.sequence()).isPresent();
  }

  /** Returns true if a name refers to the request with this digest. */
  public static boolean refersTo(String name, String digest) {
    Matcher parts = NAME.matcher(name);
    return parts.matches() && digest.startsWith(parts.group(2));
  }

  /** Returns the hash, in hex, that a record will have once its valid signing input is signed. */
  public static String hashOf(Octets proposed) {
    String input = new String(proposed.toByteArray(), StandardCharsets.US_ASCII);
    return Octets.of(Base64.getUrlDecoder().decode(input.substring(input.indexOf('.') + 1)))
        .sha256()
        .hex();
  }
}
