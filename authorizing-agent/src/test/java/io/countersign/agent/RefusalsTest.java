package io.countersign.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusalsTest {
  /** A node can be asked about a record while it is still storing the one before it. */
  @ParameterizedTest
  @CsvSource({"ring-record:sequence,false", "ring-record:change,true"})
  void aRecordThatIsNotYetTheNextIsAskedAboutAgain(String check, boolean lasting) {
    AskApproval ask = new AskApproval(Octets.EMPTY, "ada", "amber", "a.b.c", null);

    assertThat(Refusals.of(ask, new EvidenceException(check, "no")).lasting()).isEqualTo(lasting);
  }
}
