package io.countersign.client.ca;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The CA's choices for a certificate. Start with {@link #of}.
 *
 * @param lifetime if empty, the profile's default, shortened to what the issuer's chain allows
 * @param pathLength for an intermediate: how many more CAs may follow it; 0 if empty
 * @param permittedDomains for an intermediate: if any, it may certify only DNS names in them.
 *     Further entries such as {@code IP:10.0.0.0/8} or {@code IP:none} limit its IP addresses
 * @param crlUrls where the issuer's CRL is published
 * @param ocspUrls where the issuer's OCSP responses are served
 * @param issuerUrls where the issuer's certificate is published
 */
public record CertificateOptions(
    Profile profile,
    Optional<Duration> lifetime,
    OptionalInt pathLength,
    List<String> permittedDomains,
    List<String> crlUrls,
    List<String> ocspUrls,
    List<String> issuerUrls) {

  public CertificateOptions {
    permittedDomains = List.copyOf(permittedDomains);
    crlUrls = List.copyOf(crlUrls);
    ocspUrls = List.copyOf(ocspUrls);
    issuerUrls = List.copyOf(issuerUrls);
    if (profile != Profile.INTERMEDIATE
        && (pathLength.isPresent() || !permittedDomains.isEmpty())) {
      throw new IllegalArgumentException(
          "a path length and permitted domains apply only to the profile intermediate");
    }
  }

  public static CertificateOptions of(Profile profile) {
    return new CertificateOptions(
        profile, Optional.empty(), OptionalInt.empty(), List.of(), List.of(), List.of(), List.of());
  }

  public CertificateOptions withLifetime(Duration value) {
    return new CertificateOptions(
        profile, Optional.of(value), pathLength, permittedDomains, crlUrls, ocspUrls, issuerUrls);
  }

  public CertificateOptions withPathLength(int value) {
    return new CertificateOptions(
        profile, lifetime, OptionalInt.of(value), permittedDomains, crlUrls, ocspUrls, issuerUrls);
  }

  public CertificateOptions withPermittedDomains(List<String> value) {
    return new CertificateOptions(
        profile, lifetime, pathLength, value, crlUrls, ocspUrls, issuerUrls);
  }

  public CertificateOptions withUrls(List<String> crl, List<String> ocsp, List<String> issuer) {
    return new CertificateOptions(
        profile, lifetime, pathLength, permittedDomains, crl, ocsp, issuer);
  }
}
