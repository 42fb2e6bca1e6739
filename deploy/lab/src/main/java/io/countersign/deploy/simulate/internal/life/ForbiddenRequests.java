package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Purposes;
import java.util.List;

/**
 * Asks a key with limits for signatures that those limits forbid, in a {@link Life}, a simulated
 * history of a ring. {@link LifeChecker} checks that no device uses its share for them.
 */
final class ForbiddenRequests {
  private final Cast cast;
  private final Requester requester;
  private final Artifacts artifacts;
  private int files;

  ForbiddenRequests(Cast cast) {
    this.cast = cast;
    this.requester = cast.requester();
    this.artifacts = cast.artifacts();
  }

  /**
   * Asks for a raw signature, one in another namespace, one with a false subject, and one of a file
   * that differs from the approvers' copy. It also hides one behind a permitted entry of a slice.
   */
  void tryAll() {
    String raw = name("raw");
    askWithUncheckedApprovals(
        requester.errand(Client.KEY, Purposes.DOCUMENT, raw, artifacts.giveCopy(raw, raw)));
    askWithUncheckedApprovals(requester.errand(artifacts.build(name("other-namespace"), "git")));

    String disguised = name("disguised");
    FileSubject permitted = artifacts.build(disguised, Artifacts.NAMESPACE).subject().orElseThrow();
    askWithUncheckedApprovals(
        requester.errand(artifacts.build(disguised, "git").withSubject(permitted)));

    String swapped = name("swapped");
    Errand unmatched = requester.errand(artifacts.build(swapped, Artifacts.NAMESPACE));
    artifacts.giveCopy(swapped, "another build");
    ask(unmatched, cast.people().approveAside(unmatched));

    Errand hidden = requester.errand(artifacts.build(name("hidden"), "git"));
    var batch = new ListedBatch(cast, List.of(requester.document(), hidden));
    cast.checker().forbid(batch.entry(1));
    cast.impostor()
        .askForSlice(
            batch.request(List.of(0, 1)),
            batch.use(0),
            cast.people().approveUnchecked(batch.errand()));
  }

  private String name(String kind) {
    return kind + "-" + ++files;
  }

  private void askWithUncheckedApprovals(Errand errand) {
    ask(errand, cast.people().approveUnchecked(errand));
  }

  /**
   * Marks a request as forbidden, and submits it through the honest and the hostile coordinator.
   */
  private void ask(Errand errand, List<String> approvals) {
    cast.checker().forbid(errand);
    requester.tryOnce(errand);
    cast.impostor().sign(errand, approvals, cast.impostor().holders(Client.KEY));
  }
}
