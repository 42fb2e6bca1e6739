package io.countersign.deploy.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ApiExceptionTest {
  /** 408: a body came too slowly, over a lossy link or from a stopped client. */
  @Test
  void asksAgainWhereTheSameRequestMaySucceedLater() {
    assertThat(problem(0).transientFailure()).isTrue();
    assertThat(problem(408).transientFailure()).isTrue();
    assertThat(problem(503).transientFailure()).isTrue();
    assertThat(problem(400).transientFailure()).isFalse();
    assertThat(problem(404).transientFailure()).isFalse();
    assertThat(problem(422).transientFailure()).isFalse();
    assertThat(problem(500).transientFailure()).isFalse();
  }

  private static ApiException problem(int status) {
    return new ApiException("any", status, "a problem");
  }
}
