package io.countersign.deploy.cli.internal.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RingPinTest {
  @Test
  void namesTheHashOfTheStateThatItTrusts() {
    byte[] state = RingState.encode(TestRing.shared(2, 3).ring());
    List<String> said = new ArrayList<>();

    assertThat(RingPin.ofState(state, said::add).state()).isPresent();
    assertThat(said).singleElement().asString().contains(Octets.of(state).sha256().hex());
  }
}
