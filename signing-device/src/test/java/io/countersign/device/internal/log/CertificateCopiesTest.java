package io.countersign.device.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.x509.CopyMessage.AskCopies;
import io.countersign.protocol.internal.x509.CopyMessage.CopiesKept;
import io.countersign.protocol.internal.x509.CopyMessage.KeepCopies;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateCopiesTest {
  private static final Ring RING = TestRing.shared(2, 3).ring();

  @TempDir private Path folder;

  private static KeepCopies keep(String key, String lines) {
    return new KeepCopies(1, key, Octets.of(lines.getBytes(StandardCharsets.US_ASCII)));
  }

  @Test
  void pagesEndBetweenLinesAndPassALineThatIsTooLong() {
    CertificateCopies copies = new CertificateCopies(RING, Optional.of(folder.resolve("copies")));
    List<String> names = IntStream.range(0, 1000).mapToObj(at -> "name" + at).toList();
    String lines =
        names.stream()
            .map(name -> "\n" + "A".repeat(1200) + " " + name + "\n")
            .collect(Collectors.joining());
    long torn = copies.keep(keep(TestRing.MAIN, "A".repeat(600_000))).size();
    long size = copies.keep(keep(TestRing.MAIN, lines)).size();
    assertThat(size).isEqualTo(torn + lines.length());

    List<String> read = new ArrayList<>();
    for (long from = 0; from < size; ) {
      CopiesKept page = copies.read(new AskCopies(1, TestRing.MAIN, from, true));
      assertThat(page.next()).isGreaterThan(from);
      new String(page.lines().toByteArray(), StandardCharsets.US_ASCII).lines().forEach(read::add);
      from = page.next();
    }
    assertThat(read).filteredOn(line -> line.startsWith("name")).isEqualTo(names);
  }

  @Test
  void nothingIsKeptForAKeyThatTheRingLacks() {
    assertThat(new CertificateCopies(RING, Optional.of(folder)).keep(keep("other", "a b\n")).size())
        .isEqualTo(-1);
    assertThat(folder).isEmptyDirectory();
  }
}
