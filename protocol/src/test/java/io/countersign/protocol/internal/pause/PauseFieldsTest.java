package io.countersign.protocol.internal.pause;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.UnsignedRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests the fields of pauses, resumes and receipts, which need no ring. */
class PauseFieldsTest {
  private static final String ID = "a".repeat(64);
  private static final String NONCE = "0".repeat(32);
  private static final List<String> ONE = List.of(ID);
  private static final List<String> NONE = List.of();

  @Test
  void aLaterVersionIsRefused() {
    assertRefused(
        "version",
        () -> new Pause(2, ID, "ada", true, Pause.RING, "", "", 1, NONCE),
        () -> new Resume(2, ID, "ada", ONE, NONE, NONE, 1),
        () -> new PauseReceipt(2, ID, "device-1", ID, false));
  }

  @Test
  void aShortIdIsRefused() {
    assertRefused(
        "lower-case hex",
        () -> new Pause(1, "ab", "ada", true, Pause.RING, "", "", 1, NONCE),
        () -> new Pause(1, ID, "ada", true, Pause.RING, "", "", 1, "ab"),
        () -> new Resume(1, "ab", "ada", ONE, NONE, NONE, 1),
        () -> resume(List.of("ab"), 1),
        () -> new PauseReceipt(1, "ab", "device-1", ID, false),
        () -> new PauseReceipt(1, ID, "device-1", "ab", false));
  }

  @Test
  void aTimeIsAfterTheEpochAndBeforeTheYear10000() {
    long last = SigningRequest.LAST_SECOND;
    assertThat(pause(Pause.RING, "", last).issued()).isEqualTo(last);
    assertThat(resume(ONE, last).issued()).isEqualTo(last);
    for (long issued : new long[] {0, last + 1}) {
      assertRefused(
          "must be a time", () -> pause(Pause.RING, "", issued), () -> resume(ONE, issued));
    }
  }

  @Test
  void aResumeHasBoundedListsThatAgree() {
    assertRefused("names no pause", () -> resume(NONE, 1));
    assertRefused("at most 64", () -> resume(Collections.nCopies(Resume.MAX_PAUSES + 1, ID), 1));
    assertRefused("both ended and kept", () -> new Resume(1, ID, "ada", ONE, ONE, ONE, 1));
  }

  @Test
  void aPauseStopsOnlyItsScope() {
    SigningRequest request = UnsignedRequests.document("a", Octets.EMPTY);
    Predicate<Pause> stops = pause -> pause.stops(request, Repair.NONE);

    assertThat(stops)
        .accepts(
            pause(Pause.RING, "", 1),
            pause(Pause.KEY, request.key(), 1),
            pause(Pause.REQUESTER, request.requester(), 1))
        .rejects(
            pause(Pause.KEY, request.requester(), 1), pause(Pause.REQUESTER, request.key(), 1));
    assertThat(pause(Pause.RING, "", 1).stops(request, Repair.ADMINISTRATION)).isFalse();
    assertRefused(
        "the scope must be", () -> pause("site", "", 1), () -> pause(Pause.RING, "main", 1));
  }

  @Test
  void aDescriptionGivesTheScopeAndAnyReason() {
    assertThat(pause(Pause.RING, "", 1).describe())
        .isEqualTo("ada paused the ring at 1970-01-01T00:00:01Z");
    assertThat(new Pause(1, ID, "ada", true, Pause.KEY, "main", "stolen", 1, NONCE).describe())
        .contains("paused key main at", "stolen");
  }

  private static Pause pause(String scope, String name, long issued) {
    return new Pause(1, ID, "ada", true, scope, name, "", issued, NONCE);
  }

  private static Resume resume(List<String> pauses, long issued) {
    return new Resume(1, ID, "ada", pauses, NONE, NONE, issued);
  }

  private static void assertRefused(String cause, ThrowingCallable... constructors) {
    for (ThrowingCallable constructor : constructors) {
      assertThatThrownBy(constructor)
          .isInstanceOf(EvidenceException.class)
          .hasMessageContaining(cause);
    }
  }
}
