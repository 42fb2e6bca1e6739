package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.incidents.pause.PauseResult;
import io.countersign.admin.internal.incidents.pause.Pausing;
import io.countersign.admin.internal.incidents.pause.SitePause;
import io.countersign.client.ClientException;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.protocol.evidence.internal.form.Remarks;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign pause}: stops signing, with one card or at one device. */
@Command(
    name = "pause",
    description = {
      "Stop a key, a requester or the ring from signing.",
      "One person who approves for a key can pause it, and one administrator anything. A quorum resumes. Changes to the ring go on. See docs/operate/theft.md#pausing.",
      "Example: countersign pause --key release --reason 'CI was stolen' --card ada.card --connection local.connection",
      "Exit codes: 0 stopped; 1 usage or local error; 2 coordinator unreachable; 3 refused; 4 too few devices have acknowledged."
    },
    mixinStandardHelpOptions = true)
public final class PauseCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();
  @Mixin private PauseOptions target = new PauseOptions();
  @Mixin private DistrustOption distrust = new DistrustOption();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "The reason, at most 256 characters. Requesters see it too.")
  private String reason = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    return PauseOptions.report(pause(), options.json());
  }

  private PauseResult pause() throws IOException, InterruptedException {
    String line = Remarks.typed("reason", reason);
    Listener listener = confirmation.advisory(options.isNonInteractive());
    Optional<NodeConfig> node = target.localNode(options.ringOptions());
    if (node.isPresent()) {
      if (!distrust.devices().isEmpty()) {
        throw new CommandFailure(
            ExitCode.LOCAL, "a site's own pause relies on no other device: leave out --distrust");
      }
      SitePause site = SitePause.of(node.get());
      SitePause.warn(node.get(), listener);
      String user = System.getenv().getOrDefault("SUDO_USER", System.getProperty("user.name"));
      PauseResult result = site.pause(user, line, Instant.now(), target.patience());
      SitePause.afterTheft(node.get()).ifPresent(listener::progress);
      return result;
    }
    try (Approver person = options.open()) {
      return new Pausing(
              target.scope(), target.name(), line, target.patience(), listener, distrust.devices())
          .run(person);
    } catch (ApiException | ClientException e) {
      throw new CommandFailure(
          FailureHandler.exit(e),
          "NOT stopped: %s. To stop without the coordinator, %s"
              .formatted(e.getMessage(), Pausing.AT_THE_SITES));
    }
  }
}
