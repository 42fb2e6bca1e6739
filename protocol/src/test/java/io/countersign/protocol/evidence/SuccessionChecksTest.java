package io.countersign.protocol.evidence;

import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.Variants.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.RingRecord.AgentEntry;
import io.countersign.protocol.evidence.RingRecord.KeyEntry;
import io.countersign.protocol.evidence.RingRecord.PartyEntry;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each field of an entry changed alone, against the rules of both kinds of record. */
class SuccessionChecksTest {
  private static final RingView BEFORE = PeopleRingFixture.MADE.ring().view();
  private static final RingRecord LAST = BEFORE.record;
  private static final RingRecord NEXT =
      with(with(LAST, "sequence", 1L), "previous", BEFORE.hash.hex());
  private static final PartyEntry DEVICE = LAST.parties().get(0);
  private static final PartyEntry NODE = LAST.parties().get(1);
  private static final AgentEntry AGENT = LAST.agents().get(0);
  private static final KeyEntry KEY = LAST.keys().get(1);
  private static final int FIXED = RingRecord.VERSION;
  private static final int OPEN = AccessPolicy.RECORD_VERSION;

  private static RingRecord party(PartyEntry was, PartyEntry is) {
    return with(NEXT, "parties", Rings.change(LAST.parties(), was::equals, _ -> is));
  }

  private static RingRecord agent(AgentEntry is) {
    return with(NEXT, "agents", Rings.change(LAST.agents(), AGENT::equals, _ -> is));
  }

  private static RingRecord key(KeyEntry is) {
    return with(NEXT, "keys", List.of(LAST.keys().get(0), is));
  }

  private static RingRecord added(PartyEntry party) {
    return with(NEXT, "parties", Stream.concat(LAST.parties().stream(), Stream.of(party)).toList());
  }

  private static void check(int version, RingRecord next) {
    RingSuccession.checkEntries(BEFORE, new Configuration(next, BEFORE.policy), version);
  }

  private static void refused(int version, String reason, RingRecord next) {
    assertThatThrownBy(() -> check(version, next)).hasMessageContaining(reason);
  }

  @Test
  void aRecordFollowsByRingSequenceAndHash() {
    RingRecord next = agent(Rings.revoked(AGENT));
    check(FIXED, next);
    refused(FIXED, "ring-record:sequence", with(next, "ring", "other"));
    refused(FIXED, "ring-record:sequence", with(next, "sequence", 2L));
    refused(FIXED, "ring-record:sequence", with(next, "previous", "ab".repeat(32)));
    refused(FIXED, "dated before", with(next, "issued", LAST.issued() - 1));
  }

  @Test
  void fixedMembershipKeepsEveryFieldOfAnEntry() {
    for (String field : List.of("name", "role", "address", "identity", "agreement")) {
      refused(FIXED, "another name, role, address or key", party(NODE, with(NODE, field, "other")));
    }
    for (String field : List.of("name", "device", "node", "userKey")) {
      refused(FIXED, "another name, device, node or card", agent(with(AGENT, field, "other")));
    }
    refused(FIXED, "fewer keys", agent(with(AGENT, "keys", List.of(MAIN))));
    refused(FIXED, "fewer keys", agent(with(AGENT, "keys", List.of(RingRecord.SWA))));
  }

  @Test
  void noEntryIsRemoved() {
    for (String list : List.of("parties", "agents", "keys")) {
      refused(FIXED, "removes", with(NEXT, list, List.of()));
      refused(OPEN, "removes", with(NEXT, list, List.of()));
    }
  }

  @Test
  void aPartyKeepsItsNameAndRoleAndADeviceItsKeys() {
    for (String field : List.of("name", "role")) {
      refused(OPEN, "another name or role", party(NODE, with(NODE, field, "other")));
    }
    for (String field : List.of("identity", "agreement")) {
      check(OPEN, party(NODE, with(NODE, field, "other")));
      refused(OPEN, "needs a new name", party(DEVICE, with(DEVICE, field, "other")));
    }
    for (String field : List.of("identity", "agreement", "address", "tls")) {
      refused(OPEN, "is revoked and gets no", party(NODE, with(NODE.revokedNow(), field, "other")));
    }
  }

  @Test
  void anAgentKeepsItsNameAndDeviceAndOnceRevokedItsCard() {
    for (String field : List.of("name", "device")) {
      refused(OPEN, "another name or device", agent(with(AGENT, field, "other")));
    }
    for (String field : List.of("userKey", "node")) {
      check(OPEN, agent(with(AGENT, field, "other")));
      refused(OPEN, "gets no other card", agent(with(Rings.revoked(AGENT), field, "other")));
    }
  }

  @Test
  void aNewPartyHasNoPast() {
    PartyEntry fresh = with(NODE, "name", "fresh");
    check(OPEN, added(fresh));
    refused(OPEN, "is revoked or has a former", added(fresh.revokedNow()));
    refused(OPEN, "is revoked or has a former", added(with(fresh, "formerTls", NODE.tls())));
  }

  @Test
  void aKeyKeepsItsSharingAndHoldersAndIsNotRevisedWhileDeleted() {
    KeyEntry revised = with(KEY, "record", "other");
    check(OPEN, key(revised));
    refused(OPEN, "another key set", key(revised.deletedNow()));
    refused(OPEN, "another key set", key(with(revised, "families", LAST.keys().get(0).families())));
    refused(OPEN, "another key set", key(with(revised, "holders", List.of("00"))));
  }

  @Test
  void aLaterEpochIsOfTheSameModulus() {
    PublicRecordEntry sharing = KEY.families().get(0);
    KeyEntry later = with(KEY, "families", List.of(with(sharing, "epoch", 1)));
    KeyEntry empty = with(KEY, "families", List.of());
    assertThat(KeyEpochs.isLater(KEY, later)).isTrue();
    assertThat(KeyEpochs.isLater(KEY, KEY)).isFalse();
    assertThat(KeyEpochs.isLater(LAST.keys().get(0), later)).isFalse();
    assertThat(KeyEpochs.isLater(empty, later)).isFalse();
    assertThat(KeyEpochs.isLater(KEY, empty)).isFalse();
  }
}
