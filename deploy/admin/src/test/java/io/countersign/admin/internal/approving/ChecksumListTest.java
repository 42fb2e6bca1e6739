package io.countersign.admin.internal.approving;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/** Holds this build against the list that release.test.js gives to the console's page. */
class ChecksumListTest {
  private static final Path FILE = Path.of("../acceptance/web/release-vectors.json.gz");

  @Test
  void hasThePagesLines() throws IOException {
    ObjectMapper json = new ObjectMapper();
    try (InputStream in = new GZIPInputStream(Files.newInputStream(FILE))) {
      JsonNode list = json.readTree(in).path("checksums");
      assertThat(ChecksumList.lines(list.path("text").asText()))
          .containsExactly(json.treeToValue(list.path("lines"), ChecksumList.Line[].class));
    }
  }
}
