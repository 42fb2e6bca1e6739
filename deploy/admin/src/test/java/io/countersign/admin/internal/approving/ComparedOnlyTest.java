package io.countersign.admin.internal.approving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.admin.AdminException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.policy.BatchRule;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.documents.CopyComparison;
import java.io.File;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ComparedOnlyTest {
  private static final TestMandates MAKE =
      new TestMandates(TestRing.shared(2, 3, 3, 2), Instant.parse("2030-01-02T03:00:00Z"));

  @Test
  void judgesBatchesAsTheConsoleDoes() throws IOException, NoSuchAlgorithmException {
    JsonNode cases = new ObjectMapper().readTree(new File("../acceptance/web/batch-rule.json"));
    assertThat(cases).isNotEmpty();
    for (JsonNode one : cases) {
      assertThat(verdict(one)).as(one.get("label").asText()).isEqualTo(one.get("verdict").asText());
    }
  }

  @Test
  void aCopyOfItsBytesConfirmsNoRequestThatDoesMoreThanSignAFile() {
    Octets text = TestMandates.content("text");
    for (String purpose : List.of("batch", "grant", "admin", "unlock", "unwrap")) {
      assertThatThrownBy(() -> requireFile(purpose, text))
          .as(purpose)
          .isInstanceOf(AdminException.class);
    }
    assertThatThrownBy(
            () -> requireFile("document", TestKeySignatures.inOtherVersions(0x18).get(0)))
        .hasMessageContaining("leave out --document");
    List.of("document", "x509", "ssh", "licence").forEach(purpose -> requireFile(purpose, text));
  }

  private static void requireFile(String purpose, Octets content) {
    SigningRequest request = MAKE.parent(TestRing.MAIN, purpose, content).request();
    ComparedOnly.requireFile(request, Optional.of(content));
  }

  private static String verdict(JsonNode one) throws NoSuchAlgorithmException {
    List<Batch.Entry> entries = new ArrayList<>();
    Map<Integer, CopyComparison> matches = new HashMap<>();
    for (JsonNode entry : one.get("entries")) {
      if (entry.has("match")) {
        String format = entry.get("match").asText();
        matches.put(
            entries.size(),
            new CopyComparison(CopyComparison.Verdict.MATCHES, format, "", List.of()));
      }
      Octets content = Octets.ofHex(entry.path("hex").asText());
      SignatureAlgorithm algorithm =
          entry.has("alg")
              ? SignatureAlgorithm.ED25519
              : SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
      entries.add(
          new Batch.Entry(
              entry.get("name").asText(),
              entry.path("purpose").asText("document"),
              algorithm.label(),
              content.length(),
              Octets.of(
                      MessageDigest.getInstance(algorithm.hashAlgorithm())
                          .digest(content.toByteArray()))
                  .hex(),
              content,
              null));
    }
    Mandate batch =
        one.path("release").asBoolean()
            ? MAKE.inRelease(entries.toArray(Batch.Entry[]::new))
            : MAKE.of(Batch.PURPOSE, Batch.of(entries));
    if (BatchRule.objection(batch).isPresent()) {
      return "never";
    }
    try {
      ComparedOnly.requireEntries(
          batch,
          matches,
          one.has("onlyRaw")
              ? TestLimits.limits("format=raw")
              : MAKE.made().ring().policy().limits(TestRing.MAIN));
      return "compared";
    } catch (AdminException e) {
      return "by sheet";
    }
  }
}
