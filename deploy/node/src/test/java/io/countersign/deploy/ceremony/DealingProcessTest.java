package io.countersign.deploy.ceremony;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.ceremony.CeremonyException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class DealingProcessTest {
  private static final String WARNING = "[0.002s][warning][pagesize] no huge pages\n";

  @Test
  void whatJavaSaysBesideTheAnswerIsPassedOver() throws IOException {
    var result =
        new DealingProcess.Result(
            List.of(),
            List.of(new CeremonyException("ceremony:share", "amber", "two\nlines").fault()));
    String output = WARNING + new String(DealingProcess.line(result), UTF_8) + WARNING;

    assertThat(DealingProcess.result(output.getBytes(UTF_8))).isEqualTo(result);
    assertThatThrownBy(() -> DealingProcess.result(WARNING.getBytes(UTF_8)))
        .hasMessageContaining("without an answer");
  }
}
