package io.countersign.client.ca;

import io.countersign.client.FormatException;
import io.countersign.client.internal.Prepared;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Signs the next CRL: every earlier entry, and the revocations that it does not have yet. */
final class CrlPlan implements Plan<RevocationList> {
  private static final String NUMBER = "number";

  private final CaRing ring;
  private final CaDatabase database;
  private final SortedSet<BigInteger> serials;
  private final Set<BigInteger> proven;
  private final RevocationReason reason;
  private final CrlOptions options;
  private final boolean recovering;
  private final Clock clock;

  /** What found the serial numbers, if the caller did not name them. */
  private Optional<String> search = Optional.empty();

  /** The CRL to follow, as of the last call of {@link #finished}. */
  private Optional<RevocationList> previous = Optional.empty();

  /** The entries that it lacks, of the published CRL or the ring's. */
  private Map<BigInteger, Revocation> lost = Map.of();

  /**
   * @param serials none for a CRL with new dates only
   * @param proven those of them that come from certificates which the key signed
   * @param recovering true to follow what the devices know, too
   */
  CrlPlan(
      CaRing ring,
      CaDatabase database,
      SortedSet<BigInteger> serials,
      Set<BigInteger> proven,
      RevocationReason reason,
      CrlOptions options,
      boolean recovering,
      Clock clock) {
    this.ring = ring;
    this.database = database;
    this.serials = serials;
    this.proven = proven;
    this.reason = reason;
    this.options = options;
    this.recovering = recovering;
    this.clock = clock;
  }

  /** Makes a pending request belong to a search, whose result changes as time passes. */
  CrlPlan foundBy(String description) {
    search = Optional.of(description);
    return this;
  }

  @Override
  public Map<String, String> subject() {
    String all =
        search.orElseGet(() ->
            serials.stream().map(serial -> serial.toString(16)).collect(Collectors.joining(" ")));
    return Map.of(
        "the command",
        recovering ? "ca crl --recover" : serials.isEmpty() ? "ca crl" : "ca revoke",
        search.isPresent() ? "the search" : "the list of serial numbers",
        Plan.digest(all.getBytes(StandardCharsets.UTF_8)),
        "the reason",
        reason.label(),
        "the lifetime",
        options.lifetime().toString(),
        "the choice to drop expired entries",
        "" + options.dropExpired());
  }

  @Override
  public Optional<RevocationList> finished() throws InterruptedException {
    Optional<RevocationList> stored = database.newestCrl();
    previous = newer(stored);
    lost = lost(Stream.concat(stored.stream(), options.published().stream()).toList());
    // If only the published CRL has the revocations, the ring still has to learn of them.
    return stored.filter(
        crl -> previous.equals(stored) && !serials.isEmpty() && covers(crl) && lost.isEmpty());
  }

  /**
   * A restored database can have signed another CRL under the published one's number, so a higher
   * number alone does not show that a CRL has every revocation.
   */
  private Map<BigInteger, Revocation> lost(List<RevocationList> known) throws InterruptedException {
    Map<BigInteger, Revocation> missing = new LinkedHashMap<>();
    for (RevocationList crl : known) {
      for (Revocation entry : crl.entries()) {
        Optional<Revocation> kept = previous.flatMap(list -> list.find(entry.serial()));
        if (entry.reason() != RevocationReason.CERTIFICATE_HOLD
            && kept.filter(one -> !entry.reason().replaces(one.reason())).isEmpty()) {
          missing.put(entry.serial(), entry);
        }
      }
    }
    if (!missing.isEmpty()) {
      Instant issued = ExpiredEntries.issued(previous.orElseThrow(), clock.instant());
      missing.keySet().removeAll(database.inventory().expired(missing.keySet(), issued));
    }
    return missing;
  }

  @Override
  public List<Prepared> prepare(Consumer<String> notes) throws InterruptedException {
    Issuer issuer = issuer();
    issuer.crlProblem().ifPresent(problem -> notes.accept("warning: " + problem));
    Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
    Instant thisUpdate = thisUpdate(now);
    Map<BigInteger, Revocation> added = new LinkedHashMap<>();
    for (BigInteger serial : serials) {
      Optional<Revocation> earlier =
          Optional.ofNullable(lost.get(serial)).or(() -> previous.flatMap(crl -> crl.find(serial)));
      if (earlier.isEmpty() || reason.replaces(earlier.get().reason())) {
        added.put(
            serial,
            new Revocation(serial, earlier.map(Revocation::time).orElse(thisUpdate), reason));
      }
    }
    requireIssued(issuer, added.keySet());
    lost.forEach(added::putIfAbsent);
    if (!lost.isEmpty()) {
      notes.accept(
          "the ring's CRL and the published one disagree, as after a restore; revocations that are entered again: "
              + lost.size());
    }
    BigInteger number = RevocationList.numberAfter(previous);
    if (recovering) {
      CrlRecovery recovery = CrlRecovery.of(database.atDevices(), previous, added, notes);
      added.putAll(recovery.revocations());
      number = recovery.number();
    } else {
      new StatusCheck(ring, database)
          .requireNotBehind(
              Optional.of(number),
              serial ->
                  !added.containsKey(serial)
                      && previous.flatMap(crl -> crl.find(serial)).isEmpty());
    }
    StatusCheck.warnIfExpired(issuer, now, notes);
    byte[] content =
        RevocationList.next(
            issuer,
            number,
            previous,
            added,
            expired(now, notes),
            thisUpdate,
            thisUpdate.plus(options.lifetime()));
    if (content.length > LargeContent.MAX_BYTES) {
      throw new IllegalArgumentException(
          "the CRL would exceed 8 MiB: drop expired entries with 'ca crl --drop-expired', or revoke"
              + " this CA at its parent");
    }
    previous = Optional.empty(); // Frees its memory for the request.
    String name = "CRL " + number + " of " + Names.text(issuer.name());
    return List.of(
        Plan.item(database.key(), name, "crl", content, Map.of(NUMBER, number.toString())));
  }

  /** A CA for OpenSSH alone has no certificate. An unsigned one supplies the name for its CRLs. */
  private Issuer issuer() throws InterruptedException {
    CaKey key = database.key();
    if (ring.keys().stream()
        .noneMatch(one ->
            one.name().equals(key.name())
                && one.purposes().contains("ssh")
                && !one.purposes().contains("x509"))) {
      return database.issuer();
    }
    byte[] content =
        Certificates.root(
            key,
            Names.subject("CN=SSH CA " + key.name()),
            options.lifetime(),
            OptionalInt.empty(),
            BigInteger.ONE,
            clock.instant());
    return new Issuer(key, List.of(Certificates.preview(content)));
  }

  /** Returns a time that is backdated, but not before the previous CRL: verifiers pick by it. */
  private Instant thisUpdate(Instant now) {
    Instant backdated = Certificates.backdated(now);
    return previous
        .map(crl -> crl.thisUpdate().plusSeconds(1))
        .filter(next -> next.isAfter(backdated) && !next.isAfter(now))
        .orElse(backdated);
  }

  private void requireIssued(Issuer issuer, Set<BigInteger> added) throws InterruptedException {
    if (added.contains(issuer.certificate().getSerialNumber())
        && database.key().signed(Der.of(issuer.certificate()))) {
      throw new IllegalArgumentException(
          "a root cannot revoke its own certificate: remove it from the trust stores");
    }
    if (options.allowUnknown()) {
      return;
    }
    Set<BigInteger> doubtful = new HashSet<>(added);
    doubtful.removeAll(proven);
    Set<BigInteger> unknown = database.unknown(doubtful);
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(
          "the ring has no certificate of key %s with the serial number %s%s: check it with 'ca list', or add --allow-unknown if it was issued elsewhere"
              .formatted(
                  database.key().name(),
                  unknown.iterator().next().toString(16),
                  unknown.size() > 1 ? " and " + (unknown.size() - 1) + " more" : ""));
    }
  }

  private Set<BigInteger> expired(Instant now, Consumer<String> notes) throws InterruptedException {
    if (previous.isEmpty()) {
      return Set.of();
    }
    ExpiredEntries entries = new ExpiredEntries(database.inventory(), previous.get(), now, notes);
    Set<BigInteger> expired = options.dropExpired() ? entries.all() : entries.old();
    expired.removeAll(serials);
    return expired;
  }

  @Override
  public Optional<String> outdated(List<Prepared> items, boolean signed)
      throws InterruptedException {
    Prepared item = items.get(0);
    if (search.isPresent() && !hasAllSerials(item)) {
      return Optional.of("further certificates match now");
    }
    if (signed) {
      return Optional.empty();
    }
    int order = RevocationList.numberAfter(newest()).compareTo(new BigInteger(item.state(NUMBER)));
    if (recovering ? order > 0 : order != 0) {
      return Optional.of("another CRL came first");
    }
    Instant nextUpdate = Der.instant(TbsCrl.of(Octets.of(item.content())).fields().getNextUpdate());
    return nextUpdate.isBefore(clock.instant())
        ? Optional.of("its CRL has expired")
        : Optional.empty();
  }

  private boolean hasAllSerials(Prepared item) {
    Set<BigInteger> missing = new HashSet<>(serials);
    TbsCrl.of(Octets.of(item.content()))
        .forEachEntry(entry -> missing.remove(entry.getUserCertificate().getValue()));
    return missing.isEmpty();
  }

  /** Returns the signed CRL, or a later one: nobody should publish a CRL that is superseded. */
  @Override
  public RevocationList finish(
      List<Prepared> items, List<byte[]> signatures, Consumer<String> notes)
      throws InterruptedException {
    RevocationList crl =
        RevocationList.verified(
                database.key(), Der.signed(items.get(0).content(), signatures.get(0)))
            .filter(this::covers)
            .orElseThrow(() ->
                new FormatException(
                    FormatException.Kind.CHANGED,
                    "the .pending file does not hold the CRL that was asked for: delete it"));
    return newest().filter(stored -> stored.number().compareTo(crl.number()) > 0).orElse(crl);
  }

  private boolean covers(RevocationList crl) {
    return serials.stream()
        .allMatch(serial ->
            crl.find(serial).filter(entry -> !reason.replaces(entry.reason())).isPresent());
  }

  private Optional<RevocationList> newest() throws InterruptedException {
    return newer(database.newestCrl());
  }

  private Optional<RevocationList> newer(Optional<RevocationList> stored) {
    boolean behind =
        RevocationList.numberAfter(stored)
                .compareTo(RevocationList.numberAfter(options.published()))
            < 0;
    return behind || stored.isEmpty() ? options.published() : stored;
  }
}
