package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.security.cert.CertificateException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.bouncycastle.asn1.x509.CRLReason;

/**
 * The subjects' keys that each CA has revoked as compromised. For each, the storage keeps the
 * revoked certificate under the key's fingerprint, also when the CRL no longer lists it.
 * Thread-safe.
 */
final class CompromisedKeys {
  private static final String CHECK = "ca:compromised-key";

  private final CaStorage storage;
  private final Inventory inventory;

  /** The hash of the last CRL that was read in full, by folder. */
  private final Map<String, Octets> noted = new ConcurrentHashMap<>();

  CompromisedKeys(CaStorage storage, Inventory inventory) {
    this.storage = storage;
    this.inventory = inventory;
  }

  /**
   * @throws EvidenceException {@code ca:compromised-key}
   */
  void requireOther(Ring.KeySet key, CertificateType type, Octets subjectKey) throws IOException {
    Optional<CaEntry> revoked = CaEntry.read(storage, folderOf(key), subjectKey.hex());
    if (revoked.isPresent()) {
      throw new EvidenceException(
          CHECK,
          "key %s revoked the certificate with serial %s because this subject's key is compromised: make a new key pair"
              .formatted(
                  key.name(),
                  type.facts(revoked.get().der())
                      .serial()
                      .toString(type == CertificateType.SSH ? 10 : 16)));
    }
  }

  /** Notes the compromises of the stored CRL, which an earlier release may have written. */
  void catchUp(Ring.KeySet key, CaEntry crl) throws IOException {
    if (!noted.containsKey(folderOf(key))) {
      storage.forEachName(folderOf(key), name -> noteAgain(key, name));
    }
    Octets hash = crl.der().sha256();
    if (!hash.equals(noted.getOrDefault(folderOf(key), Octets.EMPTY))) {
      note(key, compromises(crl));
      noted.put(folderOf(key), hash);
    }
  }

  /** Release 0.4.0 gave an RSA key another fingerprint if it was not labelled in the usual way. */
  private void noteAgain(Ring.KeySet key, String name) throws IOException {
    Optional<byte[]> stored =
        storage
            .read(folderOf(key), name)
            .filter(bytes -> Inventory.row(CertificateType.X509, bytes).isPresent());
    if (stored.isPresent()) {
      keep(key, CertificateType.X509, CaEntry.decode("a certificate", stored.get()));
    }
  }

  private void keep(Ring.KeySet key, CertificateType type, CaEntry entry) throws IOException {
    String name = type.facts(entry.der()).subjectKey().hex();
    if (storage.read(folderOf(key), name).isEmpty()) {
      storage.write(folderOf(key), name, entry.encode());
    }
  }

  /** Reads the stored CRL again, because certificates that it lists may have come back. */
  void review(Ring.KeySet key, CaEntry crl) throws IOException {
    note(key, compromises(crl));
  }

  /** Notes the compromises of a CRL that is about to replace the stored one. */
  void follow(Ring.KeySet key, Optional<CaEntry> stored, CaEntry next) throws IOException {
    Map<BigInteger, Integer> added = compromises(next);
    if (stored.isPresent()) {
      catchUp(key, stored.get());
      compromises(stored.get()).forEach(added::remove);
    }
    note(key, added);
    noted.put(folderOf(key), next.der().sha256());
  }

  private void note(Ring.KeySet key, Map<BigInteger, Integer> reasons) throws IOException {
    for (Map.Entry<BigInteger, Integer> revoked : reasons.entrySet()) {
      for (CertificateType type : CertificateType.values()) {
        Optional<CaEntry> entry = intact(key, type, revoked.getKey());
        if (entry.isPresent()
            && (revoked.getValue() == CRLReason.keyCompromise || isAuthority(entry.get()))) {
          keep(key, type, entry.get());
        }
      }
    }
  }

  /** A damaged certificate must not keep a CRL from being stored. */
  private Optional<CaEntry> intact(Ring.KeySet key, CertificateType type, BigInteger serial)
      throws IOException {
    Optional<byte[]> stored =
        inventory
            .stored(Inventory.folderOf(key, type), Inventory.nameOf(serial))
            .filter(bytes -> Inventory.row(type, bytes).isPresent());
    return stored.isEmpty()
        ? Optional.empty()
        : Optional.of(CaEntry.decode("a certificate", stored.get()));
  }

  /** Others get the reason cACompromise for their issuer's key, not for their own. */
  private static boolean isAuthority(CaEntry entry) {
    try {
      return Certificates.read(entry.der()).getBasicConstraints() >= 0;
    } catch (CertificateException notX509) {
      return false;
    }
  }

  private static Map<BigInteger, Integer> compromises(CaEntry crl) {
    Map<BigInteger, Integer> reasons = new HashMap<>();
    TbsCrl.ofSigned(crl.der())
        .forEachEntry(entry ->
            CrlSuccession.reason(entry)
                .filter(code ->
                    code.hasValue(CRLReason.keyCompromise) || code.hasValue(CRLReason.cACompromise))
                .ifPresent(code ->
                    reasons.put(entry.getUserCertificate().getValue(), code.intValueExact())));
    return reasons;
  }

  private static String folderOf(Ring.KeySet key) {
    return "compromised" + key.serial();
  }
}
