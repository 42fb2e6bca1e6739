package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.ceremony.TestRing;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Signature;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Signs a file through the HTTP API of a ring whose nodes form an Akka cluster over TLS. */
class ClusterSignatureTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(250);

  @Test
  void theJdkVerifiesWhatTheClusterSigns(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path home)
      throws Exception {
    RingFolder ring = TestRing.make(home, new RingPlan("trial", 2048, new Threshold(2, 2)));
    Path file = Files.writeString(home.resolve("contract"), "A charter party.");
    String[] sign = {"sign", file.toString(), "--wait=3m", "--home=" + home, "--ring=trial"};

    Process nodes = startNodes(home);
    try (Session session = Session.open(ring)) {
      assertThat(
              Deadline.after(LIMIT).await(POLL, () -> !nodes.isAlive() || isUp(session))
                  && nodes.isAlive())
          .withFailMessage("the ring did not start: see the logs in %s", home)
          .isTrue();
      assertThat(CountersignCommand.commandLine(sign).execute(sign))
          .as("the exit code of sign, in %s", home)
          .isZero();

      Signature check = Signature.getInstance("SHA256withRSA");
      check.initVerify(session.ring().key("main").orElseThrow().publicKey());
      check.update(Files.readAllBytes(file));
      assertThat(check.verify(Files.readAllBytes(home.resolve("contract.sig")))).isTrue();
    } finally {
      nodes.destroyForcibly().waitFor();
    }
  }

  private static Process startNodes(Path home) throws IOException {
    List<String> arguments =
        List.of("ring", "supervise", "--one-process", "--home=" + home, "--ring=trial");
    Process nodes =
        new ProcessBuilder(JavaCommand.brief(512, arguments))
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("supervisor.out").toFile())
            .start();
    // A supervisor would outlive a build that is stopped.
    Runtime.getRuntime().addShutdownHook(new Thread(nodes::destroyForcibly));
    return nodes;
  }

  private static boolean isUp(Session session) throws InterruptedException {
    try {
      return session.api().status().devices().stream().allMatch(one -> one.state().equals("up"));
    } catch (ApiException notYet) {
      return false;
    }
  }
}
