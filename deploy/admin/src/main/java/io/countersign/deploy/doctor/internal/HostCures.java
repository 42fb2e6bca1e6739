package io.countersign.deploy.doctor.internal;

import io.countersign.admin.internal.site.UnitReport;
import io.countersign.coordinator.internal.assessment.Rebuilding;
import io.countersign.coordinator.internal.assessment.Step;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the commands that {@code doctor} advises for a site's node whose files are outdated,
 * rolled back or lost.
 */
record HostCures(Ring ring, RingFolder.NodeFolder node) {
  private static final String IF_CURRENT =
      "an administrator's 'countersign backup list' shows its backup as current";
  private static final Step WELCOME = Step.run("node", "welcome").at("administrator");

  private Step systemctl(String verb) {
    return Step.system("systemctl", verb, UnitReport.NODE + node.name()).at(node.name());
  }

  private Step here(List<String> words) {
    return Step.run(words.toArray(String[]::new)).asRoot().at(node.name());
  }

  List<Step> catchUp() {
    return List.of(
        WELCOME, here(List.of("node", "install", ring.name() + ".welcome")), systemctl("restart"));
  }

  /**
   * Returns the steps that move the node's remaining files aside, and then restore its backup or
   * else give it new keys.
   */
  List<Step> replaceFiles() {
    List<Step> steps = new ArrayList<>(List.of(systemctl("stop")));
    if (Files.exists(node.path())) {
      Path aside = node.path().resolve("../../" + node.name() + ".old").normalize();
      steps.add(
          Step.system(
                  "runuser",
                  "-u",
                  SystemPlace.PACKAGED.user(),
                  "--",
                  "mv",
                  "-T",
                  "--backup=numbered",
                  node.path().toString(),
                  aside.toString())
              .at(node.name()));
    }
    List<Step> rebuild = Rebuilding.steps(ring, node.name());
    if (rebuild.isEmpty()) {
      rebuild = List.of(Step.run("status").at("administrator"));
    }
    Optional<CopyState> backup =
        CopyState.best(ring).stream()
            .filter(
                copy ->
                    copy.party().equals(node.name())
                        && copy.kind().equals(Custody.Copy.BACKUP)
                        && copy.restorable())
            .findFirst();
    // This host may have missed a refresh, and has no current receipts.
    backup.map(this::restore).orElse(List.of()).forEach(step -> steps.add(step.onlyIf(IF_CURRENT)));
    rebuild.forEach(
        step ->
            steps.add(
                backup.isPresent()
                    ? step.onlyIf("that backup is stale, or no file of it is left")
                    : step));
    return steps;
  }

  private List<Step> restore(CopyState backup) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "backup",
                "restore",
                "FILE",
                "--welcome",
                ring.name() + ".welcome",
                "--fingerprint",
                ring.genesis().hex()));
    List<Step> steps = new ArrayList<>(List.of(WELCOME, here(words)));
    for (String custodian :
        backup.custodians().stream()
            .filter(one -> !backup.formerCards().contains(one))
            .limit(backup.need())
            .toList()) {
      steps.add(Step.run("backup", "release", "restore.request", "--card", "CARD").at(custodian));
      words.addAll(List.of("--piece", custodian + ".piece"));
    }
    steps.add(here(words));
    steps.add(Step.run("backup", "restore", "confirm", "TICKET").administered());
    return steps;
  }
}
