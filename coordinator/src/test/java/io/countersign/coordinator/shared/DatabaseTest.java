package io.countersign.coordinator.shared;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.thresholdrsa.Octets;
import org.junit.jupiter.api.Test;

class DatabaseTest {
  @Test
  void aMalformedUrlIsNamedWithoutItsPassword() {
    String url = "jdbc:postgresql://127.0.0.1:1/a/b?password=open sesame";

    assertThatThrownBy(() -> new Database(url, "ada", "", "life").check(Octets.EMPTY))
        .hasMessageContaining("jdbc:postgresql://127.0.0.1:1")
        .hasMessageNotContaining("open")
        .hasMessageNotContaining("sesame");
  }
}
