package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.SigningRequest;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the choice of a grant. */
class GrantsTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_000_000);
  private static final SigningRequest REQUEST =
      new SigningRequest(
          1,
          "main",
          "document",
          "RSASSA-PKCS1-v1_5-SHA256",
          "parallel",
          "0".repeat(64),
          1,
          "a",
          "digest",
          "operator",
          900_000,
          1_100_000,
          "f".repeat(32));

  private static Grants.Listed grant(
      String digit, String purpose, long from, long to, int used, boolean holds, String state) {
    return new Grants.Listed(
        digit.repeat(64),
        "main",
        List.of(purpose),
        from,
        to,
        2,
        used,
        holds,
        state,
        "people 1 of 2");
  }

  @ParameterizedTest
  @CsvSource({
    "cms, 999000, 1001000, 0, approved, not for key main and document",
    "document, 999000, 1000000, 0, approved, expired at",
    "document, 1005000, 1009000, 0, approved, starts at",
    "document, 999000, 1001000, 2, approved, is used up",
    "document, 999000, 1001000, 0, collecting, is not approved: people 1 of 2"
  })
  void saysWhyAGrantCannotBeUsed(
      String purpose, long from, long to, int used, String state, String reason) {
    List<Grants.Listed> grants = List.of(grant("1", purpose, from, to, used, false, state));

    assertThatThrownBy(() -> Grants.best(grants, REQUEST, NOW)).hasMessageContaining(reason);
  }

  @Test
  void prefersTheGrantThatHasTheDocumentAndStaysWithinItsTime() {
    Grants.Listed free = grant("1", "document", 999_000, 1_001_000, 0, false, "approved");
    Grants.Listed holding = grant("2", "document", 999_000, 1_002_000, 2, true, "approved");

    assertThat(Grants.best(List.of(free, holding), REQUEST, NOW)).isEqualTo(holding);
    assertThat(Grants.use(free, REQUEST))
        .extracting(SigningRequest::notBefore, SigningRequest::notAfter)
        .containsExactly(999_000L, 1_001_000L);
  }
}
