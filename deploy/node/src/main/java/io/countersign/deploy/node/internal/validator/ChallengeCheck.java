package io.countersign.deploy.node.internal.validator;

import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.ca.internal.acme.AcmeMessage;
import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.client.ca.internal.acme.ValidatorQuestion;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.ValidatorFile;
import io.countersign.protocol.evidence.internal.NameRule;
import io.countersign.protocol.internal.policy.NameLimits;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Looks at challenges from this site, with the settings that its file has at the time. */
public final class ChallengeCheck implements SiteValidator.Site {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Path file;

  /**
   * @param folder the node's directory
   */
  public ChallengeCheck(Path folder) {
    this.file = folder.resolve(ValidatorFile.NAME);
  }

  @Override
  public boolean isSetUp() {
    return !Files.notExists(file);
  }

  @Override
  public void requireReady(NameLimits names) {
    if (settings().resolver().isEmpty()
        && names.permitted().stream().anyMatch(rule -> rule.type().equals(NameRule.DNS))
        && names.hostProblem("localhost").isPresent()) {
      throw AcmeException.unavailable("its " + ValidatorFile.NAME + " names no resolver");
    }
  }

  private ValidatorFile settings() {
    if (Files.notExists(file)) {
      throw AcmeException.unavailable("it has no " + ValidatorFile.NAME + " beside its node.conf");
    }
    try {
      return ValidatorFile.read(file);
    } catch (ConfigException e) {
      throw AcmeException.unavailable(
          "its " + ValidatorFile.NAME + " is wrong: run 'countersign doctor' on its machine");
    }
  }

  @Override
  public void require(NameLimits names, ValidatorQuestion.Challenge challenge) {
    ValidatorFile settings = settings();
    Deadline end = Deadline.after(TIMEOUT);
    DnsLookup dns = new DnsLookup(settings.resolver(), end);
    Connector connector =
        new Connector(
            new AddressGuard(names, settings.networks(), settings.httpPort(), settings.tlsPort()),
            dns,
            end);
    String host = AcmeOrder.host(challenge.name());
    String expected = challenge.order().keyAuthorization(challenge.name());
    Octets digest = Octets.of(expected.getBytes(StandardCharsets.US_ASCII)).sha256();
    switch (challenge.type()) {
      case AcmeOrder.DNS -> requireRecord(dns, "_acme-challenge." + host, digest);
      case AcmeOrder.TLS_ALPN -> new TlsAlpnCheck(connector).require(host, digest);
      default -> requirePage(connector, host, challenge.order().token(challenge.name()), expected);
    }
  }

  private static void requireRecord(DnsLookup dns, String name, Octets digest) {
    if (!dns.texts(name).contains(AcmeMessage.base64(digest.toByteArray()))) {
      throw AcmeException.of("incorrectResponse", name + " has no TXT record for this challenge");
    }
  }

  private static void requirePage(Connector connector, String host, String token, String expected) {
    URI url =
        URI.create(
            "http://%s/.well-known/acme-challenge/%s"
                .formatted(Urls.authority(host, connector.guard().httpPort(), false), token));
    if (!new HttpFetch(connector).body(url).stripTrailing().equals(expected)) {
      throw AcmeException.of(
          "incorrectResponse", url + " does not answer with the key authorization");
    }
  }
}
