package io.countersign.admin;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException.Reason;
import io.countersign.agent.CardException;
import io.countersign.client.ClientException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CardFailuresTest {
  @Test
  void anUnreachableNodeIsRemote() {
    assertReason(new IOException(new ClientException("unreachable", 0, "down")), Reason.REMOTE);
  }

  @Test
  void anUnreadableFileIsLocal() {
    assertReason(new IOException("unreadable"), Reason.LOCAL);
  }

  private static void assertReason(IOException cause, Reason reason) {
    Failures.Call<String> call =
        () -> {
          throw new CardException("the card cannot be used", cause);
        };
    assertThatThrownBy(() -> Failures.translating(call))
        .hasFieldOrPropertyWithValue("reason", reason);
  }
}
