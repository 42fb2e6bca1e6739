package io.countersign.protocol.internal.unwrap;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The two requests by which a crypto service gets its domain's root key without a capsule of its
 * own. No proof binds them to their requester, so the record must list it in that domain.
 *
 * <ul>
 *   <li>A <em>derived</em> root key is a function of the unwrap key and the domain's name.
 *   <li>A stored one is <em>handed over</em> in the capsule of a revoked service of the domain.
 * </ul>
 */
public final class DomainRoots {
  /** The record version that a node announces if it serves these requests. */
  public static final int READER_VERSION = 4;

  static final String FROM = ", handed over from ";
  private static final Pattern HANDED_OVER =
      Pattern.compile("(the root key [0-9a-f]{32} of domain ([^ ,]+))" + FROM + "([^ ,]+)");

  private DomainRoots() {}

  /**
   * Returns the entry by which a record says that a domain's root key is derived. It is listed with
   * the engines, where every release reads it and no record can drop it. It is marked as removed,
   * so no service uses it as one.
   */
  public static Services.Engine entry(Services.Domain domain) {
    return entry(domain, derived(domain));
  }

  /**
   * Returns the entry that makes a later version of the root key current. These are all derived.
   */
  public static Services.Engine rotation(Services.Domain domain, int version) {
    return entry(domain, derived(domain, version));
  }

  /** Returns the entry that retires the versions before this one. */
  public static Services.Engine retirement(Services.Domain domain, int version) {
    return entry(domain, "only " + derived(domain, version));
  }

  /** Returns the current version of a domain's root key, from 1. */
  public static int version(Services services, Services.Domain domain) {
    int version = 1;
    while (services.engines().contains(rotation(domain, version + 1))) {
      version++;
    }
    return version;
  }

  /** Returns the lowest version that is not retired. */
  public static int minVersion(Services services, Services.Domain domain) {
    int version = version(services, domain);
    while (version > 1 && !services.engines().contains(retirement(domain, version))) {
      version--;
    }
    return version;
  }

  /** Returns true if an engine is an entry in effect about a root key. */
  public static boolean isEntry(Services services, Services.Engine engine) {
    return services
        .domain(engine.domain())
        .filter(domain ->
            engine.equals(entry(domain))
                || IntStream.rangeClosed(2, version(services, domain))
                    .anyMatch(n ->
                        engine.equals(rotation(domain, n)) || engine.equals(retirement(domain, n))))
        .isPresent();
  }

  private static Services.Engine entry(Services.Domain domain, String what) {
    String hash = label(domain.unwrapKey(), what).sha256().hex();
    return new Services.Engine(
        "root-" + hash.substring(0, 16), domain.name(), Services.Engine.SOFTWARE, hash, true);
  }

  /** Returns true if the record has the domain's {@link #entry}. */
  public static boolean isDerived(Services services, Services.Domain domain) {
    return services.engines().contains(entry(domain));
  }

  /** Returns the description of a stored root key. */
  public static String describe(String fingerprint, Services.Domain domain) {
    return "the root key %s of domain %s".formatted(fingerprint, domain.name());
  }

  static String derived(Services.Domain domain) {
    return "the root key of domain " + domain.name();
  }

  static String derived(Services.Domain domain, int version) {
    return "version " + version + " of " + derived(domain);
  }

  /** Returns the label whose hash the devices raise for a derived root key. */
  static Octets label(String key, String what) {
    return new Enc()
        .text("countersign/derived-root")
        .text(key)
        .octets(Octets.of(what.getBytes(StandardCharsets.UTF_8)))
        .toOctets();
  }

  /** Returns true if a document is one of the two requests. */
  static boolean isAskedBy(UnwrapDocument document) {
    return document.isDerived() || HANDED_OVER.matcher(document.what()).matches();
  }

  /** Returns the label of the capsule, if the description is that of a hand-over. */
  static Optional<Octets> formerLabel(String key, String what) {
    Matcher handed = HANDED_OVER.matcher(what);
    return handed.matches()
        ? Optional.of(UnwrapDocument.label(key, handed.group(3), handed.group(1)))
        : Optional.empty();
  }

  /** Requires that the record entitles the requester to the root key that a document asks for. */
  static void requireEntitled(Ring ring, String key, String requester, UnwrapDocument document) {
    Optional<Services.Domain> own =
        ring.services()
            .domainOf(requester)
            .filter(domain -> domain.unwrapKey().equals(key) && !ring.revokes(requester));
    UnwrapDocument.require(
        own.isPresent(),
        "%s is no service of the domain of key %s, and gets no root key".formatted(requester, key));
    Services.Domain domain = own.orElseThrow();
    if (document.isDerived()) {
      UnwrapDocument.require(
          (document.what().equals(derived(domain)) && isDerived(ring.services(), domain))
              || IntStream.rangeClosed(2, version(ring.services(), domain))
                  .anyMatch(version -> document.what().equals(derived(domain, version))),
          "the record names no such derived root key for domain " + domain.name());
      return;
    }
    Matcher handed = HANDED_OVER.matcher(document.what());
    UnwrapDocument.require(
        handed.matches()
            && handed.group(2).equals(domain.name())
            && ring.services().domainOf(handed.group(3)).equals(own)
            && ring.revokes(handed.group(3)),
        "'%s' is not the root key of a revoked service of domain %s"
            .formatted(Name.printable(document.what()), domain.name()));
  }
}
