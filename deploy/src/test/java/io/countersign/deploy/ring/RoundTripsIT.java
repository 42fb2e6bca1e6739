package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Grants;
import io.countersign.client.internal.formats.RawSubject;
import io.countersign.coordinator.http.internal.routes.ApiServer;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.web.internal.Reply;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts a client's calls for a signature, and changes what it remembers behind its back. */
@Tag("slow")
class RoundTripsIT {
  private static final SigningOptions GRANTED = SigningOptions.DEFAULT.withGrant(Grants.ANY);
  private static final String SUBMIT = "/v1/requests";
  private static final String LIST = "/v1/requests/grants";
  private static final String RECORD = "/v1/records/1";

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final Queue<UnaryOperator<ApiServer.Handler>> mishaps = new ConcurrentLinkedQueue<>();
  private final ServedRing ring;

  RoundTripsIT(@TempDir Path folder) throws Exception {
    ring =
        new ServedRing(
            folder,
            api ->
                request -> {
                  String path = request.path();
                  // The number of polls depends on the machine's speed.
                  if (!path.matches(SUBMIT + "/[0-9a-f]{64}")) {
                    calls.add(path);
                  }
                  if (path.equals("/v1/formats")) { // As a coordinator of 0.8.0 may answer.
                    return CompletableFuture.completedFuture(
                        Reply.ok(Reply.BYTES, Json.write(Map.of("subjects", false))));
                  }
                  UnaryOperator<ApiServer.Handler> mishap =
                      path.equals(SUBMIT) ? mishaps.poll() : null;
                  return (mishap == null ? api : mishap.apply(api)).answer(request);
                });
  }

  @AfterEach
  void end() {
    ring.close();
  }

  private String grant(int count, int hours) throws Exception {
    var spec =
        new Grants.Spec(
            TestRing.MAIN,
            List.of("document"),
            count,
            Optional.empty(),
            Duration.ofHours(hours),
            "");
    return Grants.ask(ring.access, spec, ServedRing.TIMEOUT, seen -> {}).id();
  }

  private List<Integer> used() throws Exception {
    return Grants.list(ring.access.coordinators()).stream().map(Grants.Listed::used).toList();
  }

  /** Returns the calls that the signature took. */
  private List<String> sign(String text, SigningOptions options) throws Exception {
    ToBeSigned item =
        ToBeSigned.of(
            text,
            "document",
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            text.getBytes(StandardCharsets.UTF_8));
    return sign(item, options);
  }

  private List<String> sign(ToBeSigned item, SigningOptions options) throws Exception {
    calls.clear();
    assertThat(
            ring.access
                .refreshAndSign(TestRing.MAIN, () -> item, options, ServedRing.TIMEOUT, seen -> {})
                .signature())
        .isPresent();
    return List.copyOf(calls);
  }

  private void change(RingChange change) throws Exception {
    Ring now = ring.made.ring();
    Ring.Next next = now.next(ring.made.next(now, change));
    ring.records.keep(next);
    now.take(next);
  }

  @Test
  void cancellingAGrantSendsTheStatementThatEndsItAtTheDevices() throws Exception {
    String id = grant(2, 1);

    assertThat(Grants.cancel(ring.access, id).status().reason())
        .isEqualTo("its requester cancelled it");
    assertThat(calls).endsWith(SUBMIT + "/" + id + "/end");
  }

  @Test
  void oneCallSignsAndStillFindsANewRecord() throws Exception {
    grant(9, 1);
    assertThat(sign("a", GRANTED)).containsExactly(RECORD, LIST, SUBMIT);
    assertThat(sign("b", GRANTED)).containsExactly(SUBMIT);
    assertThat(sign("c", GRANTED)).containsExactly(SUBMIT);
    assertThat(sign("d", SigningOptions.DEFAULT)).containsExactly(SUBMIT);

    change(RingChange.of(ring.made.ring()).revoke(TestRing.VISITOR));
    assertThat(sign("e", GRANTED)).containsExactly(SUBMIT, RECORD, "/v1/records/2", SUBMIT);
    assertThat(sign("f", GRANTED)).containsExactly(SUBMIT);

    change(RingChange.of(ring.made.ring()).deleteKey(TestRing.MAIN));
    assertThatThrownBy(() -> sign("g", GRANTED))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("has no key");
  }

  @Test
  void aSubjectIsLeftOutOnlyByTheNewestRecord() throws Exception {
    sign("a", SigningOptions.DEFAULT);
    var algorithm = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512;
    byte[] content = {'b'};
    var read =
        DocumentDigests.read(new ByteArrayInputStream(content), RawSubject.hashes(algorithm));
    ToBeSigned file =
        ToBeSigned.of("b", "document", algorithm, content)
            .withSubject(RawSubject.of("b", algorithm, 1, read.digests()).orElseThrow());

    assertThat(sign(file, SigningOptions.DEFAULT)).containsSubsequence(RECORD, SUBMIT);
  }

  @Test
  void theGrantIsTheOneThatANewListWouldGive() throws Exception {
    String later = grant(9, 2);
    sign("a", GRANTED);
    grant(2, 1);
    sign("b", GRANTED);
    assertThat(used()).as("the new one ends first").containsExactly(1, 1);
    sign("a", GRANTED);
    assertThat(used()).as("the other holds the document").containsExactly(1, 1);
    sign("c", GRANTED);
    assertThat(used()).containsExactly(2, 1);
    sign("d", GRANTED);
    assertThat(used()).as("the first is used up").containsExactly(2, 2);

    Grants.end(ring.access, later);
    assertThatThrownBy(() -> sign("e", GRANTED)).hasMessageContaining("is used up");
  }

  @Test
  void aUseWhoseAnswerWasLostPassesAlthoughItTookTheLastSlot() throws Exception {
    grant(2, 1);
    sign("a", GRANTED);
    mishaps.add(
        api -> request -> api.answer(request).thenApply(lost -> new Reply(503, "", Octets.EMPTY)));

    assertThat(sign("b", GRANTED)).endsWith(SUBMIT, SUBMIT).doesNotContain(LIST);
  }
}
