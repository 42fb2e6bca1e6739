package io.countersign.coordinator.internal.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntriesTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final Instant AT = Instant.parse("2026-11-21T12:00:00Z");
  private static final TestMandates MAKE = new TestMandates(MADE, AT);

  /** Returns the stored statement about a use of a mandate whose approver stated a match. */
  private static String seenUnder(Mandate mandate) {
    Ring.Agent agent = MADE.ring().agentsOf("device-1").get(0);
    SignedApproval plain =
        SignedApproval.again(TestEvidence.approval(MADE, mandate.parent(), agent, AT));
    SignedApproval stating =
        ApprovalV2.of(plain.approval(), AgentKind.PERSON, "", Via.NONE)
            .withSeen(Seen.MATCHED)
            .sign(agent.serial(), input -> new byte[256]);
    HistoryEntry entry =
        Entries.of(
            List.of(
                new RequestEvent.Accepted(MAKE.use(mandate, "a").sign().jws().text(), null, 1),
                new RequestEvent.Covered(mandate.parent().jws().text(), mandate.content(), 0, 1),
                new RequestEvent.ApprovalsGathered("device-1", List.of(stating.jws().text()), 1)),
            "signing");
    return Json.read("entry", Json.write(entry), HistoryEntry.class).approvals().get(0).seen();
  }

  @Test
  @SuppressWarnings("NullAway") // The store has the grant, so no journal is read.
  void anEntryOfAnEarlierReleaseLearnsThatItWasUnseen(@TempDir Path folder) throws IOException {
    Mandate grant = MAKE.grant(1);
    String text = grant.parent().jws().text();
    HistoryEntry old =
        Entries.of(
                List.of(
                    new RequestEvent.Accepted(MAKE.use(grant, "a").sign().jws().text(), null, 1),
                    new RequestEvent.Covered(text, grant.content(), 0, 1)),
                "signing")
            .withUnderKind(null);
    try (HistoryStore store = HistoryStore.open(folder)) {
      store.add(
          Entries.of(
              List.of(
                  new RequestEvent.Accepted(text, grant.content(), 1), new RequestEvent.Expired(2)),
              ""));

      assertThat(old.unseen()).isEmpty();
      assertThat(new HistoryIndexer(null, null, store).shown(old).unseen()).contains("did not see");
    }
  }

  @Test
  void anEntryOfABatchWasSeenAndAUseOfAGrantWasNot() {
    assertThat(seenUnder(MAKE.batch("a"))).isEqualTo("matched");
    assertThat(seenUnder(MAKE.grant(1))).isEqualTo("nothing");
  }
}
