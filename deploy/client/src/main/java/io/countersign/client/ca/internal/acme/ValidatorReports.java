package io.countersign.client.ca.internal.acme;

import io.countersign.client.internal.Coordinators;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The validators' answers to one question, as the coordinator passed them on. */
public record ValidatorReports(List<Report> reports) {
  private static final Set<String> VERDICTS =
      Set.of(
          "connection",
          "dns",
          "incorrectResponse",
          "unauthorized",
          "rejectedIdentifier",
          "badCSR",
          "malformed");

  /**
   * @param error an error type of RFC 8555; empty for success
   */
  public record Report(String node, Octets statement, String error, String detail) {
    private boolean isVerdict() {
      return VERDICTS.contains(error);
    }
  }

  /** Returns the coordinator's route. A GET asks which validators are ready. */
  public static String path(String key) {
    return "/v1/keys/" + key + "/validation";
  }

  public static ValidatorReports ask(
      Coordinators coordinators, String key, ValidatorQuestion question)
      throws InterruptedException {
    return read(
        coordinators.post(
            path(key), Duration.ZERO, Map.of("question", Octets.of(Json.write(question)))));
  }

  public static ValidatorReports read(byte[] json) {
    return Json.readIgnoringUnknown("api", json, ValidatorReports.class);
  }

  /** Returns the statements of the nodes that agree. */
  public Map<String, Octets> agreeing() {
    return reports.stream()
        .filter(report -> report.error().isEmpty())
        .collect(Collectors.toMap(Report::node, Report::statement, (first, second) -> first));
  }

  /** Returns why too few agree, if so. Its status is 503 if asking again could help. */
  public Optional<AcmeException> problem(AcmeTerms terms) {
    if (terms.suffice(agreeing().keySet())) {
      return Optional.empty();
    }
    List<Report> against = reports.stream().filter(Report::isVerdict).toList();
    Set<String> others = new HashSet<>(terms.validators());
    against.forEach(report -> others.remove(report.node()));
    return Optional.of(
        against.isEmpty() || terms.suffice(others)
            ? AcmeException.unavailable(summary(terms))
            : AcmeException.of(against.get(0).error(), summary(terms)));
  }

  /** Says how many devices have their validators' word, and why the others do not. */
  public String summary(AcmeTerms terms) {
    Map<String, List<String>> byCause = new LinkedHashMap<>();
    for (String node : terms.validators()) {
      Optional<Report> report = reports.stream().filter(one -> one.node().equals(node)).findFirst();
      if (report.filter(one -> one.error().isEmpty()).isEmpty()) {
        byCause
            .computeIfAbsent(
                report.map(Report::detail).orElse("no answer"), cause -> new ArrayList<>())
            .add(node);
      }
    }
    StringBuilder text =
        new StringBuilder(
            "validators vouch for %d of %d devices, %d needed"
                .formatted(
                    terms.devicesServedBy(agreeing().keySet()).size(),
                    terms.key().n(),
                    terms.key().record().threshold()));
    byCause.forEach((cause, nodes) ->
        text.append("; ").append(String.join(", ", nodes)).append(": ").append(cause));
    if (!terms.suffice(terms.validators())) {
      text.append(
          "; too few devices have a quorum of machine approvers for the key: see docs/sign/acme.md");
    }
    return text.toString().replaceAll("\\p{C}", "?");
  }
}
