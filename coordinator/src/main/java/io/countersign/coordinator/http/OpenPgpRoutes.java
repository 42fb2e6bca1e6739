package io.countersign.coordinator.http;

import static akka.http.javadsl.server.Directives.path;
import static akka.http.javadsl.server.PathMatchers.segment;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.server.Route;
import io.countersign.coordinator.internal.assessment.OpenPgpKeys;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.coordinator.internal.ca.OpenPgpReading;
import io.countersign.coordinator.internal.ca.OpenPgpStore;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Serves the OpenPGP certificates of the ring's keys, which are public. */
record OpenPgpRoutes(ActorSystem<?> system, Ring ring) {
  static final String PATH = "openpgp";

  record Upload(Octets certificate, boolean replace) {}

  /** Returns the route of {@code GET keys/NAME/openpgp}. */
  Route read() {
    return read(() -> {});
  }

  /** As {@link #read()}, after a check of the caller. */
  Route read(Runnable check) {
    return path(
        segment("keys").slash(segment()).slash(PATH),
        name ->
            Routes.onGet(
                () -> {
                  check.run();
                  return show(Routes.key(ring, name));
                }));
  }

  private CompletionStage<HttpResponse> show(Ring.KeySet key) {
    return CaRoutes.orUnwritable(CaService.get(system).reading(storage -> in(storage).get(key)))
        .thenApply(
            entry ->
                answer(
                    entry.orElseThrow(
                        () ->
                            Problem.notYet("key " + key.name() + " has no OpenPGP certificate"))));
  }

  CompletionStage<HttpResponse> store(Ring.KeySet key, String requester, Upload body) {
    OpenPgpStore.Reader reader = OpenPgpReading.get(system).reader();
    return CaRoutes.orUnwritable(
        CaService.get(system)
            .writing(
                storage -> {
                  try {
                    return answer(
                        in(storage)
                            .put(reader, key, body.certificate(), requester, body.replace()));
                  } catch (EvidenceException e) {
                    throw Problem.refused(e, Optional.empty());
                  }
                }));
  }

  CompletionStage<OpenPgpKeys> keys() {
    return CaRoutes.orUnwritable(CaService.get(system).reading(storage -> in(storage).keys()));
  }

  private static HttpResponse answer(OpenPgpStore.Entry entry) {
    return Routes.ok(Map.of("certificate", entry.certificate()));
  }

  private OpenPgpStore in(CaStorage storage) {
    return new OpenPgpStore(storage, ring.snapshot(), CaService.get(system).openPgpLog());
  }
}
