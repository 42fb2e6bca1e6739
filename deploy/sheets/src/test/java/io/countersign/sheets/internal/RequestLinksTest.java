package io.countersign.sheets.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.JobBinding;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestRing;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The page's {@code links.test.js} checks the same file. */
class RequestLinksTest {
  private static JsonNode cases(String kind) throws IOException {
    return new ObjectMapper().readTree(new File("../acceptance/web/links.json")).get(kind);
  }

  private static List<String> links(JsonNode one) {
    return one.get("links").valueStream().map(JsonNode::asText).toList();
  }

  @Test
  void aJobGetsLinksOnlyToItsIssuersSite() throws IOException {
    for (JsonNode job : cases("jobs")) {
      assertThat(RequestLinks.ofJob(name -> job.get("claims").path(name).asText()))
          .map(link -> link.label() + ": " + link.url())
          .as(job.toString())
          .isEqualTo(links(job));
    }
  }

  @Test
  void aNoteGivesOnlyPlainAddresses() throws IOException {
    for (JsonNode note : cases("notes")) {
      assertThat(RequestLinks.inNote(note.get("note").asText())).isEqualTo(links(note));
    }
  }

  @Test
  void saysWhoseClaimEachLinkIs() throws GeneralSecurityException {
    Instant now = Instant.parse("2030-01-02T03:00:00Z");
    MockIssuer.Job job =
        new MockIssuer()
            .job(
                TestRing.shared(2, 3, 2, 2).ring(),
                now,
                Map.of("iss", "https://token.actions.githubusercontent.com"));
    SignedRequest unbound =
        job.sign(job.request(new byte[1], now).request().withNote("See https://example.org/2.4."));

    assertThat(
            RequestLinks.of(job.sign(JobBinding.bound(unbound.request(), job.credential())))
                .lines())
        .map(String::strip)
        .containsExactly(
            "links     from the CI system's token:",
            "commit: https://github.com/acme/app/commit/" + MockIssuer.COMMIT,
            "run: https://github.com/acme/app/actions/runs/1",
            "artifacts: https://github.com/acme/app/actions/runs/1#artifacts",
            "links     from the note, so only the requester's word:",
            "https://example.org/2.4");
    assertThat(RequestLinks.of(unbound).token()).isEmpty();
  }
}
