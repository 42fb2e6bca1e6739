package io.countersign.deploy.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.node.NodeExit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Scripts and systemd units depend on these numbers. */
class ExitCodesTest {
  @Test
  void exitCodesKeepTheirNumbers() {
    assertThat(Stream.of(ExitCode.values()).map(exit -> exit + "=" + exit.code()))
        .contains(
            "DONE=0",
            "LOCAL=1",
            "REMOTE=2",
            "REFUSED=3",
            "PENDING=4",
            "CANNOT_SUCCEED=5",
            "INTEGRITY=6",
            "BAD_SIGNATURE=10",
            "WRONG_KEY=11",
            "INCOMPLETE=12",
            "OVER=13");
    assertThat(Stream.of(NodeExit.values()).map(exit -> exit + "=" + exit.code()))
        .contains(
            "CONFIG=64",
            "INTEGRITY=65",
            "UNAVAILABLE=69",
            "FAULT=70",
            "LOG_UNWRITABLE=74",
            "REJOIN=75",
            "STANDBY=76",
            "PERMISSIONS=77",
            "ERASED=78",
            "REVOKED=79");
  }
}
