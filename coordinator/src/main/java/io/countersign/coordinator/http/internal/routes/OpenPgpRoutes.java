package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.path;

import akka.actor.typed.ActorSystem;
import io.countersign.coordinator.http.internal.Reply;
import io.countersign.coordinator.internal.assessment.facts.OpenPgpKeys;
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
        "keys/NAME/" + PATH,
        name ->
            onGet(() -> {
              check.run();
              return show(Routes.key(ring, name));
            }));
  }

  private CompletionStage<Reply> show(Ring.KeySet key) {
    return CaRoutes.orUnwritable(CaService.get(system).reading(storage -> in(storage).get(key)))
        .thenApply(entry ->
            answer(
                entry.orElseThrow(
                    () -> Problem.notYet("key " + key.name() + " has no OpenPGP certificate"))));
  }

  CompletionStage<Reply> store(Ring.KeySet key, String requester, Upload body) {
    OpenPgpStore.Reader reader = OpenPgpReading.get(system).reader();
    return CaRoutes.orUnwritable(
        CaService.get(system)
            .writing(storage -> {
              try {
                return answer(
                    in(storage).put(reader, key, body.certificate(), requester, body.replace()));
              } catch (EvidenceException e) {
                throw Problem.refused(e, Optional.empty());
              }
            }));
  }

  CompletionStage<OpenPgpKeys> keys() {
    return CaRoutes.orUnwritable(CaService.get(system).reading(storage -> in(storage).keys()));
  }

  private static Reply answer(OpenPgpStore.Entry entry) {
    return Routes.ok(Map.of("certificate", entry.certificate()));
  }

  private OpenPgpStore in(CaStorage storage) {
    return new OpenPgpStore(storage, ring.snapshot(), CaService.get(system).openPgpLog());
  }
}
