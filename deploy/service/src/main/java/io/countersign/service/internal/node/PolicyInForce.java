package io.countersign.service.internal.node;

import io.countersign.deploy.config.ConfigException;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.PolicyReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The policy that the ring's current record names. Until its text has arrived and proved valid,
 * there is none: the previous one never stands in. One thread updates it; any thread may read it.
 */
final class PolicyInForce {
  static final String FILE = "policy.conf";
  private static final int MAX_BYTES = 1024 * 1024;

  private final Supplier<Services.Domain> recorded;
  private final Path file;
  private final Consumer<LogEntry> log;
  private volatile @Nullable Loaded loaded;
  private volatile Invalid invalid = new Invalid("", 0);

  private record Loaded(String hash, Policy policy) {}

  private record Invalid(String hash, long serial) {
    boolean isOf(Services.Domain domain) {
      return hash.equals(domain.policyHash()) && serial == domain.policySerial();
    }
  }

  /** Fetches a text by its hash. It need not be trusted. */
  @FunctionalInterface
  interface Source {
    Optional<Octets> get(String sha256) throws InterruptedException;
  }

  PolicyInForce(Supplier<Services.Domain> recorded, Path folder, Consumer<LogEntry> log) {
    this.recorded = recorded;
    this.file = folder.resolve(FILE);
    this.log = log;
  }

  Optional<Policy> find() {
    Services.Domain domain = recorded.get();
    return Optional.ofNullable(loaded)
        .filter(one -> one.hash().equals(domain.policyHash()))
        .map(Loaded::policy)
        .filter(policy -> policy.serial() == domain.policySerial());
  }

  Policy require() {
    return find()
        .orElseThrow(() ->
            new ServiceException(
                503, "no-policy", whyNone() + ": set one with 'countersign service policy FILE'"));
  }

  String whyNone() {
    Services.Domain domain = recorded.get();
    if (domain.policyHash().isEmpty()) {
      return "the domain has no policy";
    }
    return invalid.isOf(domain)
        ? "policy %d is not valid, and the service's log says why".formatted(domain.policySerial())
        : "the text of policy %d has not arrived".formatted(domain.policySerial());
  }

  /** Loads the policy that the record names, from the disk or else from the source. */
  void update(Source source) throws IOException, InterruptedException {
    Services.Domain domain = recorded.get();
    if (domain.policyHash().isEmpty() || find().isPresent() || invalid.isOf(domain)) {
      return;
    }
    Optional<Octets> text = stored().filter(one -> isNamed(one, domain));
    if (text.isEmpty()) {
      text = source.get(domain.policyHash()).filter(one -> isNamed(one, domain));
    }
    if (text.isPresent()) {
      adopt(domain, text.get().toByteArray());
    }
  }

  private static boolean isNamed(Octets text, Services.Domain domain) {
    return text.sha256().hex().equals(domain.policyHash());
  }

  Optional<Octets> stored() throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file)) {
      return Optional.of(Octets.of(in.readNBytes(MAX_BYTES)));
    }
  }

  private void adopt(Services.Domain domain, byte[] text) throws IOException {
    Policy policy;
    try {
      policy = PolicyReader.parse(new String(text, StandardCharsets.UTF_8));
    } catch (ConfigException e) {
      refuse(domain, String.valueOf(e.getMessage()));
      return;
    }
    if (!policy.domain().equals(domain.name()) || policy.serial() != domain.policySerial()) {
      refuse(domain, "it states domain %s, serial %d".formatted(policy.domain(), policy.serial()));
      return;
    }
    DurableFiles.replace(file, text);
    log.accept(
        LogEntry.of(
            "policy-adopted", Map.of("serial", policy.serial(), "hash", domain.policyHash())));
    loaded = new Loaded(domain.policyHash(), policy);
  }

  private void refuse(Services.Domain domain, String reason) {
    log.accept(
        LogEntry.of(
            "policy-refused",
            Map.of("serial", domain.policySerial(), "hash", domain.policyHash())));
    LoggerFactory.getLogger(PolicyInForce.class)
        .error("policy {} is not valid: {}", domain.policySerial(), reason);
    invalid = new Invalid(domain.policyHash(), domain.policySerial());
  }
}
