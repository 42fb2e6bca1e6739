package io.countersign.admin.internal.signing.ca;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.Leftovers;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.ca.CaOperation;
import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.OcspResponse;
import io.countersign.client.ca.RevocationList;
import io.countersign.client.ca.internal.OcspStatus;
import io.countersign.client.internal.PendingFile;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A directory of a key's OCSP responses, each in a file named after its serial number.
 *
 * @param inputs the files that a response must not replace
 */
public record OcspFolder(CertificateAuthority ca, String key, Path directory, List<Path> inputs) {
  private static final int MAX_RESPONSE_BYTES = 64 * 1024;

  /** The running of one batch with the caller's signing options. */
  @FunctionalInterface
  public interface Signer {
    CaResult<List<OcspResponse>> run(
        CaOperation<List<OcspResponse>> batch,
        Optional<Path> pending,
        CaOperation.Sink<List<OcspResponse>> sink)
        throws IOException, InterruptedException;
  }

  /** A response that was written. */
  public record Written(BigInteger serial, boolean revoked) {}

  /** The responses written, and the result of the last batch. */
  public record Result(List<Written> written, CaResult<List<OcspResponse>> last) {}

  /** Returns the files without the directory, pending file and responses of an earlier run. */
  public static List<Path> inputsAmong(List<Path> files, Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return files;
    }
    Path own = directory.toRealPath();
    return Leftovers.without(
        files,
        file -> {
          Path entry = Leftovers.entry(file);
          return own.equals(entry.getParent())
              ? Leftovers.isPending(file) || read(file).filter(OcspStatus::isResponse).isPresent()
              : own.equals(entry);
        });
  }

  /** Returns the certificates that need a new response of this lifetime. */
  public List<X509Certificate> due(Duration lifetime) throws InterruptedException {
    return ca.ocspDue(this::present, lifetime.dividedBy(2));
  }

  /** Signs and writes responses in batches, until all are done or a batch is not signed. */
  public Result renew(List<X509Certificate> certificates, Duration lifetime, Signer signer)
      throws IOException, InterruptedException {
    Map<BigInteger, X509Certificate> due = new LinkedHashMap<>();
    certificates.forEach(certificate -> due.put(certificate.getSerialNumber(), certificate));
    requireNoneForgotten(due.keySet());
    Optional<Path> pending = Optional.of(directory.resolve(key + PendingFile.SUFFIX));
    List<Written> written = new ArrayList<>();
    CaResult<List<OcspResponse>> result;
    do {
      List<X509Certificate> batch =
          due.values().stream().limit(CertificateAuthority.MAX_OCSP_RESPONSES).toList();
      CaOperation<List<OcspResponse>> operation = ca.ocsp(batch, lifetime);
      Files.createDirectories(directory);
      batch.forEach(certificate -> target(certificate.getSerialNumber()));
      result = signer.run(operation, pending, responses -> write(responses, written));
      result.value().orElse(List.of()).forEach(response -> due.remove(response.serial()));
    } while (result.value().isPresent() && !due.isEmpty());
    return new Result(written, result);
  }

  private void write(List<OcspResponse> responses, List<Written> written)
      throws InterruptedException {
    for (OcspResponse response : responses) {
      target(response.serial()).write(response.encoded());
      written.add(new Written(response.serial(), response.revoked()));
    }
  }

  /** A database that lacks one revocation may lack others, so nothing is signed. */
  private void requireNoneForgotten(Set<BigInteger> due) throws InterruptedException {
    List<BigInteger> revoked =
        due.stream()
            .filter(serial ->
                present(serial)
                    .filter(response -> OcspStatus.isRevokedForGood(response.toByteArray()))
                    .isPresent())
            .toList();
    Optional<RevocationList> crl = revoked.isEmpty() ? Optional.empty() : ca.newestCrl();
    for (BigInteger serial : revoked) {
      if (crl.flatMap(list -> list.find(serial)).isEmpty()) {
        throw new AdminException(
            Reason.INTEGRITY,
            "%s says that the certificate is revoked, and the ring's newest CRL does not, as after a restore: run 'countersign ca crl --recover --key %s -o PUBLISHED_CRL', or revoke serial %s again"
                .formatted(file(serial), key, serial.toString(16)));
      }
    }
  }

  private Optional<Octets> present(BigInteger serial) {
    return read(file(serial)).map(Octets::of);
  }

  private static Optional<byte[]> read(Path file) {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file)) {
      return Optional.of(in.readNBytes(MAX_RESPONSE_BYTES));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private OutputFile target(BigInteger serial) {
    return OutputFile.of(
        OutputFile.derived(file(serial).toString()), OutputFile.Existing.REPLACE, inputs);
  }

  private Path file(BigInteger serial) {
    return directory.resolve(serial.toString(16) + ".der");
  }
}
