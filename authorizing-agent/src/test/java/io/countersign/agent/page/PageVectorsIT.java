package io.countersign.agent.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/**
 * The vectors that the page's tests in deploy/acceptance/web read are still what this build does.
 * After a change of format, run this test with {@code -Dcountersign.freeze=true}, then web-lint.sh.
 */
class PageVectorsIT {
  private static final Path FILE = Path.of("src/test/resources/page-vectors.json.gz");

  @Test
  void thisBuildGivesTheResultsThatThePageIsHeldTo() throws IOException {
    if (Boolean.getBoolean("countersign.freeze")) {
      byte[] fresh = Json.write(new FreshVectors().make().judged());
      try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(FILE))) {
        out.write(fresh);
      }
    }
    byte[] frozen;
    try (InputStream in = new GZIPInputStream(Files.newInputStream(FILE))) {
      frozen = in.readAllBytes();
    }

    PageVectors inputs = Json.read("vectors", frozen, PageVectors.Frozen.class).inputs();

    assertThat(results(Json.write(inputs.judged()))).isNotEmpty().isEqualTo(results(frozen));
  }

  private static JsonNode results(byte[] json) {
    return Json.read("vectors", json, JsonNode.class).path("expected");
  }
}
