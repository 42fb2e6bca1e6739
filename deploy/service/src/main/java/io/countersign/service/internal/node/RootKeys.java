package io.countersign.service.internal.node;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import io.countersign.protocol.internal.unwrap.RingSecret;
import io.countersign.protocol.internal.unwrap.RootSecrets;
import io.countersign.protocol.internal.unwrap.WrappedSecret;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.keys.Domain;
import io.countersign.service.internal.keys.Roots;
import io.countersign.service.internal.storage.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Says how a service gets its domain's root key, and never makes one. The ring derives it, if the
 * record says so. Release 0.2.0 drew it at random, and then it exists only in the store.
 *
 * <p>The stored form is one row with a capsule for each service. Anyone can wrap a secret, so each
 * capsule is signed by a service of the domain. A node notes a stored key's fingerprint in a file
 * of its own, and from then on accepts no other. A derived key is stored too, for services of
 * release 0.2.0.
 */
final class RootKeys {
  static final String ROW = "root/capsules";
  static final String PIN_FILE = "root.fingerprint";
  static final String DERIVED_FILE = "root.derived";
  private static final String EXPECTED_FILE = "root.expected";
  private static final String TYPE = "countersign-root-capsule+jws";
  private static final String ALGORITHM = "ES256";
  private static final String CHECK = "root-key";
  private static final int MAX_CHARS = 64 * 1024;

  private final Ring ring;
  private final String node;
  private final IdentitySigner identity;
  private final Storage storage;
  private final Path pinFile;
  private final Path derivedFile;
  private final Consumer<LogEntry> log;
  private final SecureRandom random = new SecureRandom();

  /** The signed capsules, by the service for which the ring opens them. */
  record Stored(int v, Map<String, String> capsules) {}

  /**
   * What to ask the ring for.
   *
   * @param fingerprint that of a stored key; empty for a derived one
   */
  record Claim(RingSecret secret, Optional<String> fingerprint) {}

  /** The payload of a signed capsule. */
  record Capsule(Octets ring, String domain, String fingerprint, Octets wrapped) {
    WrappedSecret secret() {
      return WrappedSecret.decode(wrapped.toByteArray());
    }
  }

  /**
   * @param log returns once the entry is synced
   */
  RootKeys(
      Ring ring,
      String node,
      IdentitySigner identity,
      Storage storage,
      Path folder,
      Consumer<LogEntry> log) {
    this.ring = ring;
    this.node = node;
    this.identity = identity;
    this.storage = storage;
    this.pinFile = folder.resolve(PIN_FILE);
    this.derivedFile = folder.resolve(DERIVED_FILE);
    this.log = log;
  }

  /**
   * Returns true if the ring alone gives this service its root key. A service of release 0.2.0 may
   * have drawn one whatever the record says, and has then noted its fingerprint. It notes that of a
   * derived key too.
   */
  boolean isDerived() {
    return DomainRoots.isDerived(ring.services(), domain())
        && (!Files.exists(pinFile) || noted(pinFile).equals(noted(derivedFile)));
  }

  /**
   * Returns what this service asks the ring for.
   *
   * @throws ServiceException if the store is not the domain's, or has no key that can be trusted
   */
  Claim claim() throws IOException {
    if (isDerived()) {
      requireOwnStore();
      return new Claim(RootSecrets.derivedRoot(domain()), Optional.empty());
    }
    Map<String, String> stored = capsules(storage.get(ROW).orElseThrow(this::lost));
    Capsule capsule = trusted(node, stored).orElseGet(() -> inherited(stored));
    if (!noted(pinFile).orElse(capsule.fingerprint()).equals(capsule.fingerprint())) {
      throw refused(
          "the stored root key is not the one that %s names: restore the storage"
              .formatted(pinFile));
    }
    WrappedSecret secret = capsule.secret();
    return new Claim(
        secret.requester().equals(node) ? secret : RootSecrets.handedOver(secret),
        Optional.of(capsule.fingerprint()));
  }

  /**
   * Returns the version of the root key that the record makes current. All else here is about
   * version 1.
   */
  int version() {
    return DomainRoots.version(ring.services(), domain());
  }

  RingSecret rotated(int version) {
    return RootSecrets.rotatedRoot(domain(), version);
  }

  /** See {@link Roots#before}. */
  List<byte[]> before(int version, byte[] root) {
    return Roots.before(version, root, new Domain(domain().name(), !domain().test()), storage);
  }

  private void requireOwnStore() {
    if (storage.get(ROW).isPresent()) {
      return;
    }
    if (Files.exists(derivedFile)) {
      throw refused(
          ("this service has lost its storage: restore it, or correct service.database in"
                  + " node.conf. To go on with the keys that the ring derives, delete %s")
              .formatted(derivedFile));
    }
    if (!storage.shared() && ring.servicesOf(domain().name()).size() > 1) {
      throw refused("the services of a domain share PostgreSQL: set service.database in node.conf");
    }
  }

  private ServiceException lost() {
    if (DomainRoots.isDerived(ring.services(), domain())) {
      return refused(
          ("this service has lost its storage: restore it, or correct service.database in"
                  + " node.conf. To go on if the ring derives the same root key, rename %s to %s")
              .formatted(pinFile, EXPECTED_FILE));
    }
    return refused(
        ("the storage lacks the root key of domain %s, which the ring cannot derive: restore the"
                + " storage, or correct service.database in node.conf. If the domain was never"
                + " unsealed, or its data is given up, add a service in a new domain")
            .formatted(domain().name()));
  }

  private Optional<Capsule> trusted(String service, Map<String, String> stored) {
    return verified(service, stored.getOrDefault(service, ""), signers(service));
  }

  /** Returns the capsule of a revoked service, if no service in force could wrap the key anew. */
  private Capsule inherited(Map<String, String> stored) {
    if (ring.servicesOf(domain().name()).stream()
        .anyMatch(one -> trusted(one.name(), stored).isPresent())) {
      throw refused(
          "the root key is not wrapped for %s yet: unseal another service of the domain first"
              .formatted(node));
    }
    List<String> names =
        ring.services().nodes().stream()
            .filter(one -> one.domain().equals(domain().name()))
            .map(Services.Node::name)
            .toList();
    List<Ring.Party> signers = names.stream().flatMap(name -> ring.history(name).stream()).toList();
    List<Capsule> left =
        names.stream()
            .filter(ring::revokes)
            .flatMap(name -> verified(name, stored.getOrDefault(name, ""), signers).stream())
            .toList();
    if (left.stream().map(Capsule::fingerprint).distinct().count() > 1) {
      throw refused("the storage has several root keys: find out who wrote to it, and restore it");
    }
    return left.stream().findFirst().orElseThrow(RootKeys::unsigned);
  }

  private static ServiceException unsigned() {
    return refused(
        "no service of the domain signed the stored root key: restore the storage,"
            + " or let an unsealed service wrap the key again");
  }

  /** Checks the ring's answer against a claim, and returns the key's fingerprint. */
  String accept(Claim claim, byte[] root) throws IOException {
    String fingerprint = fingerprint(root);
    if (claim.fingerprint().isPresent()) {
      if (!fingerprint.equals(claim.fingerprint().get())) {
        throw refused("the unwrapped root key is not the one that was stored: restore the storage");
      }
      note(pinFile, fingerprint);
    } else {
      requireExpected(fingerprint);
    }
    return fingerprint;
  }

  /** Only the ring's answer shows whether the key that release 0.2.0 used was the derived one. */
  private void requireExpected(String derived) {
    Path expected = pinFile.resolveSibling(EXPECTED_FILE);
    if (!noted(expected).orElse(derived).equals(derived)) {
      throw refused(
          ("the ring cannot derive the root key that this service used: rename %s to %s, and"
                  + " restore the storage")
              .formatted(expected, PIN_FILE));
    }
  }

  private static void note(Path file, String fingerprint) throws IOException {
    DurableFiles.replace(file, (fingerprint + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  /**
   * Wraps the key for each service that lacks a valid capsule. This node signs its own itself, so
   * that it stays valid when another service is revoked. It replaces the capsules of any other key,
   * so call it only with a key that has opened the store.
   *
   * @return false if another service changed the row meanwhile
   */
  boolean share(byte[] root) {
    Optional<Storage.Row> row = storage.get(ROW);
    boolean done =
        complete(
            root,
            row.map(RootKeys::capsules).orElse(Map.of()),
            row.map(Storage.Row::version).orElse(0L));
    if (done && isDerived() && !Files.exists(derivedFile)) {
      try {
        note(derivedFile, fingerprint(root));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return done;
  }

  private boolean complete(byte[] root, Map<String, String> stored, long version) {
    String fingerprint = fingerprint(root);
    Map<String, String> capsules = new TreeMap<>(stored);
    List<String> added = new ArrayList<>();
    for (Ring.Party service : ring.servicesOf(domain().name())) {
      String name = service.name();
      List<Ring.Party> signers = name.equals(node) ? List.of(service) : signers(name);
      if (verified(name, stored.getOrDefault(name, ""), signers)
          .filter(capsule -> capsule.fingerprint().equals(fingerprint))
          .isEmpty()) {
        capsules.put(name, signed(name, root));
        added.add(name);
      }
    }
    if (added.isEmpty()) {
      return true;
    }
    log.accept(LogEntry.of("root-wrapped", Map.of("fingerprint", fingerprint, "for", added)));
    return storage.put(ROW, version, Json.write(new Stored(1, capsules)));
  }

  private String signed(String service, byte[] root) {
    Services.Domain domain = domain();
    String what = DomainRoots.describe(fingerprint(root), domain);
    byte[] wrapped =
        WrappedSecret.wrap(ring, domain.unwrapKey(), service, what, root, random).encode();
    Capsule capsule =
        new Capsule(ring.genesis(), domain.name(), fingerprint(root), Octets.of(wrapped));
    return Jws.sign(
            ALGORITHM, TYPE, identity.publicKey().serial(), Json.write(capsule), identity::sign)
        .text();
  }

  /**
   * Returns the keys that may sign a service's capsule. A replaced key may have been stolen, so it
   * counts only for its own service, which must still unseal after the loss of its machine.
   */
  private List<Ring.Party> signers(String service) {
    return Stream.concat(ring.servicesOf(domain().name()).stream(), ring.history(service).stream())
        .toList();
  }

  private Optional<Capsule> verified(String service, String text, List<Ring.Party> signers) {
    try {
      Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
      for (Ring.Party signer : signers) {
        if (signer.serial().equals(jws.keyId())) {
          jws.verify(ALGORITHM, signer.serial(), signer::verify, CHECK);
          return Optional.of(Json.read(CHECK, jws.payload().toByteArray(), Capsule.class))
              .filter(capsule -> capsule.ring().equals(ring.genesis()))
              .filter(capsule -> capsule.domain().equals(domain().name()))
              .filter(capsule -> capsule.secret().requester().equals(service));
        }
      }
      return Optional.empty();
    } catch (EvidenceException invalid) {
      return Optional.empty();
    }
  }

  private static Map<String, String> capsules(Storage.Row row) {
    byte[] json = row.value().toByteArray();
    var _ = Json.version(CHECK, json, 1);
    return Json.read(CHECK, json, Stored.class).capsules();
  }

  private static Optional<String> noted(Path file) {
    try {
      return Files.exists(file)
          ? Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1).strip())
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Services.Domain domain() {
    return ring.services().domainOf(node).orElseThrow();
  }

  private static String fingerprint(byte[] root) {
    MessageDigest sha256;
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks SHA-256", e);
    }
    sha256.update("countersign root key fingerprint".getBytes(StandardCharsets.US_ASCII));
    return HexFormat.of().formatHex(sha256.digest(root), 0, 16);
  }

  private static ServiceException refused(String detail) {
    return new ServiceException(409, CHECK, detail);
  }
}
