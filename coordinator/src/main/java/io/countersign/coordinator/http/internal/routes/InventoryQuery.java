package io.countersign.coordinator.http.internal.routes;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Query;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Reads the parameters of {@code GET /v1/keys/NAME/inventory}. */
final class InventoryQuery {
  private InventoryQuery() {}

  /**
   * @throws Problem for a malformed value
   */
  static CertificateQuery of(Query query) {
    return new CertificateQuery(
        values(query, "type", "x509|ssh", "x509 or ssh").contains(CertificateType.SSH.label())
            ? CertificateType.SSH
            : CertificateType.X509,
        values(query, "serial", "-?\\p{XDigit}++(,-?\\p{XDigit}++)*+", "hexadecimal numbers")
            .stream()
            .flatMap(list -> Arrays.stream(list.split(",", -1)))
            .map(serial -> new BigInteger(serial, 16))
            .collect(Collectors.toSet()),
        query.getAll("name"),
        query.getAll("keyId"),
        values(query, "subjectKey", "\\p{XDigit}{64}", "a SHA-256 hash in hexadecimal").stream()
            .map(hash -> Octets.ofHex(hash.toLowerCase(Locale.ROOT)))
            .toList(),
        time(query, "expiresAfter", Long.MIN_VALUE),
        time(query, "expiresBefore", Long.MAX_VALUE));
  }

  private static long time(Query query, String name, long otherwise) {
    return values(query, name, "-?[0-9]{1,18}", "a time in seconds since 1970").stream()
        .map(Long::parseLong)
        .findFirst()
        .orElse(otherwise);
  }

  private static List<String> values(Query query, String name, String form, String meaning) {
    List<String> values = query.getAll(name);
    for (String value : values) {
      if (!value.matches(form)) {
        throw Problem.badRequest(
            "%s must be %s, got '%s'".formatted(name, meaning, Name.printable(value)));
      }
    }
    return values;
  }
}
