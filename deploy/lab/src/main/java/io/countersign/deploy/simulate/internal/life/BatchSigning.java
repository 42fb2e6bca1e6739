package io.countersign.deploy.simulate.internal.life;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorCommand.Found;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Simulates one batch of signatures in a {@link Life}, from a requester who already submits its
 * entries while people approve it. It checks that no entry hangs.
 *
 * <p>The early entries go in slices, as the client plans them. They are submitted at random moments
 * among the approvals and the devices' unlock verdicts, and meet {@link BatchTroubles}. The late
 * entry is submitted alone, long afterwards. If the ring signs it without asking anybody again, the
 * early entries had all that they needed, so they must end too (I6).
 *
 * <p>A simulated batch has three entries. Two are early, and go in one slice. If the slice is
 * refused, they are sent alone. A life whose document key has {@code unlock = request} ends with
 * such a batch.
 *
 * <p>In a life with faults, a device or the coordinator dies during the slice, and a second program
 * keeps asking for an entry while the node recovers. The hostile coordinator presents the batch's
 * approvals with a slice in which one document is changed. The simulator checks that:
 *
 * <ul>
 *   <li>a device votes only for the documents that the approved batch lists in those slots;
 *   <li>it logs each entry before it uses its share, and sends one value for each;
 *   <li>it commits to no nonce twice, within a slice or across restarts;
 *   <li>the coordinator hands out one request's signature for each slot, and each signature
 *       verifies;
 *   <li>no entry hangs while a later one is signed.
 * </ul>
 *
 * <p>The HTTP layer is not simulated, so no slice is refused for a device's build, and no entry is
 * looked up in the history.
 */
final class BatchSigning {
  private static final int EARLY_ENTRIES = 2;

  /**
   * The number of times that the delay between an early request's submissions doubles, from a
   * microsecond.
   */
  private static final int DOUBLINGS = 18;

  private final Cast cast;
  private final Requester requester;
  private final ListedBatch batch;
  private final Random random;
  private final int lateSlot;

  /** The request for each group of early entries, by its slots. */
  private final Map<List<Integer>, Errand> early = new LinkedHashMap<>();

  private final BatchTroubles troubles;

  /**
   * @param faulty true if a node may be killed while the early entries are signed
   */
  BatchSigning(Cast cast, boolean faulty) {
    this.cast = cast;
    this.requester = cast.requester();
    this.batch =
        new ListedBatch(
            cast, Stream.generate(requester::document).limit(EARLY_ENTRIES + 1).toList());
    // The first numbers of close seeds are alike.
    this.random = new Random(cast.site().world.random(batch.entry(0).name()).nextLong());
    int first = random.nextInt(2);
    this.lateSlot = first == 0 ? EARLY_ENTRIES : 0;
    List<List<Integer>> groups = batch.groups(first, first + EARLY_ENTRIES);
    groups.forEach(slots -> early.put(slots, batch.request(slots)));
    this.troubles = new BatchTroubles(cast, batch, groups.getFirst(), faulty, random);
  }

  /** Has the batch approved, checks its early entries, and signs all of them. */
  void run() {
    if (requester.isApproved(batch.errand(), this::scheduleEarlyRequests)) {
      if (openEarlyRequest().isPresent()) {
        requireNoEarlyEntryHangs();
      }
      early.forEach(this::sign);
      early.keySet().stream().filter(slots -> slots.size() > 1).forEach(this::forge);
      signAlone(lateSlot);
    }
    troubles.end();
  }

  /**
   * Does what the client does: if the coordinator or the devices refuse a slice, its entries are
   * sent alone.
   */
  private void sign(List<Integer> slots, Errand request) {
    Optional<Found> end =
        requester.pursueUnder(batch.errand(), request, OptionalInt.of(slots.getFirst()));
    Optional<Octets> all = end.flatMap(Found::signature).map(verified -> verified.octets());
    if (all.isPresent()) {
      List<Octets> signatures = all.get().split(all.get().length() / slots.size());
      for (int i = 0; i < slots.size(); i++) {
        requester.receive(batch.entry(slots.get(i)), signatures.get(i));
      }
    } else if (slots.size() > 1
        && (requester.wasTurnedAway()
            || end.filter(found -> found.view().reason().startsWith("fewer than ")).isPresent())) {
      slots.forEach(this::signAlone);
    }
  }

  private void signAlone(int slot) {
    sign(List.of(slot), batch.entry(slot));
  }

  /** Has the hostile coordinator use the batch's approvals for a document that it does not list. */
  private void forge(List<Integer> slots) {
    cast.impostor()
        .askForSlice(
            batch.forgedOrder(slots),
            batch.use(slots.getFirst()),
            cast.checker().approvalsOf(batch.errand()));
  }

  /**
   * Submits each early request a few times. All but one submission is too early or a repetition.
   */
  private void scheduleEarlyRequests() {
    early.forEach((slots, request) -> {
      for (int doubling = random.nextInt(DOUBLINGS); doubling <= DOUBLINGS; doubling++) {
        cast.site().world.timeline().after(1000L << doubling, () -> submitEarly(slots, request));
      }
    });
  }

  private void submitEarly(List<Integer> slots, Errand request) {
    troubles.submitting();
    cast.calls()
        .send(
            Requester.submission(batch.errand(), request, OptionalInt.of(slots.getFirst())),
            reply -> {
              if (reply instanceof CoordinatorCommand.Accepted) {
                troubles.accepted();
              }
            });
  }

  /**
   * Submits the late entry, and fails the simulation if that is signed while an early one stays
   * open.
   */
  private void requireNoEarlyEntryHangs() {
    Errand late = batch.entry(lateSlot);
    cast.calls()
        .send(Requester.submission(batch.errand(), late, OptionalInt.of(lateSlot)), reply -> {});
    boolean lateIsSigned =
        viewAfterWaiting(late).filter(view -> view.state().equals(RequestView.SIGNED)).isPresent();
    Optional<RequestView> hanging = lateIsSigned ? openEarlyRequest() : Optional.empty();
    if (hanging.isPresent()) {
      throw cast.calls()
          .broken(
              "I6",
              hanging.get().name(),
              "hangs, although a later entry of its batch is signed: " + hanging.get().missing());
    }
  }

  /**
   * Returns a request for early entries that was admitted, and is still open after every fault has
   * ended.
   */
  private Optional<RequestView> openEarlyRequest() {
    return Stream.concat(
            early.values().stream(),
            early.keySet().stream().flatMap(List::stream).map(batch::entry))
        .distinct()
        .flatMap(request -> viewAfterWaiting(request).stream())
        .filter(view -> !view.over())
        .findFirst();
  }

  /** Returns a request's view once it has ended or the time is up; empty if it is unknown. */
  private Optional<RequestView> viewAfterWaiting(Errand request) {
    Optional<RequestView> view = Optional.empty();
    for (long second = 0; second < Requester.TIMEOUT.toSeconds(); second++) {
      cast.calls().runFor(Duration.ofSeconds(1));
      view =
          cast.calls()
              .<Reply>call(
                  to -> new CoordinatorCommand.Show(request.id(), Client.NAME, Duration.ZERO, to))
              .filter(Found.class::isInstance)
              .map(found -> ((Found) found).view());
      if (view.isEmpty() || view.get().over()) {
        break;
      }
    }
    return view;
  }
}
