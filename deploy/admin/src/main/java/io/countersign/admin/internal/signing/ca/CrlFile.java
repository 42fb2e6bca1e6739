package io.countersign.admin.internal.signing.ca;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.Revocation;
import io.countersign.client.ca.RevocationList;
import io.countersign.client.ca.RevocationReason;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.ca.internal.Searches;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The file in which a CRL is published. A CRL of the same key is replaced, never by an older one,
 * and the file keeps its encoding.
 *
 * @param published the key's CRL that the file holds now
 */
public record CrlFile(OutputFile file, Optional<RevocationList> published, boolean der) {
  private static final int SEQUENCE = 0x30;

  /**
   * Checks a destination without changing it.
   *
   * @param der true to write DER even if the file is not DER yet
   */
  public static CrlFile of(CertificateAuthority ca, OutputFile output, boolean der)
      throws IOException {
    Path path = Path.of(output.toString());
    boolean exists = output.isFile() && Files.exists(path);
    Optional<RevocationList> published = exists ? ca.readCrl(path) : Optional.empty();
    OutputFile file = published.isPresent() ? output.forced() : output;
    file.requireReplaceable(content -> false);
    boolean wasDer = file.content().filter(CrlFile::isDer).isPresent();
    if (published.isPresent() && !output.isForced()) {
      requireNothingElse(path);
    }
    return new CrlFile(file, published, der || wasDer);
  }

  public byte[] encode(RevocationList crl) {
    return der ? crl.encoded() : PkiFile.CRL.pem(crl.encoded());
  }

  /** Returns a line with a CRL's number, size and end. */
  public static String describe(RevocationList crl) {
    return "CRL %s, entries: %d, next update: %s"
        .formatted(
            crl.number(),
            crl.entries().size(),
            crl.nextUpdate().map(Instant::toString).orElse("none"));
  }

  /** Writes the ring's newest CRL of a key, and returns it. */
  public RevocationList fetch(CertificateAuthority ca, String key) throws InterruptedException {
    RevocationList crl =
        ca.newestCrl()
            .orElseThrow(() ->
                new AdminException(
                    Reason.LOCAL,
                    "the ring has no CRL of key " + key + ": sign one without --fetch"));
    if (published.filter(own -> own.number().compareTo(crl.number()) > 0).isPresent()) {
      throw new AdminException(
          Reason.INTEGRITY,
          "the coordinator's newest CRL has the number %s, and %s is newer: sign the next CRL from that file, without --fetch"
              .formatted(crl.number(), file));
    }
    if (published.isPresent() && losesRevocation(ca, published.get(), crl)) {
      throw new AdminException(
          Reason.INTEGRITY,
          "the coordinator's newest CRL disagrees with %s on a revocation, as after a restore: sign the next CRL from that file, without --fetch"
              .formatted(file));
    }
    file.write(Octets.of(encode(crl)));
    return crl;
  }

  /** Only the entries of expired certificates, and suspensions, may leave a CRL. */
  private static boolean losesRevocation(
      CertificateAuthority ca, RevocationList published, RevocationList next)
      throws InterruptedException {
    if (published.number().equals(next.number())) {
      return !List.copyOf(next.entries()).equals(List.copyOf(published.entries()));
    }
    Set<BigInteger> missing =
        published.entries().stream()
            .filter(entry -> entry.reason() != RevocationReason.CERTIFICATE_HOLD)
            .map(Revocation::serial)
            .filter(serial -> next.find(serial).isEmpty())
            .collect(Collectors.toCollection(HashSet::new));
    return !Searches.of(ca).inventory().expired(missing, next.thisUpdate()).containsAll(missing);
  }

  /** A CRL is a sequence of more than 127 bytes, and no text begins like that. */
  private static boolean isDer(Octets start) {
    byte[] bytes = start.toByteArray();
    return bytes.length > 1 && bytes[0] == SEQUENCE && bytes[1] < 0;
  }

  /** Servers often read the CRLs of a whole chain from one file. */
  private static void requireNothingElse(Path file) throws IOException {
    String text =
        new String(
            MarkedText.toUtf8(file.toString(), Files.readAllBytes(file)), StandardCharsets.UTF_8);
    if (text.indexOf("-----BEGIN") != text.lastIndexOf("-----BEGIN")
        || PkiFile.CRL.read(file).size() > 1) {
      throw new AdminException(
          Reason.LOCAL,
          file
              + " holds further CRLs or certificates, which would be lost: name a file for this"
              + " key's CRL alone, or use --force");
    }
  }
}
