package io.countersign.admin.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestIdsTest {
  private static final String ONE = "9c41e0b2" + "1".repeat(56);
  private static final String OTHER = "9c41e0b2" + "2".repeat(56);

  @Test
  void aWholeIdIsNotLookedUp() throws InterruptedException {
    assertThat(RequestIds.resolve(ONE, () -> OTHER)).isEqualTo(ONE);
  }

  @Test
  void theCoordinatorCannotSubstituteAnotherRequest() {
    for (String answer : List.of(OTHER, "9c41e0b21", "9c41e0b21" + "/".repeat(55))) {
      assertThatThrownBy(() -> RequestIds.resolve("9c41e0b21", () -> answer))
          .isInstanceOfSatisfying(
              AdminException.class, e -> assertThat(e.reason()).isEqualTo(Reason.INTEGRITY));
    }
  }

  @Test
  void anAmbiguousPrefixNamesItsMatches() {
    assertThat(RequestIds.unique("9c41e0b22", List.of(ONE, OTHER))).contains(OTHER);
    assertThatThrownBy(() -> RequestIds.unique("9c41e0b2", List.of(ONE, OTHER)))
        .hasMessageContainingAll("give more digits", ONE, OTHER);
  }

  @Test
  void onlyHexDigitsAreAnId() {
    assertThat(RequestIds.digits(" 9C41E0B2\r")).isEqualTo("9c41e0b2");
    for (String typed : List.of("", "9c", "../status", ONE + "0")) {
      assertThatThrownBy(() -> RequestIds.digits(typed)).hasMessageContaining("not a request id");
    }
  }
}
