package io.countersign.deploy.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NodeArgumentsTest {
  @Test
  void everyOrderAndFormOfTheOptionsIsTaken() {
    for (String options :
        List.of("--conf a=b --parent 7", "--parent 7 --conf=a=b", "--parent=7 --conf a=b")) {
      assertThat(NodeArguments.parse(("node run " + options).split(" ", -1)))
          .contains(new NodeArguments("a=b", 7));
    }
    assertThat(NodeArguments.parse("node", "run", "--conf=a b"))
        .contains(new NodeArguments("a b", 0));
  }

  @Test
  void helpAndMistakesAreLeftToTheCommandLine() {
    for (String line :
        List.of(
            "run",
            "run --conf",
            "run --parent 7",
            "run --conf a --help",
            "run --conf --help",
            "run --conf a --conf b",
            "run --conf a --parent x",
            "kill --conf a")) {
      assertThat(NodeArguments.parse(("node " + line).split(" ", -1))).as(line).isEmpty();
    }
  }
}
