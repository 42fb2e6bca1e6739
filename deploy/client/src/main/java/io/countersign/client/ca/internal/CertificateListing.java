package io.countersign.client.ca.internal;

import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.Revocation;
import io.countersign.client.ca.RevocationList;
import io.countersign.protocol.internal.inventory.CertificateFacts;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Certificates with their states, a page at a time. A page takes a bounded number of calls. */
public final class CertificateListing {
  private static final Duration SOON = Duration.ofDays(30);
  private static final int PAGE = 50;
  private static final int LONG_PAGE = 500;
  private static final int MOST_CALLS = 10;

  private final Inventory inventory;
  private final Optional<RevocationList> crl;
  private final Instant now;

  /** A revoked certificate stays revoked when it expires. */
  public enum State {
    VALID,
    EXPIRING,
    REVOKED,
    EXPIRED
  }

  /**
   * The conditions that the coordinator's index cannot test.
   *
   * @param state {@code VALID} includes those that are expiring
   * @param namePart of any name or the key id, in any letter case; may be empty
   */
  public record Filter(Optional<State> state, String namePart) {
    boolean passes(Row row) {
      CertificateFacts facts = row.found().facts();
      String part = CertificateFacts.folded(namePart);
      return state.map(wanted -> includes(wanted, row.state())).orElse(true)
          && (namePart.isEmpty()
              || facts.allNames().anyMatch(name -> CertificateFacts.folded(name).contains(part)));
    }
  }

  public record Row(Inventory.Found found, State state, Optional<Revocation> revocation) {}

  /**
   * @param next the start of the next page; empty on the last. Any page may be short
   */
  public record Page(List<Row> rows, String next) {}

  public CertificateListing(CertificateAuthority ca, Instant now) throws InterruptedException {
    this.inventory = Searches.of(ca).inventory();
    this.crl = ca.newestCrl();
    this.now = now;
  }

  /**
   * @param query as for {@link Inventory#page}
   * @param after empty, or the previous page's {@code next}
   * @param longPage true for an export
   */
  public Page page(CertificateQuery query, Filter filter, String after, boolean longPage)
      throws InterruptedException {
    inventory.requirePurpose(query.type());
    if (!after.matches("[0-9a-z]{0,140}")) {
      throw noSuchPage();
    }
    Optional<State> wanted = filter.state();
    int step = longPage || !filter.namePart().isEmpty() ? LONG_PAGE : PAGE;
    boolean fromCrl =
        wanted.equals(Optional.of(State.REVOKED))
            && query.serials().isEmpty()
            && query.names().isEmpty()
            && query.keyIds().isEmpty();
    CertificateQuery narrow = wanted.map(state -> narrowed(query, state)).orElse(query);
    List<BigInteger> revoked = fromCrl ? latestFirst() : List.of();
    List<Row> rows = new ArrayList<>();
    String next = after;
    for (int call = 0; call < MOST_CALLS && rows.size() < (longPage ? LONG_PAGE : PAGE); call++) {
      Inventory.Page page =
          fromCrl ? among(revoked, narrow, next) : inventory.page(narrow, next, step);
      page.certificates().stream().map(this::row).filter(filter::passes).forEach(rows::add);
      next = page.next();
      if (next.isEmpty()) {
        break;
      }
    }
    return new Page(rows, next);
  }

  private static boolean includes(State wanted, State found) {
    return wanted == found || (wanted == State.VALID && found == State.EXPIRING);
  }

  private CertificateQuery narrowed(CertificateQuery query, State state) {
    return switch (state) {
      case VALID -> query.unexpiredAt(now);
      case EXPIRING -> endingBefore(query, now.plus(SOON)).unexpiredAt(now);
      case EXPIRED -> endingBefore(query, now);
      case REVOKED -> query;
    };
  }

  private static CertificateQuery endingBefore(CertificateQuery query, Instant time) {
    return time.getEpochSecond() < query.expiresBefore() ? query.expiredAt(time) : query;
  }

  private List<BigInteger> latestFirst() {
    return crl.stream()
        .flatMap(list -> list.entries().stream())
        .sorted(Comparator.comparing(Revocation::time).reversed().thenComparing(Revocation::serial))
        .map(Revocation::serial)
        .toList();
  }

  private Inventory.Page among(List<BigInteger> serials, CertificateQuery query, String after)
      throws InterruptedException {
    if (!after.matches("[0-9]{0,9}")) {
      throw noSuchPage();
    }
    int from = after.isEmpty() ? 0 : Math.min(Integer.parseInt(after), serials.size());
    int to = Math.min(from + PAGE, serials.size());
    List<BigInteger> part = serials.subList(from, to);
    List<Inventory.Found> found =
        part.isEmpty() ? List.of() : inventory.find(query.withSerials(part));
    return new Inventory.Page(
        found.stream()
            .sorted(Comparator.comparingInt(one -> part.indexOf(one.facts().serial())))
            .toList(),
        to < serials.size() ? Integer.toString(to) : "");
  }

  private Row row(Inventory.Found found) {
    CertificateFacts facts = found.facts();
    Optional<Revocation> revocation = crl.flatMap(list -> list.find(facts.serial()));
    return new Row(found, revocation.isPresent() ? State.REVOKED : byEnd(facts), revocation);
  }

  private State byEnd(CertificateFacts facts) {
    if (facts.notAfter() < now.getEpochSecond()) {
      return State.EXPIRED;
    }
    return facts.notAfter() < now.plus(SOON).getEpochSecond() ? State.EXPIRING : State.VALID;
  }

  private static IllegalArgumentException noSuchPage() {
    return new IllegalArgumentException("the search has no such page: search again");
  }
}
