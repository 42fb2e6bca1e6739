package io.countersign.coordinator.internal.ca;

import io.countersign.coordinator.internal.retention.ArchiveCopies;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.chain.ChainTrust;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.inventory.X509Facts;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.bouncycastle.asn1.x509.TBSCertificate;

/**
 * The certificates and CRLs that each key has signed. Entries belong to the public key, not to its
 * name. The rules for X.509 apply only to a key with a stored chain; for any other key, signatures
 * are only recorded.
 *
 * <p>Methods block. Those that reserve or write must run on one thread; lookups may run on any.
 */
public final class CaDatabase {
  private static final String SERIAL = "ca:serial";
  private static final String CRL = "crl";

  private final CaStorage storage;
  private final CertificateArchive archive;
  private final Inventory inventory;
  private final CompromisedKeys compromised;
  private final CopiedEntries copied;
  private final InstantSource clock;
  private volatile BiConsumer<Ring.KeySet, String> onStored = (key, name) -> {};

  /** The requests that are being signed, by their holder. */
  private final Map<Object, Reservation> reservations = new HashMap<>();

  /**
   * The right to sign a key's next CRL, or one serial number.
   *
   * @param name empty if no rule applies to the content
   * @param digest of the content
   */
  private record Reservation(String folder, String name, String digest, Octets request) {}

  /** A certificate with its serial number. */
  public record Issued(BigInteger serial, CaEntry entry) {}

  /**
   * Some of a key's certificates.
   *
   * @param next what to ask for the following page after; empty on the last page
   */
  public record Page(List<Issued> certificates, Optional<String> next) {}

  /** A CRL with its number, if it has one. */
  public record Crl(Optional<BigInteger> number, CaEntry entry) {}

  /**
   * @param journal the directory in which the index and the archive have their own
   */
  CaDatabase(CaStorage storage, Path journal, InstantSource clock) {
    this.storage = storage;
    this.archive = new CertificateArchive(storage, journal);
    this.inventory = new Inventory(storage, archive, journal);
    this.compromised = new CompromisedKeys(storage, inventory);
    this.copied = new CopiedEntries(storage, inventory, archive);
    this.clock = clock;
  }

  CopiedEntries copied() {
    return copied;
  }

  /** Sets who is told the {@link CopyLine#name} of each certificate that was just signed. */
  void onStored(BiConsumer<Ring.KeySet, String> listener) {
    onStored = listener;
  }

  /** Call it after certificates have come back from the devices. */
  void reviewCompromises(Ring.KeySet key) throws IOException {
    Optional<CaEntry> crl = read(folderOf(key), CRL);
    if (crl.isPresent()) {
      compromised.review(key, crl.get());
    }
  }

  public Inventory inventory() {
    return inventory;
  }

  /**
   * Checks an input against what the key has signed. Content that it has signed before passes only
   * if the signature would be the same, or if this is the request that signed it.
   *
   * @return the name under which it will be stored; empty if no rule applies to it
   * @throws EvidenceException {@code ca:serial}, {@code ca:crl-order}, {@code ca:compromised-key}
   */
  Optional<String> check(SigningInput input) throws IOException {
    requireOneSignature(input, stored(input).filter(entry -> !entry.request().equals(input.id())));
    return checkRules(input);
  }

  private static void requireOneSignature(SigningInput input, Optional<CaEntry> stored) {
    if (stored.isPresent() && !input.repeatsSignatureOf(stored.get().request())) {
      throw secondSignature(input, "has signed", stored.get().request());
    }
  }

  private static EvidenceException secondSignature(SigningInput input, String verb, Octets first) {
    return new EvidenceException(
        input.isCrl() ? CrlSuccession.CHECK : SERIAL,
        "key %s %s this %s in request %s, and a second signature would differ: fetch that one, or choose a new %s"
            .formatted(
                input.key().name(),
                verb,
                input.isCrl() ? "CRL" : "certificate",
                first,
                input.isCrl() ? "number" : "serial"));
  }

  /** Returns the stored certificate or CRL that has an input's content. */
  private Optional<CaEntry> stored(SigningInput input) throws IOException {
    if (input.isCrl()) {
      return read(folderOf(input.key()), CRL).filter(input::isContentOf);
    }
    Optional<String> name = serialName(input);
    if (name.isEmpty()) {
      return Optional.empty();
    }
    String folder =
        Inventory.folderOf(input.key(), input.isSsh() ? CertificateType.SSH : CertificateType.X509);
    Optional<CaEntry> first = inventory.read(folder, name.get()).filter(input::isContentOf);
    return first.isPresent() ? first : inventory.read(folder, furtherName(name.get(), input));
  }

  /** Returns the name of a certificate's serial number; empty for other content. */
  private static Optional<String> serialName(SigningInput input) {
    Optional<BigInteger> serial =
        input.isSsh()
            ? input.sshCertificate().map(it -> new BigInteger(Long.toUnsignedString(it.serial())))
            : input.certificate().map(tbs -> tbs.getSerialNumber().getValue());
    return serial.map(Inventory::nameOf);
  }

  /** A key without a chain may sign several certificates with one serial number. */
  private static String furtherName(String name, SigningInput input) {
    return name + "x" + input.content().sha256().hex();
  }

  private Optional<String> checkRules(SigningInput input) throws IOException {
    if (input.isSsh()) {
      checkSsh(input);
      return Optional.empty();
    }
    if (chain(input.key()).isEmpty()) {
      return Optional.empty();
    }
    return input.isCrl() ? checkCrl(input) : checkCertificate(input);
  }

  private void checkSsh(SigningInput input) throws IOException {
    Optional<SshCertificate> certificate = input.sshCertificate();
    if (certificate.isEmpty()) {
      return;
    }
    String name = serialName(input).orElseThrow();
    if (inventory
        .read(Inventory.folderOf(input.key(), CertificateType.SSH), name)
        .filter(input::isContentOf)
        .isEmpty()) {
      compromised.requireOther(input.key(), CertificateType.SSH, certificate.get().key().sha256());
    }
  }

  private Optional<String> checkCertificate(SigningInput input) throws IOException {
    Optional<TBSCertificate> tbs = input.certificate();
    if (tbs.isEmpty()) {
      return Optional.empty();
    }
    String name = Inventory.nameOf(tbs.get().getSerialNumber().getValue());
    Optional<CaEntry> earlier = inventory.read(issuedBy(input.key()), name);
    if (earlier.isEmpty()) {
      if (isArchived(issuedBy(input.key()), name)) {
        throw new EvidenceException(
            SERIAL,
            "key %s signed an archived certificate with serial %s: choose a new serial"
                .formatted(input.key().name(), name));
      }
      compromised.requireOther(
          input.key(),
          CertificateType.X509,
          X509Facts.fingerprint(tbs.get().getSubjectPublicKeyInfo().getEncoded()));
    } else if (!input.isContentOf(earlier.get())) {
      throw new EvidenceException(
          SERIAL,
          "key %s signed another certificate with serial %s in request %s: choose a new serial"
              .formatted(input.key().name(), name, earlier.get().request()));
    }
    return Optional.of(name);
  }

  /** Holds also where the archive's file is missing. */
  private boolean isArchived(String folder, String name) throws IOException {
    return !archive.filesWith(folder, name).isEmpty();
  }

  private Optional<String> checkCrl(SigningInput input) throws IOException {
    Optional<TbsCrl> next;
    try {
      next = input.completeCrl().filter(crl -> CrlSuccession.number(crl).isPresent());
      next.ifPresent(crl -> crl.forEachEntry(entry -> {}));
    } catch (IllegalArgumentException e) {
      throw new EvidenceException(
          CrlSuccession.CHECK,
          "this CRL cannot be compared with the newest (%s): encode it in DER"
              .formatted(Causes.of(e)));
    }
    if (next.isEmpty()) {
      return Optional.empty();
    }
    Optional<CaEntry> newest = read(folderOf(input.key()), CRL);
    if (newest.isPresent() && !input.isContentOf(newest.get())) {
      CrlSuccession.require(
          TbsCrl.ofSigned(newest.get().der()),
          next.get(),
          serial -> expired(input.key(), serial).isPresent());
    }
    return Optional.of(CRL);
  }

  /** Returns the certificate with a serial number, if it is stored and has expired. */
  Optional<Octets> expired(Ring.KeySet key, BigInteger serial) throws IOException {
    return certificate(key, serial).map(issued -> issued.entry().der()).filter(this::hasExpired);
  }

  private boolean hasExpired(Octets certificate) {
    try {
      return Certificates.read(certificate).getNotAfter().toInstant().isBefore(clock.instant());
    } catch (CertificateException unreadable) {
      return false;
    }
  }

  /**
   * Checks an input, and keeps conflicting ones from being signed until {@link #release}.
   *
   * @throws EvidenceException as {@link #check}, also if a conflicting input is being signed
   */
  void reserve(Object holder, SigningInput input) throws IOException {
    // Release 0.8.0 stored a result before it was journalled, so this very request may have one.
    requireOneSignature(input, stored(input));
    Reservation wanted = reservation(input, checkRules(input).orElse(""));
    if (!input.isCrl() && serialName(input).isEmpty()) {
      return;
    }
    for (Reservation held : reservations.values()) {
      if (!held.folder().equals(wanted.folder()) || held.request().equals(input.id())) {
        continue;
      }
      if (held.digest().equals(wanted.digest())) {
        if (!input.repeatsSignatureOf(held.request())) {
          throw secondSignature(input, "is signing", held.request());
        }
      } else if (!wanted.name().isEmpty() && held.name().equals(wanted.name())) {
        throw input.isCrl()
            ? new EvidenceException(
                CrlSuccession.CHECK,
                "request %s is signing another CRL: when it has ended, build on the newest CRL"
                    .formatted(held.request()))
            : new EvidenceException(
                SERIAL,
                "request %s is signing another certificate with serial %s: choose a new serial"
                    .formatted(held.request(), held.name()));
      }
    }
    reservations.put(holder, wanted);
  }

  /** Reserves without a check, for an input that is signed already and not yet stored. */
  void hold(Object holder, SigningInput input) {
    reservations.put(
        holder, reservation(input, input.isCrl() ? CRL : serialName(input).orElse("")));
  }

  private static Reservation reservation(SigningInput input, String name) {
    return new Reservation(folderOf(input.key()), name, input.request().digest(), input.id());
  }

  /** Runs on the thread that reserves. */
  boolean isSigningCrl(Ring.KeySet key) {
    return reservations.values().stream()
        .anyMatch(held -> held.folder().equals(folderOf(key)) && held.name().equals(CRL));
  }

  void release(Object holder) {
    reservations.remove(holder);
  }

  /**
   * Joins an input with its signature, and stores the result if it is a certificate or CRL. It may
   * be repeated, and never replaces a stored signature.
   */
  void record(SigningInput input, Octets signature) throws IOException {
    if (input.isCrl()) {
      recordCrl(input, signature);
      return;
    }
    if (input.isSsh()) {
      Optional<CaEntry> finished = input.finishedSsh(signature);
      if (finished.isPresent()) {
        BigInteger serial = CertificateType.SSH.facts(finished.get().der()).serial();
        var _ = store(input, CertificateType.SSH, serial, finished.get());
      }
      return;
    }
    Optional<TBSCertificate> tbs = input.certificate();
    if (tbs.isEmpty()) {
      return;
    }
    Ring.KeySet key = input.key();
    CaEntry entry =
        store(
            input,
            CertificateType.X509,
            tbs.get().getSerialNumber().getValue(),
            input.finished(tbs.get().getSignature(), signature));
    KeyChain alone = new KeyChain(List.of(entry.der()));
    if (alone.isRootOf(key)) {
      ChainTrust own = new ChainTrust(List.of(key.verificationKey()));
      Optional<KeyChain> present = chain(key);
      Optional<KeyChain> next =
          present.isEmpty() ? Optional.of(alone) : own.successor(present.get(), alone);
      if (next.isPresent()) {
        storeChain(key, new CaEntry(input.id(), next.get().encode()));
      }
    }
  }

  /** Returns the stored entry, which is the earlier one if that has the same content. */
  private CaEntry store(
      SigningInput input, CertificateType type, BigInteger serial, CaEntry finished)
      throws IOException {
    String folder = Inventory.folderOf(input.key(), type);
    String name = Inventory.nameOf(serial);
    Optional<CaEntry> earlier = inventory.read(folder, name);
    if (earlier.isPresent() ? !input.isContentOf(earlier.get()) : isArchived(folder, name)) {
      name = furtherName(name, input);
      earlier = inventory.read(folder, name);
    }
    // Written again if it exists, because a failed write may have left it visible but not durable.
    CaEntry entry = earlier.orElse(finished);
    inventory.store(input.key(), type, name, entry);
    onStored.accept(input.key(), CopyLine.nameOf(type, name));
    return entry;
  }

  private void recordCrl(SigningInput input, Octets signature) throws IOException {
    Optional<TbsCrl> next;
    try {
      next = input.completeCrl();
      next.ifPresent(crl -> crl.forEachEntry(entry -> {})); // Throws if an entry is malformed.
    } catch (IllegalArgumentException notDer) {
      return;
    }
    if (next.isEmpty()) {
      return;
    }
    Optional<CaEntry> newest = read(folderOf(input.key()), CRL);
    CaEntry entry = input.finished(next.get().fields().getSignature(), signature);
    if (newest.isPresent() && input.isContentOf(newest.get())) {
      storage.write(folderOf(input.key()), CRL, newest.get().encode());
    } else if (newest.isEmpty()
        || !CrlSuccession.isBehind(TbsCrl.ofSigned(newest.get().der()), next.get())) {
      compromised.follow(input.key(), newest, entry);
      storage.write(folderOf(input.key()), CRL, entry.encode());
    }
  }

  /** Makes one {@link Archiver#run}. It may run beside the writing thread. */
  public int archive(Ring.KeySet key, Instant expiredBefore, boolean serving, ArchiveCopies copies)
      throws IOException {
    Optional<CaEntry> crl = read(folderOf(key), CRL);
    if (serving && crl.isPresent()) {
      compromised.catchUp(key, crl.get());
    }
    return new Archiver(storage, inventory, archive, copies, serving)
        .run(key, expiredBefore, crl.map(entry -> TbsCrl.ofSigned(entry.der())));
  }

  /**
   * Returns what to store for a chain that a requester sends.
   *
   * @throws EvidenceException {@code ca:chain}, {@code ca:unapproved}
   */
  KeyChain admitted(Ring.KeySet key, KeyChain chain, ChainTrust trust) throws IOException {
    chain.requireOf(key);
    Optional<byte[]> stored = storage.read(folderOf(key), CopiedEntries.CHAIN);
    Optional<KeyChain> next;
    if (stored.isEmpty()) {
      next = Optional.of(chain).filter(first -> trust.unapproved(first).isEmpty());
    } else if (CaEntry.isDamaged(stored.get())) {
      next = Optional.of(chain).filter(trust::isImported);
    } else {
      next = trust.successor(chain(key).orElseThrow(), chain);
    }
    return next.orElseThrow(() ->
        new EvidenceException(
            "ca:unapproved",
            "this chain needs a new approval by the approvers of key %1$s: run 'countersign ca import --key %1$s' with it"
                .formatted(key.name())));
  }

  /** Replaces a key's chain by one that is {@link #admitted}. */
  void replaceChain(Ring.KeySet key, KeyChain chain) throws IOException {
    storeChain(key, new CaEntry(CaEntry.NO_REQUEST, chain.encode()));
  }

  private void storeChain(Ring.KeySet key, CaEntry chain) throws IOException {
    copied.storeChain(key, chain, Math.max(clock.millis(), copied.chainTime(key) + 1));
  }

  public Optional<KeyChain> chain(Ring.KeySet key) throws IOException {
    return read(folderOf(key), CopiedEntries.CHAIN).map(entry -> KeyChain.decode(entry.der()));
  }

  /** Returns the chains that imports have replaced, the last replaced first. */
  public List<FormerChain> formerChains(Ring.KeySet key) throws IOException {
    return FormerChain.all(storage, key);
  }

  public Optional<Crl> crl(Ring.KeySet key) throws IOException {
    return read(folderOf(key), CRL)
        .map(entry -> new Crl(CrlSuccession.number(TbsCrl.ofSigned(entry.der())), entry));
  }

  /** Returns the first certificate that the key signed with this serial number. */
  public Optional<Issued> certificate(Ring.KeySet key, BigInteger serial) throws IOException {
    return inventory
        .read(issuedBy(key), Inventory.nameOf(serial))
        .map(entry -> new Issued(serial, entry));
  }

  /** As {@link #certificate}, for OpenSSH. */
  Optional<Issued> sshCertificate(Ring.KeySet key, BigInteger serial) throws IOException {
    return inventory
        .read(Inventory.folderOf(key, CertificateType.SSH), Inventory.nameOf(serial))
        .map(entry -> new Issued(serial, entry));
  }

  private Optional<CaEntry> read(String folder, String name) throws IOException {
    return CaEntry.read(storage, folder, name);
  }

  private static String folderOf(Ring.KeySet key) {
    return key.serial();
  }

  private static String issuedBy(Ring.KeySet key) {
    return Inventory.folderOf(key, CertificateType.X509);
  }
}
