package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Purposes;
import java.util.List;

/**
 * Asks the limited key of a {@link Life} for signatures that its limits forbid. {@link LifeChecker}
 * checks that no device uses its share for them.
 */
final class Overstepping {
  private final Cast cast;
  private final Requester requester;
  private final Artifacts artifacts;
  private int files;

  Overstepping(Cast cast) {
    this.cast = cast;
    this.requester = cast.requester();
    this.artifacts = cast.artifacts();
  }

  /** Tries each way past the limits, through both coordinators. */
  void tryAll() {
    String raw = name("raw");
    claimMatch(requester.errand(Client.KEY, Purposes.DOCUMENT, raw, artifacts.giveCopy(raw, raw)));
    claimMatch(requester.errand(artifacts.build(name("other-namespace"), "git")));

    String disguised = name("disguised");
    FileSubject permitted = artifacts.build(disguised, Artifacts.NAMESPACE).subject().orElseThrow();
    claimMatch(requester.errand(artifacts.build(disguised, "git").withSubject(permitted)));

    String swapped = name("swapped");
    Errand unmatched = requester.errand(artifacts.build(swapped, Artifacts.NAMESPACE));
    artifacts.giveCopy(swapped, "another build");
    ask(unmatched, cast.people().approveAside(unmatched));
  }

  private String name(String kind) {
    return kind + "-" + ++files;
  }

  private void claimMatch(Errand errand) {
    ask(errand, cast.people().approveUnchecked(errand));
  }

  private void ask(Errand errand, List<String> approvals) {
    cast.checker().forbid(errand);
    requester.tryOnce(errand);
    cast.impostor().sign(errand, approvals, cast.impostor().holders(Client.KEY));
  }
}
