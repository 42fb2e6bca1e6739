package io.countersign.admin.internal.signing.ca;

import io.countersign.admin.AdminException;
import io.countersign.client.ca.internal.Inventory;
import io.countersign.protocol.internal.inventory.CertificateType;
import java.math.BigInteger;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Refuses typed serial numbers of which the ring has no OpenSSH certificate. To revoke a mistyped
 * one would report success while the certificate that was meant stays valid.
 */
public final class UnknownSshSerials {
  private static final int MOST_EXAMINED = 10;

  /** Shorter numbers may be counters or times, which lie close together. */
  private static final int RANDOM_DIGITS = 15;

  private UnknownSshSerials() {}

  /**
   * @throws AdminException for unknown numbers. It names a known one that is a slip away
   */
  public static void check(Inventory inventory, Collection<BigInteger> typed)
      throws InterruptedException {
    Set<BigInteger> known = inventory.known(CertificateType.SSH, typed);
    List<BigInteger> unknown = typed.stream().filter(one -> !known.contains(one)).toList();
    List<BigInteger> examined = unknown.stream().limit(MOST_EXAMINED).toList();
    for (BigInteger serial : examined) {
      Optional<BigInteger> meant =
          inventory.known(CertificateType.SSH, similar(serial.toString())).stream().findAny();
      if (meant.isPresent()) {
        throw new AdminException(
            AdminException.Reason.LOCAL,
            "the ring has no certificate with the serial number %d, but one with %d: correct it, or add --allow-unknown"
                .formatted(serial, meant.get()));
      }
    }
    if (!unknown.isEmpty()) {
      throw new AdminException(
          AdminException.Reason.LOCAL,
          "the ring has no certificate with the serial number %s%s: check it with 'ca list --ssh', or add --allow-unknown if it was issued elsewhere"
              .formatted(
                  examined.stream().map(BigInteger::toString).collect(Collectors.joining(", ")),
                  unknown.size() > MOST_EXAMINED
                      ? " and " + (unknown.size() - MOST_EXAMINED) + " more"
                      : ""));
    }
  }

  /** Returns the numbers with one digit changed, added or left out, or two swapped. */
  private static Set<BigInteger> similar(String digits) {
    if (digits.length() < RANDOM_DIGITS) {
      return Set.of();
    }
    Set<BigInteger> similar = new HashSet<>();
    for (int at = 0; at <= digits.length(); at++) {
      String before = digits.substring(0, at);
      String rest = digits.substring(at);
      String later = rest.isEmpty() ? "" : rest.substring(1);
      similar.add(new BigInteger(before + later));
      for (char digit = '0'; digit <= '9'; digit++) {
        similar.add(new BigInteger(before + digit + rest));
        similar.add(new BigInteger(before + digit + later));
      }
      if (!later.isEmpty()) {
        similar.add(new BigInteger(before + later.charAt(0) + rest.charAt(0) + later.substring(1)));
      }
    }
    return Collections.unmodifiableSet(similar);
  }
}
