package io.countersign.coordinator.internal.ca;

import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.assessment.internal.facts.AuthorityFacts.Acme;
import io.countersign.assessment.internal.facts.AuthorityFacts.Authority;
import io.countersign.assessment.internal.facts.AuthorityFacts.Compared;
import io.countersign.assessment.internal.facts.AuthorityFacts.Stored;
import io.countersign.assessment.internal.facts.AuthorityFacts.Terms;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.internal.inventory.CopyStanding;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Collects the facts about authorities that a coordinator has. It fetches no published CRL. */
public final class AuthoritySurvey {
  /** Well below the time that a scrape may take. */
  private static final long SECONDS = 4;

  private final CaService service;
  private final Ring ring;
  private volatile boolean databaseFails;

  private AuthoritySurvey(CaService service, Ring ring) {
    this.service = service;
    this.ring = ring;
  }

  /** Returns a stage that never fails. What does not come in time is unknown. */
  public static CompletionStage<AuthorityFacts> of(CaService service, Ring ring) {
    AuthoritySurvey survey = new AuthoritySurvey(service, ring);
    List<CompletableFuture<Authority>> all =
        AuthorityFacts.keys(ring).stream().map(survey::authority).toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(done ->
            new AuthorityFacts(
                all.stream().map(CompletableFuture::join).toList(), survey.databaseFails));
  }

  private CompletableFuture<Authority> authority(Ring.KeySet key) {
    Terms terms = Terms.of(ring, key);
    CompletableFuture<Observed<Stored>> stored =
        bounded(service.lookUp(database -> Observed.of(stored(database, ring, key))));
    Optional<CompletableFuture<Observed<Compared>>> ahead =
        Optional.of(
            bounded(
                service.standings(key).thenCombine(service.copies(key), AuthoritySurvey::ahead)));
    Optional<CompletableFuture<Observed<Acme>>> acme =
        AcmeTerms.of(ring, key.name()).map(this::acme);
    return CompletableFuture.allOf(
            Stream.of(Optional.of(stored), ahead, acme)
                .flatMap(Optional::stream)
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(done ->
            new Authority(
                terms,
                stored.join(),
                ahead.map(CompletableFuture::join),
                Optional.empty(),
                acme.map(CompletableFuture::join)));
  }

  /** Reads a key's chain and CRL from a coordinator's directory, which need not be running. */
  public static Stored storedIn(Path journal, Ring ring, Ring.KeySet key) throws IOException {
    return stored(
        new CaDatabase(new FileCaStorage(journal), journal, InstantSource.system()), ring, key);
  }

  private static Stored stored(CaDatabase database, Ring ring, Ring.KeySet key) throws IOException {
    return new Stored(
        database.chain(key).map(chain -> AuthorityFacts.Chain.of(chain, ring)),
        database.crl(key).map(crl -> AuthorityFacts.Crl.of(crl.entry().der())));
  }

  private static Observed<Compared> ahead(
      Map<String, Optional<CrlExchange.Standing>> all, CopyStanding copies) {
    if (all.values().stream().allMatch(Optional::isEmpty)) {
      return Observed.unknown("no device answers");
    }
    return Observed.of(
        new Compared(
            all.entrySet().stream()
                .filter(
                    device -> device.getValue().filter(CrlExchange.Standing::isBeyond).isPresent())
                .map(Map.Entry::getKey)
                .toList(),
            copies));
  }

  private CompletableFuture<Observed<Acme>> acme(AcmeTerms terms) {
    return bounded(
        service
            .askValidators(terms, Octets.EMPTY)
            .thenApply(reports -> {
              Map<String, String> answers = new HashMap<>();
              reports.forEach(
                  one -> answers.put(one.node(), Acme.answer(one.error(), one.detail())));
              return Observed.of(
                  Acme.of(terms, answers, service.acmeServers().of(terms.key().name())));
            }));
  }

  private <T> CompletableFuture<Observed<T>> bounded(CompletionStage<Observed<T>> fact) {
    return fact.exceptionally(
            failure -> {
              if (failure.getCause() instanceof UncheckedIOException) {
                databaseFails = true;
              }
              return Observed.unknown(Causes.of(failure));
            })
        .toCompletableFuture()
        .completeOnTimeout(Observed.unknown("no answer in time"), SECONDS, TimeUnit.SECONDS);
  }
}
