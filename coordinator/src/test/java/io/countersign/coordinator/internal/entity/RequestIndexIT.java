package io.countersign.coordinator.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.Rings;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.request.RequestBench;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests the quotas, recovery order and listings of {@link RequestIndex}. */
class RequestIndexIT {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Octets ID = id(1);

  private final RequestIndex index =
      new RequestIndex(CoordinatorLimits.defaults(), () -> true, false);
  private final TestProbe<RequestCommand> actor = KIT.createTestProbe();

  @AfterAll
  static void end() {
    KIT.shutdownTestKit();
  }

  @Test
  void readsNoMoreRequestsAtOnceThanItsBound() {
    index.toRecover(() -> IntStream.range(0, 100).mapToObj(i -> "request|" + id(i).hex()).toList());

    List<Octets> first = index.nextToRecover();

    assertThat(first).hasSize(CoordinatorLimits.defaults().recoveries());
    assertThat(index.nextToRecover()).isEmpty();
    index.nothing(first.get(0));
    assertThat(index.nextToRecover()).hasSize(1);
  }

  /** The size of open requests is unknown until they are recovered. */
  @Test
  void takesNothingNewWhileOpenRequestsAreBeingRead() {
    index.toRecover(() -> List.of("request|" + id(1).hex(), "request|" + id(2).hex()));
    index.nextToRecover();

    assertThat(index.whyFull("operator", 1).orElseThrow()).startsWith("2 open requests");
    index.nothing(id(1));
    assertThat(index.whyFull("operator", 1)).isPresent();
    index.stopped(id(2), actor.getRef());
    assertThat(index.whyFull("operator", 1)).isEmpty();
  }

  /** Otherwise the requester who filled it could not be revoked. */
  @Test
  void aJournalThatIsFullTakesTheRingsAdministrationYet() {
    index.toRecover(
        new RequestDirectory() {
          @Override
          public List<String> open() {
            return List.of();
          }

          @Override
          public Optional<String> whyFull() {
            return Optional.of("full");
          }
        });
    SigningRequest usual =
        Rings.LARGE
            .request(
                new byte[1], SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now())
            .request();
    SigningRequest admin = Rings.LARGE.adminRequest(new byte[1], Instant.now()).request();

    assertThat(index.whyFull(usual, 1)).hasValue("full");
    assertThat(index.whyFull(admin, 1)).isEmpty();
  }

  /** An embedded journal may hold more ended requests than there is memory for. */
  @Test
  void looksIntoTheLastEndedOnlyAndKnowsTheOthers() {
    RequestDirectory directory =
        new RequestDirectory() {
          @Override
          public boolean holds(String persistenceId) {
            return persistenceId.startsWith("request|00");
          }

          @Override
          public List<String> open() {
            return List.of("request|" + id(1).hex());
          }

          @Override
          public List<String> ended() {
            return List.of("request|" + id(2).hex());
          }
        };

    index.toRecover(directory);

    assertThat(index.nextToRecover()).containsExactly(id(1));
    index.seen(id(1), RequestBench.voting("parallel").view(), 0);
    assertThat(index.nextToRecover()).containsExactly(id(2));
    assertThat(index.isKnown(id(3))).isTrue();
    assertThat(index.isKnown(Octets.ofHex("ff".repeat(32)))).isFalse();
  }

  @Test
  void resharingWaitsForEndedChangesButNotForEndedDocuments() {
    List<Octets> all = IntStream.range(0, 1_000).mapToObj(RequestIndexIT::id).toList();
    List<Octets> changes = List.of(id(500), id(999));
    index.toRecover(
        new RequestDirectory() {
          @Override
          public List<String> open() {
            return List.of();
          }

          @Override
          public List<String> ended() {
            return all.stream().map(id -> PREFIX + id.hex()).toList();
          }
        });
    RequestBench bench = RequestBench.releasing();
    bench.answerAll();
    bench.compute();
    RequestView ended = bench.view();
    index.postpone(all.stream().filter(id -> !changes.contains(id)).toList());

    List<Octets> awaited = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      Octets next = index.nextToRecover().get(0);
      if (!index.isRecovered()) {
        awaited.add(next);
      }
      index.seen(next, accepted(ended, all.indexOf(next)), 0);
    }

    assertThat(awaited).isEqualTo(changes);
    assertThat(index.nextToRecover()).as("each is read once").isEmpty();
    index.seen(id(1_000), accepted(ended, 1_000), 0);
    assertThat(index.all())
        .extracting(RequestView::accepted)
        .as("the oldest is forgotten first")
        .hasSameSizeAs(all)
        .doesNotContain(0L);
  }

  @Test
  void keepsTheLastTwoLargeBatchesForTheirEvidence() {
    RequestBench bench = RequestBench.releasing();
    bench.answerAll();
    bench.compute();
    index.started(ID, actor.getRef());

    assertThat(index.seen(ID, bench.view(), 700_000)).isEmpty();
    assertThat(index.seen(id(2), bench.view(), 700_000)).isEmpty();
    assertThat(index.seen(id(3), bench.view(), 0)).isEmpty();
    assertThat(index.seen(id(4), bench.view(), 700_000)).containsExactly(actor.getRef());
  }

  @Test
  void passesOverWhatIsNoRequest() {
    index.toRecover(() -> List.of("index|1", "request|", "request|xyz"));

    assertThat(index.nextToRecover()).isEmpty();
  }

  @Test
  void forgetsARequestThatWasNeverStored() {
    index.admit(ID, "operator", "main", 100);
    index.started(ID, actor.getRef());

    assertThat(index.stopped(ID, actor.getRef())).isFalse();
    assertThat(index.isKnown(ID)).isFalse();
    assertThat(index.open()).isZero();
  }

  @Test
  void forgetsARequestThatCouldNotBeStored() {
    index.admit(ID, "operator", "main", 100);
    index.started(ID, actor.getRef());

    index.notStored(ID, actor.getRef());

    assertThat(index.open()).isZero();
    assertThat(index.isKnown(ID)).isFalse();
    assertThat(index.running(ID)).isEmpty();
    assertThat(index.stopped(ID, actor.getRef())).isFalse();
  }

  @Test
  void resumesARequestThatWasStoredBeforeItsActorStopped() {
    index.admit(ID, "operator", "main", 100);
    index.started(ID, actor.getRef());
    index.notStored(ID, actor.getRef());
    index.seen(ID, RequestBench.voting("parallel").view(), 100);

    assertThat(index.isKnown(ID)).isTrue();
    assertThat(index.stopped(ID, actor.getRef())).isTrue();
  }

  @Test
  void wantsAnOpenRequestToRunAgain() {
    index.admit(ID, "operator", "main", 100);
    index.started(ID, actor.getRef());
    index.seen(ID, RequestBench.voting("parallel").view(), 100);

    assertThat(index.stopped(ID, actor.getRef())).isTrue();
    assertThat(index.isKnown(ID)).isTrue();
    assertThat(index.open()).isEqualTo(1);
  }

  @Test
  void boundsTheOctetsOfOpenDocuments() {
    long most = CoordinatorLimits.defaults().openContentOctets();
    RequestIndex ofOne = new RequestIndex(CoordinatorLimits.defaults(), () -> false, false);
    ofOne.admit(ID, "operator", "main", most - 10);

    assertThat(ofOne.whyFull("operator", 10)).isEqualTo(Optional.empty());
    assertThat(ofOne.whyFull("operator", 11).orElseThrow())
        .isEqualTo("documents of open requests take " + (most - 10) + " bytes, at most " + most);
  }

  @Test
  void leavesRoomForOtherRequesters() {
    long quarter = CoordinatorLimits.defaults().openContentOctets() / 4;
    index.admit(ID, "greedy", "main", quarter);

    assertThat(index.whyFull("greedy", 0)).isEmpty();
    assertThat(index.whyFull("greedy", 1).orElseThrow())
        .isEqualTo(
            "documents of open requests of greedy take " + quarter + " bytes, at most " + quarter);
    assertThat(index.whyFull("operator", quarter)).isEmpty();
  }

  @Test
  void boundsTheRequestsOfOneRequester() {
    int quarter = CoordinatorLimits.defaults().openRequests() / 4;
    IntStream.range(0, quarter).forEach(i -> index.admit(id(i), "greedy", "main", 0));

    assertThat(index.whyFull("greedy", 0).orElseThrow())
        .isEqualTo(quarter + " requests of greedy are open, at most " + quarter);
    assertThat(index.whyFull("operator", 0)).isEmpty();

    index.started(id(0), actor.getRef());
    index.notStored(id(0), actor.getRef());
    assertThat(index.whyFull("greedy", 0)).isEmpty();
  }

  @Test
  void retiresEndedRequestsThatWereReadAtStart() {
    index.toRecover(() -> List.of("request|" + ID.hex()));
    index.nextToRecover();
    index.started(ID, actor.getRef());
    RequestBench bench = RequestBench.releasing();
    bench.answerAll();
    bench.compute();

    assertThat(index.seen(ID, bench.view(), 0)).containsExactly(actor.getRef());
    assertThat(index.running(ID)).isEmpty();
    assertThat(index.isKnown(ID)).isTrue();
    assertThat(index.views("operator", 10)).hasSize(1);
  }

  @Test
  void leavesOutOfALongListWhatCanWait() {
    Ring ring = Rings.SMALL.ring();
    RequestView open = RequestBench.voting("parallel").view();
    RequestBench ending = RequestBench.releasing();
    ending.answerAll();
    ending.compute();
    RequestView ended = ending.view();
    for (int i = 1; i <= 3; i++) {
      index.seen(id(i), accepted(open, i), 0);
      index.seen(id(10 + i), accepted(ended, 10 + i), 0);
    }

    assertThat(index.views("operator", 4))
        .extracting(RequestView::accepted)
        .containsExactly(13L, 3L, 2L, 1L);
    assertThat(index.views("operator", 2))
        .extracting(RequestView::accepted)
        .containsExactly(3L, 2L);
    assertThat(index.inbox(sight("agent-1-1", ring), 2))
        .extracting(RequestView::accepted)
        .containsExactly(2L, 1L);
    assertThat(index.inbox(sight("nobody", ring), 2)).isEmpty();
  }

  @Test
  void waitingRequestsDoNotKeepTheRingsAdministrationOut() {
    RequestIndex ofOne = new RequestIndex(CoordinatorLimits.defaults(), () -> false, false);
    SigningRequest admin = Rings.LARGE.adminRequest(new byte[1], Instant.now()).request();
    for (int i = 0; i < 10_000; i++) {
      assertThat(ofOne.whyFull("operator", 100)).isEmpty();
      ofOne.admit(id(i), "operator", "main", 100);
    }
    assertThat(ofOne.whyFull("operator", 100)).isPresent();
    IntStream.range(0, 4).forEach(i -> ofOne.admit(id(20_000 + i), "greedy", admin.key(), 1));

    for (int i = 0; i < 4; i++) {
      assertThat(ofOne.whyFull(admin, 1)).isEmpty();
      ofOne.admit(id(30_000 + i), admin.requester(), admin.key(), 1);
    }

    assertThat(ofOne.whyFull(admin, 1)).as("these places are bounded too").isPresent();
    ofOne.notStored(id(30_000), actor.getRef());
    assertThat(ofOne.whyFull(admin, 1)).isEmpty();
  }

  @Test
  void aFloodHidesNoOtherRequestInAnInbox() {
    RequestView open = RequestBench.voting("parallel").view();
    for (int i = 1; i <= 5; i++) {
      index.seen(id(i), accepted(open, "greedy", "main", i), 0);
    }
    index.seen(id(6), accepted(open, "greedy", "swa", 6), 0);
    index.seen(id(7), accepted(open, "operator", "main", 7), 0);

    assertThat(index.inbox(sight("agent-1-1", Rings.SMALL.ring()), 4))
        .extracting(RequestView::accepted)
        .containsExactly(7L, 6L, 2L, 1L);
  }

  private static RequestView accepted(RequestView v, long when) {
    return accepted(v, v.requester(), v.key(), when);
  }

  private static RequestView accepted(RequestView v, String requester, String key, long when) {
    return new RequestView(
        v.id(),
        v.name(),
        key,
        v.algorithm(),
        v.mode(),
        v.digest(),
        v.size(),
        requester,
        v.state(),
        v.people(),
        v.devices(),
        v.missing(),
        v.canSucceed(),
        v.attempts(),
        v.signers(),
        v.culprits(),
        v.reason(),
        when,
        v.notAfter(),
        v.ended(),
        "");
  }

  private static Octets id(int number) {
    return Octets.ofHex("%064x".formatted(number));
  }

  private static BiPredicate<String, String> sight(String agent, Ring ring) {
    return (key, requester) -> ResolvedRequest.concerns(agent, key, requester, ring);
  }
}
