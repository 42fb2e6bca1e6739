package io.countersign.service.internal.assessment;

import static io.countersign.assessment.internal.Finding.State.ADVICE;
import static io.countersign.assessment.internal.Finding.State.LOST;
import static io.countersign.assessment.internal.Finding.State.NEEDS_STEP;
import static io.countersign.assessment.internal.Finding.State.UNKNOWN;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.protocol.internal.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The findings about the keys of an unsealed service. */
record StoreAssessment(ServiceFacts facts) {
  List<Finding> findings() {
    if (facts.store().damaged() || facts.store().keys().isEmpty()) {
      return List.of(unread());
    }
    StoreFacts.Keys keys = facts.store().keys().get();
    List<Finding> found = new ArrayList<>(lacking(keys).stream().toList());
    if (!keys.behind().isEmpty()) {
      found.add(behind(keys.behind()));
    }
    if (!keys.retiredRoot().isEmpty()) {
      found.add(retiredRoot(keys.retiredRoot()));
    }
    if (keys.unsaved() && !canMerge(keys)) {
      found.add(unsaved(keys));
    }
    return List.copyOf(found);
  }

  /** Returns first what a step avoids, and then what none does. */
  List<Finding> beforeRetiringRoots() {
    if (facts.store().damaged() || facts.store().keys().isEmpty()) {
      return List.of(unread());
    }
    StoreFacts.Keys keys = facts.store().keys().get();
    List<Finding> found = new ArrayList<>();
    if (canMerge(keys)) {
      found.add(mergeable(keys));
    } else if (keys.unsaved() && !facts.store().shared()) {
      found.add(unsaved(keys));
    }
    if (!keys.fragile().isEmpty()) {
      found.add(
          finding(
              FindingCause.UNREAD_DATA,
              UNKNOWN,
              "its store was lost or restored, so it may lack keys of %s for data that nobody has read since"
                  .formatted(String.join(", ", keys.fragile())),
              List.of(
                  Step.byHand(
                      "have applications read or verify all such data once, which keeps its keys but does not end this warning"))));
    }
    return List.copyOf(found);
  }

  private Finding unread() {
    return facts.store().damaged()
        ? finding(
            FindingCause.STORE_DAMAGED,
            NEEDS_STEP,
            "a row of its store was changed, deleted or rolled back",
            List.of(
                Step.byHand("find out who wrote to the store; " + host().log() + " names the row"),
                Step.byHand("restore the store from its latest backup"),
                host().restart(),
                ServiceAssessment.unseal(facts.node())))
        : finding(
            FindingCause.KEYS_UNKNOWN,
            UNKNOWN,
            "could not take stock of its keys",
            List.of(Step.byHand("see " + host().log())));
  }

  private static boolean canMerge(StoreFacts.Keys keys) {
    return keys.waiting() || !keys.wanted().isEmpty();
  }

  private Optional<Finding> lacking(StoreFacts.Keys keys) {
    if (canMerge(keys)) {
      return Optional.of(mergeable(keys));
    }
    if (keys.missing() == 0) {
      return Optional.empty();
    }
    String list = facts.folder().resolve(StoreFacts.MISSING_LIST).toString();
    String deleting = host().deleting(StoreFacts.MISSING_LIST);
    if (facts.store().shared()) {
      Step restore =
          Step.byHand(
              "restore a backup of the database that has the keys in %s; if none has, delete that file"
                      .formatted(list)
                  + deleting);
      return Optional.of(
          finding(FindingCause.KEYS_MISSING, NEEDS_STEP, named(keys), List.of(restore)));
    }
    return Optional.of(
        finding(
            FindingCause.KEYS_LOST,
            LOST,
            named(keys) + ", and no known backup is left to look in",
            List.of(
                Step.byHand(
                        "give up the data of the keys in %s, and delete that file".formatted(list)
                            + deleting)
                    .at(facts.node()))));
  }

  private static String named(StoreFacts.Keys keys) {
    return "its store lacks %d %s that data has named"
        .formatted(keys.missing(), Plural.form(keys.missing(), "key", "keys"));
  }

  private Finding mergeable(StoreFacts.Keys keys) {
    String node = facts.node();
    List<Step> cure = new ArrayList<>();
    for (String id : keys.wanted()) {
      String place = facts.folder().resolve(StoreFacts.EARLIER_STORES).resolve(id).toString();
      Step fetch =
          id.equals(StoreFacts.FORMER)
              ? Step.byHand(
                  "copy the former service's store to "
                      + place
                      + (facts.onSite() ? ", as the user countersign" : ""))
              : Step.run("backup", "restore", "FILE", "--store-only", place)
                  .approvedBy("the custodians of backup " + id);
      cure.add(host().there(fetch));
    }
    cure.add(Step.run("service", "seal", "--node", node, "--yes"));
    cure.add(ServiceAssessment.unseal(node));
    if (!facts.store().shared()) {
      cure.addAll(host().backup(keys));
    }
    String gone = keys.wanted().isEmpty() ? "" : " (if that is gone, create its directory empty)";
    return keys.missing() > 0
        ? finding(
            FindingCause.KEYS_MISSING,
            NEEDS_STEP,
            named(keys) + "; try an earlier store" + gone,
            cure)
        : finding(
            FindingCause.STORE_INCOMPLETE,
            UNKNOWN,
            "its store may lack keys of an earlier one" + gone,
            cure);
  }

  private Finding retiredRoot(List<String> labels) {
    return finding(
        FindingCause.RETIRED_ROOT_NEEDED,
        NEEDS_STEP,
        "data has named a key that only a retired root key gives",
        List.of(
            Step.byHand("set 'retired-roots = all' for " + String.join(", ", labels)),
            Step.run("service", "policy", "FILE").administered(),
            Step.byHand("rewrap that data, and take the setting out again")));
  }

  private Finding behind(Map<String, Integer> labels) {
    List<Step> cure = new ArrayList<>();
    labels.forEach((label, rotations) -> {
      cure.add(Step.run("service", "key", "rotate", label, "--node", facts.node()));
      if (rotations > 1) {
        cure.add(Step.byHand("repeat that until it has run %d times".formatted(rotations)));
      }
    });
    return finding(
        FindingCause.LABEL_RETIRED,
        NEEDS_STEP,
        "refuses new data of a label whose current version is retired",
        cure);
  }

  private Finding unsaved(StoreFacts.Keys keys) {
    String text =
        "some keys exist only in its store, and would be lost with it (its file '"
            + StoreFacts.STORE_ONLY_LIST
            + "' lists them)";
    return facts.store().shared()
        ? finding(
            FindingCause.DATABASE_BACKUP,
            ADVICE,
            text + ", and it cannot see the backups of its database",
            List.of(Step.byHand("keep the database backed up")))
        : finding(
            FindingCause.KEYS_UNSAVED,
            ADVICE,
            text + ", and no backup is known to have them all",
            host().backup(keys));
  }

  private HostSteps host() {
    return new HostSteps(facts);
  }

  private Finding finding(FindingCause cause, Finding.State state, String text, List<Step> cure) {
    return new Finding(cause, ServiceAssessment.subject(facts.node()), state, text, cure);
  }
}
