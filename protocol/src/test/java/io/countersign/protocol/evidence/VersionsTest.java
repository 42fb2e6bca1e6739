package io.countersign.protocol.evidence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.PlanV1;
import io.countersign.protocol.ceremony.PlanV2;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.quorum.DissentV2;
import io.countersign.protocol.guard.SatelliteOrder;
import io.countersign.protocol.guard.SatelliteReceipt;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.LineStatement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionsTest {
  private static final byte[] LATER = "{\"added\":{\"v\":1},\"v\":99}".getBytes(UTF_8);

  record First(int v, String name) {}

  @ReadsUpTo(2)
  record Second(int v, String name, List<String> tags) {}

  record Answer(String name, First inner) {}

  @ParameterizedTest
  @ValueSource(
      classes = {
        AgentCall.class,
        Approval.class,
        CeremonyMessage.Hello.class,
        Dissent.class,
        KeyRecord.class,
        LineStatement.class,
        PlanV1.class,
        PlanV2.class,
        RingRecord.class,
        SatelliteOrder.class,
        SatelliteReceipt.class,
        SigningRequest.class
      })
  void laterVersionIsNamedBeforeItsFieldsAreJudged(Class<?> format) {
    assertThatThrownBy(() -> Json.read("test", LATER, format))
        .hasMessageMatching("test: this is version 99, this build reads up to \\d; upgrade .*");
  }

  @Test
  void laterEvidenceIsNotCalledIncomplete() {
    assertThatThrownBy(() -> EvidenceFile.parse(LATER))
        .hasMessageStartingWith("evidence: this is version 99, this build reads up to 3; upgrade");
  }

  @Test
  void eachVersionIsReadStrictlyByItsOwnType() {
    byte[] second = "{\"v\":2,\"name\":\"a\",\"tags\":[]}".getBytes(UTF_8);
    byte[] firstWithTags = "{\"v\":1,\"name\":\"a\",\"tags\":[]}".getBytes(UTF_8);

    assertThat(Json.version("test", second, 2)).isEqualTo(2);
    assertThat(Json.read("test", second, Second.class)).isEqualTo(new Second(2, "a", List.of()));
    assertThatThrownBy(() -> Json.read("test", second, First.class))
        .hasMessageContaining("this is version 2, this build reads up to 1");
    assertThatThrownBy(() -> Json.read("test", firstWithTags, First.class))
        .hasMessageContaining("Unrecognized field \"tags\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[2]", "{\"v\":", "{\"v\":\"2\"}", "{\"v\":2.0}", "{\"name\":\"a\"}"})
  void malformedInputIsNotTakenForALaterVersion(String json) {
    assertThatThrownBy(() -> Json.read("test", json.getBytes(UTF_8), First.class))
        .hasMessageStartingWith("test: not a First");
  }

  @Test
  void answersMayGainFieldsAtAnyDepthButNotLoseThem() {
    byte[] grown =
        "{\"name\":\"a\",\"more\":null,\"inner\":{\"v\":1,\"name\":\"b\",\"more\":[1]}}"
            .getBytes(UTF_8);

    assertThat(Json.readIgnoringUnknown("api", grown, Answer.class))
        .isEqualTo(new Answer("a", new First(1, "b")));
    assertThatThrownBy(() -> Json.readIgnoringUnknown("api", "{}".getBytes(UTF_8), Answer.class))
        .isInstanceOf(EvidenceException.class);
  }

  @Test
  void onlyARecordWithAnIntNamedVIsVersioned() {
    record Counted(int count) {}
    record Valued(String v) {}

    assertThat(Versions.latest(First.class)).hasValue(1);
    assertThat(Versions.latest(Second.class)).hasValue(2);
    assertThat(Versions.latest(Counted.class)).isEmpty();
    assertThat(Versions.latest(Valued.class)).isEmpty();
    assertThat(Versions.latest(String.class)).isEmpty();
  }

  @Test
  void anotherNumberIsNotTakenForTheVersion() {
    assertThat(Json.version("test", "{\"size\":99,\"v\":2}".getBytes(UTF_8), 2)).isEqualTo(2);
    assertThat(Json.version("test", "{\"size\":99}".getBytes(UTF_8), 2)).isEqualTo(1);
  }

  @Test
  void onlyALaterVersionCallsForAnUpgrade() {
    assertThat(Versions.unreadable(3, 2)).endsWith("upgrade Countersign on this machine");
    assertThat(Versions.unreadable(0, 2)).isEqualTo("version 0 does not exist, the latest is 2");
  }

  @Test
  void aDissentIsReadInTheVersionThatItStates() {
    String hash = "ab".repeat(32);
    Dissent first = new Dissent(1, hash, "device-1", hash, "ada", Dissent.REFUSE, "not ours", 1);
    DissentV2 second = DissentV2.of(first, Via.NONE);

    assertThat(DissentV2.of(Json.write(first))).isEmpty();
    assertThat(DissentV2.of(Json.write(second))).contains(second);
    assertThat(second.dissent()).isEqualTo(first);
  }
}
