package io.countersign.deploy.manual;

import static io.countersign.deploy.manual.GeneratedPage.row;
import static io.countersign.deploy.manual.GeneratedPage.table;

import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.node.NodeExit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Keeps docs/reference/exit-codes.md equal to the enums of exit codes and their comments. */
class ExitCodesPageIT {
  @Test
  void thePageIsCurrent() throws IOException {
    List<String> commands = new ArrayList<>();
    for (ExitCode exit : ExitCode.values()) {
      commands.add(row(Integer.toString(exit.code()), comment(exit)));
    }
    List<String> nodes = new ArrayList<>();
    for (NodeExit exit : NodeExit.values()) {
      String restarted = NodeExit.restartable(exit.code()) ? "Yes" : "No";
      nodes.add(row(Integer.toString(exit.code()), comment(exit), restarted));
    }

    GeneratedPage.requireCurrent(
        "exit-codes.md",
        getClass(),
        """
        # Exit codes

        ## Commands
        %s
        The [command reference](cli.md) says what they mean for each command. [`request list --signature`](../sign/evidence.md#did-we-sign-this) and [`audit signatures`](audit-log.md#what-the-devices-signed) give some of those from 10 on their own meanings.

        ## Nodes
        %s
        A node that gets SIGTERM exits with 143, and is restarted unless it was stopped on purpose.
        While `node update` tries a new build, a node exits with 70 instead of 64, 65 or 77, so that its supervisor can start the former build.
        [Recovery](../operate/recovery.md#a-node-does-not-start) says what to do if a node does not start.
        """
            .formatted(
                table(commands, "Code", "Meaning"),
                table(nodes, "Code", "Meaning", "Restarted automatically")));
  }

  private static String comment(Enum<?> constant) {
    String source = ProductSources.of(constant.getDeclaringClass().getSimpleName());
    return GeneratedPage.comment(source, constant)
        .orElseThrow(() -> new AssertionError(constant + " needs a /// comment"));
  }
}
