package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a file that is not a transcript is rejected before it fills the memory. */
class TranscriptFileTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void refusesMoreLinesAndLongerOnesThanAnyCeremonyHas() throws IOException {
    Path file = folder.resolve("transcript.jsonl");
    for (String text : new String[] {"\n".repeat(1 << 21), "x".repeat(Jws.MAX_CHARS + 2000)}) {
      Files.writeString(file, text);
      assertThatThrownBy(() -> TranscriptFile.read(file, true))
          .isInstanceOf(EvidenceException.class)
          .hasMessageContaining("than in any ceremony");
    }
  }
}
