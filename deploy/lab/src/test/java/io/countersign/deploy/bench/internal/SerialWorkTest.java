package io.countersign.deploy.bench.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.bench.Row;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SerialWorkTest {
  private static final String SHARED = "ring-akka.actor.default-dispatcher-4";

  /** Returns a thread as jcmd prints it, with the innermost frame first. */
  private static String thread(String name, int cpu, String state, String... frames) {
    StringBuilder text =
        new StringBuilder(
            "\"%s\" #9 prio=5 cpu=%d.00ms elapsed=9.1s tid=0x1\n".formatted(name, cpu));
    text.append("   java.lang.Thread.State: ").append(state).append('\n');
    List.of(frames).forEach(frame -> text.append("\tat ").append(frame).append("(A.java:1)\n"));
    return text + "\n";
  }

  private static ThreadDump dump(String... threads) {
    return ThreadDump.parse(String.join("", threads).lines().toList());
  }

  private static ThreadDump cpu(int shared, int combining, int collector, int compiler) {
    return dump(
        thread(SHARED, shared, "WAITING"),
        thread("ring-countersign.coordinator.combining-dispatcher-7", combining, "WAITING"),
        thread("VM Thread", collector, "RUNNABLE"),
        thread("C1 CompilerThread0", compiler, "RUNNABLE"));
  }

  @Test
  void dividesAPoolsTimeByTheOutermostFrameOfItsStacks() {
    String actor = "io.countersign.coordinator.Coordinator$Inner.onSubmit";
    String http = "org.eclipse.jetty.io.ManagedSelector.run";
    List<ThreadDump> sampled =
        List.of(
            dump(thread(SHARED, 0, "RUNNABLE", http, actor, "akka.dispatch.Mailbox.run")),
            dump(thread(SHARED, 0, "RUNNABLE", actor, http, "akka.dispatch.Mailbox.run")),
            dump(thread(SHARED, 0, "RUNNABLE", "sun.nio.ch.Net.write0(Native Method)", actor)),
            dump(thread(SHARED, 0, "WAITING (parking)", actor)));

    SerialWork work = SerialWork.of(cpu(50, 50, 50, 50), cpu(650, 350, 150, 950), 100, sampled);

    assertThat(work.stages())
        .isEqualTo(
            Map.of(
                "Coordinator", 3.0, "HTTP", 3.0, "worker pools", 3.0, "garbage collection", 1.0));
    List<Row> rows = work.rows(5, 20);
    assertThat(rows).extracting(Row::ratio).containsExactly(40.0, 250.0);
    assertThat(rows).extracting(Row::verdict).containsOnly("");
    assertThat(rows.get(1).detail()).endsWith("5 devices of 16 cores allow 4000");
  }
}
