package io.countersign.deploy.cli.internal.ring;

import io.countersign.coordinator.StatusView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Polls the coordinator until a starting ring is ready, and reports each device and approver as it
 * comes up.
 */
public final class Readiness {
  private static final Duration POLL = Duration.ofMillis(300);

  private final ApiClient api;
  private final Consumer<String> say;

  public Readiness(ApiClient api, Consumer<String> say) {
    this.api = api;
    this.say = say;
  }

  /**
   * Waits for all devices, and for the approvers whose cards are on nodes.
   *
   * @param held nodes not to wait for
   * @throws CommandFailure {@link ExitCode#REMOTE} naming those that were not up in time
   */
  public StatusView await(List<String> held, Duration wait) throws InterruptedException {
    long end = System.nanoTime() + wait.toNanos();
    Set<String> announced = new HashSet<>();
    String last = "the coordinator has not answered";
    while (System.nanoTime() < end) {
      try {
        StatusView status = api.status();
        List<String> missing = missing(status, held, announced);
        if (missing.isEmpty()) {
          return status;
        }
        last = "not yet up: " + String.join(", ", missing);
      } catch (ApiException e) {
        if (!e.transientFailure()) {
          throw e;
        }
      }
      TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
    }
    throw new CommandFailure(
        ExitCode.REMOTE,
        last
            + " after "
            + wait.toSeconds()
            + " s: see nodes/NODE/run/node.log in the ring's directory");
  }

  private List<String> missing(StatusView status, List<String> held, Set<String> announced) {
    List<String> missing = new ArrayList<>();
    if (!status.halted().isEmpty()) {
      missing.add(status.coordinator() + " (" + status.halted() + ")");
    }
    for (StatusView.DeviceView device : status.devices()) {
      boolean ready = device.state().equals("up");
      if (device.state().equals("revoked")) {
        continue;
      }
      note(ready, device.name(), "device " + device.name() + " is up", held, announced, missing);
    }
    for (StatusView.AgentView agent : status.agents()) {
      boolean ready = !agent.state().equals("down");
      if (!agent.node().isEmpty() && !held.contains(agent.node())) {
        note(ready, agent.name(), "agent " + agent.name() + " is up", held, announced, missing);
      }
    }
    return missing;
  }

  private void note(
      boolean ready,
      String name,
      String line,
      List<String> held,
      Set<String> announced,
      List<String> missing) {
    if (ready) {
      if (announced.add(name)) {
        say.accept(line);
      }
    } else if (!held.contains(name)) {
      missing.add(name);
    }
  }
}
