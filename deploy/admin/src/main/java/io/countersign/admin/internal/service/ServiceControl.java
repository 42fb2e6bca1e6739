package io.countersign.admin.internal.service;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.assessment.internal.Finding;
import io.countersign.client.Outcome;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.local.RingFolder;
import io.countersign.service.internal.admin.Calls;
import io.countersign.service.internal.assessment.State;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.keys.EngineStatus;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.node.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The operations that show and change the state of one server. */
public final class ServiceControl {
  private static final Duration POLL = Duration.ofMillis(300);
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** A server's condition. It has no engines if it is sealed, or the operator may not see them. */
  public record Report(
      Status service,
      Audit.Trail audit,
      List<EngineStatus> engines,
      CriticalSettings.Report dualControl,
      List<Finding> findings) {}

  /** The end of a wait for a state, with the last status. */
  public record Result(Outcome outcome, Status status) {}

  private ServiceControl() {}

  public static Report report(OperatorClient service) throws InterruptedException {
    Calls.State state = service.get("state", Calls.State.class);
    Status status = state.service();
    boolean sealed = is(status, State.SEALED) || is(status, State.UNSEALING);
    List<EngineStatus> engines =
        sealed || !state.may().contains("engines")
            ? List.of()
            : service.get("engines", Calls.Engines.class).engines();
    return new Report(
        status,
        state.audit(),
        engines,
        dualControl(service, state),
        ServiceHealth.findings(service));
  }

  private static CriticalSettings.Report dualControl(OperatorClient service, Calls.State state)
      throws InterruptedException {
    if (state.service().policy() != 0) {
      return service.get("dual-control", CriticalSettings.Report.class);
    }
    return new CriticalSettings.Report(
        List.of("everything (first give the service a policy)"), List.of(), List.of());
  }

  public static Status seal(OperatorClient service) throws InterruptedException {
    return act(service, "seal");
  }

  public static Status start(OperatorClient service) throws InterruptedException {
    return act(service, "start");
  }

  public static Status stop(OperatorClient service) throws InterruptedException {
    return act(service, "stop");
  }

  /** Stops a server once its running calls have ended. */
  public static Result quiesce(OperatorClient service, Deadline end) throws InterruptedException {
    Status status = act(service, "quiesce");
    while (is(status, State.QUIESCING) && end.pause(POLL)) {
      status = service.health();
    }
    if (is(status, State.QUIESCING)) {
      return new Result(Outcome.PENDING, status);
    }
    return new Result(is(status, State.RUNNING) ? Outcome.CANNOT_SUCCEED : Outcome.DONE, status);
  }

  /**
   * Waits for a local server to answer, and asks it to unseal.
   *
   * @param start how long it may take to answer
   * @param wait how long to wait for the unsealing
   */
  public static Result unsealWhenUp(
      RingFolder ring, String node, Duration start, Duration wait, Listener listener)
      throws IOException, InterruptedException {
    Deadline end = Deadline.after(start);
    while (true) {
      try {
        return unseal(ServiceLocator.named(node).connect(ring), Deadline.after(wait), listener);
      } catch (AdminException e) {
        if (e.reason() != Reason.REMOTE || !end.pause(RETRY)) {
          throw e;
        }
      }
    }
  }

  /**
   * Asks a server to unseal, and reports what that waits for.
   *
   * @return done, or pending at the deadline
   * @throws AdminException if unsealing fails
   */
  public static Result unseal(OperatorClient service, Deadline end, Listener listener)
      throws InterruptedException {
    Status status = act(service, "unseal");
    String shown = "";
    String request = "";
    while (is(status, State.UNSEALING)) {
      request = status.request().isEmpty() ? request : status.request();
      String line = status.reason() + (request.isEmpty() ? "" : " (request " + request + ")");
      if (!line.equals(shown)) {
        listener.progress(line);
        shown = line;
      }
      if (!end.pause(POLL)) {
        listener.progress(
            "the service goes on waiting: follow it with 'countersign service unseal'");
        return new Result(Outcome.PENDING, status);
      }
      status = service.health();
    }
    if (is(status, State.SEALED)) {
      throw new AdminException(
          status.code().equals(Status.UNSEAL_REFUSED) ? Reason.REFUSED : Reason.CANNOT_SUCCEED,
          status.node() + " is " + status.reason());
    }
    return new Result(Outcome.DONE, status);
  }

  private static Status act(OperatorClient service, String act) throws InterruptedException {
    return service.post(act, Map.of(), Calls.State.class).service();
  }

  private static boolean is(Status status, State state) {
    return status.state().equals(state.label());
  }
}
