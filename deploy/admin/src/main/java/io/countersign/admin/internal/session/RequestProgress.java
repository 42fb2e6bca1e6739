package io.countersign.admin.internal.session;

import io.countersign.client.internal.Answer;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.request.GrantUses;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** A request's progress as lines, one for each event: approvals, refusals, attempts and waits. */
public final class RequestProgress implements Consumer<Answer> {
  private final Consumer<String> say;
  private final Set<String> printed = new HashSet<>();

  public RequestProgress(Consumer<String> say) {
    this.say = say;
  }

  @Override
  public void accept(Answer answer) {
    accept(RequestOutcomes.view(answer));
  }

  /** Reports the events that are new in this state. */
  public void accept(RequestView view) {
    once("request " + view.id() + " is accepted");
    for (String agent : view.people().approved()) {
      once("  " + agent + " approved");
    }
    if (GrantUses.isUse(view)) {
      once("  " + GrantUses.UNSEEN);
    }
    for (RequestView.DeclinedView no : view.people().declined()) {
      once("  " + no.agent() + " declined: " + no.reason());
    }
    for (RequestView.CulpritView culprit : view.culprits()) {
      once("  " + culprit.device() + " gave a wrong value (" + culprit.check() + ")");
    }
    if (!view.signers().isEmpty()) {
      once(
          "  attempt "
              + view.attempts()
              + ": "
              + String.join(", ", view.signers())
              + (view.mode().equals("serial") ? ", one after another" : ", at the same time"));
    }
    if (!view.over() && !view.missing().isEmpty()) {
      once("  waiting: " + view.missing());
    }
  }

  private void once(String line) {
    if (printed.add(line)) {
      say.accept(line);
    }
  }
}
