package io.countersign.admin.internal.session;

import io.countersign.coordinator.RequestView;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Prints each event in a request's progress once: approvals, refusals, attempts and waits. */
public final class RequestProgress implements Consumer<RequestView> {
  private final Consumer<String> say;
  private final Set<String> printed = new HashSet<>();

  public RequestProgress(Consumer<String> say) {
    this.say = say;
  }

  @Override
  public void accept(RequestView view) {
    once("request " + view.id() + " is accepted");
    for (String agent : view.people().approved()) {
      once("  " + agent + " approved");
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
