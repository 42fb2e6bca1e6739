package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.client.ca.internal.DeviceCrls;
import io.countersign.client.ca.internal.Drafts;
import io.countersign.client.ca.internal.Inventory;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.ca.internal.Searches;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A certification authority on one key of a ring. The ring keeps its chain, the certificates that
 * it issued and its newest CRL, so any requester of the key can act as the CA. All that is fetched
 * is verified with the key.
 *
 * <pre>{@code
 * try (CertificateAuthority ca = CertificateAuthority.open(Path.of("client.conf"), "ca")) {
 *   CertificateRequest request = CertificateRequest.read(Path.of("www.csr"));
 *   CaResult<List<X509Certificate>> result =
 *       ca.issue(request, CertificateOptions.of(Profile.SERVER))
 *           .pendingFile(Path.of("www.pending"))
 *           .run(Duration.ofMinutes(1));
 *   result.value().ifPresent(chain -> System.out.println(chain.get(0)));
 * }
 * }</pre>
 *
 * <p>Bad input is an {@link IllegalArgumentException} that says why. Calls throw {@link
 * ClientException} if no coordinator is reachable or the ring rejects them, with the code {@code
 * bad-signature} if an answer does not verify.
 */
public final class CertificateAuthority implements AutoCloseable {
  static {
    Searches.ACCESS.set(ca -> ca.new OwnSearches());
    Drafts.ACCESS.set(new OwnDrafts());
  }

  /** The most certificates in one call of {@link #ocsp}, which is the size of a batch. */
  public static final int MAX_OCSP_RESPONSES = 1000;

  private static final int SERIAL_BITS = 126;
  private static final Duration IMPORT_WAIT = Duration.ofMinutes(1);
  private static final int CONFLICT = 409;

  private final CaRing ring;
  private final SigningKey ringKey;
  private final CaKey key;
  private final CaDatabase database;
  private final Clock clock;
  private final Random random;
  private final Runnable disconnect;

  CertificateAuthority(CaRing ring, String name, Clock clock, Random random, Runnable disconnect) {
    this.ring = ring;
    this.ringKey = find(ring, name);
    this.key = new CaKey(name, ringKey.publicKey());
    this.database = new CaDatabase(ring, key);
    this.clock = clock;
    this.random = random;
    this.disconnect = disconnect;
  }

  /**
   * Loads a requester's {@code client.conf} and the ring's present configuration.
   *
   * @param key the name of the CA's key
   * @throws IOException naming the file that cannot be used, and why
   */
  public static CertificateAuthority open(Path clientConf, String key)
      throws IOException, InterruptedException {
    return open(RingAccess.open(clientConf), key);
  }

  /** Takes over the access, and closes it on failure. */
  static CertificateAuthority open(RingAccess access, String key)
      throws IOException, InterruptedException {
    try {
      access.refresh();
      return new CertificateAuthority(
          new RemoteRing(access), key, Clock.systemUTC(), new SecureRandom(), access::close);
    } catch (IOException | InterruptedException | RuntimeException e) {
      access.close();
      throw e;
    }
  }

  /** Reads the certificates in a PEM, DER or PKCS#7 file, in order. */
  public static List<X509Certificate> readCertificates(Path file) throws IOException {
    List<byte[]> encoded = PkiFile.CERTIFICATE.read(file);
    try {
      return encoded.stream().map(Der::foreignCertificate).toList();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Makes the key a root CA with a self-signed certificate. It fails if the key is a CA already.
   *
   * @param subject such as {@code CN=Example Root,O=Example,C=DE} (RFC 4514)
   * @param pathLength how many levels of CAs may follow; any number if empty
   */
  public CaOperation<X509Certificate> init(
      String subject, Duration lifetime, OptionalInt pathLength) {
    return operation(
        "x509",
        new RootPlan(
            ring,
            database,
            Optional.of(Names.subject(subject)),
            lifetime,
            pathLength,
            serial(),
            clock));
  }

  /**
   * Gives a CA a new certificate with the same name and key. What it has issued stays valid. For a
   * subordinate, its parent must be a key of this ring. That signs, for at most as long as its own
   * chain and limits allow, and the extensions stay.
   *
   * @param pathLength unchanged if empty
   */
  public CaOperation<X509Certificate> renew(Duration lifetime, OptionalInt pathLength) {
    return operation(
        "x509",
        new RootPlan(ring, database, Optional.empty(), lifetime, pathLength, serial(), clock));
  }

  /** Makes a PKCS#10 request in DER for this key, for another CA to certify. */
  public CaOperation<Octets> certificateRequest(String subject) {
    String purpose = ringKey.purposeFor("csr");
    boolean ca = ringKey.purposes().contains("x509");
    return operation(purpose, new RequestPlan(key, Names.subject(subject), purpose, ca));
  }

  /**
   * Stores the key's CA certificate and those of its issuers, which may come in any order, once the
   * key's approvers have approved them. The result is the chain in order. A request that waits is
   * kept in the requester's directory, so the same import resumes it.
   *
   * @param rename true to allow a name other than that of the present certificate. Certificates
   *     that were issued under the old name can then no longer be revoked
   */
  public CaOperation<List<X509Certificate>> chainImport(
      List<X509Certificate> certificates, boolean rename) {
    requirePurpose("x509");
    Issuer next =
        Issuer.imported(key, certificates, ringKey.purposes().contains("crl"), clock.instant());
    if (next.notAfter().isBefore(clock.instant())) {
      throw new IllegalArgumentException(
          "the chain expired at " + next.notAfter() + ": ask the parent for a new one");
    }
    ImportPlan plan = new ImportPlan(ring, database, next, rename, clock);
    CaOperation<List<X509Certificate>> operation = new CaOperation<>(ring, key, plan);
    ring.directory()
        .map(own -> own.resolve("import-" + plan.digest() + PendingFile.SUFFIX))
        .ifPresent(operation::pendingFile);
    return operation;
  }

  /**
   * Runs {@link #chainImport} for up to a minute, which suits a key that machines approve.
   *
   * @throws ClientException with the code {@code not-signed} if it is refused or still waits
   */
  public List<X509Certificate> importChain(List<X509Certificate> certificates, boolean rename)
      throws InterruptedException {
    CaResult<List<X509Certificate>> result;
    try {
      result = chainImport(certificates, rename).run(IMPORT_WAIT);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot keep the request of the import", e);
    }
    if (result.value().isPresent()) {
      return result.value().get();
    }
    RequestStatus status = result.status().orElseThrow();
    throw new ClientException(
        "not-signed",
        CONFLICT,
        status.hasEnded()
            ? "request %s is %s: %s".formatted(status.id(), status.state(), status.reason())
            : "request %s waits for the approvers of key %s: repeat the import once they have decided"
                .formatted(status.id(), key.name()));
  }

  /**
   * Returns the key's CA certificate, followed by those of its issuers. It fails with the code
   * {@code bad-signature} if the chain has changed without an approval since this requester last
   * saw it.
   */
  public List<X509Certificate> chain() throws InterruptedException {
    return database.issuer().chain();
  }

  /**
   * Returns a chain that an import replaced. Only the coordinator vouches for it.
   *
   * @param back 1 for the last replaced, 2 for the one before it, and so on
   * @throws IllegalArgumentException if the coordinator keeps no such chain
   */
  public List<X509Certificate> formerChain(int back) throws InterruptedException {
    Optional<Issuer> former = back < 1 ? Optional.empty() : database.formerIssuer(back);
    return former
        .orElseThrow(() ->
            new IllegalArgumentException(
                "key %s has no former chain %d: they count from 1, once an import has replaced one"
                    .formatted(key.name(), back)))
        .chain();
  }

  /** Returns a request, still without names, for another key of this ring. */
  public CertificateRequest requestFor(String otherKey) {
    return CertificateRequest.of(find(ring, otherKey).publicKey());
  }

  /**
   * Issues a certificate. The result is that certificate, followed by this CA's chain. An
   * intermediate for a key of this ring becomes that key's chain, if it has none.
   */
  public CaOperation<List<X509Certificate>> issue(
      CertificateRequest request, CertificateOptions options) {
    return issue(request, CertificateProfile.of(options));
  }

  /** Issues a certificate under a named profile; see the other overload. */
  public CaOperation<List<X509Certificate>> issue(
      CertificateRequest request, CertificateProfile profile) {
    return operation("x509", new IssuePlan(ring, database, request, profile, serial(), clock));
  }

  /** See {@link Drafts#hierarchy}. */
  CaOperation<List<X509Certificate>> hierarchy(
      String subject, String otherKey, String otherSubject) {
    return operation(
        "x509",
        new HierarchyPlan(
            new RootPlan(
                ring,
                database,
                Optional.of(Names.subject(subject)),
                HierarchyPlan.ROOT_LIFETIME,
                OptionalInt.empty(),
                serial(),
                clock),
            new IssuePlan(
                ring,
                database,
                requestFor(otherKey).withSubject(otherSubject),
                CertificateProfile.of(CertificateOptions.of(Profile.INTERMEDIATE)),
                serial(),
                clock),
            new CaDatabase(ring, new CaKey(otherKey, find(ring, otherKey).publicKey()))));
  }

  /** Returns true if this CA's key signed the certificate. */
  public boolean hasIssued(X509Certificate certificate) {
    return key.signed(Der.of(certificate));
  }

  /**
   * Revokes certificates by signing the next CRL. The result is the newest CRL. If that has them
   * all already, nothing is signed. A second revocation changes an entry only from a hold, or to a
   * compromise.
   *
   * @param serials further certificates, by serial number
   */
  public CaOperation<RevocationList> revoke(
      Collection<X509Certificate> certificates,
      Collection<BigInteger> serials,
      RevocationReason reason,
      CrlOptions options) {
    Set<BigInteger> proven = new HashSet<>();
    for (X509Certificate certificate : certificates) {
      requireIssued(certificate);
      proven.add(certificate.getSerialNumber());
    }
    SortedSet<BigInteger> all = new TreeSet<>(serials);
    all.addAll(proven);
    if (all.isEmpty()) {
      throw new IllegalArgumentException("name a certificate or a serial number to revoke");
    }
    return crl(all, proven, reason, options, /* recovering= */ false);
  }

  /** Signs the next CRL, with the same entries and new dates. */
  public CaOperation<RevocationList> crl(CrlOptions options) {
    return crl(
        new TreeSet<>(), Set.of(), RevocationReason.UNSPECIFIED, options, /* recovering= */ false);
  }

  /**
   * Signs the next CRL after the ring's database has lost CRLs, as in a restore. It also has the
   * revocations that the devices know, and a number above theirs. Their answers are not signed, so
   * approvers should check the new entries, which the progress messages name.
   */
  public CaOperation<RevocationList> recoverCrl(CrlOptions options) {
    return crl(
        new TreeSet<>(), Set.of(), RevocationReason.UNSPECIFIED, options, /* recovering= */ true);
  }

  private CaOperation<RevocationList> crl(
      SortedSet<BigInteger> serials,
      Set<BigInteger> proven,
      RevocationReason reason,
      CrlOptions options,
      boolean recovering) {
    return operation("crl", crlPlan(serials, proven, reason, options, recovering));
  }

  private CrlPlan crlPlan(
      SortedSet<BigInteger> serials,
      Set<BigInteger> proven,
      RevocationReason reason,
      CrlOptions options,
      boolean recovering) {
    if (options.published().isPresent() && !key.signed(options.published().get().encoded())) {
      throw new IllegalArgumentException("the published CRL is not one of key " + key.name());
    }
    return new CrlPlan(ring, database, serials, proven, reason, options, recovering, clock);
  }

  /** Returns the newest CRL that the ring keeps, if there is one. */
  public Optional<RevocationList> newestCrl() throws InterruptedException {
    return database.newestCrl();
  }

  /** Reads a PEM or DER file. The result is empty unless it is a CRL that this key signed. */
  public Optional<RevocationList> readCrl(Path file) throws IOException {
    try {
      return RevocationList.verified(key, PkiFile.CRL.read(file).get(0));
    } catch (IllegalArgumentException notACrl) {
      return Optional.empty();
    }
  }

  /** Returns the certificate with this serial number, if the ring keeps one. */
  public Optional<X509Certificate> certificate(BigInteger serial) throws InterruptedException {
    return database.certificate(serial);
  }

  /** Passes each certificate that the key signed to the action. They are fetched page by page. */
  public void list(Consumer<IssuedCertificate> action) throws InterruptedException {
    list(CertificateQuery.all(CertificateType.X509), action);
  }

  /** As {@link #list}, without the expired ones. Their number does not affect its cost. */
  public void listUnexpired(Consumer<IssuedCertificate> action) throws InterruptedException {
    list(CertificateQuery.all(CertificateType.X509).unexpiredAt(clock.instant()), action);
  }

  private void list(CertificateQuery query, Consumer<IssuedCertificate> action)
      throws InterruptedException {
    requirePurpose("x509");
    Optional<RevocationList> crl = database.newestCrl();
    Inventory inventory = database.inventory();
    inventory.forEach(
        query,
        found ->
            action.accept(
                new IssuedCertificate(
                    inventory.x509(found),
                    crl.flatMap(list -> list.find(found.facts().serial())))));
  }

  private final class OwnSearches implements Searches {
    @Override
    public Optional<DeviceCrls> compared() throws InterruptedException {
      return database.compared();
    }

    @Override
    public List<String> chainWarnings(List<X509Certificate> chain) {
      return database.chain().warning(chain).stream().toList();
    }

    @Override
    public Inventory inventory() {
      return database.inventory();
    }

    @Override
    public CaOperation<RevocationList> revokeFound(
        String search,
        Collection<BigInteger> serials,
        RevocationReason reason,
        CrlOptions options) {
      if (serials.isEmpty()) {
        throw new IllegalArgumentException("the search has found nothing to revoke");
      }
      SortedSet<BigInteger> all = new TreeSet<>(serials);
      return operation(
          "crl", crlPlan(all, all, reason, options, /* recovering= */ false).foundBy(search));
    }
  }

  /**
   * Signs an OCSP response for each certificate, as one batch if there are several. A request that
   * is resumed from a pending file keeps the certificates that it was made for.
   *
   * @param certificates at most {@link #MAX_OCSP_RESPONSES}, none expired
   * @param lifetime the time from each response's this-update to its next update
   */
  public CaOperation<List<OcspResponse>> ocsp(
      List<X509Certificate> certificates, Duration lifetime) {
    Certificates.requireLifetime(lifetime);
    if (certificates.size() > MAX_OCSP_RESPONSES) {
      throw new IllegalArgumentException(
          "one batch has at most " + MAX_OCSP_RESPONSES + " responses");
    }
    certificates.forEach(this::requireIssued);
    return operation(
        "ocsp", new OcspPlan(ring, database, List.copyOf(certificates), lifetime, clock));
  }

  /**
   * Returns the unexpired certificates, other than the CA's own, that need a new OCSP response.
   *
   * @param responses returns the present response for a serial number, if there is one
   * @param margin a response that has the right status is kept if it lasts at least this long
   */
  public List<X509Certificate> ocspDue(
      Function<BigInteger, Optional<Octets>> responses, Duration margin)
      throws InterruptedException {
    Issuer issuer = database.issuer();
    Instant now = clock.instant();
    List<X509Certificate> due = new ArrayList<>();
    listUnexpired(issued -> {
      X509Certificate certificate = issued.certificate();
      BigInteger serial = certificate.getSerialNumber();
      if (!key.isSubjectOf(certificate)
          && certificate.getNotAfter().toInstant().isAfter(now)
          && responses
              .apply(serial)
              .flatMap(response -> OcspResponses.verified(key, response.toByteArray()))
              .filter(data ->
                  OcspResponses.isCurrent(
                      issuer, data, serial, issued.revocation(), now.plus(margin)))
              .isEmpty()) {
        due.add(certificate);
      }
    });
    return due;
  }

  /** Erases the requester's identity key from memory. */
  @Override
  public void close() {
    disconnect.run();
  }

  private <T> CaOperation<T> operation(String purpose, Plan<T> plan) {
    requirePurpose(purpose);
    return new CaOperation<>(ring, key, plan);
  }

  private void requirePurpose(String purpose) {
    if (!ringKey.purposes().contains(purpose)) {
      throw new IllegalArgumentException(
          "key %s does not have the purpose %s, only %s: name a CA key, or see 'countersign key purposes'"
              .formatted(key.name(), purpose, String.join(", ", ringKey.purposes())));
    }
  }

  private void requireIssued(X509Certificate certificate) {
    if (!hasIssued(certificate)) {
      throw new IllegalArgumentException(
          "the certificate of '%s' was not issued by key %s: it names the issuer '%s'. Use that CA's key"
              .formatted(
                  Name.printable(Issuer.subject(certificate)),
                  key.name(),
                  Name.printable(certificate.getIssuerX500Principal().getName())));
    }
  }

  /** Returns a positive number of 16 octets. */
  private BigInteger serial() {
    return new BigInteger(SERIAL_BITS, random).setBit(SERIAL_BITS);
  }

  private static SigningKey find(CaRing ring, String name) {
    List<SigningKey> keys = ring.keys();
    return keys.stream()
        .filter(one -> one.name().equals(name))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the ring has no key '%s'; it has %s"
                    .formatted(
                        Name.printable(name), keys.stream().map(SigningKey::name).toList())));
  }
}
