package io.countersign.deploy.training;

import akka.actor.AddressFromURIString;
import akka.actor.BootstrapSetup;
import akka.actor.Cancellable;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.remote.artery.tcp.SSLEngineProvider;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.coordinator.http.internal.routes.ApiServer;
import io.countersign.deploy.cluster.AkkaClassLoader;
import io.countersign.deploy.cluster.ClusterSettings;
import io.countersign.deploy.cluster.Post;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.SessionKey;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.Wire;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import io.countersign.web.internal.WebListener;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import scala.Option;

/**
 * A two-node cluster in one process, which sends one message and answers one HTTPS call, so that
 * those classes are loaded.
 */
final class SmallCluster {
  private static final String NAME = "training";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private SmallCluster() {}

  static void run() throws IOException, InterruptedException {
    System.out.println(Engines.report());
    SSLContext tls = tls();
    CountDownLatch arrived = new CountDownLatch(1);
    CountDownLatch listed = new CountDownLatch(1);
    Endpoint first = endpoint();
    ActorSystem<Void> receiver = start(first, first, Role.COORDINATOR, tls, receiving(arrived));
    ActorSystem<Void> sender = start(endpoint(), first, Role.DEVICE, tls, sending(first, listed));
    boolean done = arrived.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    System.out.println(done ? "a message arrived" : "no message arrived");
    done = listed.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    System.out.println(done ? "both are members" : "they did not become members");
    call(tls);
    sender.terminate();
    receiver.terminate();
    sender.getWhenTerminated().toCompletableFuture().join();
    receiver.getWhenTerminated().toCompletableFuture().join();
  }

  /** Calls a server of its own the way that commands call a coordinator. */
  private static void call(SSLContext tls) throws IOException, InterruptedException {
    Supplier<SSLEngine> engines =
        () -> {
          SSLEngine engine = tls.createSSLEngine();
          engine.setUseClientMode(false);
          return engine;
        };
    try (WebListener server =
        WebListener.start(
            NAME,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            Optional.of(engines),
            new WebListener.Limits(4, TIMEOUT, 32, TIMEOUT, 2),
            WebListener.Fairness.none(),
            new Echo())) {
      byte[] answer =
          new CoordinatorConnection(NAME, "127.0.0.1:" + server.address().getPort(), tls)
              .send("/", TIMEOUT, request -> request.POST(BodyPublishers.ofString(NAME)));
      System.out.println(answer.length + " bytes were answered");
    } catch (ClientException e) {
      System.out.println(e.getMessage());
    }
  }

  private record Echo() implements WebListener.Service {
    @Override
    public CompletionStage<Reply> answer(Request request) {
      return request
          .body()
          .read(NAME.length(), TIMEOUT)
          .thenApply(body -> Reply.ok(Reply.BYTES, body));
    }

    @Override
    public Reply refusal(int status, String reason) {
      return ApiServer.unreadable(status, reason);
    }
  }

  private static ActorSystem<Void> start(
      Endpoint self, Endpoint seed, Role role, SSLContext tls, Behavior<Void> guardian) {
    ClusterSettings settings = new ClusterSettings(NAME, self, role, List.of(seed));
    AkkaClassLoader loader = AkkaClassLoader.of(role);
    return ActorSystem.create(
        guardian,
        NAME,
        ActorSystemSetup.create(
            BootstrapSetup.create(settings.toConfig(self, loader)).withClassloader(loader),
            SSLEngineProviderSetup.create(created -> new Loopback(tls))));
  }

  private static Endpoint endpoint() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new Endpoint("127.0.0.1", socket.getLocalPort());
    }
  }

  private static Behavior<Void> receiving(CountDownLatch arrived) {
    return Behaviors.setup(context -> {
      context.spawn(
          Behaviors.receiveMessage(message -> {
            arrived.countDown();
            return Behaviors.same();
          }),
          Post.PARTY);
      return Behaviors.empty();
    });
  }

  /**
   * @param listed counted down when the sender has joined the cluster
   */
  private static Behavior<Void> sending(Endpoint receiver, CountDownLatch listed) {
    return Behaviors.setup(context -> {
      Cluster.get(context.getSystem()).registerOnMemberUp(listed::countDown);
      Outbox outbox =
          Post.outbox(
              context.spawn(
                  Post.create(
                      NAME,
                      Map.of(NAME, AddressFromURIString.parse("akka://" + NAME + "@" + receiver))),
                  "post"));
      SealedEnvelope message = message();
      Cancellable _ =
          context
              .getSystem()
              .scheduler()
              .scheduleAtFixedRate(
                  Duration.ZERO,
                  Duration.ofMillis(200),
                  () -> outbox.send(NAME, message),
                  context.getExecutionContext());
      return Behaviors.empty();
    });
  }

  /** Returns an envelope sealed with throwaway keys. It is only transported, never opened. */
  private static SealedEnvelope message() {
    try (AgreementKey ephemeral = AgreementKey.fresh();
        AgreementKey own = AgreementKey.fresh();
        SessionKey key =
            SessionKey.toRecipient(
                ephemeral, own, own.spki(), new byte[32], NAME.getBytes(StandardCharsets.UTF_8))) {
      byte[] probe = Wire.encode(new AgentProtocol.AgentProbe(1));
      return new SealedEnvelope(
          Octets.of(ephemeral.spki()),
          Octets.of(new byte[64]),
          1,
          0,
          0,
          Octets.of(key.seal(1, new byte[0], probe)));
    }
  }

  private static SSLContext tls() {
    char[] passphrase = "training".toCharArray();
    SelfSigned self =
        SelfSigned.create(
            NAME,
            passphrase,
            Clock.systemUTC().instant(),
            Duration.ofHours(1),
            List.of("127.0.0.1"),
            Optional.empty());
    try {
      KeyStore keys = KeyStore.getInstance("PKCS12");
      keys.load(new ByteArrayInputStream(self.keystore().toByteArray()), passphrase);
      KeyManagerFactory own =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      own.init(keys, passphrase);
      KeyStore trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, null);
      trusted.setCertificateEntry(NAME, self.certificate());
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(own.getKeyManagers(), trust.getTrustManagers(), new SecureRandom());
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("no TLS on this Java runtime", e);
    }
  }

  /** A provider of TLS engines that trust this run's single certificate. */
  private record Loopback(SSLContext context) implements SSLEngineProvider {
    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
      SSLEngine engine = context.createSSLEngine();
      engine.setUseClientMode(false);
      engine.setNeedClientAuth(true);
      return engine;
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
      SSLEngine engine = context.createSSLEngine(hostname, port);
      engine.setUseClientMode(true);
      return engine;
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
      return Option.empty();
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
      return Option.empty();
    }
  }
}
