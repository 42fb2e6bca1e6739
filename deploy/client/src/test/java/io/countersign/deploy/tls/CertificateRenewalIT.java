package io.countersign.deploy.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.internal.record.ProposedRecord;
import io.countersign.protocol.testing.TestPorts;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates that are reissued for the same key, and new keys with and without proof. */
class CertificateRenewalIT {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final Instant NOW = Instant.ofEpochSecond(MADE.ring().record().issued());
  private static final Instant UNTIL = NOW.plus(Duration.ofDays(825));
  private static final String DEVICE = "device-1";
  private static final String COORDINATOR = TestRing.COORDINATOR;

  private final Ring ring = MADE.freshRing();

  @Test
  void aNodeShowsTheCertificateThatWasReissuedElsewhere(@TempDir Path folder) {
    TlsFiles files = new TlsFiles(MADE, DEVICE, folder);
    TlsKeys keys = files.keys();
    X509Certificate reissued = reissued(DEVICE);

    files.pin(ring, reissued, true);

    assertThat(keys.inForce(ring).map(TlsIdentity::certificate)).contains(reissued);
    assertThat(reissued.getNotAfter().toInstant()).isEqualTo(UNTIL);
  }

  @Test
  void aCertificateReissuedWithItsOwnKeyIsSelfSigned() {
    TlsIdentity own = SelfSigned.identity(DEVICE, NOW, Duration.ofDays(1));
    X509Certificate reissued = own.reissue(own.certificate(), UNTIL);

    assertThatCode(() -> reissued.verify(own.certificate().getPublicKey()))
        .doesNotThrowAnyException();
    assertThat(reissued.getExtensionValue("2.5.29.17"))
        .isEqualTo(own.certificate().getExtensionValue("2.5.29.17"));
  }

  @Test
  void aNodeThatMissedTheRenewalAcceptsItsPeersAndARequesterFetchesRecords() throws Exception {
    X509Certificate reissued = reissued(COORDINATOR);

    assertThat(trust(PeerPolicy.cluster(ring).telling(e -> {}), NOW).party(reissued).name())
        .isEqualTo(COORDINATOR);
    assertThatThrownBy(() -> trust(PeerPolicy.apiOf(COORDINATOR), NOW).party(reissued))
        .hasMessageStartingWith("tls:pin");
  }

  @Test
  void aCallGoesOnIfAnotherThreadHasFetchedTheRenewalMeanwhile(@TempDir Path folder)
      throws Exception {
    X509Certificate reissued = reissued(COORDINATOR);
    Ring renewed = MADE.freshRing();
    MADE.take(renewed, RingChange.of(renewed).renew(COORDINATOR, reissued, true));
    HttpsServer server = serve(renewed, folder);
    try {
      CoordinatorConnection connection = connect(server, folder);
      Duration limit = Duration.ofMinutes(1);
      FutureTask<byte[]> call = new FutureTask<>(() -> connection.send("/ping", limit, get -> get));
      Thread caller = new Thread(call);
      // The caller waits for this lock once it has met the unknown certificate.
      synchronized (connection) {
        caller.start();
        assertThat(
                Deadline.after(limit)
                    .await(Duration.ofMillis(5), () -> waitsFor(caller, connection)))
            .isTrue();
        MADE.take(ring, RingChange.of(ring).renew(COORDINATOR, reissued, true));
      }
      assertThat(call.get()).isEmpty();
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aCallerFetchesTheRenewalAlsoAfterApplyingStoredRecords(@TempDir Path folder)
      throws Exception {
    Ring renewed = MADE.freshRing();
    String stored =
        MADE.next(renewed, RingChange.of(renewed).renew(DEVICE, reissued(DEVICE), true));
    renewed.take(renewed.next(stored));
    records(folder).keep(1, stored);
    String renewal =
        MADE.next(renewed, RingChange.of(renewed).renew(COORDINATOR, reissued(COORDINATOR), true));
    renewed.take(renewed.next(renewal));
    HttpsServer server = serve(renewed, folder);
    server.createContext(
        "/v1/records/2",
        exchange -> {
          byte[] body = Json.write(new CoordinatorConnection.RecordBody(renewal));
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    try {
      assertThat(connect(server, folder).send("/ping", Duration.ofMinutes(1), get -> get))
          .isEmpty();
    } finally {
      server.stop(0);
    }
    assertThat(ring.sequence()).isEqualTo(2);
  }

  @Test
  void aRevokedCallerIsToldTheLikelyCause(@TempDir Path folder) throws Exception {
    Ring later = MADE.freshRing();
    MADE.take(later, RingChange.of(later).revoke(DEVICE));
    HttpsServer server = serve(later, folder);
    CoordinatorConnection connection = connect(server, folder);
    try {
      assertThatThrownBy(() -> connection.send("/ping", Duration.ofMinutes(1), get -> get))
          .hasMessageContainingAll("cannot be reached", "was revoked", "ask an administrator");
    } finally {
      server.stop(0);
    }
    assertThatThrownBy(() -> connection.send("/ping", Duration.ofMinutes(1), get -> get))
        .hasMessageContaining("cannot be reached")
        .hasMessageNotContaining("revoked");
  }

  private static HttpsServer serve(Ring renewed, Path folder) throws IOException {
    Clock clock = Clock.systemUTC();
    TlsKeys served = new TlsFiles(MADE, COORDINATOR, folder).keys();
    HttpsServer server =
        HttpsServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), TestPorts.reserve()), 0);
    RingTls tls = new RingTls(served, renewed, PeerPolicy.cluster(renewed), clock);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls.context()) {
          @Override
          public void configure(HttpsParameters parameters) {
            parameters.setSSLParameters(tls.parameters());
          }
        });
    server.createContext(
        "/ping",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    return server;
  }

  private CoordinatorConnection connect(HttpsServer server, Path folder) throws IOException {
    return new CoordinatorConnection(
        COORDINATOR,
        "127.0.0.1:" + server.getAddress().getPort(),
        ring,
        new TlsFiles(MADE, DEVICE, Files.createDirectory(folder.resolve("caller"))).keys(),
        records(folder),
        Clock.systemUTC());
  }

  private static RecordFiles records(Path folder) {
    return new RecordFiles(folder.resolve("ring.jws"));
  }

  private static boolean waitsFor(Thread thread, Object monitor) {
    LockInfo lock =
        ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId()).getLockInfo();
    return lock != null && lock.getIdentityHashCode() == System.identityHashCode(monitor);
  }

  @Test
  void aRevokedKeyStaysRefusedUnderAnyCertificate() {
    X509Certificate reissued = reissued(DEVICE);
    MADE.take(ring, RingChange.of(ring).revoke(DEVICE));

    assertThatThrownBy(() -> trust(PeerPolicy.cluster(ring), NOW).party(reissued))
        .hasMessageStartingWith("tls:revoked");
  }

  @Test
  void anExpiredFormerKeyIsRefusedOnceItsProvenSuccessorIsEstablished() throws Exception {
    X509Certificate former = ring.party(DEVICE).orElseThrow().tls();
    MADE.take(ring, RingChange.of(ring).renew(DEVICE, newKey(DEVICE, DEVICE), true));
    PeerPolicy cluster = PeerPolicy.cluster(ring);

    assertThat(trust(cluster, NOW.plus(Duration.ofDays(59))).party(former).name())
        .isEqualTo(DEVICE);
    assertThatThrownBy(() -> trust(cluster, NOW.plus(Duration.ofDays(61))).party(former))
        .isInstanceOf(CertificateException.class)
        .hasMessageStartingWith("tls:validity");
  }

  @Test
  void onlyALaterCertificateForThePinnedKeyIsARenewal() {
    X509Certificate pinned = ring.party(DEVICE).orElseThrow().tls();
    X509Certificate earlier = oneTime().reissue(pinned, NOW.plusSeconds(60));

    assertThat(name(reissued(DEVICE), true)).isEqualTo("renewal-1-of-test");
    assertThat(name(reissued(DEVICE), false)).isEqualTo("record-1-of-test");
    assertThat(name(earlier, true)).isEqualTo("record-1-of-test");
    assertThat(name(newKey(DEVICE, DEVICE), true)).isEqualTo("record-1-of-test");
  }

  @Test
  void theLoneCoordinatorLosesItsKeyOnlyForOneThatItProvablyHolds() {
    X509Certificate unproven = TestRing.freshCertificate(COORDINATOR);

    assertThatThrownBy(() -> propose(COORDINATOR, unproven, false))
        .hasMessageContaining("cannot do without " + COORDINATOR)
        .hasMessageContaining("node new-certificate");
    assertThatThrownBy(() -> propose(COORDINATOR, newKey(COORDINATOR, DEVICE), false))
        .hasMessageContaining("no proof");
    assertThatCode(
            () -> {
              propose(COORDINATOR, newKey(COORDINATOR, COORDINATOR), false);
              propose(COORDINATOR, unproven, true);
              propose(DEVICE, TestRing.freshCertificate(DEVICE), false);
            })
        .doesNotThrowAnyException();
  }

  @Test
  void storedHistoryIsNotHeldToTheProof() {
    MADE.take(
        ring,
        RingChange.of(ring).renew(COORDINATOR, TestRing.freshCertificate(COORDINATOR), false));

    assertThat(ring.sequence()).isOne();
  }

  @Test
  void refusesAnotherPartysKeyAndACertificateThatIsNotValidNow() {
    assertThatThrownBy(() -> propose(COORDINATOR, reissued(DEVICE), true))
        .hasMessageContaining("has the key of " + DEVICE);
    for (int days : new int[] {-2, 1}) {
      X509Certificate untimely =
          SelfSigned.identity(DEVICE, NOW.plus(Duration.ofDays(days)), Duration.ofDays(1))
              .certificate();
      assertThatThrownBy(() -> propose(DEVICE, untimely, true))
          .hasMessageStartingWith("ring-record:date");
    }
  }

  /** The fixtures' certificates start a minute before they are made, by the real clock. */
  private void propose(String party, X509Certificate certificate, boolean keepFormer) {
    Instant now = NOW.plus(Duration.ofHours(12));
    ProposedRecord.check(
        RingChange.of(ring).renew(party, certificate, keepFormer).configuration(now),
        ring,
        now,
        /* asIssued= */ false);
  }

  private String name(X509Certificate certificate, boolean keepFormer) {
    return Renewal.requestName(
        ring, RingChange.of(ring).renew(DEVICE, certificate, keepFormer).record(NOW));
  }

  private PinnedTrust trust(PeerPolicy policy, Instant now) {
    return new PinnedTrust(ring, policy, Clock.fixed(now, ZoneOffset.UTC));
  }

  private X509Certificate reissued(String party) {
    return oneTime().reissue(ring.party(party).orElseThrow().tls(), UNTIL);
  }

  private static TlsIdentity oneTime() {
    return SelfSigned.identity("renewal", NOW, Duration.ofDays(1));
  }

  private static X509Certificate newKey(String party, String provenBy) {
    return SelfSigned.create(
            party,
            "of a test".toCharArray(),
            NOW,
            Duration.ofDays(825),
            List.of(),
            Optional.of(MADE.identity(provenBy)))
        .certificate();
  }
}
