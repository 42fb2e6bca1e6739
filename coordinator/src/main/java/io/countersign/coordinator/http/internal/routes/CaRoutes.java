package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;
import static io.countersign.coordinator.http.internal.routes.Route.path;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.assessment.internal.facts.AcmeServerReport;
import io.countersign.coordinator.internal.ca.AcmeIssuer;
import io.countersign.coordinator.internal.ca.CaDatabase;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.coordinator.internal.ca.CertificateArchive;
import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.coordinator.internal.ca.CrlExchange;
import io.countersign.coordinator.internal.ca.Inventory;
import io.countersign.coordinator.internal.ca.ValidationRelay;
import io.countersign.coordinator.internal.status.Expiries;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.evidence.internal.limits.LimitText;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.internal.chain.ChainTrust;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.inventory.CopyStanding;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.x509.RevokedEntry;
import io.countersign.protocol.internal.x509.RevokedSet;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves a key's part of the CA database: its certificates, its newest CRL and its own chain. */
final class CaRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(CaRoutes.class);
  private static final int PAGE_MAX = 500;
  private static final int QUESTION_BYTES_MAX = 256 * 1024;

  private final CaService service;
  private final Ring ring;
  private final BodyReader bodies;

  /**
   * @param serial in hexadecimal
   * @param request the id of the request that signed it
   */
  record IssuedView(String serial, String request, Octets certificate) {
    static IssuedView of(CaDatabase.Issued issued) {
      return new IssuedView(
          issued.serial().toString(16), issued.entry().request().hex(), issued.entry().der());
    }
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record PageView(List<IssuedView> certificates, @Nullable String next) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record CrlView(@Nullable String number, String request, Octets crl) {}

  /**
   * @param number of the device's newest CRL, in decimal
   * @param missing how many of its revocations the database lacks
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record DeviceView(String name, @Nullable String number, boolean ahead, int missing) {}

  /**
   * @param missing each as {@code SERIAL:TIME:REASON}
   */
  record RevocationsView(
      List<DeviceView> devices, List<String> silent, List<String> missing, CopyStanding copies) {}

  record FormerChainView(List<Octets> chain, long replaced) {}

  record ValidationBody(Octets question) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record ValidationView(List<ValidationRelay.Report> reports, @Nullable AcmeServerReport server) {}

  CaRoutes(CaService service, Ring ring, BodyReader bodies) {
    this.service = service;
    this.ring = ring;
    this.bodies = bodies;
  }

  /**
   * @param key throws {@link Problem} if the ring has no such key
   */
  Route routes(Request request, String requester, Supplier<Ring.KeySet> key) {
    return concat(
        reads(request, key),
        path("certificates/SERIAL", serial -> onGet(() -> certificate(key.get(), serial))),
        path("validation", () -> onGet(() -> readiness(request, requester, key.get()))),
        path("validation", () -> onPost(() -> validation(request, requester, key.get()))),
        path("chain", () -> onPost(() -> importChain(request, requester, key.get()))));
  }

  /** Returns the routes that the nodes of consoles may call too. */
  Route reads(Request request, Supplier<Ring.KeySet> key) {
    return concat(
        path(
            "certificates",
            () ->
                onGet(() -> list(request, key.get(), CertificateQuery.all(CertificateType.X509)))),
        path(
            "inventory",
            () -> onGet(() -> list(request, key.get(), InventoryQuery.of(request.query())))),
        path("crl", () -> onGet(() -> crl(key.get()))),
        path("former-chain", () -> onGet(() -> formerChain(request, key.get()))),
        path("revocations", () -> onGet(() -> revocations(key.get()))),
        path("chain", () -> onGet(() -> chain(key.get()))));
  }

  private CompletionStage<Reply> list(Request request, Ring.KeySet key, CertificateQuery query) {
    int limit = Routes.limitOf(request, 100, PAGE_MAX);
    String after = request.query().get("after").orElse("");
    if (!after.isEmpty() && !CaStorage.NAME.matcher(after).matches()) {
      throw Problem.badRequest("after must be the field next of the previous page");
    }
    return service
        .search(key, query, after, limit)
        .exceptionally(failure -> {
          throw failure instanceof TimeoutException
              ? Problem.busy(
                  "the certificates are being indexed: try again in a minute",
                  Duration.ofSeconds(5))
              : failed(failure);
        })
        .thenApply(page ->
            Routes.ok(
                new PageView(
                    page.certificates().stream().map(IssuedView::of).toList(),
                    page.next().orElse(null))));
  }

  private CompletionStage<Reply> certificate(Ring.KeySet key, String serial) {
    if (!serial.matches("-?[0-9a-fA-F]{1,256}")) {
      throw Problem.badRequest(
          "a serial number is written in hexadecimal, got '" + Name.printable(serial) + "'");
    }
    return answer(database ->
        database
            .certificate(key, new BigInteger(serial, 16))
            .map(IssuedView::of)
            .orElseThrow(() -> absent(key, "certificate with serial " + serial)));
  }

  CompletionStage<Reply> crl(Ring.KeySet key) {
    return answer(database -> {
      CaDatabase.Crl crl = database.crl(key).orElseThrow(() -> absent(key, "CRL"));
      return new CrlView(
          crl.number().map(BigInteger::toString).orElse(null),
          crl.entry().request().hex(),
          crl.entry().der());
    });
  }

  /** Returns the certificates that a proposed CRL newly revokes. */
  CompletionStage<Reply> revoked(Ring.KeySet key, Octets content) {
    return answer(
        database -> new CrlContext.Revoked(CrlContext.of(database, key, content).certificates()));
  }

  private CompletionStage<Reply> revocations(Ring.KeySet key) {
    CompletionStage<CopyStanding> copies = orUnwritable(service.copies(key));
    return orUnwritable(service.standings(key))
        .thenCompose(all -> copies.thenCompose(kept -> answer(database -> view(all, kept))));
  }

  private static RevocationsView view(
      Map<String, Optional<CrlExchange.Standing>> all, CopyStanding copies) {
    List<DeviceView> devices = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    RevokedSet missing = RevokedSet.EMPTY;
    for (Map.Entry<String, Optional<CrlExchange.Standing>> device : all.entrySet()) {
      if (device.getValue().isEmpty()) {
        silent.add(device.getKey());
        continue;
      }
      CrlExchange.Standing known = device.getValue().get();
      String number = known.number().signum() < 0 ? null : known.number().toString();
      devices.add(new DeviceView(device.getKey(), number, known.ahead(), known.missing().size()));
      missing = missing.with(known.missing());
    }
    return new RevocationsView(
        devices, silent, missing.entries().stream().map(RevokedEntry::text).toList(), copies);
  }

  private CompletionStage<Reply> chain(Ring.KeySet key) {
    return answer(database -> database.chain(key).orElseThrow(() -> absent(key, "chain")).body());
  }

  private CompletionStage<Reply> formerChain(Request request, Ring.KeySet key) {
    String back = request.query().get("back").orElse("1");
    if (!back.matches("[1-9][0-9]{0,8}")) {
      throw Problem.badRequest("back must be a number from 1");
    }
    return answer(database ->
        database.formerChains(key).stream()
            .skip(Long.parseLong(back) - 1)
            .findFirst()
            .map(one ->
                new FormerChainView(one.chain().certificates(), one.replaced().getEpochSecond()))
            .orElseThrow(() -> absent(key, "such former chain")));
  }

  private static Problem absent(Ring.KeySet key, String what) {
    return Problem.notYet("the CA database has no " + what + " for key " + key.name());
  }

  /** An ACME server adds its report as a query. */
  private CompletionStage<Reply> readiness(Request request, String requester, Ring.KeySet key) {
    Optional<String> until = request.query().get("tlsUntil");
    if (until.isPresent()) {
      requireRight(requester, key);
      if (!until.get().matches("-?[0-9]{1,12}")) {
        throw Problem.badRequest("tlsUntil is a time in seconds since 1970");
      }
      boolean selfSigned = request.query().get("selfSigned").orElse("").equals("true");
      service
          .acmeServers()
          .heard(
              key.name(), new AcmeServerReport(requester, Long.parseLong(until.get()), selfSigned));
    }
    return validation(key, Octets.EMPTY);
  }

  private CompletionStage<Reply> validation(Request request, String requester, Ring.KeySet key) {
    requireRight(requester, key);
    return bodies
        .read(request, ValidationBody.class)
        .thenCompose(body -> validation(key, body.question()));
  }

  private CompletionStage<Reply> validation(Ring.KeySet key, Octets question) {
    AcmeTerms terms =
        AcmeTerms.of(ring, key.name())
            .orElseThrow(() ->
                Problem.notYet(
                    "key " + key.name() + " is no ACME key: see 'countersign key limits'"));
    if (question.length() > QUESTION_BYTES_MAX) {
      throw Problem.badRequest("a question has at most " + QUESTION_BYTES_MAX + " bytes");
    }
    return issuerChecked(key, question)
        .thenCompose(checked -> service.askValidators(terms, checked))
        .thenApply(reports ->
            Routes.ok(
                new ValidationView(reports, service.acmeServers().of(key.name()).orElse(null))));
  }

  private CompletionStage<Octets> issuerChecked(Ring.KeySet key, Octets question) {
    Optional<AcmeIssuer> named = refusing(() -> AcmeIssuer.in(question));
    if (named.isEmpty()) {
      return CompletableFuture.completedFuture(question);
    }
    return lookUp(database -> database.chain(key).orElseThrow(() -> absent(key, "chain")))
        .thenApply(chain ->
            refusing(() -> {
              named.get().requireOf(chain);
              return question;
            }));
  }

  private static <T> T refusing(Supplier<T> check) {
    try {
      return check.get();
    } catch (EvidenceException e) {
      throw Problem.refused(e, Optional.empty());
    }
  }

  private void requireRight(String requester, Ring.KeySet key) {
    if (!RequesterRights.hasKey(ring.policy(), requester, key.name())) {
      String why =
          "the requester %s may not use key %s: ask for the right with 'countersign member rights'"
              .formatted(requester, key.name());
      throw Problem.refused(new EvidenceException("request:rights", why), Optional.empty());
    }
  }

  private CompletionStage<Reply> importChain(Request request, String requester, Ring.KeySet key) {
    requireRight(requester, key);
    return bodies
        .read(request, KeyChain.Body.class)
        .thenCompose(body ->
            service
                .importChain(key, body.toChain(), ChainTrust.of(ring), requester)
                .exceptionally(failure -> {
                  throw failed(failure);
                })
                .thenApply(refusal -> {
                  if (refusal.isPresent()) {
                    throw Problem.refused(refusal.get(), Optional.empty());
                  }
                  return Routes.ok(body);
                }));
  }

  /** Describes each key that has a chain. */
  CompletionStage<List<Expiries.Authority>> authorities() {
    return lookUp(database -> ExpiryMetrics.read(database, ring))
        .thenCompose(dates -> {
          List<CompletableFuture<Expiries.Authority>> all =
              dates.chainEnds().keySet().stream()
                  .sorted()
                  .map(key -> authority(key, dates).toCompletableFuture())
                  .toList();
          return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
              .thenApply(done -> all.stream().map(CompletableFuture::join).toList());
        });
  }

  private CompletionStage<Expiries.Authority> authority(String key, ExpiryMetrics.CaDates dates) {
    return AcmeTerms.of(ring, key)
        .map(terms ->
            service
                .askValidators(terms, Octets.EMPTY)
                .thenApply(reports -> ValidationRelay.devices(terms, reports)))
        .orElseGet(() -> CompletableFuture.completedFuture(List.of()))
        .thenApply(ready ->
            new Expiries.Authority(
                key,
                dates.chainEnds().getOrDefault(key, 0L),
                dates.thisUpdates().getOrDefault(key, 0L),
                dates.nextUpdates().getOrDefault(key, 0L),
                LimitText.described(ring.policy().limits(key)),
                ring.key(key).orElseThrow().record().threshold(),
                ready));
  }

  private CompletionStage<Reply> answer(CaService.Work<Object> view) {
    return lookUp(database -> Routes.ok(view.on(database)));
  }

  private <T> CompletionStage<T> lookUp(CaService.Work<T> work) {
    return orUnwritable(service.lookUp(work));
  }

  /** Turns a failure of the storage into a {@link Problem}. */
  static <T> CompletionStage<T> orUnwritable(CompletionStage<T> work) {
    return work.exceptionally(failure -> {
      throw failed(failure);
    });
  }

  private static RuntimeException failed(Throwable failure) {
    if (failure.getCause() instanceof UncheckedIOException storage) {
      if (storage.getCause() instanceof CertificateArchive.Unavailable file) {
        return Problem.refused(
            new EvidenceException("ca:archive", Causes.of(file)), Optional.empty());
      }
      if (storage.getCause() instanceof Inventory.Damaged entry) {
        return Problem.refused(
            new EvidenceException("ca:damaged", Causes.of(entry)), Optional.empty());
      }
      LOG.error("the CA database cannot be used: {}", storage.getMessage());
      return Problem.unwritable(
          "the CA database cannot be used: the coordinator's log names the cause",
          Duration.ofSeconds(5));
    }
    return failure instanceof CompletionException wrapped
        ? wrapped
        : new CompletionException(failure);
  }
}
