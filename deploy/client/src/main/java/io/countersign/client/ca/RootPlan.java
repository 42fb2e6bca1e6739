package io.countersign.client.ca;

import io.countersign.client.ca.internal.DeviceCrls;
import io.countersign.client.internal.Prepared;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.bouncycastle.asn1.x500.X500Name;

/**
 * Makes a key's self-signed certificate, or has its parent in the ring renew a subordinate's.
 *
 * @param subjectName empty to renew the present certificate, whose name stays byte for byte
 * @param pathLength if empty, unlimited for a new root and unchanged for a renewed one
 */
record RootPlan(
    CaRing ring,
    CaDatabase database,
    Optional<X500Name> subjectName,
    Duration lifetime,
    OptionalInt pathLength,
    BigInteger serial,
    Clock clock)
    implements Plan<X509Certificate> {

  @Override
  public Map<String, String> subject() {
    return Map.of(
        "the command",
        "ca init",
        "the subject",
        subjectName.map(Names::text).orElse(""),
        "the lifetime",
        lifetime.toString(),
        "the path length",
        pathLength.isPresent() ? "" + pathLength.getAsInt() : "");
  }

  private Optional<Parent> parent() throws InterruptedException {
    return subjectName.isPresent() ? Optional.empty() : Parent.of(ring, database.issuer());
  }

  @Override
  public Optional<CaKey> signer() throws InterruptedException {
    return parent().map(parent -> parent.issuer().key());
  }

  private Prepared renewal(Parent parent) throws InterruptedException {
    if (pathLength.isPresent()) {
      throw new IllegalArgumentException(
          "a subordinate keeps its path length: change it with 'ca issue' and 'ca import'");
    }
    Issuer present = database.issuer();
    byte[] content =
        Certificates.renewed(
            parent.issuer(),
            present.certificate(),
            parent.allowed(lifetime),
            serial,
            Certificates.early(parent.limits()),
            clock.instant());
    String name = "intermediate certificate for " + Names.text(present.name());
    return Plan.item(parent.issuer().key(), name, "x509", content, Map.of());
  }

  @Override
  public List<Prepared> prepare(Consumer<String> notes) throws InterruptedException {
    Optional<Parent> parent = parent();
    if (parent.isPresent()) {
      return List.of(renewal(parent.get()));
    }
    X500Name name;
    OptionalInt length = pathLength;
    if (subjectName.isPresent()) {
      Optional<DeviceCrls> known = database.compared();
      Optional<Issuer> existing = database.findIssuer();
      if (existing.isPresent()) {
        throw exists(existing.get());
      }
      known.ifPresent(database::requireNoLostIssuer);
      database.chain().requireNeverSeen();
      name = subjectName.get();
    } else {
      Issuer issuer = database.issuer();
      name = issuer.name();
      if (length.isEmpty() && issuer.pathLength() != Integer.MAX_VALUE) {
        length = OptionalInt.of(issuer.pathLength());
      }
    }
    byte[] content =
        Certificates.root(database.key(), name, lifetime, length, serial, clock.instant());
    return List.of(
        Plan.item(
            database.key(), "root certificate of " + Names.text(name), "x509", content, Map.of()));
  }

  @Override
  public Optional<String> outdated(List<Prepared> items, boolean signed)
      throws InterruptedException {
    return !signed && subjectName.isPresent() && database.findIssuer().isPresent()
        ? Optional.of("the key has a CA certificate now")
        : Optional.empty();
  }

  @Override
  public X509Certificate finish(
      List<Prepared> items, List<byte[]> signatures, Consumer<String> notes)
      throws InterruptedException {
    X509Certificate signed = Der.certificate(Der.signed(items.get(0).content(), signatures.get(0)));
    Optional<Issuer> stored = database.findIssuer();
    if (subjectName.isEmpty() || stored.isEmpty()) {
      Optional<Parent> parent = parent();
      database
          .chain()
          .store(
              parent.isPresent()
                  ? parent.get().chainOf(ring, signed)
                  : database.chain().withApproval(List.of(signed)));
    } else if (!stored.get().certificate().equals(signed)) {
      throw exists(stored.get());
    }
    return signed;
  }

  private static IllegalArgumentException exists(Issuer issuer) {
    return new IllegalArgumentException(
        "key %s is already the CA '%s': get its certificate with 'ca chain', or renew it with 'ca init --renew'"
            .formatted(issuer.key().name(), Issuer.subject(issuer.certificate())));
  }
}
