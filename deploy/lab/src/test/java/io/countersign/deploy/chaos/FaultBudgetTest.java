package io.countersign.deploy.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FaultBudgetTest {
  private final FaultBudget budget = new FaultBudget(new Threshold(2, 4), Set.of("coordinator"));

  @Test
  void aRaisedThresholdLeavesOneDeviceLessToHarm() throws Exception {
    budget.await("threshold");

    assertThat(budget.take("amber")).isTrue();
    assertThat(budget.take("agents-basalt")).isFalse();
    assertThat(budget.take("coordinator")).isTrue();

    budget.free("threshold");
    assertThat(budget.take("agents-basalt")).isTrue();
  }

  @Test
  void aRestoreWaitsForItsDeviceAndIsNotOvertaken() throws Exception {
    assertThat(budget.take("agents-amber")).isTrue();
    FutureTask<Boolean> restore =
        new FutureTask<>(() -> {
          budget.await("amber");
          return true;
        });
    Thread waiter = new Thread(restore);
    waiter.start();
    for (int i = 0; i < 6000 && waiter.getState() != Thread.State.WAITING; i++) {
      TimeUnit.MILLISECONDS.sleep(10);
    }

    assertThat(budget.take("basalt")).isFalse();
    budget.free("agents-amber");
    assertThat(restore.get(1, TimeUnit.MINUTES)).isTrue();
    assertThat(budget.take("amber")).isFalse();
    assertThat(budget.take("basalt")).isTrue();
  }
}
