package io.countersign.client.ca;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.text.Printable;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.pkcs.CertificationRequestInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AccessDescription;
import org.bouncycastle.asn1.x509.AuthorityInformationAccess;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.util.IPAddress;

/** Encodes the signed part of certificates and certificate requests (RFC 5280, RFC 2986). */
final class Certificates {
  /** Validity begins this much early, for verifiers whose clocks are behind. */
  static final Duration BACKDATING = Duration.ofMinutes(5);

  private static final Duration MIN_LIFETIME = Duration.ofHours(1);
  private static final Duration MAX_LIFETIME = Duration.ofDays(36525);

  /** Both ends are part of the period (RFC 5280, section 4.1.2.5). */
  private record Validity(Instant notBefore, Instant notAfter) {
    static Validity of(Instant notBefore, Duration lifetime) {
      requireLifetime(lifetime);
      return new Validity(notBefore, notBefore.plus(lifetime).minusSeconds(1));
    }
  }

  private Certificates() {}

  static void requireLifetime(Duration lifetime) {
    require(
        lifetime.compareTo(MIN_LIFETIME) >= 0 && lifetime.compareTo(MAX_LIFETIME) <= 0,
        "the lifetime must be between 1 hour and 100 years");
  }

  static Instant backdated(Instant now) {
    return now.minus(BACKDATING).truncatedTo(ChronoUnit.SECONDS);
  }

  static byte[] root(
      CaKey key,
      X500Name subject,
      Duration lifetime,
      OptionalInt pathLength,
      BigInteger serial,
      Instant now) {
    requireNamed(subject);
    List<Extension> extensions = caExtensions(pathLength);
    extensions.add(subjectKeyIdentifier(key.info()));
    return encode(
        key,
        subject,
        subject,
        key.info(),
        serial,
        Validity.of(backdated(now), lifetime),
        extensions);
  }

  /**
   * @param ca true to ask for the extensions of a CA, which some parents copy
   */
  static byte[] request(CaKey key, X500Name subject, boolean ca) {
    requireNamed(subject);
    DERSet attributes = new DERSet();
    if (ca) {
      Extensions wanted =
          new Extensions(caExtensions(OptionalInt.empty()).toArray(Extension[]::new));
      attributes =
          new DERSet(
              new Attribute(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, new DERSet(wanted)));
    }
    return Der.of(new CertificationRequestInfo(subject, key.info(), attributes));
  }

  /**
   * @param inherited the name constraints of an intermediate whose options have none
   * @param early how long before now its validity begins
   */
  static byte[] issued(
      Issuer issuer,
      Optional<NameConstraints> inherited,
      CertificateRequest request,
      CertificateProfile profile,
      BigInteger serial,
      Duration early,
      Instant now) {
    CertificateOptions options = profile.options();
    X500Name subject = request.subjectName();
    Names.requireWellFormed(subject);
    require(
        !request.key().equals(issuer.key().info()),
        "the subject's key is the CA's own: certify another key, or renew a root with 'ca init"
            + " --renew'");
    require(!subject.equals(issuer.name()), "the subject has the CA's own name: give it another");
    List<Extension> extensions =
        options.profile() == Profile.INTERMEDIATE
            ? intermediate(issuer, inherited, options)
            : leaf(request, profile.usages());
    profile.usages().requireAllowedBy(issuer);
    profile
        .usages()
        .extendedKeyUsage(options.profile() == Profile.INTERMEDIATE)
        .ifPresent(extensions::add);
    profile.policies().extension().ifPresent(extensions::add);
    List<GeneralName> names = names(request, options.profile());
    names.forEach(name -> issuer.requirePermitted(name, Names.text(name)));
    issuer.requirePermittedInside(subject, names);
    if (subject.size() > 0) {
      issuer.requirePermitted(new GeneralName(subject), "the subject " + request.subject());
    }
    if (!names.isEmpty()) {
      GeneralNames all = new GeneralNames(names.toArray(GeneralName[]::new));
      extensions.add(Der.extension(Extension.subjectAlternativeName, subject.size() == 0, all));
    }
    extensions.add(subjectKeyIdentifier(request.key()));
    extensions.add(issuer.authorityKeyIdentifier());
    extensions.addAll(locations(options));
    return encode(
        issuer.key(),
        issuer.name(),
        subject,
        request.key(),
        serial,
        validity(issuer, options.lifetime(), options.profile().defaultLifetime(), early, now),
        extensions);
  }

  /** Returns how long before now a certificate starts. Half of a limit is left for the approval. */
  static Duration early(AccessPolicy.Limits limits) {
    return Bound.MAX_BACKDATING
        .in(limits)
        .map(most -> Duration.ofSeconds(most).dividedBy(2))
        .filter(half -> half.compareTo(BACKDATING) < 0)
        .orElse(BACKDATING);
  }

  /**
   * Repeats a subordinate's certificate with new dates, which end with its issuer's at the latest.
   */
  static byte[] renewed(
      Issuer issuer,
      X509Certificate present,
      Duration lifetime,
      BigInteger serial,
      Duration early,
      Instant now) {
    TBSCertificate old = Der.structure(present).getTBSCertificate();
    List<Extension> extensions = new ArrayList<>();
    for (ASN1ObjectIdentifier id : old.getExtensions().getExtensionOIDs()) {
      extensions.add(
          id.equals(Extension.authorityKeyIdentifier)
              ? issuer.authorityKeyIdentifier()
              : old.getExtensions().getExtension(id));
    }
    return encode(
        issuer.key(),
        issuer.name(),
        old.getSubject(),
        old.getSubjectPublicKeyInfo(),
        serial,
        validity(issuer, Optional.empty(), lifetime, early, now),
        extensions);
  }

  /**
   * @param exact a lifetime that must fit into the issuer's
   * @param otherwise one that is shortened if it does not
   */
  private static Validity validity(
      Issuer issuer, Optional<Duration> exact, Duration otherwise, Duration early, Instant now) {
    Instant start = issuer.notBefore();
    Instant end = issuer.notAfter();
    require(
        end.isAfter(now) && !start.isAfter(now.plus(BACKDATING)),
        "the CA's chain is valid only from %s to %s: renew it, or check this machine's clock"
            .formatted(start, end));
    Instant earliest = now.minus(early).truncatedTo(ChronoUnit.SECONDS);
    Validity wanted =
        Validity.of(start.isAfter(earliest) ? start : earliest, exact.orElse(otherwise));
    if (!wanted.notAfter().isAfter(end)) {
      return wanted;
    }
    require(
        exact.isEmpty(),
        "the certificate would outlive the CA's chain, which ends at %s: ask for at most %d days"
            .formatted(end, Duration.between(wanted.notBefore(), end).toDays()));
    return new Validity(wanted.notBefore(), end);
  }

  private static List<Extension> leaf(CertificateRequest request, Usages usages) {
    return new ArrayList<>(
        List.of(
            Der.extension(Extension.basicConstraints, true, new BasicConstraints(false)),
            usages.keyUsage(request.key())));
  }

  private static List<Extension> intermediate(
      Issuer issuer, Optional<NameConstraints> inherited, CertificateOptions options) {
    int pathLength = options.pathLength().orElse(0);
    require(
        issuer.pathLength() > 0,
        "the path length of this CA allows no CA below it: have its parent issue the intermediate");
    require(
        pathLength < issuer.pathLength(),
        "the CA's chain allows a path length of at most " + (issuer.pathLength() - 1));
    List<Extension> extensions = caExtensions(OptionalInt.of(pathLength));
    if (options.permittedDomains().isEmpty()) {
      inherited.ifPresent(constraints ->
          extensions.add(Der.extension(Extension.nameConstraints, true, constraints)));
    } else {
      NameConstraints own = PermittedNames.of(options.permittedDomains()).constraints();
      extensions.add(Der.extension(Extension.nameConstraints, true, own));
    }
    return extensions;
  }

  private static List<Extension> caExtensions(OptionalInt pathLength) {
    require(pathLength.orElse(0) >= 0, "a path length is 0 or more");
    BasicConstraints constraints =
        pathLength.isPresent()
            ? new BasicConstraints(pathLength.getAsInt())
            : new BasicConstraints(true);
    // A CA needs digitalSignature for its OCSP responses.
    int usage = KeyUsage.digitalSignature | KeyUsage.keyCertSign | KeyUsage.cRLSign;
    return new ArrayList<>(
        List.of(
            Der.extension(Extension.basicConstraints, true, constraints),
            Der.extension(Extension.keyUsage, true, new KeyUsage(usage))));
  }

  private static List<GeneralName> names(CertificateRequest request, Profile profile) {
    List<String> texts = request.names();
    if (profile == Profile.SERVER && texts.isEmpty()) {
      // TLS clients ignore the common name.
      texts =
          Names.commonNames(request.subjectName()).stream()
              .filter(name -> IPAddress.isValid(name) || Names.isDnsName(name))
              .map(name -> (IPAddress.isValid(name) ? "IP:" : "DNS:") + name)
              .toList();
    }
    List<GeneralName> names = texts.stream().map(Names::alternative).distinct().toList();
    if (profile == Profile.SERVER) {
      require(
          names.stream()
              .anyMatch(name ->
                  name.getTagNo() == GeneralName.dNSName
                      || name.getTagNo() == GeneralName.iPAddress),
          "a server certificate needs a DNS name or an IP address: add one, such as"
              + " DNS:www.example.com");
    } else if (profile != Profile.CLIENT || names.isEmpty()) {
      requireNamed(request.subjectName());
    }
    return names;
  }

  private static List<Extension> locations(CertificateOptions options) {
    List<Extension> extensions = new ArrayList<>();
    if (!options.crlUrls().isEmpty()) {
      GeneralNames urls =
          new GeneralNames(
              options.crlUrls().stream().map(Certificates::location).toArray(GeneralName[]::new));
      DistributionPoint[] points = {
        new DistributionPoint(new DistributionPointName(urls), null, null)
      };
      extensions.add(
          Der.extension(Extension.cRLDistributionPoints, false, new CRLDistPoint(points)));
    }
    List<AccessDescription> access = new ArrayList<>();
    for (String url : options.ocspUrls()) {
      access.add(new AccessDescription(AccessDescription.id_ad_ocsp, location(url)));
    }
    for (String url : options.issuerUrls()) {
      access.add(new AccessDescription(AccessDescription.id_ad_caIssuers, location(url)));
    }
    if (!access.isEmpty()) {
      extensions.add(
          Der.extension(
              Extension.authorityInfoAccess,
              false,
              new AuthorityInformationAccess(access.toArray(AccessDescription[]::new))));
    }
    return extensions;
  }

  /** As URIs, pki.example.com:80/ca.crl and a list with commas are valid, but lead nowhere. */
  static GeneralName location(String url) {
    GeneralName name = Names.uri(url);
    require(
        url.matches("[^:]+://.+") && !url.matches(".*[,;][a-zA-Z]+://.*"),
        "'%s' is not one URL, such as http://pki.example.com/ca.crl: give each by itself, with its scheme"
            .formatted(Name.printable(url)));
    return name;
  }

  private static Extension subjectKeyIdentifier(SubjectPublicKeyInfo key) {
    return Der.extension(
        Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(CaKey.identifier(key)));
  }

  private static byte[] encode(
      CaKey signer,
      X500Name issuer,
      X500Name subject,
      SubjectPublicKeyInfo key,
      BigInteger serial,
      Validity validity,
      List<Extension> extensions) {
    V3TBSCertificateGenerator certificate = new V3TBSCertificateGenerator();
    certificate.setSerialNumber(new ASN1Integer(serial));
    certificate.setSignature(signer.algorithmId());
    certificate.setIssuer(issuer);
    certificate.setStartDate(Der.time(validity.notBefore()));
    certificate.setEndDate(Der.time(validity.notAfter()));
    certificate.setSubject(subject);
    certificate.setSubjectPublicKeyInfo(key);
    certificate.setExtensions(new Extensions(extensions.toArray(Extension[]::new)));
    byte[] content = Der.of(certificate.generateTBSCertificate());
    preview(content);
    return content;
  }

  /** Reads a certificate as it will be read once it is signed, before anybody approves it. */
  static X509Certificate preview(byte[] content) {
    try {
      boolean edwards = TBSCertificate.getInstance(content).getSignature().equals(Der.ED25519);
      return Der.certificate(
          Der.signed(content, new byte[edwards ? Ed25519Keys.SIGNATURE_BYTES : 1]));
    } catch (IllegalArgumentException e) {
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      throw new IllegalArgumentException(
          "Java could not read this certificate (%s): correct the subject or the names"
              .formatted(Printable.cause(cause)),
          e);
    }
  }

  private static void requireNamed(X500Name subject) {
    require(subject.size() > 0, "the subject is empty: give one, such as 'CN=Example,O=Example'");
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }
}
