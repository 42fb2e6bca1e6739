package io.countersign.admin.internal.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.Outcome;
import io.countersign.client.internal.Deadline;
import io.countersign.protocol.evidence.Json;
import io.countersign.service.internal.admin.Calls;
import io.countersign.service.internal.assessment.State;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.node.Status;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The operators' calls, against a server on loopback that gives prepared answers. */
class ServiceControlIT {
  private record Answer(int status, String type, Object body) {}

  private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
  private final List<String> lines = new ArrayList<>();
  private final Deadline over = Deadline.after(Duration.ZERO);
  private HttpServer server;
  private OperatorClient client;

  @BeforeEach
  void start() throws Exception {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            Answer answer = answers.remove();
            exchange.getResponseHeaders().set("Content-Type", answer.type());
            exchange.sendResponseHeaders(answer.status(), 0);
            exchange.getResponseBody().write(Json.write(answer.body()));
          }
        });
    server.start();
    client =
        new OperatorClient(
            URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
            Optional.empty(),
            SSLContext.getDefault());
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private static Status status(State state, String reason) {
    return status(state, reason, Status.NONE);
  }

  private static Status status(State state, String reason, String code) {
    return new Status(
        "service", "main", state.label(), state == State.RUNNING, reason, "", 1, 1, 0, code);
  }

  private void answer(State state, String reason) {
    Audit.Trail trail = new Audit.Trail(0, "", 0, "", false);
    answers.add(
        new Answer(
            200,
            "application/json",
            new Calls.State(status(state, reason), trail, "ada", List.of(), List.of("engines"))));
  }

  @Test
  void unsealingFollowsTheHealthAndReportsEachReasonOnce() throws InterruptedException {
    answer(State.UNSEALING, "waits for ada");
    answers.add(new Answer(503, "application/json", status(State.UNSEALING, "waits for ada")));
    answers.add(new Answer(200, "application/json", status(State.RUNNING, "")));

    assertThat(ServiceControl.unseal(client, Deadline.never(), lines::add).outcome())
        .isEqualTo(Outcome.DONE);
    assertThat(lines).containsExactly("waits for ada");
  }

  @Test
  void unsealingIsPendingAtTheDeadline() throws InterruptedException {
    answer(State.UNSEALING, "waits for ada");

    assertThat(ServiceControl.unseal(client, over, lines::add).outcome())
        .isEqualTo(Outcome.PENDING);
  }

  @ParameterizedTest
  @CsvSource({"unseal-refused, vetoed, REFUSED", "unseal-failed, it is refused, CANNOT_SUCCEED"})
  void theCodeDecidesWhyUnsealingFailed(String code, String why, Reason reason) {
    answer(State.UNSEALING, "");
    answers.add(new Answer(503, "application/json", status(State.SEALED, why, code)));

    assertThatThrownBy(() -> ServiceControl.unseal(client, Deadline.never(), lines::add))
        .hasFieldOrPropertyWithValue("reason", reason);
  }

  @ParameterizedTest
  @CsvSource({"STOPPED, DONE", "QUIESCING, PENDING", "RUNNING, CANNOT_SUCCEED"})
  void quiescingEndsByTheLastState(State state, Outcome outcome) throws InterruptedException {
    answer(state, "");

    assertThat(ServiceControl.quiesce(client, over).outcome()).isEqualTo(outcome);
  }

  @Test
  void aSealedServiceIsNotAskedForItsEngines() throws InterruptedException {
    answer(State.SEALED, "");
    for (Object body :
        List.of(
            new CriticalSettings.Report(List.of(), List.of(), List.of()),
            new Calls.Findings(List.of(), 1, List.of()))) {
      answers.add(new Answer(200, "application/json", body));
    }

    assertThat(ServiceControl.report(client).engines()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"400, LOCAL", "403, REFUSED", "500, REMOTE", "503, CANNOT_SUCCEED"})
  void aProblemsStatusGivesTheReason(int status, Reason reason) {
    answers.add(
        new Answer(status, "application/problem+json", Map.of("code", "c", "detail", "why")));

    assertThatThrownBy(() -> ServiceControl.stop(client))
        .hasMessage("why")
        .hasFieldOrPropertyWithValue("reason", reason);
  }
}
