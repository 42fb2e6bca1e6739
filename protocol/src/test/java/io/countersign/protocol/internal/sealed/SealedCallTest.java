package io.countersign.protocol.internal.sealed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.internal.sealed.SessionKeys.Header;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The vector is shared with {@code channel.test.js}, which checks the browser's end. */
class SealedCallTest {
  private static final String NAME = "coordinator";
  private static final Call CALL = Call.post("/v1/x?y=1", "token", "{\"a\":\"é\"}".getBytes(UTF_8));
  private static final Answer ANSWER = Answer.json(201, "{\"b\":\"ü\"}".getBytes(UTF_8));

  private final JsonNode vector;
  private final String ring;
  private final AgreementKey key;
  private final SealedRecipient recipient;
  private final SealedSender sender;
  private final List<Call> handled = new ArrayList<>();
  private Instant now;

  SealedCallTest() throws IOException {
    vector = new ObjectMapper().readTree(SealedCallTest.class.getResourceAsStream("vector.json"));
    ring = vector.path("ring").asText();
    now = Instant.ofEpochMilli(vector.path("time").asLong());
    key = key("recipientPrivate");
    recipient = new SealedRecipient(ring, NAME, key, () -> now, 2);
    sender = new SealedSender(ring, NAME, field("recipientPublic"), () -> now);
  }

  @AfterEach
  void close() {
    sender.close();
    key.close();
  }

  @Test
  void bothDirectionsMatchTheVector() {
    byte[] call = field("call").toByteArray();
    byte[] answer = serve(recipient, call);
    assertThat(handled).containsExactly(CALL);
    try (AgreementKey own = key("senderPrivate")) {
      var keys = new SessionKeys(own, field("recipientPublic"), field("senderPublic"), ring, NAME);
      assertThat(keys.openAnswer(Header.of(call), answer).answer()).isEqualTo(ANSWER);
      assertThat(keys.openAnswer(Header.of(call), field("answer").toByteArray()))
          .isEqualTo(new SessionKeys.Timed(now.toEpochMilli() + 5, ANSWER));
    }
  }

  @Test
  void everyAlteredOrTruncatedCallIsRefused() {
    byte[] call = field("call").toByteArray();
    for (int at = 0; at < call.length; at += 3) {
      byte[] altered = call.clone();
      altered[at] ^= 1;
      refused("sealed:(form|key)", () -> serve(recipient, altered));
      byte[] cut = Arrays.copyOf(call, at);
      refused("sealed:(form|key)", () -> serve(recipient, cut));
    }
    assertThat(handled).isEmpty();
  }

  @Test
  void aCallIsBoundToRingAndRecipientAndAnAnswerToItsCall() {
    InstantSource clock = () -> now;
    byte[] call = sender.seal(CALL);
    refused("sealed:key", () -> serve(new SealedRecipient("00", NAME, key, clock), call));
    refused("sealed:key", () -> serve(new SealedRecipient(ring, "other", key, clock), call));
    byte[] answer = serve(recipient, call);
    assertThat(sender.open(call, answer)).isEqualTo(ANSWER);
    refused("sealed:key", () -> sender.open(sender.seal(CALL), answer));
  }

  @Test
  void aCallTakesEffectOnceEvenAfterItIsForgotten() {
    byte[] call = sender.seal(CALL);
    serve(recipient, call);
    now = now.plusSeconds(230);
    refused("sealed:replayed", () -> serve(recipient, call));
    now = now.plusSeconds(20);
    refused("sealed:time", () -> sender.open(call, serve(recipient, call)));
    assertThat(handled).hasSize(1);
  }

  @Test
  void aCallFromTheFutureIsNotHandled() {
    byte[] call = sender.seal(CALL);
    now = now.minus(SealedRecipient.WINDOW).minusMillis(1);
    refused("sealed:time", () -> sender.open(call, serve(recipient, call)));
    assertThat(handled).isEmpty();
  }

  @Test
  void aFullMemoryRefusesCallsUntilOneIsForgotten() {
    byte[] first = sender.seal(CALL);
    serve(recipient, first);
    serve(recipient, sender.seal(CALL));
    refused(SealedException.BUSY, () -> serve(recipient, sender.seal(CALL)));
    recipient.forget(first);
    serve(recipient, sender.seal(CALL));
    assertThat(handled).hasSize(3);
  }

  private byte[] serve(SealedRecipient by, byte[] sealed) {
    SealedRecipient.Handler handler =
        (call, session) -> {
          handled.add(call);
          return CompletableFuture.completedFuture(ANSWER);
        };
    return by.serve(sealed, handler).toCompletableFuture().join();
  }

  private static void refused(String check, Runnable action) {
    assertThatThrownBy(action::run)
        .isInstanceOfSatisfying(SealedException.class, e -> assertThat(e.check()).matches(check));
  }

  private Octets field(String name) {
    return Octets.ofHex(vector.path(name).asText());
  }

  private AgreementKey key(String name) {
    String base64 = Base64.getMimeEncoder().encodeToString(field(name).toByteArray());
    return AgreementKey.fromPem(
        "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
            .formatted(base64)
            .getBytes(UTF_8));
  }
}
