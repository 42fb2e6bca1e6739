package io.countersign.admin.internal.hosts.survey;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.assessment.internal.facts.AcmeServerReport;
import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.assessment.internal.facts.AuthorityFacts.Acme;
import io.countersign.assessment.internal.facts.AuthorityFacts.Authority;
import io.countersign.assessment.internal.facts.AuthorityFacts.Chain;
import io.countersign.assessment.internal.facts.AuthorityFacts.Compared;
import io.countersign.assessment.internal.facts.AuthorityFacts.Crl;
import io.countersign.assessment.internal.facts.AuthorityFacts.Served;
import io.countersign.assessment.internal.facts.AuthorityFacts.Stored;
import io.countersign.assessment.internal.facts.AuthorityFacts.Terms;
import io.countersign.assessment.internal.facts.DatabaseView;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.assessment.internal.facts.OpenPgpKeys;
import io.countersign.client.ClientException;
import io.countersign.client.ca.internal.DeviceCrls;
import io.countersign.client.ca.internal.acme.ValidatorReports;
import io.countersign.client.internal.Coordinators;
import io.countersign.client.internal.CrlAnswer;
import io.countersign.client.internal.Deadline;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.evidence.internal.limits.CaUrls;
import io.countersign.protocol.internal.chain.KeyChain;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiFunction;

/** Collects the facts about authorities through the API. An instance is for one survey. */
public final class AuthoritySurvey {
  private static final int NOT_FOUND = 404;
  private static final String STORAGE_FAILS = "journal-unwritable";

  private record Asked(
      Terms terms,
      Future<Observed<Stored>> stored,
      Optional<Future<Observed<Compared>>> ahead,
      Optional<Future<Observed<Served>>> served,
      Optional<Future<Observed<Acme>>> acme) {}

  private final Coordinators api;
  private final Ring ring;
  private final Duration timeout;
  private volatile boolean databaseFails;

  /**
   * @param timeout for all facts together; what takes longer is unknown
   */
  public AuthoritySurvey(Coordinators api, Ring ring, Duration timeout) {
    this.api = api;
    this.ring = ring.snapshot();
    this.timeout = timeout;
  }

  /** Returns all facts about all authorities. */
  public AuthorityFacts all() throws InterruptedException {
    try (Inquiries inquiries = new Inquiries(timeout)) {
      Future<Observed<DatabaseView>> servers =
          inquiries.start(() -> ask("/v1/database", DatabaseView.class));
      Future<Observed<OpenPgpKeys>> openPgp =
          inquiries.start(() -> ask("/v1/openpgp", OpenPgpKeys.class));
      return authorities().with(inquiries.answer(servers)).withOpenPgp(inquiries.answer(openPgp));
    }
  }

  private <T> Observed<T> ask(String path, Class<T> type) throws InterruptedException {
    return Observed.of(Json.readIgnoringUnknown("api", api.get(path, Duration.ZERO), type));
  }

  private AuthorityFacts authorities() throws InterruptedException {
    return collect(
        (inquiries, terms) ->
            new Asked(
                terms,
                inquiries.start(() -> stored(terms.key(), !terms.isSshOnly())),
                ahead(inquiries, terms),
                terms.urls().map(urls -> inquiries.start(() -> served(urls))),
                acme(inquiries, terms, Optional.empty())),
        AuthorityFacts.keys(ring));
  }

  /** Returns the facts that decide whether an ACME server can issue, and passes on its report. */
  public AuthorityFacts ofAcmeServer(String key, AcmeServerReport own) throws InterruptedException {
    return ofServer(
        key,
        (inquiries, terms) ->
            new Asked(
                withoutCrls(terms),
                inquiries.start(() -> stored(key, /* withCrl= */ false)),
                Optional.empty(),
                Optional.empty(),
                acme(inquiries, terms, Optional.of(own))));
  }

  /** Returns the facts that decide whether what a publisher serves is of use. */
  public AuthorityFacts ofPublisher(String key, Served own) throws InterruptedException {
    return ofServer(
        key,
        (inquiries, terms) ->
            new Asked(
                terms,
                inquiries.start(() -> stored(key, /* withCrl= */ true)),
                ahead(inquiries, terms),
                Optional.of(CompletableFuture.completedFuture(Observed.of(own))),
                Optional.empty()));
  }

  /** Adds the chains of the key's issuers in the ring, since one of them may be the cause. */
  private AuthorityFacts ofServer(String key, BiFunction<Inquiries, Terms, Asked> own)
      throws InterruptedException {
    Map<String, Authority> all = new LinkedHashMap<>();
    BiFunction<Inquiries, Terms, Asked> ask = own;
    for (String next = key; !all.containsKey(next); ask = this::chainAlone) {
      List<Authority> found = collect(ask, ring.key(next).stream().toList()).authorities();
      if (found.isEmpty()) {
        break;
      }
      all.put(next, found.get(0));
      next = found.get(0).stored().value().flatMap(Stored::chain).map(Chain::signer).orElse("");
    }
    return new AuthorityFacts(List.copyOf(all.values()), databaseFails);
  }

  private Asked chainAlone(Inquiries inquiries, Terms terms) {
    return new Asked(
        withoutCrls(terms),
        inquiries.start(() -> stored(terms.key(), /* withCrl= */ false)),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Without a URL, a CRL that was not asked for is not missed. */
  private static Terms withoutCrls(Terms terms) {
    return new Terms(
        terms.key(), terms.purposes(), terms.maxLifetime(), Optional.empty(), terms.acme());
  }

  private AuthorityFacts collect(BiFunction<Inquiries, Terms, Asked> ask, List<Ring.KeySet> keys)
      throws InterruptedException {
    try (Inquiries inquiries = new Inquiries(timeout)) {
      List<Authority> all = new ArrayList<>();
      for (Asked one :
          keys.stream().map(key -> ask.apply(inquiries, Terms.of(ring, key))).toList()) {
        all.add(
            new Authority(
                one.terms(),
                inquiries.answer(one.stored()),
                inquiries.answer(one.ahead()),
                inquiries.answer(one.served()),
                inquiries.answer(one.acme())));
      }
      return new AuthorityFacts(all, databaseFails);
    }
  }

  private Observed<Stored> stored(String key, boolean withCrl) throws InterruptedException {
    Optional<Chain> chain =
        get(key, "chain")
            .map(json ->
                Chain.of(
                    Json.readIgnoringUnknown("api", json, KeyChain.Body.class).toChain(), ring));
    return Observed.of(new Stored(chain, withCrl ? crl(key) : Optional.empty()));
  }

  /** Gives a publisher some seconds to notice a new CRL. */
  private Observed<Served> served(CaUrls urls) throws InterruptedException {
    Deadline settling = Deadline.after(timeout.dividedBy(2));
    while (true) {
      Observed<Served> served = PublishedCrl.at(urls.crl(), timeout);
      Optional<Crl> crl = served.value().flatMap(Served::crl);
      if (crl.isEmpty() || crl.equals(crl(urls.key())) || !settling.pause(Duration.ofSeconds(1))) {
        return served;
      }
    }
  }

  private Optional<Crl> crl(String key) throws InterruptedException {
    return get(key, "crl").map(CrlAnswer::read).map(Crl::of);
  }

  private Optional<Future<Observed<Compared>>> ahead(Inquiries inquiries, Terms terms) {
    return Optional.of(inquiries.start(() -> ahead(terms.key())));
  }

  private Observed<Compared> ahead(String key) throws InterruptedException {
    Optional<DeviceCrls> known = get(key, DeviceCrls.RESOURCE).map(DeviceCrls::read);
    if (known.isEmpty()) {
      return Observed.unknown("the coordinator's release cannot ask them");
    }
    return known.get().devices().isEmpty()
        ? Observed.unknown("no device answers")
        : Observed.of(
            new Compared(
                known.get().devices().stream()
                    .filter(device -> device.ahead() || device.missing() > 0)
                    .map(DeviceCrls.Device::name)
                    .toList(),
                known.get().copies()));
  }

  private Optional<Future<Observed<Acme>>> acme(
      Inquiries inquiries, Terms terms, Optional<AcmeServerReport> own) {
    return AcmeTerms.of(ring, terms.key()).map(acme -> inquiries.start(() -> acme(acme, own)));
  }

  private Observed<Acme> acme(AcmeTerms terms, Optional<AcmeServerReport> own)
      throws InterruptedException {
    byte[] json =
        api.get(
            ValidatorReports.path(terms.key().name()) + own.map(AcmeServerReport::query).orElse(""),
            Duration.ZERO);
    Map<String, String> answers = new HashMap<>();
    ValidatorReports.read(json)
        .reports()
        .forEach(one -> answers.put(one.node(), Acme.answer(one.error(), one.detail())));
    Optional<AcmeServerReport> heard =
        Optional.ofNullable(Json.read("api", json, JsonNode.class).get("server"))
            .map(node -> Json.readIgnoringUnknown("api", Json.write(node), AcmeServerReport.class));
    return Observed.of(Acme.of(terms, answers, own.or(() -> heard)));
  }

  private Optional<byte[]> get(String key, String resource) throws InterruptedException {
    try {
      return Optional.of(api.get("/v1/keys/" + key + "/" + resource, Duration.ZERO));
    } catch (ClientException e) {
      if (e.status() == NOT_FOUND) {
        return Optional.empty();
      }
      if (e.code().equals(STORAGE_FAILS)) {
        databaseFails = true;
      }
      throw e;
    }
  }
}
