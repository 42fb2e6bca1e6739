package io.countersign.deploy.local.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class CeremonyEngineTest {
  @Test
  void anErrorNamesThePropertyIfThatGaveTheValue() {
    Properties before = (Properties) System.getProperties().clone();
    System.setProperty(CeremonyEngine.PROPERTY, "abacus");
    try {
      assertThatThrownBy(CeremonyEngine::require).hasMessageStartingWith("-Dcountersign.engine: ");
    } finally {
      System.setProperties(before);
    }
  }
}
