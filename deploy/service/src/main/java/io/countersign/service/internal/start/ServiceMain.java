package io.countersign.service.internal.start;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.node.NodeExit;
import io.countersign.deploy.node.NodeStopException;
import io.countersign.deploy.node.internal.ServiceRole;
import io.countersign.deploy.web.internal.Endorsement;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.service.internal.admin.AdminRoutes;
import io.countersign.service.internal.assessment.ServiceFacts;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.http.ServiceApi;
import io.countersign.service.internal.logon.Authenticator;
import io.countersign.service.internal.node.LifeCycle;
import io.countersign.service.internal.node.ServiceNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a service's node behind its HTTPS server. */
public final class ServiceMain implements ServiceRole {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceMain.class);

  @Override
  public void checkSettings(NodeConfig.ServicePart part) {
    ServiceNode.checkSettings(part);
  }

  @Override
  public void run(
      Path conf, NodeConfig config, NodeConfig.ServicePart part, NodeKeys keys, Clock clock)
      throws IOException {
    try (ServiceNode node = new ServiceNode(conf, config, part, keys, clock)) {
      node.run(new Https(config, part, keys, clock));
    }
  }

  private static final class Https implements ServiceNode.Front {
    private final NodeConfig config;
    private final NodeConfig.ServicePart part;
    private final NodeKeys keys;
    private final Clock clock;
    private volatile Optional<WebCertificate> inUse = Optional.empty();

    Https(NodeConfig config, NodeConfig.ServicePart part, NodeKeys keys, Clock clock) {
      this.config = config;
      this.part = part;
      this.keys = keys;
      this.clock = clock;
    }

    @Override
    public Optional<ServiceFacts.Certificate> certificate() {
      return inUse
          .map(WebCertificate::end)
          .map(end ->
              new ServiceFacts.Certificate(
                  end, Duration.between(clock.instant(), end), part.tls().isEmpty()));
    }

    @Override
    public AutoCloseable listen(LifeCycle service, Authenticator authenticator, Audit audit) {
      URI url = part.url().orElseGet(() -> URI.create("https://" + config.listen()));
      Endpoint local = config.common().bind();
      WebCertificate tls = load(url);
      inUse = Optional.of(tls);
      List<WebRoute> operators = new ArrayList<>();
      operators.add(Endorsement.route(tls, keys.identity(), clock));
      operators.addAll(
          AdminRoutes.routes(
              service, authenticator, audit, part.folder(), url, keys.agreement(), clock));
      try {
        var address = new InetSocketAddress(local.host(), local.port());
        ServiceApi api =
            new ServiceApi(address, tls, service, audit, part.folder(), operators, clock);
        LOG.info("the service is at {}/, and sealed: run 'countersign service unseal'", url);
        return api;
      } catch (IOException e) {
        throw new NodeStopException(NodeExit.UNAVAILABLE, Causes.of(e), e);
      }
    }

    private WebCertificate load(URI url) {
      try {
        return part.tls().isPresent()
            ? WebCertificate.of(part.tls().get().certificate(), part.tls().get().key(), clock)
            : WebCertificate.lasting(
                part.folder(), url.getHost(), config.tls().passphraseFile(), clock);
      } catch (IOException e) {
        throw new NodeStopException(NodeExit.CONFIG, Causes.of(e), e);
      }
    }
  }
}
