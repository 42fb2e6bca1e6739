package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.AptRepository.bytes;
import static io.countersign.admin.internal.index.IndexCheckTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StanzaReaderTest {
  /** Returns the field A of each stanza, from a stream that gives few bytes at a time. */
  private static List<String> values(String text, int step) throws IOException {
    StanzaReader reader =
        new StanzaReader(
            "Packages",
            new ByteArrayInputStream(bytes(text)) {
              @Override
              public synchronized int read(byte[] into, int offset, int length) {
                return super.read(into, offset, Math.min(length, step));
              }
            });
    List<String> values = new ArrayList<>();
    for (Stanza stanza = reader.next(); stanza != null; stanza = reader.next()) {
      values.add(stanza.folded("a"));
    }
    return values;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 100_000})
  void readsStanzasWhereverTheBufferEnds(int step) throws IOException {
    List<String> values =
        IntStream.range(0, 300).mapToObj(i -> "x".repeat(i * i / 2) + " é").toList();
    String text =
        values.stream()
            .map(value -> "B: 1\r\nA:\t" + value.replace(" ", "\r\n "))
            .collect(Collectors.joining("\n\r\n\n", "\n", ""));

    assertThat(values(text, step)).isEqualTo(values.stream().map(String::strip).toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a: 2",
        " ",
        "\t\r",
        "#B: 1",
        "B : 1",
        "B",
        ": 1",
        "B: 1\rC: 2",
        "B: \0",
        "\fB: 1",
        "\rB: 1"
      })
  void refusesALineThatClientsReadInDifferentWays(String line) {
    assertRefused(
        () -> values("A: 1\n" + line + "\nC: 1\n", 100), "Packages is malformed (line 2 ");
  }

  @Test
  void boundsAStanza() {
    String fields = IntStream.range(0, 501).mapToObj(i -> i + ":\n").collect(Collectors.joining());

    assertRefused(() -> values(fields, 100), "more than 500 fields");
    assertRefused(() -> values("A: " + "x".repeat(IndexCheck.MAX_BYTES), 1 << 20), "longer than");
    assertRefused(() -> values(" A: 1", 100), "continues no field");
  }
}
