package io.countersign.service.internal.link;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Licences;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.policy.Product;
import io.countersign.service.internal.storage.Storage;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The published releases of one product, at one moment: a licence for all terminals, one for each
 * named recipient, the latest statement, and a key for each package.
 */
public final class Catalogue {
  /** The owner of the link's rows in the store. */
  public static final String OWNER = "link";

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final String LATEST = "latest";
  private static final Duration NOTICE = Duration.ofDays(14);

  /**
   * The encrypted form of one package. Secrets: the key.
   *
   * @param key in base64url
   */
  public record Encrypted(int v, String file, String key) {
    @Override
    public String toString() {
      return file;
    }
  }

  /** The release that a terminal gets. {@code latest} may be empty. */
  record Offer(String jws, Licence licence, String latest, Encrypted encrypted) {}

  private record Signed(int v, String jws) {}

  private final Storage rows;
  private final Product product;
  private final Trust trust;
  private final Instant now;

  /**
   * @param rows those of {@link #OWNER}
   * @param trust as {@link #issuer} returns it
   */
  public Catalogue(Storage rows, Product product, Trust trust, Instant now) {
    this.rows = rows;
    this.product = product;
    this.trust = trust;
    this.now = now;
  }

  /** Returns the ring's key that the policy names for a product's licences. */
  public static Trust issuer(Ring ring, Product product) {
    return ring.key(product.licenceKey())
        .filter(key -> !key.deleted() && key.record().purposes().contains("licence"))
        .map(key -> Trust.of(key.publicKey()))
        .orElseThrow(() ->
            new ServiceException(
                409,
                "no-licence-key",
                "the ring has no key %s of purpose licence: add it, or correct 'licence-key' of %s"
                    .formatted(product.licenceKey(), product.name())));
  }

  /**
   * Returns a product's published statements that have ended, or end within 14 days and a third of
   * their term. A licence for one terminal cannot be withdrawn, so it counts only until it ends or
   * the general licence overtakes it.
   */
  public static List<Statement> ending(Storage rows, String product, Instant now) {
    String prefix = "products/" + product + "/";
    Function<Storage.Row, Statement> parse =
        row -> Statement.unverified(read(row, Signed.class).jws());
    Optional<Statement> general = rows.get(prefix + licenceRow("")).map(parse);
    Stream<Statement> named =
        rows.list(prefix + licenceRow("")).stream()
            .map(parse)
            .filter(one -> one.until() > now.getEpochSecond())
            .filter(one ->
                general.filter(all -> all.version().compareTo(one.version()) >= 0).isEmpty());
    return Stream.of(general.stream(), rows.get(prefix + LATEST).map(parse).stream(), named)
        .flatMap(part -> part)
        .filter(one -> one.until() - now.getEpochSecond() <= noticeSeconds(one))
        .toList();
  }

  private static long noticeSeconds(Statement statement) {
    long start =
        statement instanceof Licence licence ? licence.notBefore() : ((Latest) statement).issued();
    return Math.min(NOTICE.toSeconds(), (statement.until() - start) / 3);
  }

  /**
   * Refuses what cannot be published. One of the two texts may be empty.
   *
   * @return the licence, or else the statement
   */
  public Statement check(String jws, String latestJws) {
    try {
      Optional<Latest> before = stored(LATEST).map(text -> (Latest) Statement.unverified(text));
      if (latestJws.isEmpty()) {
        Licence licence = checkLicence(jws);
        before.ifPresent(latest -> Licences.requireLatest(licence, latest));
        return licence;
      }
      Latest latest = Licences.verifyLatest(latestJws, trust, now);
      Licences.requireProduct(latest, product.name());
      if (before.filter(earlier -> earlier.issued() > latest.issued()).isPresent()) {
        throw refused("a later statement is published already: make a new one");
      }
      Optional<Licence> given = jws.isEmpty() ? Optional.empty() : Optional.of(checkLicence(jws));
      given.ifPresent(licence -> Licences.requireLatest(licence, latest));
      if (given.filter(licence -> licence.recipient().isEmpty()).isEmpty()) {
        published("").ifPresent(general -> Licences.requireLatest(general, latest));
      }
      return given.isPresent() ? given.get() : latest;
    } catch (EvidenceException e) {
      throw refused(String.valueOf(e.getMessage()));
    }
  }

  private Licence checkLicence(String jws) {
    Licence licence = Licences.verifyForAnyRecipient(jws, trust, now);
    Licences.requireProduct(licence, product.name());
    Optional<Licence> before = published(licence.recipient());
    if (before.isPresent()) {
      int order = licence.version().compareTo(before.get().version());
      if (order < 0 || (order == 0 && !licence.sha256().equals(before.get().sha256()))) {
        throw refused(
            "version %s is published already, and terminals refuse an older or changed one: release a higher version"
                .formatted(before.get().version()));
      }
    }
    return licence;
  }

  private static ServiceException refused(String why) {
    return new ServiceException(403, "release-refused", why);
  }

  /** Returns a package's key and file name, which are chosen when it is first asked for. */
  public Encrypted prepare(Licence licence) {
    String name = name("package/" + licence.sha256());
    if (rows.get(name).isEmpty()) {
      String key = Base64.getUrlEncoder().withoutPadding().encodeToString(random(32));
      rows.put(name, 0, Json.write(new Encrypted(1, Octets.of(random(16)).hex() + ".pieces", key)));
    }
    return read(rows.get(name).orElseThrow(), Encrypted.class);
  }

  private static byte[] random(int size) {
    byte[] bytes = new byte[size];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  /** Checks and stores, and tells {@code audit} in between. */
  public void publish(String jws, String latestJws, Consumer<Statement> audit) {
    long latestRow = version(LATEST);
    String place = licenceRow(check(jws, latestJws) instanceof Licence one ? one.recipient() : "");
    long row = version(place);
    // Checked again, since only now a concurrent write would be noticed.
    audit.accept(check(jws, latestJws));
    if (!jws.isEmpty()) {
      store(place, row, jws);
    }
    if (!latestJws.isEmpty()) {
      store(LATEST, latestRow, latestJws);
    }
  }

  private void store(String row, long version, String jws) {
    if (!rows.put(name(row), version, Json.write(new Signed(1, jws)))) {
      throw new ServiceException(503, "busy", "somebody else has just published: try again");
    }
  }

  /**
   * Returns the highest valid release for a terminal.
   *
   * @param serial empty for an anonymous one
   */
  Offer offer(String serial) {
    List<String> candidates =
        Stream.of(serial, "")
            .distinct()
            .flatMap(recipient -> stored(licenceRow(recipient)).stream())
            .sorted(Comparator.comparing((String jws) -> Statement.unverified(jws).version()))
            .toList();
    String latest = stored(LATEST).orElse("");
    String why = "none is published for this terminal: run 'countersign release publish'";
    for (int i = candidates.size() - 1; i >= 0; i--) {
      try {
        Licence licence = Licences.verify(candidates.get(i), trust, serial, now);
        if (!latest.isEmpty()) {
          Licences.requireLatest(licence, Licences.verifyLatest(latest, trust, now));
        }
        return new Offer(candidates.get(i), licence, latest, prepare(licence));
      } catch (EvidenceException e) {
        why = String.valueOf(e.getMessage());
      }
    }
    throw new ServiceException(
        403, "no-release", "there is no valid release of " + product.name() + ": " + why);
  }

  Product product() {
    return product;
  }

  Instant now() {
    return now;
  }

  private Optional<Licence> published(String recipient) {
    return stored(licenceRow(recipient)).map(jws -> (Licence) Statement.unverified(jws));
  }

  private Optional<String> stored(String row) {
    return rows.get(name(row)).map(found -> read(found, Signed.class).jws());
  }

  private long version(String row) {
    return rows.get(name(row)).map(Storage.Row::version).orElse(0L);
  }

  private static <T> T read(Storage.Row row, Class<T> type) {
    byte[] value = row.value().toByteArray();
    Json.version("store", value, 1);
    return Json.read("store", value, type);
  }

  private static String licenceRow(String recipient) {
    return "licence/" + recipient;
  }

  private String name(String row) {
    return "products/" + product.name() + "/" + row;
  }
}
