package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.BatchingTest.envelope;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ParcelTest {
  private static final Parcel THREE =
      new Parcel("amber", List.of(envelope(1, 20), envelope(2, 1), envelope(3, 300)));

  private final ParcelSerializer serializer = new ParcelSerializer();
  private final List<String> seen = new ArrayList<>();

  @Test
  void isReadAsItWasWrittenAndFitsAFrame() {
    Parcel longest = new Parcel("a".repeat(32), List.of(envelope(1, SealedEnvelope.MAX_OCTETS)));
    for (Parcel parcel : List.of(THREE, longest)) {
      byte[] encoded = serializer.toBinary(parcel);
      assertThat(ParcelSerializer.read(encoded)).isEqualTo(parcel);
      assertThat(encoded.length).isLessThan(ClusterSettings.MAXIMUM_FRAME - 4096);
    }
  }

  @Test
  void refusesNoEnvelopesTooManyAndANameThatIsNone() {
    refused(serializer.toBinary(new Parcel("amber", List.of())));
    refused(
        serializer.toBinary(
            new Parcel("amber", Collections.nCopies(Parcel.MAX_ENVELOPES + 1, envelope(1, 1)))));
    refused(serializer.toBinary(new Parcel("a\nb", THREE.envelopes())));
  }

  @Test
  void refusesWhatIsCutOrClaimsMoreThanItHas() {
    byte[] encoded = serializer.toBinary(new Parcel("a", List.of(envelope(1, 20))));
    for (int length = 0; length < encoded.length; length++) {
      refused(Arrays.copyOf(encoded, length));
    }
    for (int claimed : new int[] {-1, Integer.MAX_VALUE}) {
      refused(ByteBuffer.wrap(encoded).putInt(3, claimed).array());
    }
  }

  private static void refused(byte[] encoded) {
    assertThatThrownBy(() -> ParcelSerializer.read(encoded)).isInstanceOf(WireException.class);
  }

  @Test
  void aPartyGetsAllInOrderAlsoWhenItBecomesAnother() {
    BehaviorTestKit<Parcel> kit =
        unpacking(noting("first", Behaviors.setup(context -> noting("then", Behaviors.same()))));

    kit.run(THREE);
    kit.run(THREE);

    assertThat(seen)
        .containsExactly(
            "amber", "first 1", "then 2", "then 3", "amber", "then 1", "then 2", "then 3");
  }

  @Test
  void aPartyThatStopsGetsNoMore() {
    BehaviorTestKit<Parcel> kit = unpacking(noting("first", Behaviors.stopped()));

    kit.run(THREE);

    assertThat(seen).containsExactly("amber", "first 1");
    assertThat(kit.isAlive()).isFalse();
  }

  private BehaviorTestKit<Parcel> unpacking(Behavior<SealedEnvelope> party) {
    return BehaviorTestKit.create(
        Behaviors.intercept(() -> new ParcelUnpacker(parcel -> seen.add(parcel.from())), party));
  }

  private Behavior<SealedEnvelope> noting(String who, Behavior<SealedEnvelope> next) {
    return Behaviors.receiveMessage(envelope -> {
      seen.add(who + " " + envelope.sequence());
      return next;
    });
  }
}
