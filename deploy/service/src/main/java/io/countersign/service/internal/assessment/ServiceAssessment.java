package io.countersign.service.internal.assessment;

import static io.countersign.assessment.internal.Finding.State.ADVICE;
import static io.countersign.assessment.internal.Finding.State.NEEDS_STEP;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.time.internal.Durations;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.logon.FetchedKeys;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A service's findings. Their texts name no caller, label or key, except those about dual control.
 *
 * @param obstacle the reason why applications are not served
 * @param warnings what else is wrong, worst first
 */
public record ServiceAssessment(
    Optional<Finding> obstacle, List<Finding> warnings, List<Finding> dualControl) {
  /** The causes of the findings about dual control. */
  public static final Set<FindingCause> DUAL_CONTROL =
      Set.of(FindingCause.NOT_APPROVED, FindingCause.NO_DUAL_CONTROL, FindingCause.SINGLE_FACTOR);

  private static final Duration UNCONFIRMED_NOTICE = Duration.ofMinutes(1);
  private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(90);

  /** Automatic issuers renew about 30 days before the end. */
  private static final Duration ISSUED_NOTICE = Duration.ofDays(21);

  public static ServiceAssessment of(ServiceFacts facts) {
    Optional<Finding> obstacle = obstacle(facts);
    List<Finding> warnings = new ArrayList<>();
    if (obstacle.isEmpty() && facts.unconfirmed().compareTo(UNCONFIRMED_NOTICE) > 0) {
      String end = ", and it stops serving after " + Durations.approximate(facts.confirmWithin());
      warnings.add(
          finding(
              facts,
              FindingCause.RECORD_UNCONFIRMED,
              ADVICE,
              unconfirmed(facts) + end,
              new HostSteps(facts).findCoordinator()));
    }
    if (facts.stage().state().isUnsealed() && facts.store().usable()) {
      warnings.addAll(new StoreAssessment(facts).findings());
    }
    facts.certificate().flatMap(one -> certificate(facts, one)).ifPresent(warnings::add);
    facts.issuers().forEach(one -> warnings.add(issuer(facts, one)));
    facts.licences().forEach(one -> warnings.add(licence(facts, one)));
    warnings.sort(Comparator.comparing(Finding::state).reversed());
    return new ServiceAssessment(
        obstacle,
        warnings,
        facts.dualControl().map(one -> dualControl(facts, one)).orElse(List.of()));
  }

  /** Returns why the earlier root keys should not be retired yet. */
  public static List<Finding> beforeRetiringRoots(ServiceFacts facts) {
    return facts.stage().state().isUnsealed() && facts.store().usable()
        ? new StoreAssessment(facts).beforeRetiringRoots()
        : obstacle(facts).stream().toList();
  }

  public List<Finding> findings() {
    return Stream.of(obstacle.stream(), warnings.stream(), dualControl.stream())
        .flatMap(part -> part)
        .toList();
  }

  /** Returns the worst finding for anybody to read. A warning's cure may name labels and paths. */
  public String reason() {
    return obstacle
        .map(Finding::sentence)
        .or(() ->
            warnings.stream()
                .findFirst()
                .map(one -> one.text() + ": see 'countersign service status'"))
        .orElse("");
  }

  public static String subject(String node) {
    return "crypto service " + node;
  }

  public static Step unseal(String node) {
    return control("unseal", node).approvedBy("the approvers of its unwrap key");
  }

  static Step control(String act, String node) {
    return Step.run("service", act, "--node", node);
  }

  static Finding finding(
      ServiceFacts facts, FindingCause cause, Finding.State state, String text, Step... cure) {
    return Finding.of(cause, subject(facts.node()), state, text, cure);
  }

  private static Optional<Finding> obstacle(ServiceFacts facts) {
    ServiceFacts.Stage stage = facts.stage();
    if (!facts.store().usable() && !stage.revoked()) {
      return Optional.of(storeAway(facts));
    }
    String label = stage.state().label();
    return switch (stage.state()) {
      case SEALED -> Optional.of(sealed(facts));
      case UNSEALING ->
          Optional.of(
              finding(
                  facts,
                  FindingCause.SERVICE_UNSEALING,
                  NEEDS_STEP,
                  label + ": " + stage.reason()));
      case QUIESCING, STOPPED ->
          Optional.of(
              finding(
                  facts,
                  FindingCause.SERVICE_STOPPED,
                  NEEDS_STEP,
                  label,
                  control("start", facts.node())));
      case RUNNING -> whileRunning(facts);
    };
  }

  private static Finding storeAway(ServiceFacts facts) {
    String error = new HostSteps(facts).log() + " has the error";
    Step repair =
        Step.byHand(
            facts.store().shared()
                ? "start the database, or correct service.database; " + error
                : "repair the disk; " + error);
    String text = "cannot use its " + (facts.store().shared() ? "database" : "store");
    return facts.stage().state().isUnsealed()
        ? finding(facts, FindingCause.STORE_AWAY, NEEDS_STEP, text, repair)
        : finding(facts, FindingCause.STORE_AWAY, NEEDS_STEP, text, repair, unseal(facts.node()));
  }

  private static Finding sealed(ServiceFacts facts) {
    String text = "sealed (" + facts.stage().reason() + ")";
    if (facts.stage().revoked()) {
      Step leave = Step.byHand("use another service of the domain, and stop this node");
      return finding(facts, FindingCause.SERVICE_REVOKED, NEEDS_STEP, text, leave);
    }
    Step unseal = unseal(facts.node());
    return facts.stage().blocked()
        ? finding(
            facts,
            FindingCause.SERVICE_SEALED,
            NEEDS_STEP,
            text,
            Step.byHand("end that cause"),
            unseal)
        : finding(facts, FindingCause.SERVICE_SEALED, NEEDS_STEP, text, unseal);
  }

  private static Optional<Finding> whileRunning(ServiceFacts facts) {
    if (facts.noPolicy().isPresent()) {
      Step set = Step.run("service", "policy", "FILE").administered();
      return Optional.of(
          finding(facts, FindingCause.NO_POLICY, NEEDS_STEP, facts.noPolicy().get(), set));
    }
    if (facts.auditHalted().isPresent()) {
      Step free = Step.byHand("free some space, or repair the disk");
      return Optional.of(
          finding(
              facts, FindingCause.AUDIT_UNAVAILABLE, NEEDS_STEP, facts.auditHalted().get(), free));
    }
    return facts.unconfirmed().compareTo(facts.confirmWithin()) > 0
        ? Optional.of(
            finding(
                facts,
                FindingCause.RECORD_UNCONFIRMED,
                NEEDS_STEP,
                unconfirmed(facts),
                new HostSteps(facts).findCoordinator()))
        : Optional.empty();
  }

  private static String unconfirmed(ServiceFacts facts) {
    return "no coordinator has confirmed its policy for "
        + Durations.approximate(facts.unconfirmed());
  }

  private static Finding licence(ServiceFacts facts, ServiceFacts.Ending ending) {
    Statement statement = ending.statement();
    String recipient =
        statement instanceof Licence licence && !licence.recipient().isEmpty()
            ? " for " + licence.recipient()
            : "";
    return finding(
        facts,
        ending.over() ? FindingCause.RELEASE_EXPIRED : FindingCause.RELEASE_EXPIRES,
        ending.over() ? NEEDS_STEP : ADVICE,
        "a published %s %s at %s"
            .formatted(
                statement instanceof Licence ? "licence" : "latest statement",
                ending.over() ? "expired" : "expires",
                Instant.ofEpochSecond(statement.until())),
        Step.byHand(
            "sign '%s'%s again and run 'countersign release publish', or remove the product from the policy"
                .formatted(statement.title(), recipient)));
  }

  private static Finding issuer(ServiceFacts facts, FetchedKeys.Failure failure) {
    String effect =
        failure
            .keptUntil()
            .map(end -> "and uses its earlier ones until " + end.truncatedTo(ChronoUnit.SECONDS))
            .orElse("whose workloads cannot log on");
    return finding(
        facts,
        FindingCause.ISSUER_KEYS_UNAVAILABLE,
        failure.keptUntil().isPresent() ? ADVICE : NEEDS_STEP,
        "cannot fetch the keys of an OIDC issuer, " + effect,
        Step.byHand(
                "let it fetch those of %s (%s), or pin them in the policy"
                    .formatted(failure.issuer(), failure.cause()))
            .at(facts.node()));
  }

  private static Optional<Finding> certificate(ServiceFacts facts, ServiceFacts.Certificate tls) {
    if (tls.left().compareTo(tls.generated() ? CERTIFICATE_NOTICE : ISSUED_NOTICE) > 0) {
      return Optional.empty();
    }
    boolean over = tls.left().isNegative();
    List<Step> cure =
        tls.generated()
            ? List.of(
                Step.byHand(
                    "give all applications %s, which has the next certificate too"
                        .formatted(facts.folder().resolve(WebCertificate.GENERATED))),
                Step.byHand(
                        "delete "
                            + facts.folder().resolve(WebCertificate.KEY_STORE)
                            + new HostSteps(facts).deleting(WebCertificate.KEY_STORE))
                    .at(facts.node()))
            : List.of(
                Step.byHand("renew the file that service.certificate names").at(facts.node()));
    return Optional.of(
        new Finding(
            over ? FindingCause.CERTIFICATE_EXPIRED : FindingCause.CERTIFICATE_EXPIRES,
            subject(facts.node()),
            over ? NEEDS_STEP : ADVICE,
            "its TLS certificate %s at %s".formatted(over ? "expired" : "expires", tls.end()),
            cure));
  }

  private static List<Finding> dualControl(ServiceFacts facts, CriticalSettings.Report report) {
    List<Finding> found = new ArrayList<>();
    report
        .problems()
        .forEach(one -> found.add(finding(facts, FindingCause.NOT_APPROVED, NEEDS_STEP, one)));
    if (!report.uncontrolled().isEmpty()) {
      String names =
          report.uncontrolled().stream()
              .map(line -> line.split(" = ", 2)[0])
              .collect(Collectors.joining(", "));
      found.add(
          finding(
              facts,
              FindingCause.NO_DUAL_CONTROL,
              ADVICE,
              "dual control is not yet in force for " + names,
              Step.byHand("add the lines that 'countersign service status' prints to the policy"),
              Step.run("service", "policy", "FILE").administered()));
    }
    if (!report.singleFactor().isEmpty()) {
      String text = "no second factor for " + String.join(", ", report.singleFactor());
      found.add(finding(facts, FindingCause.SINGLE_FACTOR, ADVICE, text));
    }
    return found;
  }
}
