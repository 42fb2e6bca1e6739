package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.path;

import akka.actor.typed.ActorSystem;
import io.countersign.assessment.internal.facts.OpenPgpKeys;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.coordinator.internal.ca.OpenPgpOffers;
import io.countersign.coordinator.internal.ca.OpenPgpReading;
import io.countersign.coordinator.internal.ca.OpenPgpStore;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Serves the OpenPGP certificates of the ring's keys, which are public. */
record OpenPgpRoutes(ActorSystem<?> system, Ring ring) {
  static final String PATH = "openpgp";

  record Upload(Octets certificate, boolean replace) {}

  record Offer(String primary) {}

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
    return CaRoutes.orUnwritable(CaService.get(system).reading(storage -> find(in(storage), key)))
        .thenApply(Supplier::get);
  }

  /**
   * Reads a key's certificate, and returns a supplier that answers with it or says why there is
   * none.
   */
  private static Supplier<Reply> find(OpenPgpStore store, Ring.KeySet key) throws IOException {
    Optional<OpenPgpStore.Entry> entry = store.get(key);
    boolean waits = entry.isEmpty() && new OpenPgpOffers(store).awaited(key).isPresent();
    String none = "key " + key.name() + " has no OpenPGP certificate";
    return () ->
        answer(
            entry.orElseThrow(() ->
                waits
                    ? Problem.offered(none + ": its offer waits for the master key")
                    : Problem.notYet(none)));
  }

  CompletionStage<Reply> offer(Ring.KeySet key, String requester, Offer body) {
    return writing(store -> {
      new OpenPgpOffers(store).put(key, body.primary(), requester);
      return Routes.ok(body);
    });
  }

  CompletionStage<Reply> store(Ring.KeySet key, String requester, Upload body) {
    OpenPgpStore.Reader reader = OpenPgpReading.get(system).reader();
    return writing(store -> {
      OpenPgpStore.Entry entry =
          store.put(reader, key, body.certificate(), requester, body.replace());
      if (body.replace()) {
        new OpenPgpOffers(store).withdraw(key);
      }
      return answer(entry);
    });
  }

  private interface Change {
    Reply make(OpenPgpStore store) throws IOException;
  }

  private CompletionStage<Reply> writing(Change change) {
    return CaRoutes.orUnwritable(
        CaService.get(system)
            .writing(storage -> {
              try {
                return change.make(in(storage));
              } catch (EvidenceException e) {
                throw Problem.refused(e, Optional.empty());
              }
            }));
  }

  CompletionStage<OpenPgpKeys> keys() {
    return CaRoutes.orUnwritable(
        CaService.get(system).reading(storage -> new OpenPgpOffers(in(storage)).keys()));
  }

  private static Reply answer(OpenPgpStore.Entry entry) {
    return Routes.ok(Map.of("certificate", entry.certificate()));
  }

  private OpenPgpStore in(CaStorage storage) {
    return new OpenPgpStore(storage, ring.snapshot(), CaService.get(system).openPgpLog());
  }
}
