package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A ring that is restored from its state before every record, against one that verified all. */
@Tag("slow")
class RestoredLifeIT {
  private static final List<Event> EVENTS =
      List.of(
          Event.ADD_PERSON,
          Event.ADD_ROLE,
          Event.CHANGE_ROLE,
          Event.REPLACE_CARDS,
          Event.REPLACE_NODE,
          Event.REFRESH,
          Event.BACK_UP,
          Event.RESTORE,
          Event.REPLACE_DEVICE,
          Event.REVOKE_PERSON,
          Event.LOCK,
          Event.SCHEDULE);

  @ParameterizedTest
  @CsvSource({"RSA,4", "ED25519,5"})
  void bothAgreeAfterEveryRecord(KeyType type, int version) {
    List<String> records = new ArrayList<>();
    var outcome =
        Life.run(
            1,
            new Plan(new Threshold(2, 3), version, false, false, EVENTS),
            new Founding.Types(type, type),
            line -> {},
            cast -> {
              records.add(cast.site().world.known().firstRecord());
              records.addAll(cast.machines().records().records());
            });
    assertThat(outcome.broken()).isEmpty();
    Ring full =
        Ring.pinned(
            records.get(0),
            Jws.parse(records.get(0), RingRecord.TYPE, Jws.MAX_CHARS).payloadSha256());
    Ring restored = RingState.decodeTrusted(RingState.encode(full));

    for (String record : records.subList(1, records.size())) {
      full.take(full.next(record));
      restored.take(restored.next(record));
      byte[] state = RingState.encode(restored);
      restored = RingState.decodeTrusted(state);

      assertThat(state).isEqualTo(RingState.encode(full));
      assertThat(answers(restored)).isEqualTo(answers(full));
    }
    assertThat(records).hasSizeGreaterThan(EVENTS.size());
    assertThat(KeyEpochs.former(restored)).isNotEmpty();
    assertThat(full.parties()).anyMatch(party -> full.history(party.name()).size() > 1);
  }

  private static List<Object> answers(Ring ring) {
    List<Object> all =
        new ArrayList<>(
            List.of(
                ring.configuration(),
                ring.genesis(),
                ring.hash(),
                ring.formatVersion(),
                ring.keys(),
                ring.retiredKeys(),
                KeyEpochs.former(ring)));
    for (Ring.Party party : ring.parties()) {
      all.addAll(
          List.of(
              ring.history(party.name()), ring.agentsOf(party.name()), ring.guard(party.name())));
      ring.keys().forEach(key -> all.add(KeyEpochs.continuityKey(ring, key.name(), party.name())));
    }
    for (Ring.KeySet key : ring.keys()) {
      all.addAll(List.of(ring.added(key), KeyEpochs.since(ring, key), ring.settings(key.name())));
    }
    return all;
  }
}
