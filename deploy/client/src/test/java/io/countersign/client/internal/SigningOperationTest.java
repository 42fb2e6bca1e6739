package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ClientException;
import io.countersign.client.Outcome;
import io.countersign.client.RequestStatus;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SigningOperationTest {
  private final List<String> steps = new ArrayList<>();

  private final StoredRequest stored =
      new StoredRequest() {
        @Override
        public void forget() {
          steps.add("forget");
        }

        @Override
        public void keep(boolean signed) {
          steps.add(signed ? "keep signed" : "keep");
        }
      };

  private SigningOperation answering(String state, boolean canSucceed, boolean verifies) {
    Answer answer =
        new Answer(new RequestStatus("id", state, "", "", canSucceed), Octets.EMPTY, Octets.EMPTY);
    return new SigningOperation(
        stored, (wait, seen) -> Reply.verified(answer, signature -> verifies));
  }

  @ParameterizedTest
  @CsvSource({
    "signed, true, true, DONE, deliver forget",
    "signed, true, false, WRONG_SIGNATURE, keep",
    "collecting, true, true, PENDING, keep",
    "waiting-for-devices, false, true, CANNOT_SUCCEED, keep",
    "refused, false, true, REFUSED, forget",
    "expired, false, true, REFUSED, forget"
  })
  void forgetsOnlyWhatIsDeliveredOrRefused(
      String state, boolean canSucceed, boolean verifies, Outcome outcome, String expected)
      throws Exception {
    Reply reply =
        answering(state, canSucceed, verifies)
            .run(Duration.ZERO, seen -> {}, done -> steps.add("deliver"));
    assertThat(reply.outcome()).isEqualTo(outcome);
    assertThat(String.join(" ", steps)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"refused, cancel forget", "signed, cancel deliver forget"})
  void aCallerThatCannotResumeLeavesNothingOpen(String afterwards, String expected)
      throws Exception {
    SigningOperation.Submission ring =
        (wait, seen) -> reply(steps.contains("cancel") ? afterwards : "collecting");

    Reply reply =
        new SigningOperation(stored, ring.orCancel(id -> steps.add("cancel")))
            .run(Duration.ZERO, seen -> {}, done -> steps.add("deliver"));

    assertThat(reply.answer().status().state()).isEqualTo(afterwards);
    assertThat(String.join(" ", steps)).isEqualTo(expected);
  }

  private static Reply reply(String state) {
    return Reply.verified(
        new Answer(new RequestStatus("id", state, "", "", true), Octets.EMPTY, Octets.EMPTY),
        signature -> true);
  }

  @Test
  void keepsTheApprovalsIfTheResultCannotBeWritten() {
    SigningOperation.Delivery full =
        done -> {
          throw new IOException("disk full");
        };
    assertThatThrownBy(() -> answering("signed", true, true).run(Duration.ZERO, seen -> {}, full))
        .hasMessage("disk full");
    assertThat(steps).containsExactly("keep signed");
  }

  @Test
  void keepsAnAcceptedRequestWhenALaterCallIsRefused() {
    SigningOperation refused =
        new SigningOperation(
            stored,
            (wait, seen) -> {
              seen.accept(
                  new Answer(
                      new RequestStatus("id", "signed", "", "", true), Octets.EMPTY, Octets.EMPTY));
              throw new ClientException("refused", 422, "oidc:expired: get a new one");
            });

    assertThatThrownBy(() -> refused.ask(Duration.ZERO, seen -> {}))
        .hasMessageContaining("oidc:expired");
    assertThat(steps).containsExactly("keep");
  }

  @Test
  void askingAloneLeavesASignedRequestStored() throws Exception {
    assertThat(answering("signed", true, true).ask(Duration.ZERO, seen -> {}).isDone()).isTrue();
    assertThat(steps).isEmpty();
  }

  @Test
  void aWrongSignatureIsNeverHandedOut() throws Exception {
    Reply reply = answering("signed", true, false).ask(Duration.ZERO, seen -> {});
    assertThatThrownBy(reply::signature).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(reply::result).hasFieldOrPropertyWithValue("code", "bad-signature");
  }
}
