package io.countersign.admin.internal.hosts.survey;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.assessment.internal.facts.TooOldNodes;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.Coordinators;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.internal.CoordinatorState;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.text.Causes;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Asks each of the ring's coordinators directly for its health and its view of the others, so that
 * {@code status} can explain an outage even if none of them serves.
 *
 * @param signs each coordinator's state as this machine sees it, with the reason if it stands by
 * @param report the report of the serving coordinator, or else of the one that reaches most others
 * @param withoutReport the coordinators that do not know the route of the report, which release
 *     0.8.0 added
 */
public record CoordinatorSurvey(
    List<SignOfLife> signs, CoordinatorReport report, List<String> withoutReport) {
  private static final int NOT_FOUND = 404;

  public static CoordinatorSurvey of(Coordinators api, Ring ring) throws InterruptedException {
    List<Ring.Party> all = ring.inForce(Role.COORDINATOR);
    List<SignOfLife> signs = new ArrayList<>();
    List<CoordinatorReport> reports = new ArrayList<>();
    List<String> withoutReport = new ArrayList<>();
    Optional<CoordinatorReport> serving = Optional.empty();
    for (Ring.Party party : all) {
      Optional<CoordinatorConnection> connection =
          api.connections().stream()
              .filter(candidate -> candidate.coordinator().equals(party.name()))
              .findAny();
      SignOfLife sign =
          connection.isPresent() && all.size() > 1
              ? signOf(connection.get())
              : SignOfLife.unknown(party.name(), "this requester does not have its address");
      signs.add(sign);
      if (connection.isPresent() && !sign.is(SignOfLife.DOWN)) {
        try {
          CoordinatorReport report = fetchReport(connection.get());
          reports.add(report);
          serving = sign.detail().equals(SignOfLife.SERVES) ? Optional.of(report) : serving;
        } catch (ClientException e) {
          if (e.status() == NOT_FOUND) {
            withoutReport.add(party.name());
          }
        }
      }
    }
    CoordinatorReport best =
        serving
            .or(() ->
                reports.stream().max(Comparator.comparingInt(CoordinatorSurvey::reachedMembers)))
            .orElse(CoordinatorReport.NONE);
    Map<String, List<String>> settings = new TreeMap<>();
    reports.forEach(answer -> settings.putAll(answer.settings()));
    return new CoordinatorSurvey(
        signs,
        (best.isGroup() ? best : withOtherStores(best, reports)).withSettings(settings),
        withoutReport);
  }

  /**
   * Returns the nodes whose release is too old. It asks only the coordinators that have answered.
   */
  public List<String> tooOld(ApiClient api, Ring ring) throws InterruptedException {
    Predicate<String> answered =
        name ->
            signs.stream().noneMatch(sign -> sign.name().equals(name) && sign.is(SignOfLife.DOWN));
    Map<String, Integer> versions;
    try {
      versions = api.formatVersions(answered);
    } catch (ApiException refused) {
      versions = Map.of(); // The state of that coordinator is another finding.
    }
    return TooOldNodes.of(ring, versions, api.builds(answered), withoutReport);
  }

  /**
   * Returns the findings that these answers allow, for use while no coordinator serves this
   * machine.
   */
  public Assessment assess(TokensAndBackups tokensAndBackups) {
    return Assessment.ofCoordinators(tokensAndBackups, new SignsOfLife(signs), report);
  }

  private static SignOfLife signOf(CoordinatorConnection connection) throws InterruptedException {
    String name = connection.coordinator();
    try {
      var _ = get(connection, "/v1/health");
    } catch (ClientException e) {
      if (e.code().equals("unreachable")) {
        return new SignOfLife(name, SignOfLife.DOWN, -1, CoordinatorState.UNREACHABLE.text());
      }
      if (e.code().equals("standby")) {
        return new SignOfLife(
            name, SignOfLife.UP, 0, Causes.of(e).replaceFirst("^.*(?=stands by: )", ""));
      }
    }
    return new SignOfLife(name, SignOfLife.UP, 0, SignOfLife.SERVES);
  }

  /** Returns one coordinator's report, if it gives one to this caller. */
  public static Optional<CoordinatorReport> reportOf(CoordinatorConnection connection)
      throws InterruptedException {
    try {
      return Optional.of(fetchReport(connection));
    } catch (ClientException none) {
      return Optional.empty();
    }
  }

  private static CoordinatorReport fetchReport(CoordinatorConnection connection)
      throws InterruptedException {
    return Json.readIgnoringUnknown(
        "api", get(connection, CoordinatorReport.PATH), CoordinatorReport.class);
  }

  private static byte[] get(CoordinatorConnection connection, String path)
      throws InterruptedException {
    return connection.send(path, CoordinatorConnection.ANSWER, HttpRequest.Builder::GET);
  }

  private static int reachedMembers(CoordinatorReport report) {
    return report.names(member -> !member.is(Member.SILENT)).size();
  }

  /**
   * Adds the coordinators that use a replicated journal to the report of one that does not. A
   * coordinator with a database asks no others, so only their reports show that the stores are
   * mixed.
   */
  private static CoordinatorReport withOtherStores(
      CoordinatorReport report, List<CoordinatorReport> all) {
    List<Member> others =
        all.stream()
            .filter(CoordinatorReport::isGroup)
            .map(other -> new Member(other.reporter(), Member.OTHER_STORE, -1, ""))
            .toList();
    return new CoordinatorReport(
        report.version(), report.reporter(), report.store(), report.forming(), others);
  }
}
