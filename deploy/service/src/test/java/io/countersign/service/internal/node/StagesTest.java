package io.countersign.service.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.assessment.State;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StagesTest {
  private final List<String> wiped = new ArrayList<>();
  private boolean diskFull;
  private final Stages<String> stages =
      new Stages<>(
          entry -> {
            if (diskFull) {
              throw new ServiceException(503, "audit-unavailable", "the disk is full");
            }
          },
          wiped::add);

  private void unseal(String keys) {
    stages.unseal("ada").orElseThrow().succeeds(keys);
  }

  @Test
  void quiescingLetsRunningCallsFinish() {
    unseal("keys");
    String used = stages.admit();
    stages.move(State.QUIESCING, "ada");

    assertThatThrownBy(stages::admit).hasMessageContaining("quiescing");
    stages.confirm(used);
    stages.leave();
    assertThat(stages.view().state()).isEqualTo(State.STOPPED);
    assertThat(stages.keys()).isEqualTo("keys");
  }

  @Test
  void stoppingAndSealingWithholdResults() {
    unseal("first");
    String used = stages.admit();
    stages.move(State.STOPPED, "ada");
    assertThatThrownBy(() -> stages.confirm(used)).hasMessageContaining("stopped");

    stages.seal("by ada");
    assertThatThrownBy(() -> stages.move(State.RUNNING, "ada")).hasMessageContaining("sealed");
    unseal("second");
    assertThatThrownBy(() -> stages.confirm(used)).hasMessageContaining("sealed during");
    assertThat(wiped).containsExactly("first");
  }

  @Test
  void anAttemptThatSealingEndedOpensNothing() {
    var ended = stages.unseal("ada").orElseThrow();
    assertThat(stages.unseal("bo")).isEmpty();
    stages.seal("by ada");
    ended.succeeds("late");

    assertThat(stages.view().state()).isEqualTo(State.SEALED);
    assertThat(wiped).containsExactly("late");
  }

  @Test
  void aRevokedServiceSealsAndRemembersWhy() {
    assertThat(stages.view().revoked()).isFalse();
    unseal("keys");
    stages.sealRevoked();

    assertThat(wiped).containsExactly("keys");
    assertThat(stages.view().revoked()).isTrue();
  }

  @Test
  void withoutItsLogAServiceOnlySeals() {
    unseal("keys");
    diskFull = true;

    assertThatThrownBy(() -> stages.move(State.STOPPED, "ada")).hasMessageContaining("full");
    stages.seal("silence");
    assertThat(wiped).containsExactly("keys");
    assertThatThrownBy(() -> stages.unseal("ada")).hasMessageContaining("full");
    assertThat(stages.view().state()).isEqualTo(State.SEALED);
  }
}
