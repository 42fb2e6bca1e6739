package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class UploadSlotsTest {
  private final UploadSlots slots = new UploadSlots(4);

  @Test
  void oneCardLeavesRoomForOthersAndAllCardsForRequesters() {
    Runnable first = slots.forCard("ada", 3);
    slots.forCard("ada", 3);
    assertThatThrownBy(() -> slots.forCard("ada", 3)).hasMessageContaining("card ada");
    slots.forCard("bo", 3);
    assertThatThrownBy(() -> slots.forCard("cy", 3)).hasMessageContaining("all cards");
    slots.forRequester("ada", 3);
    assertThatThrownBy(() -> slots.forRequester("ci", 3)).hasMessageContaining("all callers");

    first.run();
    slots.forCard("ada", 3);
  }
}
