package io.countersign.admin.internal.signing.ca;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.SubjectKeyFile;
import io.countersign.client.ca.internal.Inventory;
import io.countersign.client.ca.internal.NameText;
import io.countersign.client.internal.ssh.SshFiles;
import io.countersign.protocol.internal.inventory.CertificateFacts;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.inventory.X509Facts;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** The certificates that a user describes by names, key ids and subjects' keys. */
public final class CertificateSearch {
  private static final String FINGERPRINT = "SHA256:";
  private static final int MOST_SHOWN = 50;

  /** No key has this hash. An empty set of serial numbers would match all certificates. */
  private static final Octets NO_KEY = Octets.of(new byte[32]);

  private final CertificateQuery query;
  private final List<String> accounts;

  /**
   * @param subjectKeys each a file or a fingerprint
   */
  public CertificateSearch(
      CertificateType type, List<String> names, List<String> keyIds, List<String> subjectKeys)
      throws IOException {
    if (type != CertificateType.SSH && !keyIds.isEmpty()) {
      throw new AdminException(Reason.LOCAL, "only OpenSSH certificates have a key id: add --ssh");
    }
    List<Octets> keys = new ArrayList<>();
    for (String key : subjectKeys) {
      keys.addAll(fingerprints(type, key));
    }
    this.query = CertificateQuery.all(type).withSubjects(names, keyIds, keys);
    this.accounts = List.of();
  }

  private CertificateSearch(CertificateQuery query, List<String> accounts) {
    this.query = query;
    this.accounts = List.copyOf(accounts);
  }

  /** Narrows the search to ACME accounts, which have these serial numbers. */
  public CertificateSearch ofAccounts(List<String> ids, Set<BigInteger> serials) {
    return new CertificateSearch(
        serials.isEmpty()
            ? query.withSubjects(query.names(), query.keyIds(), List.of(NO_KEY))
            : query.withSerials(serials),
        ids);
  }

  public CertificateQuery query() {
    return query;
  }

  /** Returns a text that is equal for equal searches. */
  public String identity() {
    return Stream.of(
            List.of(query.type().label()),
            query.names(),
            query.keyIds(),
            accounts,
            query.subjectKeys().stream().map(Octets::hex).toList())
        .map(values -> values.stream().sorted().distinct().toList())
        .toList()
        .toString();
  }

  /** Returns a subject's key as ssh-keygen prints its fingerprint, or for X.509 in hexadecimal. */
  public static String shown(CertificateType type, Octets fingerprint) {
    return type == CertificateType.SSH
        ? FINGERPRINT
            + Base64.getEncoder().withoutPadding().encodeToString(fingerprint.toByteArray())
        : fingerprint.hex();
  }

  /** Returns a serial number as the tools for its kind of certificate print it. */
  public static String shown(CertificateType type, BigInteger serial) {
    return serial.toString(type == CertificateType.SSH ? 10 : 16);
  }

  private static List<Octets> fingerprints(CertificateType type, String given) throws IOException {
    if (given.matches(FINGERPRINT + "[A-Za-z0-9+/]{43}=?")) {
      return List.of(Octets.of(Base64.getDecoder().decode(given.substring(FINGERPRINT.length()))));
    }
    if (given.matches("\\p{XDigit}{64}")) {
      return List.of(Octets.ofHex(given.toLowerCase(Locale.ROOT)));
    }
    if (given.startsWith(FINGERPRINT) || !Files.exists(Path.of(given))) {
      throw new AdminException(
          Reason.LOCAL,
          "'%s' is neither a file nor a whole fingerprint: give a file with the public key, or the subjectKey of 'ca list --format json'"
              .formatted(NameText.shown(given)));
    }
    if (type == CertificateType.X509) {
      return SubjectKeyFile.read(Path.of(given)).stream().map(X509Facts::fingerprint).toList();
    }
    return SshFiles.readAll(Path.of(given)).stream()
        .map(CertificateSearch::sshFingerprint)
        .toList();
  }

  private static Octets sshFingerprint(Octets key) {
    return SshCertificate.resembles(key.toByteArray())
        ? SshCertificate.read(key.asBuffer()).key().sha256()
        : key.sha256();
  }

  /**
   * Returns the serial numbers of the unexpired matches, and tells the listener what they are.
   *
   * @throws AdminException if there are none, or none for one of the values, which may be mistyped
   */
  public List<BigInteger> toRevoke(Inventory inventory, Instant now, Listener listener)
      throws InterruptedException {
    List<CertificateFacts> found =
        inventory.find(query.unexpiredAt(now)).stream().map(Inventory.Found::facts).toList();
    if (found.isEmpty()) {
      inventory.requirePurpose(query.type());
      throw new AdminException(
          Reason.LOCAL,
          "the ring has no unexpired certificate that matches, so nothing is revoked: see 'ca list%s'. One that it lacks can be revoked by its file or serial number"
              .formatted(query.type() == CertificateType.SSH ? " --ssh" : ""));
    }
    listener.progress("unexpired certificates found: " + found.size());
    found.stream().limit(MOST_SHOWN).map(this::line).forEach(listener::progress);
    if (found.size() > MOST_SHOWN) {
      listener.progress(
          "  and %d more, which 'ca list' shows".formatted(found.size() - MOST_SHOWN));
    }
    List<String> missed =
        Stream.of(
                unmatched(query.names(), found, CertificateFacts::hasName),
                unmatched(query.keyIds(), found, (one, id) -> one.keyId().orElse("").equals(id)),
                unmatched(query.subjectKeys(), found, (one, key) -> one.subjectKey().equals(key))
                    .map(key -> shown(query.type(), key)))
            .flatMap(values -> values)
            .map(value -> "'" + NameText.shown(value) + "'")
            .toList();
    if (!missed.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "none of them has %s, so nothing is revoked: correct that, or leave it out"
              .formatted(String.join(" or ", missed)));
    }
    return found.stream().map(CertificateFacts::serial).toList();
  }

  private static <T> Stream<T> unmatched(
      List<T> values, List<CertificateFacts> found, BiPredicate<CertificateFacts, T> has) {
    return values.stream().filter(value -> found.stream().noneMatch(one -> has.test(one, value)));
  }

  private String line(CertificateFacts one) {
    return "  serial %s, until %s: %s"
        .formatted(
            shown(query.type(), one.serial()),
            SshCertificate.time(one.notAfter()),
            NameText.shown(
                String.join(", ", one.names())
                    + one.keyId().map(id -> " (key id " + id + ")").orElse("")));
  }
}
