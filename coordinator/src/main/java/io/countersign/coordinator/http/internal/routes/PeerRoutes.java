package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.internal.replication.PeerCall;
import io.countersign.coordinator.internal.replication.PeerService;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Peer;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Serves the replication calls between coordinators ({@link PeerCall}), on the serving one and on
 * standbys. The caller must show the certificate of a coordinator that is not revoked. Each caller
 * has a few threads of its own here, so neither clients nor one coordinator can delay the calls of
 * another.
 */
public final class PeerRoutes implements ApiServer.Handler {
  private static final int CALLS_PER_PEER = 6;
  private static final Duration UPLOAD_TIMEOUT = Duration.ofSeconds(30);

  private final Ring ring;
  private final PeerService service;
  private final ApiServer.Handler others;
  private final Map<String, Semaphore> permitsByCaller = new ConcurrentHashMap<>();
  private final Executor threads =
      Executors.newCachedThreadPool(DaemonThreads.factory("peer-call"));

  /**
   * Creates the handler.
   *
   * @param others answers all other paths
   */
  public PeerRoutes(Ring ring, PeerService service, ApiServer.Handler others) {
    this.ring = ring;
    this.service = service;
    this.others = others;
  }

  /** Returns the name of the coordinator in force that has shown its certificate, if one has. */
  static Optional<String> coordinator(Peer peer, Ring ring) {
    return ClientIdentity.party(peer, ring)
        .filter(party -> party.role() == Role.COORDINATOR && !party.revoked())
        .map(Ring.Party::name);
  }

  @Override
  public CompletionStage<Reply> answer(Request request) {
    if (!request.path().startsWith("/peer/")) {
      return others.answer(request);
    }
    Optional<String> caller = coordinator(request.peer(), ring);
    if (caller.isEmpty()) {
      return CompletableFuture.completedFuture(refusal(403, "only a coordinator may call this"));
    }
    Optional<PeerCall> call =
        Stream.of(PeerCall.values())
            .filter(candidate -> candidate.path().equals(request.path()))
            .findFirst();
    if (call.isEmpty() || !request.isPost()) {
      return CompletableFuture.completedFuture(refusal(404, "it has no such call: upgrade it"));
    }
    Semaphore permits =
        permitsByCaller.computeIfAbsent(caller.get(), name -> new Semaphore(CALLS_PER_PEER));
    if (!permits.tryAcquire()) {
      return CompletableFuture.completedFuture(refusal(429, "earlier calls are still running"));
    }
    return request
        .body()
        .read(PeerCall.MAX_REQUEST_BYTES, UPLOAD_TIMEOUT)
        .thenApplyAsync(body -> answer(caller.get(), call.get(), body), threads)
        .exceptionally(failure -> refusal(400, Causes.of(failure)))
        .whenComplete((reply, failure) -> permits.release());
  }

  private Reply answer(String caller, PeerCall call, byte[] body) {
    try {
      return Reply.ok(Reply.BYTES, service.answer(caller, call, body));
    } catch (IOException e) {
      return refusal(409, Causes.of(e));
    }
  }

  private static Reply refusal(int status, String reason) {
    return new Reply(status, "text/plain", Octets.of(reason.getBytes(StandardCharsets.UTF_8)));
  }
}
