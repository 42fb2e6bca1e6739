package io.countersign.admin.internal.service.policy;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.service.ServiceHealth;
import io.countersign.client.internal.Attachments;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.config.ConfigException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.policy.Consistency;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.PolicyReader;
import io.countersign.service.internal.policy.Protection;
import io.countersign.sheets.internal.changes.PolicyReview;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The policy that is in force in a domain of the crypto service. */
public record DomainPolicy(String domain, long serial, String sha256, String text) {
  private static final Duration LOADING = Duration.ofMinutes(1);

  /** Fetches the policy of the named domain, or of the only one. */
  public static DomainPolicy fetch(RingUpdater updater, Optional<String> domainName)
      throws InterruptedException {
    Services.Domain domain = domain(updater.ring(), domainName);
    Octets text =
        inForce(updater, domain)
            .orElseThrow(() ->
                new AdminException(
                    Reason.LOCAL,
                    (domain.policyHash().isEmpty()
                                ? "domain %s has no policy yet"
                                : "the coordinator lacks the text of the policy of domain %s")
                            .formatted(domain.name())
                        + ": upload it with 'countersign service policy FILE'"));
    return new DomainPolicy(
        domain.name(), domain.policySerial(), domain.policyHash(), decoded(text));
  }

  /** Stores a policy at the coordinator, and has a record name it. */
  public static ChangeResult propose(RingUpdater updater, PolicyFile wanted)
      throws IOException, InterruptedException {
    Policy policy = wanted.policy();
    Ring ring = updater.ring();
    Services.Domain current = domain(ring, Optional.of(policy.domain()));
    Services.Domain next = current.withPolicy(wanted.hash(), policy.serial());
    if (!next.equals(current) && policy.serial() <= current.policySerial()) {
      throw new AdminException(
          Reason.REFUSED,
          "the file has serial %d, and domain %s already has serial %d: an older policy is never put back. Start from 'countersign service policy --show', and raise the serial"
              .formatted(policy.serial(), current.name(), current.policySerial()));
    }
    Map<String, Octets> texts = new HashMap<>(Map.of(wanted.hash(), wanted.bytes()));
    List<String> warnings = new ArrayList<>(Consistency.warnings(policy));
    warnings.addAll(unusableKeys(ring, policy));
    Optional<Octets> old = inForce(updater, current);
    if (old.isPresent()) {
      texts.put(current.policyHash(), old.get());
      losses(old.get(), policy).forEach(loss -> updater.progress("WARNING: " + loss));
    }
    List<String> lines =
        new ArrayList<>(
            PolicyReview.between(ring.services(), ring.services().with(next)).lines(texts));
    warnings.forEach(warning -> lines.add("WARNING: " + warning));
    updater.report("sha256", attachments(updater).put(wanted.bytes()));
    updater.whenActive(() -> awaitServices(updater, next));
    updater.laterSteps().neededOnlyIf(false);
    return updater.apply(
        now -> RingChange.of(now).policy(edit -> edit.services(services -> services.with(next))),
        lines,
        "domain %s has the policy with serial %d".formatted(next.name(), next.policySerial()));
  }

  /** Only the services of this machine can be asked, because their certificates are at hand. */
  private static void awaitServices(RingUpdater updater, Services.Domain domain)
      throws InterruptedException {
    Deadline deadline = Deadline.after(Collections.min(List.of(LOADING, updater.timeout())));
    for (Ring.Party service : updater.ring().servicesOf(domain.name())) {
      String node = service.name();
      String check = "countersign service status --node " + node;
      if (!updater.folder().nodeNames().contains(node)) {
        updater.progress("to see whether %s has loaded it, run: %s".formatted(node, check));
      } else if (ServiceHealth.awaitPolicy(
          updater.folder(), node, domain.policySerial(), deadline)) {
        updater.progress(node + " has loaded it");
      } else {
        updater.progress("%s has not loaded it yet. To see why, run: %s".formatted(node, check));
      }
    }
  }

  private static List<String> losses(Octets old, Policy policy) {
    try {
      Policy before = PolicyReader.parse(decoded(old));
      List<String> losses = new ArrayList<>(Consistency.losses(before, policy));
      losses.addAll(Consistency.retirements(before, policy));
      return List.copyOf(losses);
    } catch (ConfigException invalid) {
      return List.of(); // It must remain possible to replace an invalid policy.
    }
  }

  /** Names the ring keys of the policy that a service of its domain has no right to use. */
  private static List<String> unusableKeys(Ring ring, Policy policy) {
    List<String> warnings = new ArrayList<>();
    List<String> keys =
        policy.rules().stream()
            .flatMap(rule -> rule.decision().outgoing().stream())
            .filter(Protection::ringKey)
            .map(Protection::key)
            .distinct()
            .toList();
    for (Ring.Party service : ring.servicesOf(policy.domain())) {
      List<String> allowed =
          ring.policy().requester(service.name()).map(rights -> rights.keys()).orElse(List.of());
      keys.stream()
          .filter(key -> !allowed.contains(key))
          .forEach(key ->
              warnings.add(
                  "node %s may not sign with ring key %s: see 'countersign member rights'"
                      .formatted(service.name(), key)));
    }
    return warnings;
  }

  private static Services.Domain domain(Ring ring, Optional<String> name) {
    List<Services.Domain> all = ring.services().domains();
    if (all.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "ring " + ring.name() + " has no crypto service: see docs/service/service.md");
    }
    String wanted = name.orElse(all.size() == 1 ? all.get(0).name() : "");
    String names = String.join(", ", all.stream().map(Services.Domain::name).toList());
    return ring.services()
        .domain(wanted)
        .orElseThrow(() ->
            new AdminException(
                Reason.LOCAL,
                name.map(given -> "the ring has no domain " + given).orElse("--domain is missing")
                    + ": name one of "
                    + names));
  }

  private static Optional<Octets> inForce(RingUpdater updater, Services.Domain domain)
      throws InterruptedException {
    return domain.policyHash().isEmpty()
        ? Optional.empty()
        : attachments(updater).get(domain.policyHash());
  }

  private static Attachments attachments(RingUpdater updater) {
    return new Attachments(updater.session().api().connections());
  }

  private static String decoded(Octets text) {
    return new String(text.toByteArray(), StandardCharsets.UTF_8);
  }
}
