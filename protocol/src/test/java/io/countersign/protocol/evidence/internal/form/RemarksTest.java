package io.countersign.protocol.evidence.internal.form;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RemarksTest {
  private static final String RELEASED =
      "{\"v\":1,\"key\":\"main\",\"purpose\":\"document\",\"alg\":\"RSASSA-PKCS1-v1_5-SHA256\",\"mode\":\"any\",\"digest\":\""
          + "ab".repeat(32)
          + "\",\"size\":1,\"name\":\"Größe\",\"form\":\"digest\",\"requester\":\"ci\",\"notBefore\":1,\"notAfter\":2,\"nonce\":\""
          + "00".repeat(16)
          + "\"}";

  private static SigningRequest read(String json) {
    return Json.read("request", json.getBytes(UTF_8), SigningRequest.class);
  }

  private static String version(int v, String further) {
    return RELEASED.replace("\"v\":1", "\"v\":" + v).replace("}", further + "}");
  }

  @Test
  void aRequestWithoutANoteKeepsItsReleasedBytes() {
    SigningRequest noted = read(RELEASED).withNote("why");

    assertThat(Json.write(noted)).asString(UTF_8).isEqualTo(version(2, ",\"note\":\"why\""));
    assertThat(read(version(2, ",\"note\":\"why\""))).isEqualTo(noted);
    assertThat(Json.write(noted.withNote(""))).asString(UTF_8).isEqualTo(RELEASED);
  }

  @Test
  void onlyVersion2HasANoteAndAlwaysHasOne() {
    for (String json :
        List.of(
            version(1, ",\"note\":\"why\""),
            version(1, ",\"note\":\"\""),
            version(2, ""),
            version(2, ",\"note\":\"\""),
            version(2, ",\"note\":null"))) {
      assertThatThrownBy(() -> read(json), json).isInstanceOf(EvidenceException.class);
    }
  }

  @Test
  void onlyVersion3NamesKeysToLoseWithOrWithoutANote() {
    String keys = ",\"loseKeys\":\"main,ca\"";
    for (String fields : List.of(keys, ",\"note\":\"why\"" + keys)) {
      SigningRequest request = read(admin(3, fields));
      assertThat(request.withNote("other").loseKeys()).isEqualTo("main,ca");
      assertThat(Json.write(request)).asString(UTF_8).isEqualTo(admin(3, fields));
    }
    for (String json :
        List.of(
            admin(1, keys),
            admin(2, ",\"note\":\"why\"" + keys),
            admin(3, ""),
            admin(3, ",\"note\":\"why\""),
            admin(3, ",\"note\":\"\"" + keys),
            admin(1, ",\"loseKeys\":\"\""),
            admin(3, ",\"loseKeys\":\"main,\""),
            version(3, keys))) {
      assertThatThrownBy(() -> read(json), json).isInstanceOf(EvidenceException.class);
    }
  }

  private static String admin(int v, String further) {
    return version(v, further).replaceFirst("\"purpose\":\"\\w+", "\"purpose\":\"admin");
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        0, '\n', '\r', '\t', ' ', 0x1b, 0x85, 0x9b, 0xa0, 0x301, 0x61c, 0x200b, 0x200d, 0x2028,
        0x202e, 0x2066, 0x2800, 0x3164, 0xd800, 0xe0041
      })
  void nothingCanBreakReorderOrPadALine(int point) {
    assertThatThrownBy(
            () -> read(RELEASED).withNote("fine " + Character.toString(point) + " approved by ada"))
        .hasMessageStartingWith("request: the note ");
  }

  @Test
  void typedTextBecomesOneBoundedLine() {
    assertThat(Remarks.typed("note", " Größe\r\n\r\n\t修正 ")).isEqualTo("Größe 修正");
    assertThatThrownBy(() -> Remarks.typed("note", "x".repeat(257)))
        .hasMessage("the note has 257 characters: shorten it to 256");
    assertThat(Remarks.quoted("a\\\" b")).isEqualTo("\"a\\\\\\\" b\"");
  }

  @ParameterizedTest
  @CsvSource({"修, 256", "🚀, 64"})
  void theLongestCommentFitsTheLongestStatement(String letter, int most) {
    String name = "n".repeat(32);
    String id = "ab".repeat(32);
    Statement said =
        new Statement(
            3,
            name,
            "approve",
            name,
            id,
            id,
            id + id,
            name,
            SigningRequest.LAST_SECOND,
            letter.repeat(most),
            "matched");

    assertThat(Statement.read(said.sign("ab".repeat(16), input -> new byte[512]))).isEqualTo(said);
    assertThatThrownBy(() -> said.withComment(letter.repeat(most + 1)))
        .hasMessageContaining("shorten");
  }
}
