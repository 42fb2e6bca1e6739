package io.countersign.admin.internal.change;

import io.countersign.admin.AdminException;
import io.countersign.deploy.review.internal.Loss;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rule that a change loses a key for good only if its requester has named that key. */
final class LossConsent {
  private LossConsent() {}

  /**
   * @param named the keys that may be lost
   * @throws AdminException with the order of steps that loses nothing
   */
  static void require(List<Loss> losses, Set<String> named) {
    List<Loss> unnamed =
        losses.stream().filter(loss -> loss.losesKey() && !named.containsAll(loss.keys())).toList();
    if (unnamed.isEmpty()) {
      return;
    }
    Stream<String> what =
        unnamed.stream().map(loss -> loss.text().replace("This will", "This would"));
    Stream<String> otherwise = unnamed.stream().map(LossConsent::otherwise).distinct();
    throw new AdminException(
        AdminException.Reason.REFUSED,
        "nothing was changed. %s To revoke at once all the same, add --lose-key %s to 'member revoke'"
            .formatted(
                Stream.concat(what, otherwise).collect(Collectors.joining(" ")),
                losses.stream()
                    .filter(Loss::losesKey)
                    .flatMap(loss -> loss.keys().stream())
                    .collect(Collectors.joining(","))));
  }

  private static String otherwise(Loss loss) {
    return switch (loss.kind()) {
      case DEVICES ->
          "To lose nothing, run 'countersign device replace DEVICE --with NEW' instead, which moves the shares first.";
      case LOCKS ->
          "To lose nothing, first run 'countersign member add ENROLMENT --device all', and have the unlock request approved that this files; then revoke.";
      default ->
          "To lose nothing, first run 'countersign member add ENROLMENT --device all', and have the key's approvers consent; then revoke.";
    };
  }
}
