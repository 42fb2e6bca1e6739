package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.replication.PeerCall;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Body;
import io.countersign.web.internal.Peer;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

class PeerRoutesTest {
  private static final TestRing MADE = TestRing.withThreeCoordinators(2, 3);
  private static final Reply ELSEWHERE = Reply.ok("text/plain", new byte[0]);

  private final Ring ring = MADE.freshRing();
  private final List<String> coordinators =
      ring.inForce(Role.COORDINATOR).stream().map(Ring.Party::name).toList();
  private final Semaphore answers = new Semaphore(0);
  private final PeerRoutes routes =
      new PeerRoutes(
          ring,
          (caller, call, body) -> {
            if (call == PeerCall.COPY) {
              answers.acquireUninterruptibly();
            }
            return caller.getBytes(StandardCharsets.UTF_8);
          },
          request -> CompletableFuture.completedFuture(ELSEWHERE));

  private CompletableFuture<Reply> post(String party, String path, int bytes) {
    Optional<SSLSession> tls =
        ring.party(party)
            .map(known ->
                (SSLSession)
                    Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {SSLSession.class},
                        (session, method, arguments) ->
                            method.getName().equals("getPeerCertificates")
                                ? new Certificate[] {known.tls()}
                                : null));
    Peer peer = new Peer(InetAddress.getLoopbackAddress(), tls, () -> {});
    Body body = Body.of(Octets.of(new byte[bytes]));
    return routes.answer(Request.of("POST", path, List.of(), body, peer)).toCompletableFuture();
  }

  @Test
  void onlyACoordinatorMayCallAndItsCertificateNamesIt() {
    String path = PeerCall.STATUS.path();

    assertThat(post(coordinators.get(1), path, 1).join().body().toByteArray())
        .asString(StandardCharsets.UTF_8)
        .isEqualTo(coordinators.get(1));
    assertThat(post(TestRing.REQUESTER, path, 1).join().status()).isEqualTo(403);
    assertThat(post("nobody", path, 1).join().status()).isEqualTo(403);
    assertThat(post(TestRing.REQUESTER, "/v1/status", 1).join()).isEqualTo(ELSEWHERE);
  }

  @Test
  void aLaterVersionAndATooLargeCallAreRefused() {
    String caller = coordinators.get(1);

    assertThat(post(caller, "/peer/2/status", 1).join().status()).isEqualTo(404);
    assertThat(post(caller, PeerCall.APPEND.path(), PeerCall.MAX_REQUEST_BYTES + 1).join().status())
        .isEqualTo(400);
  }

  @Test
  void oneCoordinatorsCallsDoNotHoldUpAnothers() {
    List<CompletableFuture<Reply>> slow =
        Stream.generate(() -> post(coordinators.get(1), PeerCall.COPY.path(), 1))
            .limit(20)
            .toList();

    assertThat(slow.get(19).join().status()).isEqualTo(429);
    assertThat(post(coordinators.get(2), PeerCall.VOTE.path(), 1).join().status()).isEqualTo(200);
    answers.release(20);
    assertThat(slow.get(0).join().status()).isEqualTo(200);
  }
}
