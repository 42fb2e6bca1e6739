package io.countersign.service.internal.policy;

import io.countersign.service.internal.ServiceException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The policy's terms for the packages of one product.
 *
 * @param licenceKey the ring's key that must have signed its licences
 * @param manufacturers the CAs that certify its terminals
 * @param blocked the serials of terminals that get no key
 * @param keyLifetime the time for which a terminal may use a delivered key
 * @param tickets true if an online delivery also has a ticket
 */
public record Product(
    String name,
    String licenceKey,
    Callers publishers,
    List<X509Certificate> manufacturers,
    Set<String> blocked,
    List<String> suites,
    Duration keyLifetime,
    boolean tickets) {
  public Product {
    manufacturers = List.copyOf(manufacturers);
    blocked = Set.copyOf(blocked);
    suites = List.copyOf(suites);
  }

  public void requireSuite(String suite) {
    if (!suites.contains(suite)) {
      throw new ServiceException(
          403,
          "suite-denied",
          "the policy does not allow the suite %s for %s: use %s"
              .formatted(Words.quoted(suite), name, String.join(" or ", suites)));
    }
  }

  public void requirePublisher(Caller caller) {
    if (!publishers.contains(caller)) {
      throw ServiceException.denied(
          "%s may not publish %s: add it to the product's 'publishers' in the policy"
              .formatted(caller.name(), name));
    }
  }
}
