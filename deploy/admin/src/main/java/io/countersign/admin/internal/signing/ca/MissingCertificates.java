package io.countersign.admin.internal.signing.ca;

import io.countersign.admin.AdminException;
import io.countersign.client.ca.internal.Inventory;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.deploy.audit.LogFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.inventory.FinishedSshCertificate;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.log.LogArchive;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.LogVerification;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the certificates that devices helped to sign, and that the CA database lacks. A device's
 * audit log has each request, with the digest of the certificate, also where no copy exists.
 */
public final class MissingCertificates {
  private static final Set<String> SHARE_USED = Set.of("release", "hop-start");
  private static final int LONGEST_LINE = 1000;

  /**
   * One request. The log cannot tell whether its signature was completed.
   *
   * @param digest of the certificate's signed part
   */
  public record Missing(String request, String time, String requester, String name, String digest) {
    public String line() {
      return SafeText.line(
          "%s  %s  %s, asked by %s".formatted(request, time, name, requester), LONGEST_LINE);
    }
  }

  private final Ring ring;
  private final String key;
  private final CertificateType type;
  private final Map<Octets, Missing> signed = new LinkedHashMap<>();
  private final Set<String> hashes = new HashSet<>();
  private final Set<String> devices = new HashSet<>();

  public MissingCertificates(Ring ring, String key, CertificateType type) {
    this.ring = ring;
    this.key = key;
    this.type = type;
  }

  /** Verifies and reads a device's log with its archive, given its directory or the node's. */
  public void read(Path given) throws IOException {
    Path folder = LogFolder.of(given).path();
    Ring.Party device =
        LogVerification.claimed(folder).stream()
            .flatMap(owner ->
                ring.history(owner.name()).stream()
                    .filter(one -> one.serial().equals(owner.serial())))
            .filter(one -> one.role() == Role.DEVICE)
            .findFirst()
            .orElseThrow(() ->
                new AdminException(
                    AdminException.Reason.LOCAL,
                    given
                        + " has no log of a device of this ring: name a copy of a device's directory 'log'"));
    LogVerification.Result result =
        LogArchive.verifyWhole(
            folder,
            List.of(),
            new NodeIdentity(device.name(), device.serial()),
            device::verify,
            new Reader());
    if (result instanceof LogVerification.Damaged damaged) {
      throw new AdminException(
          AdminException.Reason.LOCAL,
          "the log of %s is incomplete or damaged (%s): put its archived files back into log/archive, and check it with 'countersign audit verify'"
              .formatted(device.name(), damaged.reason()));
    }
    devices.add(device.name());
  }

  /** Names the devices whose logs were not read, if they can sign without the others. */
  public Optional<String> warning() {
    List<String> unread =
        ring.parties().stream()
            .filter(one -> one.role() == Role.DEVICE)
            .map(Ring.Party::name)
            .filter(name -> !devices.contains(name))
            .toList();
    return unread.size() < ring.key(key).orElseThrow().record().threshold()
        ? Optional.empty()
        : Optional.of(
            "more may have been signed by %s: give their logs too"
                .formatted(String.join(", ", unread)));
  }

  /**
   * Returns the logged requests whose certificates are in neither the inventory nor its archive.
   */
  public List<Missing> beyond(Inventory inventory) throws InterruptedException {
    Map<Octets, Missing> left = new LinkedHashMap<>(signed);
    // Only a search by expiry reads the archive.
    inventory.forEach(
        CertificateQuery.all(type).unexpiredAt(Instant.parse("0000-01-01T00:00:00Z")),
        found -> {
          Octets content =
              type == CertificateType.SSH
                  ? FinishedSshCertificate.read(found.encoded()).content()
                  : SignedDer.of(found.encoded()).content();
          hashes.forEach(hash -> left.remove(DocumentDigests.hash(hash, content.toByteArray())));
        });
    return List.copyOf(left.values());
  }

  private final class Reader implements LogVerification.Visitor {
    private final Map<String, SigningRequest> voted = new HashMap<>();

    @Override
    public void record(LogRecord record) {
      String id = record.request().orElse("");
      if (record.kind().equals("vote")) {
        SigningRequest request = SignedRequest.again(record.text("signed"));
        if (request.key().equals(key) && request.purpose().equals(type.label())) {
          voted.put(id, request);
        }
      } else if (SHARE_USED.contains(record.kind())) {
        SigningRequest request = voted.remove(id);
        if (request != null) {
          hashes.add(request.algorithm().hashAlgorithm());
          signed.putIfAbsent(
              request.dochash(),
              new Missing(
                  id,
                  record.at().toString(),
                  request.requester(),
                  request.name(),
                  request.digest()));
        }
      }
    }

    @Override
    public void seal(LogHead head) {}
  }
}
