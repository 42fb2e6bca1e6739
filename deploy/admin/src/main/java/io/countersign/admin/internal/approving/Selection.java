package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.sheets.internal.Review;
import java.util.List;
import java.util.Optional;

/**
 * The requests that an approver selects by giving an id to a command such as {@code approve}: a
 * single request, or all batches of a release, which are decided together.
 */
public sealed interface Selection permits Selection.Single, ReleaseBatches {
  /**
   * A request that is decided alone.
   *
   * @param defect present if the request claims a release that is not whole
   */
  record Single(Approver.VerifiedRequest asked, Optional<String> defect) implements Selection {
    /** Returns the rows that tell a batch of a release from the whole. */
    public List<String> warningRows() {
      return ReleasePart.of(asked.signed().request()).isEmpty()
          ? List.of()
          : Review.warningRows(
              "this is one batch alone: "
                  + defect.orElse("the coordinator does not give the rest of its release"));
    }

    /**
     * Fails for a defective release. A batch that has its approvals may still need unlocking when
     * the coordinator no longer lists the completed ones.
     */
    public void requireApprovable() {
      if (defect.isPresent() && !asked.shown().view().state().equals(RequestView.APPROVED)) {
        throw new AdminException(
            Reason.INTEGRITY,
            defect.get()
                + ". Nothing is signed: try again if it was sent just now, and otherwise refuse the request");
      }
    }
  }

  /** Fetches the requests to decide on, each as {@link Approver#toDecide} does. */
  static Selection toDecide(Approver person, String typed, Optional<String> behalf)
      throws InterruptedException {
    return new ReleaseFinder(person, (seat, id) -> seat.toDecide(id, behalf)).select(typed);
  }

  /** Fetches the requests to read. */
  static Selection toRead(Approver person, String typed) throws InterruptedException {
    return new ReleaseFinder(person, (seat, id) -> seat.asked(RequestIds.resolve(id, seat.inbox())))
        .select(typed);
  }
}
