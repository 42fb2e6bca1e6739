package io.countersign.deploy.manual;

import static io.countersign.deploy.manual.GeneratedPage.row;
import static io.countersign.deploy.manual.GeneratedPage.table;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.node.NodeExit;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Keeps docs/reference/exit-codes.md equal to the enums of exit codes and their comments. */
class ExitCodesPageIT {
  @Test
  void thePageIsCurrent() throws IOException {
    List<String> commands = new ArrayList<>();
    for (ExitCode exit : ExitCode.values()) {
      commands.add(row(Integer.toString(exit.code()), comment("cli", exit)));
    }
    List<String> nodes = new ArrayList<>();
    for (NodeExit exit : NodeExit.values()) {
      String restarted = NodeExit.restartable(exit.code()) ? "Yes" : "No";
      nodes.add(row(Integer.toString(exit.code()), comment("node", exit), restarted));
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

  /** Returns the Markdown comment above a constant, from its source in a module of deploy. */
  private static String comment(String module, Enum<?> constant) throws IOException {
    String path =
        "deploy/%s/src/main/java/%s.java"
            .formatted(module, constant.getDeclaringClass().getName().replace('.', '/'));
    Matcher comment =
        Pattern.compile("((?: */// .*\n)+) *" + constant.name() + "\\(")
            .matcher(Files.readString(ManualIT.repositoryRoot().resolve(path)));

    assertThat(comment.find()).as("%s has a /// comment in %s", constant, path).isTrue();
    return comment.group(1).replace("///", "");
  }
}
