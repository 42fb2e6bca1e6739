package io.countersign.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Findings;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a configuration change that spans several version 2 records. */
class RecordPartsIT {
  private static final byte[] DOCUMENT = "After the change.".getBytes(StandardCharsets.UTF_8);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int TIGHT = 6 * 1024;

  private final TestRing made = TestRing.shared(2, 3, 2, 2);
  private final Ring ring = made.ring();

  @Test
  void eachPartIsSignedAndTakenAndLaterEvidenceVerifies(@TempDir Path folder) throws Exception {
    List<String> people = ring.record().agents().stream().map(RingRecord.AgentEntry::name).toList();
    RingRecord wanted =
        FurtherKey.of(ring, "release", "document")
            .addedTo(made, ring, people, made.identity(TestRing.REQUESTER))
            .record(Instant.now());
    int parts =
        RecordDraft.of(ring, new Configuration(wanted, ring.policy()), 1, TIGHT).remaining() + 1;
    assertThat(parts).isGreaterThan(1);
    MemoryRecords records = MemoryRecords.from(made.text());

    try (FakeNet net = new FakeNet(made);
        TestCoordinator coordinator = TestCoordinator.start(made, net, folder, records)) {
      for (int sequence = 1; sequence <= parts; sequence++) {
        byte[] part =
            RecordDraft.of(ring, new Configuration(wanted, ring.policy()), 1, TIGHT)
                .unsigned()
                .octets();
        sign(coordinator, made.adminRequest(part, Instant.now()), part);
        awaitRecord(sequence);
      }
      SignedRequest request =
          made.request(
              DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
      VerifiedSignature released = sign(coordinator, request, DOCUMENT);

      Findings findings =
          EvidenceCheck.verify(
              EvidenceFile.parse(released.evidence().complete(records).octets()),
              made.pin(),
              TestEvidence.subject(DOCUMENT),
              released.octets());
      assertThat(findings.ringRecord()).isEqualTo(parts);
      assertThat(ring.key("release")).isPresent();
    }
  }

  private static VerifiedSignature sign(
      TestCoordinator coordinator, SignedRequest request, byte[] document) throws Exception {
    assertThat(coordinator.submit(request, document))
        .isInstanceOf(CoordinatorCommand.Accepted.class);
    CoordinatorCommand.Found found = coordinator.found(request.id(), TIMEOUT);
    assertThat(found.view().state()).as("%s", found.view()).isEqualTo("signed");
    return found.signature().orElseThrow();
  }

  private void awaitRecord(long sequence) throws InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (ring.sequence() < sequence) {
      assertThat(end - System.nanoTime()).as("record %s is taken", sequence).isPositive();
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }
}
