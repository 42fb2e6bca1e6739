package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FileSubjectTest {
  private static final FileSubject FILE =
      new FileSubject("app.rpm", 7, "ab".repeat(32), "rpm", Map.of("time", "now"));

  private final TestMandates made =
      new TestMandates(TestRing.of(2, 3), Instant.ofEpochSecond(1000));
  private final SigningRequest plain = made.use(made.grant(1), "a").request();

  private static String json(Object value) {
    return new String(Json.write(value), StandardCharsets.UTF_8);
  }

  private static <T> T read(String json, Class<T> type) {
    return Json.read("request", json.getBytes(StandardCharsets.UTF_8), type);
  }

  @Test
  void onlyVersion3HasASubjectAndItIsReadStrictly() {
    SigningRequest named = plain.withSubject(FILE).withNote("why");
    String good = json(named);
    assertThat(read(good, SigningRequest.class)).isEqualTo(named);
    assertThat(json(plain) + json(made.batch("a").terms())).doesNotContain("subject");
    for (String bad :
        List.of(
            good.replace("\"v\":3", "\"v\":2"),
            good.replace("\"v\":3", "\"v\":2").replace(json(FILE), "null"),
            good.replace(",\"subject\":" + json(FILE), ""),
            good.replace(json(FILE), "\"\""),
            good.replace("\"mode\":\"parallel\",", ""),
            good.replace("\"document\"", "\"x509\""),
            good.replace("app.rpm", "../app.rpm"),
            good.replace("\"size\":7,", ""),
            good.replace("\"size\":7", "\"size\":-1"),
            good.replace("\"size\":7", "\"size\":7,\"more\":1"),
            good.replace("abab", "ABAB"),
            good.replace("\"time\"", "\"a time\""),
            good.replace("\"now\"", "null"),
            good.replace("now", "\\u202e"),
            good.replace("now", "n".repeat(1024)))) {
      assertThatThrownBy(() -> read(bad, SigningRequest.class), bad)
          .isInstanceOf(EvidenceException.class);
    }
  }

  @Test
  void theLongestSubjectFitsIntoARequest() {
    TestMandates.Draft draft = made.use(made.grant(1), "😀".repeat(127));
    var file =
        new FileSubject(
            draft.name,
            Long.MAX_VALUE,
            FILE.sha256(),
            "f".repeat(32),
            Map.of("p", "x".repeat(1016)));
    SigningRequest longest = draft.request().withSubject(file).withNote("語".repeat(256));

    String text = SignedRequest.sign(longest, "0".repeat(16), input -> new byte[512]).jws().text();

    assertThat(SignedRequest.again(text)).isEqualTo(longest);
  }

  @Test
  void aUseHasTheSubjectThatWasApprovedInItsBatch() {
    Batch list =
        Batch.of(
            List.of(
                new Batch.Entry(
                    "a", "document", plain.alg(), 1, plain.digest(), Octets.EMPTY, FILE),
                TestMandates.entry("b")));
    Mandate batch = made.of(Batch.PURPOSE, list);
    SigningRequest first = batch.entries().get(0);
    FileSubject other = new FileSubject("app.rpm", 7, "cd".repeat(32), "rpm", FILE.parameters());

    assertThat(first.subject()).isEqualTo(FILE);
    batch.requireFits(first, 0);
    for (SigningRequest use : List.of(first.withSubject(null), first.withSubject(other))) {
      assertThatThrownBy(() -> batch.requireFits(use, 0)).hasMessageContaining("not for entry 1");
    }
    assertThatThrownBy(() -> batch.requireFits(batch.entries().get(1).withSubject(FILE), 1))
        .hasMessageContaining("not for entry 2");
    assertThatThrownBy(() -> read(json(list).replace("\"v\":2", "\"v\":1"), Batch.class))
        .hasMessageContaining("need 2");
  }

  @Test
  void anEarlierRequestNamesItsFileButNotItsHash() {
    String name =
        "app (1).tar (OpenPGP signature, 2026-01-02T03:04:05Z, key " + "A".repeat(40) + ")";

    assertThat(NamedFile.of(made.use(made.grant(1), name).request()))
        .contains(
            new NamedFile(
                "app (1).tar",
                -1,
                "",
                "openpgp",
                Map.of("time", "2026-01-02T03:04:05Z", "fingerprint", "A".repeat(40))));
    assertThat(NamedFile.plain("batch of 2: " + name + ", ..."))
        .isEqualTo("batch of 2: app (1).tar, ...");
    assertThat(NamedFile.plain("a.exe (Authenticode: A (beta))")).isEqualTo("a.exe");
    assertThat(NamedFile.plain("report (draft)")).isEqualTo("report (draft)");
  }
}
