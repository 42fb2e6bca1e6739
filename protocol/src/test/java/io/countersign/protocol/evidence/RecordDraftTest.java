package io.countersign.protocol.evidence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.RecordDelta.Edit;
import io.countersign.protocol.evidence.RecordDelta.Edits;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.testing.TestRing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests version 2 records. A small document limit stands in for a large ring. */
class RecordDraftTest {
  private static final int ROOMY = 1024 * 1024;
  private static final int TIGHT = 6 * 1024;
  private static final TestRing RING = Rings.SMALL;
  private static final RingForge FORGE = new RingForge(RING);

  private static final FurtherKey RELEASE = FurtherKey.of(RING.ring(), "release", "document");
  private static final List<String> PEOPLE =
      List.of("agent-1-1", "agent-1-2", "agent-2-1", "agent-2-2", "agent-3-1", "agent-3-2");

  private final Instant now = Instant.now();
  private final Ring ring = RING.freshRing();
  private final IdentitySigner asking = RING.identity(TestRing.REQUESTER);
  private final List<String> chain = new ArrayList<>();

  @Test
  void aRecordThatFitsIsWrittenInVersion1ByteForByte() {
    RingRecord wanted = revocation();

    RecordDraft draft = RecordDraft.of(ring, new Configuration(wanted, ring.policy()), 1, ROOMY);

    assertThat(draft).isEqualTo(new RecordDraft(RingChange.unsigned(ring, wanted), 1, 0));
    take(draft);
    assertThat(ring.formatVersion()).isEqualTo(1);
  }

  @Test
  void aRingThatDoesNotFitIsChangedByOneSmallRecord() {
    RingRecord wanted = revocation();
    assertThat(RingChange.unsigned(ring, wanted).octets().length).isGreaterThan(TIGHT);

    RecordDraft draft = RecordDraft.of(ring, new Configuration(wanted, ring.policy()), 1, TIGHT);
    take(draft);

    assertThat(draft.version()).isEqualTo(2);
    assertThat(draft.remaining()).isZero();
    assertThat(ring.record()).isEqualTo(wanted);
    assertThat(ring.hash()).isEqualTo(draft.unsigned().payload().sha256());
    assertThat(ring.revokes(TestRing.VISITOR)).isTrue();
  }

  @Test
  void aRingThatHasWrittenVersion2KeepsItAndNeverRepeatsAKeysData() {
    take(RecordDraft.of(ring, new Configuration(revocation(), ring.policy()), 2, ROOMY));
    RingRecord wanted = RingChange.of(ring).deleteKey("main").record(now);

    RecordDraft draft = RecordDraft.of(ring, new Configuration(wanted, ring.policy()), 1, ROOMY);
    take(draft);

    assertThat(draft.version()).isEqualTo(2);
    assertThat(new String(draft.unsigned().payload().toByteArray(), UTF_8))
        .doesNotContain("modulus");
    assertThat(ring.record()).isEqualTo(wanted);
  }

  @Test
  void aKeyThatDoesNotFitArrivesInPartsAndCountsOnlyWithTheLast() {
    RingRecord wanted = newKey();
    int records =
        RecordDraft.of(ring, new Configuration(wanted, ring.policy()), 1, TIGHT).remaining() + 1;
    assertThat(records).isGreaterThan(1);

    for (int left = records - 1; left >= 0; left--) {
      assertThat(ring.key("release")).isEmpty();
      RecordDraft draft = RecordDraft.of(ring, new Configuration(wanted, ring.policy()), 1, TIGHT);
      assertThat(draft.remaining()).isEqualTo(left);
      assertThat(draft.unsigned().octets().length).isLessThanOrEqualTo(TIGHT);
      assertThat(asked(draft.unsigned().octets()).further()).hasSize(left == 0 ? 1 : 0);
      take(draft);
    }

    assertThat(ring.sequence()).isEqualTo(records);
    assertThat(ring.record().keys()).isEqualTo(wanted.keys());
    Ring absent = RING.freshRing();
    chain.forEach(text -> absent.take(absent.next(text)));
    assertThat(absent.record()).isEqualTo(ring.record());
    assertThat(absent.formatVersion()).isEqualTo(2);
  }

  @Test
  void anotherChangeNeedNotWaitForUnfinishedParts() {
    take(RecordDraft.of(ring, new Configuration(newKey(), ring.policy()), 1, TIGHT));
    ChangeRecord second =
        payload(RecordDraft.of(ring, new Configuration(newKey(), ring.policy()), 1, TIGHT));
    assertThat(second.offset()).isPositive();

    take(RecordDraft.of(ring, new Configuration(revocation(), ring.policy()), 1, TIGHT));

    assertThat(ring.revokes(TestRing.VISITOR)).isTrue();
    assertThat(
            payload(RecordDraft.of(ring, new Configuration(newKey(), ring.policy()), 1, TIGHT))
                .offset())
        .isZero();
    refused(
        "it continues changes at byte",
        part(second.issued(), second.length(), second.offset(), second.changes()));
  }

  @Test
  void aRecordIsCheckedOnceButItsSignatureEveryTime() {
    Jws.Unsigned unsigned =
        RecordDraft.of(ring, new Configuration(newKey(), ring.policy()), 2, ROOMY).unsigned();

    assertThat(asked(unsigned.octets()).further().get(0))
        .isSameAs(asked(unsigned.octets()).further().get(0));
    assertThatThrownBy(() -> ring.next(unsigned.with(new byte[256]).text()))
        .hasMessageStartingWith("ring-record:signature");
  }

  @Test
  void aPartCannotMoveTheRingsTime() {
    refused("keeps the time", part(ring.record().issued() + 1, 10, 0, "{"));
  }

  @Test
  void theRulesOfSuccessionApplyToTheResolvedRecord() {
    RingRecord moved =
        FORGE.withAgents(all ->
            Rings.change(
                all,
                a -> a.name().equals("agent-1-1"),
                a -> Rings.agent(a, a.name(), "device-2", a.node(), a.userKey())));

    refused("another name, device, node or card", whole(RecordDelta.between(ring.record(), moved)));
    refused("it changes nothing", whole(RecordDelta.between(ring.record(), ring.record())));
  }

  @Test
  void aNewKeyNeedsItsOwnPublicData() {
    RecordDelta good = RecordDelta.between(ring.record(), newKey());
    RingRecord.KeyEntry key = good.keys().set().get(0).entry();
    List<PublicRecordEntry> ofMain = ring.record().keys().get(1).families();

    refused("lacks the public record", whole(withFamilies(good, key, List.of())));
    refused("names keyId", whole(withFamilies(good, key, ofMain)));
  }

  @ParameterizedTest
  @CsvSource({"-1,0", "99,0", "0,-1", "0,1000000000"})
  void positionsAndSizesOutsideAListAreRefused(int at, int growth) {
    RecordDelta good = RecordDelta.between(ring.record(), ring.record());
    int size = growth < 0 ? growth : good.parties().size() + growth;
    var parties = new Edits<>(size, List.of(new Edit<>(at, ring.record().parties().get(0))));

    refused(
        "changes: ", whole(new RecordDelta(parties, good.agents(), good.keys(), good.guards())));
  }

  @Test
  void version2IsReadStrictlyAndVersion5IsNamed() {
    String good = new String(whole(RecordDelta.between(ring.record(), revocation())), UTF_8);

    refused("Unrecognized field", good.replace("{\"v\":2,", "{\"v\":2,\"x\":1,").getBytes(UTF_8));
    refused(
        "Unrecognized field",
        whole(Json.writeAscii(RecordDelta.between(ring.record(), revocation())), "\"x\":1,"));
    refused(
        "this is version 7, this build reads up to 6; upgrade",
        good.replace("{\"v\":2,", "{\"v\":7,\"x\":1,").getBytes(UTF_8));
  }

  /** Signed records keep this form for ever. */
  @Test
  void theFormOfVersion2IsFrozen() {
    String changes =
        """
        {"parties":{"size":1,"set":[{"at":0,"entry":{"name":"a","role":"device",\
        "address":"\\u00E9:1","identity":"01","agreement":"02","tls":"03","formerTls":"",\
        "revoked":true}}]},"agents":{"size":0,"set":[]},"keys":{"size":2,"set":[{"at":1,"entry":\
        {"record":"a.b.c","families":[],"holders":[],"deleted":true}}]},\
        "guards":{"size":0,"set":[]}}\
        """;
    String record =
        """
        {"v":2,"ring":"r","sequence":3,"previous":"ab","issued":4,"length":9,"offset":1,\
        "changes":"\\"p"}\
        """;

    assertThat(Json.writeAscii(Json.read("test", changes.getBytes(UTF_8), RecordDelta.class)))
        .isEqualTo(changes);
    assertThat(Json.read("test", record.getBytes(UTF_8), ChangeRecord.class))
        .isEqualTo(new ChangeRecord(2, "r", 3, "ab", 4, 9, 1, "\"p"));
  }

  private RingRecord revocation() {
    return RingChange.of(ring).revoke(TestRing.VISITOR).record(now);
  }

  private RingRecord newKey() {
    return RELEASE.addedTo(RING, ring, PEOPLE, asking).record(now);
  }

  private static RecordDelta withFamilies(
      RecordDelta delta, RingRecord.KeyEntry key, List<PublicRecordEntry> families) {
    var entry = new RingRecord.KeyEntry(key.record(), families, key.holders(), false);
    var keys = new Edits<>(3, List.of(new Edit<>(2, entry)));
    return new RecordDelta(delta.parties(), delta.agents(), keys, delta.guards());
  }

  private static ChangeRecord payload(RecordDraft draft) {
    return Json.read("test", draft.unsigned().payload().toByteArray(), ChangeRecord.class);
  }

  private byte[] whole(RecordDelta delta) {
    return whole(Json.writeAscii(delta), "");
  }

  private byte[] whole(String json, String firstField) {
    String changes = "{" + firstField + json.substring(1);
    return part(ring.record().issued(), changes.length(), 0, changes);
  }

  private byte[] part(long issued, int length, int offset, String changes) {
    return Json.write(
        new ChangeRecord(
            2,
            ring.name(),
            ring.sequence() + 1,
            ring.hash().hex(),
            issued,
            length,
            offset,
            changes));
  }

  private void take(RecordDraft draft) {
    String text = FORGE.signed(draft.unsigned().payload().toByteArray()).text();
    Ring restored = RingState.decodeTrusted(RingState.encode(ring));
    chain.add(text);
    ring.take(ring.next(text));
    restored.take(restored.next(text));
    assertThat(RingState.encode(restored)).isEqualTo(RingState.encode(ring));
  }

  private AdminDocument asked(byte[] document) {
    return AdminDocument.read(RING.adminRequest(document, now).request(), document, ring);
  }

  /** Asserts rejection both before a device votes and before a node applies the record. */
  private void refused(String reason, byte[] payload) {
    String text = FORGE.signed(payload).text();
    byte[] document = text.substring(0, text.lastIndexOf('.')).getBytes(UTF_8);
    assertThatThrownBy(() -> asked(document))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining(reason);
    assertThatThrownBy(() -> ring.next(text))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining(reason);
  }
}
