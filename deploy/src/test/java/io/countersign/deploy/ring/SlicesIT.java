package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.BatchItems;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.RingAccess;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Findings;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.Wire;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signs batches in slices with the real client, on a ring of real nodes in one process. */
class SlicesIT {
  private static final AtomicInteger POSTS = new AtomicInteger();
  private static ServedRing ring;
  private static RingAccess access;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    ring =
        new ServedRing(
            folder,
            api ->
                request -> {
                  POSTS.addAndGet(request.isPost() ? 1 : 0);
                  return api.answer(request);
                });
    access = ring.access;
  }

  @AfterAll
  static void end() {
    ring.close();
  }

  /** Returns entries of each form and two algorithms. The fourth fills a slice by itself. */
  private static List<ToBeSigned> items(String name, int count) {
    return IntStream.range(0, count)
        .mapToObj(slot -> {
          byte[] content =
              slot == 3
                  ? new byte[Wire.MAX_CONTENT]
                  : (name + slot).getBytes(StandardCharsets.UTF_8);
          SignatureAlgorithm algorithm =
              slot % 2 == 0
                  ? SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256
                  : SignatureAlgorithm.RSASSA_PSS_SHA256;
          ToBeSigned whole = ToBeSigned.of(name + " é" + slot, "document", algorithm, content);
          return slot % 5 == 0 ? BatchItems.withContent(whole, Optional.empty()) : whole;
        })
        .toList();
  }

  private static List<Answer> sign(SignedRequest batch, List<ToBeSigned> items)
      throws InterruptedException {
    List<Answer> answers =
        Batches.run(access, batch, items, ServedRing.TIMEOUT, seen -> {}).uses().stream()
            .map(Optional::orElseThrow)
            .toList();
    for (int slot = 0; slot < items.size(); slot++) {
      assertThat(
              items
                  .get(slot)
                  .isSignedBy(
                      access.keySet(TestRing.MAIN).publicKey(), answers.get(slot).signature()))
          .as("%s", answers.get(slot).status())
          .isTrue();
    }
    return answers;
  }

  private static SignedRequest batch(List<ToBeSigned> items) {
    return Batches.request(access, TestRing.MAIN, items, SigningOptions.DEFAULT);
  }

  private static EvidenceFile evidence(String id) throws InterruptedException {
    return EvidenceFile.parse(
        access.coordinators().get("/v1/requests/" + id + "/evidence", Duration.ZERO));
  }

  private static Findings check(EvidenceFile file) {
    return EvidenceCheck.report(file, ring.made.pin()).findings();
  }

  @Test
  void aBatchIsSignedInFewRequestsAndARepeatGetsTheSame() throws Exception {
    List<ToBeSigned> items = items("page", 72);
    SignedRequest batch = batch(items);
    POSTS.set(0);

    List<Answer> answers = sign(batch, items);

    // The batch, and its entries in groups of 3, 1, 64 and 4.
    assertThat(POSTS).hasValue(5);
    assertThat(answers).extracting(one -> one.status().id()).doesNotHaveDuplicates();
    assertThat(sign(batch, items))
        .extracting(Answer::signature)
        .isEqualTo(answers.stream().map(Answer::signature).toList());
    Answer approved = access.submitter().await(batch.id().hex(), Duration.ZERO);
    assertThat(access.submitter().follow(approved, ServedRing.TIMEOUT, seen -> {}).status().state())
        .isEqualTo("completed");
  }

  @Test
  void evidenceProvesOnlyItsOwnEntryAndHoldsNoOtherSignature() throws Exception {
    List<ToBeSigned> items = items("proof", 3);
    List<Answer> answers = sign(batch(items), items);
    EvidenceFile shared = evidence(answers.get(1).slice().orElseThrow().order());

    for (int slot = 0; slot < 3; slot++) {
      Findings found = check(shared.ofEntry(slot, answers.get(slot).signature()));
      assertThat(found.requestId().hex()).isEqualTo(answers.get(slot).status().id());
      assertThat(found.request().name()).isEqualTo(items.get(slot).name());
    }
    EvidenceFile second = shared.ofEntry(1, answers.get(1).signature());
    assertThat(second.request())
        .doesNotContain(shared.request().substring(shared.request().lastIndexOf('~')));
    assertThatThrownBy(() -> check(shared.ofEntry(0, answers.get(2).signature())))
        .hasMessageContaining("did not make this signature");
    assertThatThrownBy(() -> check(shared.ofEntry(3, answers.get(2).signature())))
        .hasMessageContaining("mandate:slot");

    EvidenceFile.Signer signer = second.signers().getFirst();
    for (EvidenceFile.Signer altered :
        List.of(
            new EvidenceFile.Signer(
                signer.device(),
                List.of(),
                signer.vote(),
                signer.y(),
                signer.proof(),
                signer.signature()),
            new EvidenceFile.Signer(
                signer.device(),
                signer.approvals(),
                signer.signature(),
                signer.y(),
                signer.proof(),
                signer.signature()),
            new EvidenceFile.Signer(
                signer.device(),
                signer.approvals(),
                signer.vote(),
                signer.y().sha256(),
                signer.proof(),
                signer.signature()),
            new EvidenceFile.Signer(
                signer.device(),
                signer.approvals(),
                signer.vote(),
                signer.y(),
                signer.y(),
                signer.signature()),
            new EvidenceFile.Signer(
                signer.device(),
                signer.approvals(),
                signer.vote(),
                signer.y(),
                signer.proof(),
                signer.vote()))) {
      var file =
          new EvidenceFile(
              second.type(),
              second.v(),
              second.records(),
              second.request(),
              second.attempt(),
              second.mode(),
              second.row(),
              List.of(altered, second.signers().getLast()),
              second.log());
      assertThatThrownBy(() -> check(file)).isInstanceOf(EvidenceException.class);
    }
  }
}
