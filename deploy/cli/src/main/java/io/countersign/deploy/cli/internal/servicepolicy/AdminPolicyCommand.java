package io.countersign.deploy.cli.internal.servicepolicy;

import io.countersign.admin.internal.change.ChangeResult;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.servicepolicy.PolicyFile;
import io.countersign.client.internal.Attachments;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.review.internal.PolicyReview;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.policy.Consistency;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.PolicyReader;
import io.countersign.service.internal.policy.Protection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign admin policy}: shows or replaces the policy of a service's domain. */
@Command(
    name = "policy",
    description = {
      "Show or replace the policy of the crypto service.",
      "The file is checked and stored at the coordinator, and a record names its hash. Approvers"
          + " see the difference. See docs/service-policy.md.",
      "Example: countersign admin policy policy.conf",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class AdminPolicyCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "The new policy, with a higher serial than the one in force.")
  private Optional<Path> file = Optional.empty();

  @Option(names = "--show", description = "Print the policy in force (default without FILE).")
  private boolean show;

  @Option(
      names = "--domain",
      paramLabel = "NAME",
      description = "The domain to show (default: the only one). A file states its own.")
  private Optional<String> domainName = Optional.empty();

  private record Shown(String domain, long serial, String sha256, String text) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (file.isPresent() && (show || domainName.isPresent())) {
      throw new CommandFailure(ExitCode.LOCAL, "--show and --domain take no FILE: leave one out");
    }
    Optional<PolicyFile> wanted = file.map(PolicyFile::read);
    try (RingUpdater updater = change.open(options)) {
      return wanted.isPresent() ? options.report(propose(updater, wanted.get())) : print(updater);
    }
  }

  private int print(RingUpdater updater) throws InterruptedException {
    Services.Domain domain = domain(updater.ring(), domainName);
    Octets text =
        inForce(updater, domain)
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.LOCAL,
                        (domain.policyHash().isEmpty()
                                    ? "domain %s has no policy yet"
                                    : "the coordinator lacks the text of the policy of domain %s")
                                .formatted(domain.name())
                            + ": upload it with 'countersign admin policy FILE'"));
    if (options.json()) {
      Console.json(
          new Shown(domain.name(), domain.policySerial(), domain.policyHash(), decoded(text)));
    } else {
      decoded(text).lines().forEach(Console::print);
    }
    return ExitCode.DONE.code();
  }

  private static ChangeResult propose(RingUpdater updater, PolicyFile wanted)
      throws IOException, InterruptedException {
    Policy policy = wanted.policy();
    Ring ring = updater.ring();
    Services.Domain current = domain(ring, Optional.of(policy.domain()));
    Services.Domain next = current.withPolicy(wanted.hash(), policy.serial());
    if (!next.equals(current) && policy.serial() <= current.policySerial()) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "the file has serial %d, and domain %s already has serial %d: an older policy is never put back. Start from 'countersign admin policy --show', and raise the serial"
              .formatted(policy.serial(), current.name(), current.policySerial()));
    }
    Map<String, Octets> texts = new HashMap<>(Map.of(wanted.hash(), wanted.bytes()));
    List<String> warnings = new ArrayList<>(Consistency.warnings(policy));
    warnings.addAll(unusableKeys(ring, policy));
    Optional<Octets> old = inForce(updater, current);
    if (old.isPresent()) {
      texts.put(current.policyHash(), old.get());
      warnings.addAll(losses(old.get(), policy));
    }
    List<String> lines =
        new ArrayList<>(
            PolicyReview.between(ring.services(), ring.services().with(next)).lines(texts));
    warnings.forEach(warning -> lines.add("WARNING: " + warning));
    updater.report("sha256", attachments(updater).put(wanted.bytes()));
    return updater.apply(
        now -> RingChange.of(now).policy(edit -> edit.services(services -> services.with(next))),
        lines,
        "domain %s has the policy with serial %d".formatted(next.name(), next.policySerial()));
  }

  private static List<String> losses(Octets old, Policy policy) {
    try {
      return Consistency.losses(PolicyReader.parse(decoded(old)), policy);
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
          .forEach(
              key ->
                  warnings.add(
                      "node %s may not sign with ring key %s: see 'countersign admin rights'"
                          .formatted(service.name(), key)));
    }
    return warnings;
  }

  private static Services.Domain domain(Ring ring, Optional<String> name) {
    List<Services.Domain> all = ring.services().domains();
    if (all.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "ring " + ring.name() + " has no crypto service: see docs/service.md");
    }
    String wanted = name.orElse(all.size() == 1 ? all.get(0).name() : "");
    String names = String.join(", ", all.stream().map(Services.Domain::name).toList());
    return ring.services()
        .domain(wanted)
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.LOCAL,
                    name.map(given -> "the ring has no domain " + given)
                            .orElse("--domain is missing")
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
    return new Attachments(updater.session().access().coordinators());
  }

  private static String decoded(Octets text) {
    return new String(text.toByteArray(), StandardCharsets.UTF_8);
  }
}
