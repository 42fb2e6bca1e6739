package io.countersign.sheets.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.RecordTaker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordTitlesTest {
  private final TestRing made = TestRing.shared(2, 3);
  private final Ring ring = made.freshRing();
  private final TestPeople people = new TestPeople(made);
  private final List<String> texts = new ArrayList<>(List.of(made.text()));

  private final RecordTaker.Keeper records =
      new RecordTaker.Keeper() {
        @Override
        public void keep(Ring.Next next) {
          texts.add(next.text());
        }

        @Override
        public Optional<String> text(long sequence) {
          return texts.stream().skip(sequence).findFirst();
        }
      };

  private static HistoryEntry entry(String name, Octets content) {
    String digest = content.sha256().hex();
    return new HistoryEntry(
        name + digest,
        "signed",
        1,
        2,
        "swa",
        "admin",
        "",
        "operator",
        name,
        1,
        digest,
        "",
        Map.of(),
        "",
        List.of(),
        List.of(),
        "",
        null,
        null,
        null,
        null,
        null);
  }

  @Test
  void changesFromBeforeTheStartAreKnownByTheirBytesAndNotByTheirName() {
    texts.add(people.take(ring, people.handOver(ring, "ada", "bo", "cy")));
    Octets refused = Octets.of(TestPeople.draft(ring, RingChange.of(ring).revoke("bo")).octets());
    String text = people.take(ring, RingChange.of(ring).revoke("cy"));
    texts.add(text);
    Octets signed = TestMandates.content(text.substring(0, text.lastIndexOf('.')));
    RecordTitles titles = new RecordTitles(ring, records);

    assertThat(titles.catchUp(() -> false)).isFalse();
    assertThat(titles.catchUp(() -> true)).isTrue();

    assertThat(titles.of(entry("record-1-of-test", signed), Optional::empty)).contains("revoke cy");
    assertThat(titles.of(entry("record-2-of-test", refused), () -> Optional.of(refused)))
        .contains("revoke bo");
    assertThat(titles.of(entry("record-1-of-test", refused), () -> Optional.of(refused))).isEmpty();
  }
}
