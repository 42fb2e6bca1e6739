package io.countersign.deploy.console.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.sheets.internal.documents.ReleaseGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/** Holds this build against the cases that release.test.js gives to the page. */
class PageReleaseTest {
  private static final Path FILE = Path.of("../acceptance/web/release-vectors.json.gz");
  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void eachReleaseHasThePagesTitleOrFailsItsCheck() throws IOException {
    assertThat(vectors().path("releases"))
        .isNotEmpty()
        .allSatisfy(one ->
            assertThat(title(one.path("requests")))
                .as(one.path("name").asText())
                .isEqualTo(one.path("title").asText()));
  }

  private static String title(JsonNode texts) {
    List<SignedRequest> requests = new ArrayList<>();
    texts.forEach(text -> requests.add(JobFacts.unverified(text.asText())));
    try {
      return ReleaseGroup.of(requests.get(0), requests).headline().sentence();
    } catch (EvidenceException e) {
      return e.check();
    }
  }

  private static JsonNode vectors() throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(FILE))) {
      return JSON.readTree(in);
    }
  }
}
