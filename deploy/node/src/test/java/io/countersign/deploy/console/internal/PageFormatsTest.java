package io.countersign.deploy.console.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.formats.Formats;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * The table against which formats.test.js holds the page is that of this build. After a change, run
 * this test with {@code -Dcountersign.freeze=true}, then web-lint.sh.
 */
class PageFormatsTest {
  private static final Path FILE = Path.of("../acceptance/web/formats.txt");

  @Test
  void theTableHasEachFormatWithItsTraits() throws IOException {
    // A time stamp has a purpose of its own, and is not compared with a file.
    List<String> rows =
        Formats.all().stream()
            .filter(format -> !format.name().equals("timestamp"))
            .map(PageFormatsTest::row)
            .toList();
    if (Boolean.getBoolean("countersign.freeze")) {
      Files.write(FILE, rows);
    }
    assertThat(Files.readAllLines(FILE)).isEqualTo(rows);
  }

  private static String row(SignatureFormat format) {
    FormatGroup group = FormatGroup.of(format.name(), Map.of()).orElseThrow();
    return "%s group=%d choices=%s coversEveryByte=%s needsCopyIfLarge=%s forComment=%s"
        .formatted(
            format.name(),
            List.of(FormatGroup.values()).indexOf(group) + 1,
            String.join(",", new TreeSet<>(format.choices())),
            format.coversEveryByte(),
            format.needsCopyIfLarge(Map.of()),
            format.needsCopyIfLarge(Map.of("part", "comment")));
  }
}
