package io.countersign.service.internal.assessment;

import io.countersign.assessment.internal.Step;
import java.util.List;

/**
 * Builds the steps that findings advise for a crypto service's own machine. On a site's host they
 * use sudo, and need no requester there.
 */
record HostSteps(ServiceFacts facts) {
  Step there(Step step) {
    return (facts.onSite() ? step.asRoot() : step).at(facts.node());
  }

  String log() {
    return "the node's log" + typed("journalctl -u " + unit());
  }

  /**
   * Returns the command that deletes one of the service's files at a site, in parentheses; empty
   * elsewhere.
   */
  String deleting(String file) {
    return typed("-u countersign rm " + facts.folder().resolve(file));
  }

  Step restart() {
    return there(
        facts.onSite()
            ? Step.system("systemctl", "restart", unit())
            : Step.byHand("restart the node"));
  }

  Step findCoordinator() {
    return Step.byHand(
        "start a coordinator, or tell this service of added ones with '%s'"
            .formatted(there(Step.run("node", "install")).line()));
  }

  List<Step> backup(StoreFacts.Keys keys) {
    String node = facts.node();
    Step list =
        keys.renewable()
            ? Step.run("backup", node)
            : Step.run("backup", node, "--custodians", "NAMES");
    return facts.onSite()
        ? List.of(
            list.administered(), there(Step.run("backup", "seal", node, "--output", "backup")))
        : List.of(there(list).administered());
  }

  private String unit() {
    return "countersign@" + facts.node();
  }

  private String typed(String command) {
    return facts.onSite() ? " ('sudo " + command + "')" : "";
  }
}
