package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ApprovalTest {
  private static final String GOOD =
      """
      {"v":1,"request":"REQUEST","device":"amber","deviceSerial":"SERIAL","digest":"DIGEST",\
      "key":"main","purpose":"document","agent":"legal-1","issued":1000,"expires":2000}\
      """
          .replace("REQUEST", "12".repeat(32))
          .replace("SERIAL", "34".repeat(16))
          .replace("DIGEST", "ab".repeat(32));

  @Test
  void readsAGoodOne() {
    Approval approval = read(GOOD);
    assertThat(approval.agent()).isEqualTo("legal-1");
    assertThat(read(new String(Json.write(approval), StandardCharsets.UTF_8))).isEqualTo(approval);
  }

  static Stream<String> outOfBounds() {
    return Stream.of(
        with("\"v\":1", "\"v\":2"),
        with("1212\"", "12\""),
        with("1212\"", "121G\""),
        with("3434\"", "343\""),
        with("3434\"", "34AB\""),
        with("abab\"", "aba\""),
        with("ab".repeat(32), ""),
        with("ab".repeat(32), "ab".repeat(65)),
        with("\"amber\"", "\"Amber\""),
        with("\"main\"", "\"ma in\""),
        with("\"document\"", "\"\""),
        with("\"legal-1\"", "\"legal 1\""),
        with("\"legal-1\"", "null"),
        with("\"issued\":1000", "\"issued\":0"),
        with("\"issued\":1000", "\"issued\":2000"),
        with("\"expires\":2000", "\"expires\":-1"),
        with("\"expires\":2000", "\"expires\":253402300800"),
        with("\"expires\":2000", "\"expires\":9223372036854775807"),
        with("\"expires\":2000", "\"expires\":2000,\"attempt\":1"));
  }

  @ParameterizedTest
  @MethodSource("outOfBounds")
  void refusesEveryFieldOutOfItsBounds(String text) {
    assertThat(text).isNotEqualTo(GOOD);
    assertThatThrownBy(() -> read(text))
        .isInstanceOfSatisfying(
            EvidenceException.class, e -> assertThat(e.check()).isIn("approval", "name"));
  }

  @Test
  void refusesAVersionBeforeTheFirst() {
    assertThatThrownBy(() -> read(with("\"v\":1", "\"v\":0")))
        .hasMessage("approval: version 0, this program knows 1");
  }

  @Test
  void mayExpireInTheLastSecondOfTheYear9999() {
    assertThat(read(with("\"expires\":2000", "\"expires\":253402300799")).expires())
        .isEqualTo(SigningRequest.LAST_SECOND);
  }

  @Test
  void aFieldsOwnRefusalKeepsItsCheckName() {
    assertThatThrownBy(() -> read(with("\"amber\"", "\"Amber\"")))
        .isInstanceOfSatisfying(
            EvidenceException.class, e -> assertThat(e.check()).isEqualTo("name"));
  }

  @Test
  void onlyAVersion2PayloadIsReadAsVersion2() {
    Approval first = read(GOOD);
    ApprovalV2 second = ApprovalV2.of(first, AgentKind.PERSON, "cd".repeat(32), Via.NONE);
    assertThat(ApprovalV2.of(Json.write(first))).isEmpty();
    assertThat(ApprovalV2.of(Json.write(second))).contains(second);
    assertThat(second.approval()).isEqualTo(first);
  }

  private static String stating(Seen seen, String comment) {
    ApprovalV2 plain = ApprovalV2.of(read(GOOD), AgentKind.PERSON, "", Via.NONE);
    return new String(
        Json.write(plain.withSeen(seen).withComment(comment)), StandardCharsets.UTF_8);
  }

  @Test
  void version4StatesWhatWasSeenWithOrWithoutAComment() {
    for (Seen seen : Seen.values()) {
      for (String comment : List.of("", "fine")) {
        String json = stating(seen, comment);
        ApprovalV2 again = ApprovalV2.of(json.getBytes(StandardCharsets.UTF_8)).orElseThrow();
        SignedApproval signed = again.sign("ab".repeat(16), input -> new byte[256]);

        assertThat(json).startsWith("{\"v\":4,").endsWith(",\"seen\":\"" + seen.label() + "\"}");
        assertThat(signed.seen()).contains(seen);
        assertThat(signed.comment()).isEqualTo(comment);
      }
    }
  }

  static Stream<String> misstated() {
    String good = stating(Seen.MATCHED, "fine");
    return Stream.of(
        good.replace("\"v\":4", "\"v\":3"),
        good.replace("\"v\":4", "\"v\":5"),
        good.replace(",\"seen\":\"matched\"", ""),
        good.replace("matched", ""),
        good.replace("matched", "Matched"),
        good.replace("fine", "two  spaces"),
        stating(Seen.MATCHED, "").replace("[]", "[\"a.b.c\"]"));
  }

  @ParameterizedTest
  @MethodSource("misstated")
  void refusesAStatementThatDoesNotFitItsVersionOrSigner(String json) {
    assertThatThrownBy(() -> ApprovalV2.of(json.getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(EvidenceException.class);
  }

  private static String with(String from, String to) {
    return GOOD.replaceFirst(Pattern.quote(from), Matcher.quoteReplacement(to));
  }

  private static Approval read(String json) {
    return Json.read("approval", json.getBytes(StandardCharsets.UTF_8), Approval.class);
  }
}
