package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.agent.internal.delegation.Authority;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.documents.ReleaseGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The verified requests of a release that one approver may see, for reading or deciding on them. A
 * release is a set of files that are approved together, with one batch request for each key.
 *
 * @param parts at least one batch
 * @param previous the unverified requests of the previous round
 */
public record ReleaseBatches(ReleaseGroup release, List<Part> parts, List<SignedRequest> previous)
    implements Selection {
  /** A batch, with the approver in the right under which they decide on it. */
  public record Part(Approver seat, Approver.VerifiedRequest asked) {
    String key() {
      return asked.signed().request().key();
    }

    RequestView view() {
      return asked.shown().view();
    }

    boolean isOwn() {
      return Authority.isEntitled(seat.ring(), seat.principal(), asked.signed().request());
    }
  }

  /**
   * Returns the parts that pass a test, or else the first, whose decision then fails with the
   * reason.
   */
  List<Part> those(Predicate<Part> test) {
    List<Part> passing = parts.stream().filter(test).toList();
    return passing.isEmpty() ? parts.subList(0, 1) : passing;
  }

  /** Returns the sheet for reading, which needs no copies. */
  public ReleaseSheet read(DocumentCheck named) throws IOException, InterruptedException {
    DocumentCheck copies = named.forRelease(this);
    List<Sheet> sheets =
        checkEach(
            parts,
            part -> {
              DocumentCheck check = copies.again();
              Optional<Octets> list = check.available(part.seat(), part.asked());
              return Sheet.of(part.seat(), part.asked())
                  .showing(check.review(part.seat(), part.asked(), list))
                  .comparedBy(check);
            });
    return new ReleaseSheet(
        release,
        sheets,
        PreviousRound.lines(this, copies.directory()),
        OmittedCopies.lines(this, copies));
  }

  /** A check of one batch. */
  @FunctionalInterface
  interface Check<T> {
    T of(Part part) throws IOException, InterruptedException;
  }

  /** Checks every part before it fails, so that one message names the wrong files of all keys. */
  static <T> List<T> checkEach(List<Part> parts, Check<T> check)
      throws IOException, InterruptedException {
    List<T> results = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    Reason reason = Reason.LOCAL;
    for (Part part : parts) {
      try {
        results.add(check.of(part));
      } catch (AdminException e) {
        problems.add("key " + part.key() + ": " + e.getMessage());
        reason = reason == Reason.INTEGRITY ? reason : e.reason();
      }
    }
    if (!problems.isEmpty()) {
      throw new AdminException(reason, String.join("\n", problems));
    }
    return results;
  }
}
