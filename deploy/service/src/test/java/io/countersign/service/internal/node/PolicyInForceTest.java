package io.countersign.service.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Services;
import io.countersign.service.internal.policy.ExamplePolicy;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PolicyInForceTest {
  private static final String FIRST = ExamplePolicy.text("trial", "main");
  private static final String SECOND = FIRST.replace("serial = 1", "serial = 2");

  private Services.Domain recorded = ServiceRing.naming(FIRST, 1);
  @TempDir Path folder;

  private PolicyInForce started() {
    return new PolicyInForce(() -> recorded, folder, entry -> {});
  }

  private static PolicyInForce.Source sending(String text) {
    return hash -> Optional.of(ServiceRing.bytes(text));
  }

  @Test
  void theOlderPolicyNeverStandsIn() throws Exception {
    PolicyInForce policy = started();
    policy.update(sending(FIRST));
    assertThat(policy.require().serial()).isEqualTo(1);

    recorded = ServiceRing.naming(SECOND, 2);
    assertThatThrownBy(policy::require).hasMessageContaining("policy 2 has not arrived");
    policy.update(sending(FIRST));
    assertThat(policy.find()).isEmpty();

    policy.update(sending(SECOND));
    assertThat(policy.require().serial()).isEqualTo(2);
  }

  @Test
  void aRestartNeedsNoCoordinator() throws Exception {
    started().update(sending(FIRST));
    PolicyInForce restarted = started();
    restarted.update(hash -> Optional.empty());

    assertThat(restarted.find()).isPresent();
  }

  @Test
  void aTextMustBeValidAndStateTheRecordsDomainAndSerial() throws Exception {
    for (String text : new String[] {FIRST, SECOND.replace("= trial", "= live"), "rules = ["}) {
      recorded = ServiceRing.naming(text, 2);
      PolicyInForce policy = started();
      policy.update(sending(text));

      assertThatThrownBy(policy::require).hasMessageContaining("policy 2 is not valid");
    }
  }
}
