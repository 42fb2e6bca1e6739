package io.countersign.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FreshTasksIT {
  @Test
  void aNodesMailboxIsNeverThePoolsTask(@TempDir Path folder) throws Exception {
    CompletableFuture<String> stack = new CompletableFuture<>();
    try (LoopbackCluster nodes = new LoopbackCluster(folder, "127.0.0.1")) {
      nodes.start(
          LoopbackCluster.COORDINATOR,
          "",
          Behaviors.setup(context -> {
            stack.complete(Arrays.toString(Thread.currentThread().getStackTrace()));
            return Behaviors.empty();
          }));

      assertThat(stack.get())
          .contains("Mailbox.run", "ForkJoinPool")
          .doesNotContain("Mailbox.exec");
    }
  }
}
